shoal_test(mock_host_lanes LABEL kafka-mock TIMEOUT 120 PRECOMPILED lane_tests
  THREADED held_lane_test.cpp
  LINKS kafka_test_cluster shoal_lanes shoal_module_fixtures)
