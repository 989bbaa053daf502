# Conditions, orders and counts in a listing, with and without indexes.
foreach(version 1 2)
  shoal_add_module(devices_${version} SOURCES devices_module.cpp LINKS shoal::json)
  target_compile_definitions(devices_${version} PRIVATE DEVICES_VERSION=${version})
endforeach()
shoal_process_tests(queries SUBJECTS host model cluster TIMEOUT 600
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_DEVICES_1_MODULE=$<TARGET_FILE:devices_1>
              SHOAL_DEVICES_2_MODULE=$<TARGET_FILE:devices_2>
              SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>)
shoal_full_tier(process_queries_model process_queries_cluster)
