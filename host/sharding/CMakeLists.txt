shoal_library(shoal_host_sharding PRECOMPILED lanes
  SOURCES
    coordinator_log.cpp downed_hosts.cpp
    lane_waits.cpp
    local_readers.cpp
    local_shards.cpp
    offered_types.cpp
    record_assembler.cpp
    request_queue.cpp
    shard_reconciler.cpp
    sharding_thread.cpp
    sharding_view.cpp
    strategy_asks.cpp
  LINKS shoal_journal shoal_engine shoal_node shoal_sharding)
target_link_libraries(shoal_host_sharding PRIVATE spdlog::spdlog)
