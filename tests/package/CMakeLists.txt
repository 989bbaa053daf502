if(SHOAL_TEST_TIME GREATER 1 AND TARGET shoal_python)  # the long run, for which ./dev installs the tools
  add_test(NAME package COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_package.py)
  add_test(NAME package.release COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_release.py)
  add_test(NAME package.publish COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_publish.py)
  add_test(NAME package.wheel COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_wheel.py)
  foreach(suite bookworm trixie)  # Debian 12 and 13
    foreach(case demo plain_cmake)
      add_test(NAME package.${suite}_${case}
               COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_first_build.py -k ${case})
      # It builds on all cores.
      set_tests_properties(package.${suite}_${case} PROPERTIES
        ENVIRONMENT SHOAL_DEBIAN=${suite} RUN_SERIAL ON)
    endforeach()
  endforeach()
  get_directory_property(tests TESTS)
  set_tests_properties(${tests} PROPERTIES LABELS package TIMEOUT 3600 SKIP_RETURN_CODE 77)
  set_tests_properties(package package.release package.publish package.wheel PROPERTIES
    ENVIRONMENT "SHOAL_BUILD=${CMAKE_BINARY_DIR}"
    REQUIRED_FILES "${CMAKE_BINARY_DIR};$<TARGET_FILE:shoal_python>")
  set_property(TEST package APPEND PROPERTY
    REQUIRED_FILES "$<TARGET_FILE:echo>;$<TARGET_FILE:test_module_durable>")
endif()
