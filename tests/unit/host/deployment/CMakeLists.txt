shoal_test(unit_host_deployment LABEL unit
  SOURCES deployment_test.cpp differences_test.cpp disk_store_test.cpp host_watch_test.cpp
          stored_shapes_test.cpp transitions_test.cpp trial_test.cpp typed_messages_test.cpp
  LINKS shoal_deployment shoal::msgpack)
