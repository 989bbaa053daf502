# What durable entities have answered for outlives a host that is killed, or that another takes over from.
math(EXPR timeout "720 * ${SHOAL_TEST_TIME}")
shoal_add_module(table SOURCES table_module.cpp LINKS shoal::json)
shoal_add_module(kept_notices SOURCES notices_module.cpp LINKS shoal::json)
foreach(subject abandoned backup durable erase full_disk kept_tells large_turns missing_data own_files owners
                remembered reminders requests state_store tell_many tells unknown_names)
  add_test(NAME process_${subject} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>;\
SHOAL_SCRIPT_MODULE=$<TARGET_FILE:test_module_script>;SHOAL_TABLE_MODULE=$<TARGET_FILE:table>;\
SHOAL_REMINDED_MODULE=$<TARGET_FILE:test_module_reminded>;SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank>;\
SHOAL_NOTICES_MODULE=$<TARGET_FILE:kept_notices>")
endforeach()
