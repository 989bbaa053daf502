# Hosts that are a cluster.
math(EXPR timeout "1200 * ${SHOAL_TEST_TIME}")
foreach(subject any_host cluster homes strangers moves)
  add_test(NAME process_${subject} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout} PROCESSORS 4
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_TROUBLE_MODULE=$<TARGET_FILE:trouble>;SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>;\
SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank>")
endforeach()

add_test(NAME process_shared_journal
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_shared_journal.py)
set_tests_properties(process_shared_journal PROPERTIES
  LABELS process TIMEOUT 1200
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_WALLET_1_MODULE=$<TARGET_FILE:test_module_wallet_1>;\
SHOAL_WALLET_2_MODULE=$<TARGET_FILE:test_module_wallet_2>")
