add_test(NAME process_new COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_new.py)
set_tests_properties(process_new PROPERTIES
  LABELS process TIMEOUT 300 ENVIRONMENT "SHOAL_BUILD=${CMAKE_BINARY_DIR}")
