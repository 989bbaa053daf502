if(SHOAL_TEST_TIME GREATER 1)  # the long run, for which ./dev installs debootstrap
  add_test(NAME package COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_package.py)
  add_test(NAME package.first_build
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_first_build.py)
  set_tests_properties(package package.first_build PROPERTIES
    LABELS package TIMEOUT 3600 SKIP_RETURN_CODE 77)
  set_tests_properties(package PROPERTIES ENVIRONMENT "SHOAL_BUILD=${CMAKE_BINARY_DIR}"
    REQUIRED_FILES "$<TARGET_FILE:echo>;$<TARGET_FILE:test_module_durable>")
endif()
