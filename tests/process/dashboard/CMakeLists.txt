# The overview of a real cluster, and the dashboard in a browser.
math(EXPR timeout "400 * ${SHOAL_TEST_TIME}")
set(subjects overview)
if(SHOAL_TEST_TIME GREATER 1 AND NOT SHOAL_SANITIZER)  # the long run, which installs the browser
  list(APPEND subjects browser)
endif()
foreach(subject ${subjects})
  add_test(NAME process_dashboard_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_dashboard_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_REPLACEMENT_MODULE=$<TARGET_FILE:aircraft-1.1>;SHOAL_PICTURES=${PROJECT_SOURCE_DIR}/build/pictures")
endforeach()
