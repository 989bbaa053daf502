shoal_test(plugins_distributed_data_test LABEL unit SOURCES convergence_test.cpp distributed_data_test.cpp
           LINKS distributed-data_linked shoal::testkit)
