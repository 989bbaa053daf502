# Modules that are replaced, rolled back and unloaded while their entities run.
shoal_test_module(tally SOURCE tally_module.cpp JSON)
shoal_test_module(scoring SOURCE scoring_module.cpp JSON)

set(subjects replacement refusals starts members apply canary readiness reruns)
if(NOT SHOAL_SANITIZER)  # which handles a crash itself
  list(APPEND subjects crashes hangs)
endif()
math(EXPR timeout "600 * ${SHOAL_TEST_TIME}")
foreach(subject ${subjects})
  add_test(NAME process_hot_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_hot_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_tally>;\
SHOAL_SANITIZER=${SHOAL_SANITIZER}")
endforeach()
if(TEST process_hot_hangs)
  shoal_full_tier(process_hot_hangs)
endif()

shoal_test_module(rehearsed SOURCE rehearsed_module.cpp JSON LINK_OPTIONS -Wl,--as-needed)
target_link_libraries(test_module_rehearsed PRIVATE shoal::msgpack)
foreach(suite Differences Limits)
  string(TOLOWER process_rehearsal_${suite} name)
  add_test(NAME ${name} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_rehearsal.py ${suite})
  set_tests_properties(${name} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_rehearsed>")
endforeach()
shoal_full_tier(process_rehearsal_limits)
