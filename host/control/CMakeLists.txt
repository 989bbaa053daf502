shoal_library(shoal_control
  SOURCES
    api/blocking_status.cpp
    api/cluster_peers.cpp
    control_loop.cpp
    api/crash_monitor.cpp
    api/crash_notifier.cpp
    api/entity_history.cpp
    api/entity_queries.cpp
    api/foreign_types.cpp
    api/host_control.cpp
    api/host_status.cpp
    storage/journal_claim.cpp
    storage/journal_lock.cpp
    api/journal_text.cpp
    storage/kafka_requirements.cpp
    storage/kafka_shard_logs.cpp
    storage/lane_stores.cpp
    api/member_differences.cpp
    memory/memory_limit.cpp
    memory/memory_shedder.cpp
    loading/module_loading.cpp
    loading/module_runtime.cpp
    loading/module_thread.cpp
    loading/module_trial.cpp
    api/other_members.cpp
    api/parked_entities.cpp
    api/replica_monitor.cpp
    api/shard_directory.cpp
    storage/shard_logs.cpp
    api/source_operations.cpp
    api/source_seek.cpp
    start_check.cpp
    loading/type_policies.cpp
    loading/type_rollouts.cpp
  LINKS shoal_deployment shoal_host_sharding shoal_journal_kafka shoal_management shoal_node shoal_sources
        shoal_state_store shoal_strategies)
target_link_libraries(shoal_control PRIVATE nlohmann_json::nlohmann_json)
