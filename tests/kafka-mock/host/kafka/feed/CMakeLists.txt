# `shoal feed csv` and `shoal dev kafka` below their command lines.
add_executable(kafka_mock_cluster_process mock_cluster_process.cpp)
target_link_libraries(kafka_mock_cluster_process PRIVATE shoal_feed shoal_options)

shoal_test(mock_host_kafka_feed LABEL kafka-mock TIMEOUT 120
           THREADED feed_csv_test.cpp mock_cluster_test.cpp mock_process.cpp topic_reader.cpp
           LINKS shoal_feed shoal_rdkafka)
add_dependencies(mock_host_kafka_feed kafka_mock_cluster_process)
