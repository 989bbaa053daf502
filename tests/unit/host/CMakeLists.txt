find_package(nlohmann_json 3.11 REQUIRED)
find_package(spdlog REQUIRED)

foreach(folder modules engine http node features/tracing transactions)
  add_subdirectory(${folder})
endforeach()
# Nothing in them has threads.
if(NOT SHOAL_SANITIZER STREQUAL "thread")
  add_subdirectory(application)
  add_subdirectory(config)
  add_subdirectory(deployment)
  add_subdirectory(kafka)
  add_subdirectory(features/rehearsal)
  add_subdirectory(command)
endif()
# The folders whose tests need no program of their own.
shoal_test(unit_host LABEL unit PRECOMPILED lane_tests
  SOURCES
    storage/journal_lock_test.cpp
    features/crashes/crash_monitor_test.cpp
    features/expiry/input_horizon_test.cpp
    features/inspection/journal_text_test.cpp
    features/replicas/replica_monitor_test.cpp
    features/diagnostics/dead_letter_window_test.cpp
    services/issue_log_test.cpp
    features/diagnostics/lag_cause_test.cpp
    features/diagnostics/partition_lag_test.cpp
    features/diagnostics/recovery_progress_test.cpp
    features/diagnostics/slow_commits_test.cpp
    features/diagnostics/turn_sampler_test.cpp
    features/event_time/watermark_cause_test.cpp
    process/memory_limit_test.cpp
    features/memory/memory_pressure_test.cpp
    features/memory/memory_shedder_test.cpp
    loading/growing_lags_test.cpp
    loading/type_policies_test.cpp
    engine/entities/monitoring/followed_entities_test.cpp
    engine/group/hang_detector_test.cpp
    engine/group/turn_watchdog_test.cpp
    node/node_load_test.cpp
    node/shared_journal_test.cpp
    process/data_directory_test.cpp
    process/log_line_test.cpp
    process/service_notifier_test.cpp
    sharding/coordinator_log_test.cpp
    sources/cluster_type_test.cpp
    sources/commit_note_test.cpp
    sources/group_watch_test.cpp
    sources/seek_targets_test.cpp
    sources/lazy_topic_test.cpp
    sources/log_identity_test.cpp
    sources/offset_verdict_test.cpp
    sources/output_topics_test.cpp
    sources/progress_watch_test.cpp
    sources/retry_test.cpp
  THREADED
    services/control_loop_test.cpp
    storage/lane_stores_test.cpp
    loading/module_loading_test.cpp
    services/start_check_test.cpp
    engine/group/lane_group_test.cpp
    process/log_writer_test.cpp
    process/logging_test.cpp
    process/process_status_test.cpp
    process/stop_guard_test.cpp
    sharding/request_queue_test.cpp
    sharding/shard_reconciler_test.cpp
    sources/module_offsets_test.cpp
    strategies/strategy_pool_test.cpp
    strategies/strategy_process_test.cpp
  LINKS shoal_app shoal_journal_sim shoal_module_fixtures nlohmann_json::nlohmann_json spdlog::spdlog)

shoal_test(unit_host_drafts LABEL unit
  SOURCES application/defaults_test.cpp application/draft_test.cpp application/host_file_test.cpp
          application/lifecycle_test.cpp application/versions_test.cpp
  LINKS shoal_application)

shoal_test(unit_child_process LABEL unit SOURCES process/child_process_test.cpp LINKS shoal_child_process)

shoal_test(unit_host_resharding LABEL unit SOURCES features/backup/resharder_test.cpp LINKS shoal_backup)

shoal_test(unit_host_revisions LABEL unit
  SOURCES application/disk_revisions_test.cpp application/revision_test.cpp
          features/backup/stored_application_test.cpp command/journal_json_test.cpp
  THREADED base/worker_test.cpp storage/journal_revisions_test.cpp
  LINKS shoal_features nlohmann_json::nlohmann_json)
add_dependencies(unit_host_revisions shoal)

add_executable(strategy_program strategies/strategy_program.cpp)
target_link_libraries(strategy_program PRIVATE shoal_strategies shoal_options)
shoal_precompiled(strategy_program libraries)
if(NOT SHOAL_SANITIZER)
  find_package(mimalloc REQUIRED)
  target_link_options(strategy_program PRIVATE "LINKER:--no-as-needed")
  target_link_libraries(strategy_program PRIVATE mimalloc)
endif()
add_dependencies(unit_host strategy_program)

if(NOT SHOAL_SANITIZER)
  find_package(mimalloc REQUIRED)
  shoal_test(unit_allocator LABEL unit SOURCES process/free_memory_test.cpp LINKS shoal_process mimalloc)
endif()
