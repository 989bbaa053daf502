shoal_test(plugins_nexmark_test LABEL unit SOURCES nexmark_test.cpp
           LINKS nexmark_linked shoal::testkit shoal::json)
