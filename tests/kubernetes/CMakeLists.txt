if(SHOAL_TEST_TIME GREATER 1 AND TARGET shoal_python)  # the long run
  foreach(subject chart cluster from_git)
    add_test(NAME kubernetes.${subject}
             COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
    set_tests_properties(kubernetes.${subject} PROPERTIES LABELS kubernetes TIMEOUT 3600 SKIP_RETURN_CODE 77)
  endforeach()
  set_tests_properties(kubernetes.cluster kubernetes.from_git PROPERTIES
    DEPENDS kafka.jars RESOURCE_GROUPS brokers:1 COST 1000 ENVIRONMENT "SHOAL_BUILD=${CMAKE_BINARY_DIR}"
    REQUIRED_FILES "${CMAKE_BINARY_DIR};$<TARGET_FILE:shoal_python>")
endif()
