# The files in deploy/. tests/netns/kubernetes runs them.
set(subjects names)
if(SHOAL_TEST_TIME GREATER 1)  # the long run, which installs the tools
  list(APPEND subjects public_tools)
endif()
foreach(subject ${subjects})
  add_test(NAME process_deploy_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_deploy_${subject} PROPERTIES LABELS process TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
