if(SHOAL_TEST_TIME GREATER 1)  # the long run, for which ./dev installs debootstrap
  add_test(NAME package COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_package.py)
  set_tests_properties(package PROPERTIES
    LABELS package TIMEOUT 3600 SKIP_RETURN_CODE 77 ENVIRONMENT "SHOAL_BUILD=${CMAKE_BINARY_DIR}")
endif()
