# A host with the module `http`, and servers that it calls.
add_test(NAME process_http_module
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_http_module.py)
set_tests_properties(process_http_module PROPERTIES
  LABELS process TIMEOUT 360
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_EXAMPLE_MODULES=$<TARGET_FILE_DIR:http>")
