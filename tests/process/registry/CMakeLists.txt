# A host with the format `registry`, a mock Kafka cluster and a fake schema registry.
shoal_add_module(registry_relay SOURCES relay_module.cpp LINKS shoal::json)
set(environment SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_RELAY_MODULE=$<TARGET_FILE:registry_relay>
    SHOAL_EXAMPLE_MODULES=$<TARGET_FILE_DIR:registry>)
foreach(subject reading writing connection)
  add_test(NAME process_registry_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_registry_${subject} PROPERTIES
    LABELS process TIMEOUT 600 ENVIRONMENT "${environment}")
endforeach()
add_test(NAME process_registry_apicurio
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_apicurio.py)
set_tests_properties(process_registry_apicurio PROPERTIES
  LABELS process TIMEOUT 900 SKIP_RETURN_CODE 77 ENVIRONMENT "${environment}")
shoal_full_tier(process_registry_connection process_registry_apicurio)
