# Hosts that are a cluster.
math(EXPR timeout "1200 * ${SHOAL_TEST_TIME}")
foreach(subject any_host cluster homes strangers moves removals)
  add_test(NAME process_${subject} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_TROUBLE_MODULE=$<TARGET_FILE:trouble>;SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>;\
SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank>")
endforeach()
# It uses the default cluster port, as the manual's examples do.
set_tests_properties(process_cluster PROPERTIES RESOURCE_LOCK port_8558 COST 1000)

# The template's strategy, as somebody has it who has copied it and given it a name.
set(template ${PROJECT_SOURCE_DIR}/sdk/template/evenly.cpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${template})
file(READ ${template} text)
string(REPLACE "\"evenly\"" "\"mine\"" text "${text}")
file(CONFIGURE OUTPUT mine.cpp CONTENT "${text}" @ONLY)
shoal_test_module(mine SOURCE ${CMAKE_CURRENT_BINARY_DIR}/mine.cpp)

foreach(subject strategies bad_strategies least_load reopens replicas processes)
  add_test(NAME process_${subject} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout}
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_mine>;SHOAL_OVERLOAD_MODULE=$<TARGET_FILE:overload>;\
SHOAL_LEAST_LOAD_MODULE=$<TARGET_FILE:least-load>")
endforeach()
shoal_full_tier(process_strategies)

add_test(NAME process_shared_journal
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_shared_journal.py)
set_tests_properties(process_shared_journal PROPERTIES
  LABELS process TIMEOUT 1200
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_WALLET_1_MODULE=$<TARGET_FILE:test_module_wallet_1>;\
SHOAL_WALLET_2_MODULE=$<TARGET_FILE:test_module_wallet_2>")

add_test(NAME process_topics COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_topics.py)
set_tests_properties(process_topics PROPERTIES
  LABELS process TIMEOUT ${timeout}
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_TOPIC_MODULE=$<TARGET_FILE:topic>;\
SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>")

shoal_test_module(watcher SOURCE watcher_module.cpp JSON)
add_test(NAME process_distributed_data
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_distributed_data.py)
set_tests_properties(process_distributed_data PROPERTIES
  LABELS process TIMEOUT ${timeout}
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_RATE_LIMIT_MODULE=$<TARGET_FILE:rate-limit>;\
SHOAL_DISTRIBUTED_DATA_MODULE=$<TARGET_FILE:distributed-data>;\
SHOAL_WATCHER_MODULE=$<TARGET_FILE:test_module_watcher>")

add_test(NAME process_workers COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_workers.py)
set_tests_properties(process_workers PROPERTIES
  LABELS process TIMEOUT ${timeout}
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_TICKER_MODULE=$<TARGET_FILE:test_module_ticker>")

shoal_process_tests(cluster SUBJECTS standbys TIMEOUT 600
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>
              SHOAL_TABLE_MODULE=$<TARGET_FILE:table>)
