# A host with a module that fails and blocks.
shoal_add_module(trouble SOURCES failing_module.cpp)
add_test(NAME process_failures COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_failures.py)
set_tests_properties(process_failures PROPERTIES
  LABELS process TIMEOUT 360
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_TROUBLE_MODULE=$<TARGET_FILE:trouble>")
