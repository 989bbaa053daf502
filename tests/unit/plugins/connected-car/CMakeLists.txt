shoal_test(plugins_connected_car_test LABEL unit SOURCES connected_car_test.cpp
           LINKS connected-car_linked shoal::testkit)
