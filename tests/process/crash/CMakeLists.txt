# A host with a module that crashes it.
shoal_test_module(fragile SOURCE fragile_module.cpp JSON)
add_test(NAME process_crash COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_crash.py)
set_tests_properties(process_crash PROPERTIES
  LABELS process TIMEOUT 300
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_TROUBLE_MODULE=$<TARGET_FILE:trouble>")
set_property(TEST process_crash APPEND PROPERTY
  ENVIRONMENT "SHOAL_FRAGILE_MODULE=$<TARGET_FILE:test_module_fragile>")
