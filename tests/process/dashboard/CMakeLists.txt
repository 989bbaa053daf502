# The overview of a real cluster, and the dashboard in a browser.
if(NOT SHOAL_SANITIZER)
  set(short_in_browser page failover)
  set(browser browser)
endif()
shoal_process_tests(dashboard SUBJECTS overview ${short_in_browser} LONG ${browser} TIMEOUT 400
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
              SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>
              SHOAL_REPLACEMENT_MODULE=$<TARGET_FILE:aircraft-1.1>
              SHOAL_PICTURES=${PROJECT_SOURCE_DIR}/build/pictures)
if(NOT SHOAL_SANITIZER)
  shoal_full_tier(process_dashboard_failover)
endif()
if(TEST process_dashboard_browser)  # it runs the demo
  set_tests_properties(process_dashboard_browser PROPERTIES RESOURCE_LOCK port_8558)
endif()
