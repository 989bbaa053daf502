shoal_test(plugins_least_load_test LABEL unit SOURCES least_load_test.cpp
           LINKS least-load_linked shoal::testkit)
