shoal_test(mock_journal LABEL kafka-mock TIMEOUT 120
  THREADED kafka_client_test.cpp
  LINKS kafka_test_cluster shoal_journal_kafka shoal_rdkafka)
