# The HTTP port for callers on other machines.
math(EXPR timeout "360 * ${SHOAL_TEST_TIME}")
foreach(subject connections credentials drain)
  add_test(NAME process_ingress_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_ingress_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>;\
SHOAL_SCRIPT_MODULE=$<TARGET_FILE:test_module_script>")
endforeach()
