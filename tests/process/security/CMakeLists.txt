# A host is safe by default, and the client commands protect their token.
math(EXPR timeout "240 * ${SHOAL_TEST_TIME}")
set(subjects files local_users loopback_key remote_commands)
if(NOT SHOAL_SANITIZER)  # it starts shoal many times
  list(APPEND subjects advice)
endif()
foreach(subject ${subjects})
  add_test(NAME process_security_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_security_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_tally>")
endforeach()
