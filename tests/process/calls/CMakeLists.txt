# Applications that call entities over HTTP.
math(EXPR timeout "600 * ${SHOAL_TEST_TIME}")
set(subjects gateway retry_loops statuses)
if(SHOAL_TEST_TIME GREATER 1)  # the long run, for which ./dev installs HAProxy
  list(APPEND subjects balancer)
endif()
foreach(subject ${subjects})
  add_test(NAME process_calls_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_calls_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>;\
SHOAL_SCRIPT_MODULE=$<TARGET_FILE:test_module_script>;\
SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_tally>")
endforeach()
