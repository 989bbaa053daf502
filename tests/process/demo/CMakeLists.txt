# The demo as a user runs it. It takes the default management port where that is free.
add_test(NAME process_demo COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_demo.py)
set_tests_properties(process_demo PROPERTIES
  LABELS process TIMEOUT 600 RESOURCE_LOCK port_8558 COST 1000
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>")
