shoal_test(plugins_order_lookup_test LABEL unit SOURCES order_lookup_test.cpp
           LINKS order-lookup_linked shoal::testkit)
