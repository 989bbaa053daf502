add_library(kafka_test_cluster STATIC test_cluster.cpp lane_fixture.cpp)
target_include_directories(kafka_test_cluster PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(kafka_test_cluster
                      PUBLIC shoal_kafka GTest::gmock PRIVATE shoal_rdkafka shoal_options)
shoal_precompiled(kafka_test_cluster tests)

shoal_test(mock_host_kafka LABEL kafka-mock TIMEOUT 120
  THREADED lane_consumer_test.cpp newest_keys_test.cpp producer_test.cpp record_scan_test.cpp topics_test.cpp
  LINKS kafka_test_cluster)

# These run against a real broker, too: SHOAL_TEST_BOOTSTRAP=HOST:PORT names it.
shoal_test(mock_host_kafka_any LABEL kafka-mock TIMEOUT 300
  THREADED any_cluster_test.cpp storm_test.cpp
  LINKS kafka_test_cluster)
