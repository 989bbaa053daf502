shoal_test(refused_modules_test LABEL modules SOURCES refused_modules_test.cpp
           LINKS shoal_modules shoal_module_fixtures)
