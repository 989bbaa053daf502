# Hosts that are a cluster.
add_test(NAME process_cluster COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_cluster.py)
set_tests_properties(process_cluster PROPERTIES
  LABELS process TIMEOUT 1200 PROCESSORS 4
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_TROUBLE_MODULE=$<TARGET_FILE:trouble>")
