# What needs no disk.
shoal_library(shoal_deployment_core
  SOURCES
    deployer.cpp
    deployment.cpp
    differences.cpp
    fields.cpp
    follower.cpp
    host_watch.cpp
    library_watch.cpp
    overview.cpp
    report.cpp
    solo_peers.cpp
    transitions.cpp
    trial.cpp
  LINKS shoal_codec)

shoal_library(shoal_stored_shapes SOURCES shape_catalog.cpp shape_comparison.cpp typed_messages.cpp
  LINKS shoal_config shoal_module_input)

shoal_library(shoal_deployment SOURCES disk_store.cpp
  LINKS shoal_deployment_core shoal_module_input shoal_stored_shapes)
target_link_libraries(shoal_deployment PRIVATE spdlog::spdlog)
