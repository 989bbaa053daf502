# A host whose log nobody reads.
add_test(NAME process_log COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_log.py)
set_tests_properties(process_log PROPERTIES
  LABELS process TIMEOUT 120
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>")
shoal_quick_tier(process_log)
