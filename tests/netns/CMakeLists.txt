# Hosts in network namespaces that each test makes for itself, so that tests run side by side.
foreach(group Silence Splits Links Stopped)
  add_test(NAME netns_cluster_${group}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_network.py ${group})
  set_tests_properties(netns_cluster_${group} PROPERTIES
    LABELS netns TIMEOUT 600 SKIP_RETURN_CODE 77 ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>")
endforeach()
add_test(NAME netns_seed_names COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_seed_names.py)
set_tests_properties(netns_seed_names PROPERTIES
  LABELS netns TIMEOUT 600 SKIP_RETURN_CODE 77 ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>")
add_test(NAME netns_guard COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_guard.py)
set_tests_properties(netns_guard PROPERTIES LABELS netns TIMEOUT 60 SKIP_RETURN_CODE 77)

# With a real broker, of which only so many run at a time.
math(EXPR timeout "1200 * ${SHOAL_TEST_TIME}")
add_test(NAME netns_split_year COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_split_year.py)
set_tests_properties(netns_split_year PROPERTIES
  LABELS netns TIMEOUT ${timeout} SKIP_RETURN_CODE 77 DEPENDS kafka.jars RESOURCE_GROUPS brokers:1 COST 1000
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>;SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank>")

shoal_test_module(gate SOURCE gate_module.cpp)
foreach(group Threads Link Kafka)
  add_test(NAME netns_stalls_${group}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_stalls.py ${group})
  set_tests_properties(netns_stalls_${group} PROPERTIES
    LABELS netns TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_GATE_MODULE=$<TARGET_FILE:test_module_gate>")
endforeach()
set_tests_properties(netns_stalls_Kafka PROPERTIES DEPENDS kafka.jars RESOURCE_GROUPS brokers:1)

foreach(group Names Splits)
  add_test(NAME netns_arbitration_${group}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_arbitration.py ${group})
  set_tests_properties(netns_arbitration_${group} PROPERTIES
    LABELS netns TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_GATE_MODULE=$<TARGET_FILE:test_module_gate>")
endforeach()

add_test(NAME netns_distributed_data
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_distributed_data.py)
set_tests_properties(netns_distributed_data PROPERTIES
  LABELS netns TIMEOUT ${timeout} SKIP_RETURN_CODE 77 DEPENDS kafka.jars RESOURCE_GROUPS brokers:1
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;\
SHOAL_DISTRIBUTED_DATA_MODULE=$<TARGET_FILE:distributed-data>")

shoal_full_tier(netns_distributed_data netns_split_year netns_stalls_Kafka)

if(SHOAL_TEST_TIME GREATER 1)  # the long run
  foreach(release 1 2)
    shoal_add_module(utility_${release} SOURCES endurance/utility_module.cpp LINKS shoal::json shoal::msgpack)
    target_compile_definitions(utility_${release} PRIVATE RELEASE=${release})
  endforeach()
  set(variables SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>
                SHOAL_UTILITY_MODULES=$<TARGET_FILE_DIR:utility_1>)
  add_test(NAME netns_endurance
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/endurance/test_endurance.py)
  set_tests_properties(netns_endurance PROPERTIES
    LABELS netns TIMEOUT 3600 SKIP_RETURN_CODE 77 DEPENDS kafka.jars RESOURCE_GROUPS brokers:1 COST 1000
    ENVIRONMENT "${variables}")
endif()
