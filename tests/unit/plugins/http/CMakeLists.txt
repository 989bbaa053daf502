shoal_test(plugins_http_test LABEL unit SOURCES http_test.cpp LINKS http_linked shoal::testkit)
