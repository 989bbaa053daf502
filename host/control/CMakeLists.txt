shoal_library(shoal_control
  SOURCES
    blocking_status.cpp
    cluster_peers.cpp
    control_loop.cpp
    entity_history.cpp
    foreign_types.cpp
    free_memory.cpp
    host_control.cpp
    host_status.cpp
    journal_lock.cpp
    journal_text.cpp
    kafka_shard_logs.cpp
    lane_stores.cpp
    member_differences.cpp
    memory_limit.cpp
    memory_shedder.cpp
    module_loading.cpp
    module_runtime.cpp
    module_thread.cpp
    module_trial.cpp
    other_members.cpp
    parked_entities.cpp
    shard_directory.cpp
    shard_logs.cpp
    start_check.cpp
    type_policies.cpp
    type_rollouts.cpp
  LINKS shoal_deployment shoal_host_sharding shoal_journal_kafka shoal_management shoal_node shoal_sources
        shoal_state_store shoal_strategies)
target_link_libraries(shoal_control PRIVATE nlohmann_json::nlohmann_json)
