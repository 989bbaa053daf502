shoal_library(shoal_services PRECOMPILED lanes
  SOURCES
    cluster_peers.cpp
    control_loop.cpp
    host_health.cpp
    http_ports.cpp
    issue_log.cpp
    member_method.cpp
    other_members.cpp
    outputs.cpp
    shard_directory.cpp
    start_check.cpp
    worker_drain.cpp
  LINKS shoal_http shoal_loading shoal_node shoal_storage)
target_link_libraries(shoal_services PRIVATE nlohmann_json::nlohmann_json)
