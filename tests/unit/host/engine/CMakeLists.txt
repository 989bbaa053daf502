find_package(rapidcheck REQUIRED)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 45)  # each unit compiles the fakes again

shoal_test(unit_host_lanes LABEL unit PRECOMPILED lane_tests
  SOURCES
    outputs/dead_letters_test.cpp
    partitions/handover_test.cpp
    lane_batches_test.cpp
    group/lane_choice_test.cpp
    group/paused_sources_test.cpp
    lane_journal_test.cpp
    lane_loads_test.cpp
    lost_journal_test.cpp
    alarm_turns_test.cpp
    row_turns_test.cpp
    outputs/capacity_test.cpp
    source_commits_test.cpp
    tell_property_test.cpp
    shard_log/origins_test.cpp
    shard_log/held_outputs_test.cpp
    shard_log/log_reads_test.cpp
    shard_log/checkpoint_bytes_test.cpp
    shard_log/checkpoint_test.cpp
    shard_log/commit_pacer_test.cpp
    shard_log/dead_letter_emits_test.cpp
    shard_log/event_recorder_test.cpp
    shard_log/log_appender_test.cpp
    shard_log/log_ownership_test.cpp
    shard_log/next_record_test.cpp
    shard_log/pending_emits_test.cpp
    shard_log/positions_test.cpp
    shard_log/remembered_log_test.cpp
    shard_log/shard_journal_test.cpp
    shard_log/shard_tells_test.cpp
    shard_log/staged_rows_test.cpp
    shard_log/state_recorder_test.cpp
    entities/blocking/pool_turns_test.cpp
    entities/durability/entity_checkpoint_test.cpp
    entities/durability/entity_reloads_test.cpp
    entities/durability/entity_snapshots_test.cpp
    entities/durability/recovery_test.cpp
    entities/entity_life_test.cpp
    entities/entity_table_test.cpp
    entities/failures/turn_retries_test.cpp
    entities/failures/unrecovered_entities_test.cpp
    entities/memory/entity_activity_test.cpp
    entities/memory/inactive_states_test.cpp
    entities/memory/passivation_test.cpp
    entities/memory/shedding_test.cpp
    entities/ordered_asks_test.cpp
    entities/shard_context_test.cpp
    entities/shard_entities_test.cpp
    entities/shard_fakes.cpp
    entities/shard_stop_test.cpp
    entities/shard_test.cpp
    entities/timers/entity_timers_test.cpp
    entities/timers/own_turns_test.cpp
    entities/timers/stored_timers_test.cpp
    entities/timers/wakeups_test.cpp
    entities/timers/worker_test.cpp
    entities/waiting_turns_test.cpp
    eviction/eviction_test.cpp
    eviction/frequency_sketch_test.cpp
    eviction/idle_sweep_test.cpp
    outputs/ask_window_test.cpp
    entities/failures/circuit_breaker_test.cpp
    turns/crash_list_test.cpp
    entities/failures/failure_budget_test.cpp
    ../features/event_time/lane/growth_guard_test.cpp
    partitions/input_time_test.cpp
    shard_tables/last_changes_test.cpp
    outputs/log_retention_test.cpp
    shard_tables/offset_ledger_test.cpp
    shard_tables/unlogged_records_test.cpp
    shard_tables/refused_emits_test.cpp
    shard_tables/remembered_test.cpp
    shard_tables/reminders_test.cpp
    shard_tables/letter_ledger_test.cpp
    shard_tables/request_window_test.cpp
    shard_tables/rows_test.cpp
    shard_tables/source_positions_test.cpp
    shard_tables/stored_tables_test.cpp
    shard_tables/expiring_rows_test.cpp
    entities/memory/stored_states_test.cpp
    shard_tables/tell_arrivals_test.cpp
    shard_tables/tell_queue_test.cpp
    shard_tables/tell_windows_test.cpp
    entities/timers/timer_queue_test.cpp
    messages/outbox_test.cpp
    inputs/batches_test.cpp
    inputs/blocking_run_test.cpp
    shards/closing_shards_test.cpp
    inputs/due_turns_test.cpp
    ../features/expiry/lane/expiry_run_test.cpp
    outputs/durable_batches_test.cpp
    shards/durable_shards_test.cpp
    ../features/inspection/lane/entity_scan_test.cpp
    inputs/inspection_test.cpp
    inputs/lane_breakers_test.cpp
    outputs/lane_checkpoints_test.cpp
    lane_fakes.cpp
    inputs/lane_sources_test.cpp
    inputs/message_run_test.cpp
    outputs/message_sender_test.cpp
    outputs/outflow_test.cpp
    outputs/output_sender_test.cpp
    inputs/ready_run_test.cpp
    inputs/record_run_test.cpp
    inputs/reliable_tells_test.cpp
    inputs/reply_run_test.cpp
    inputs/retrying_asks_test.cpp
    context/beat_test.cpp
    context/idle_shards_test.cpp
    context/shard_table_test.cpp
    context/time_slice_test.cpp
    context/turn_lease_test.cpp
    inputs/slow_queue_test.cpp
    ../features/repair/lane/source_commands_test.cpp
    partitions/shard_joins_test.cpp
    partitions/source_reader_test.cpp
    partitions/partition_time_test.cpp
    partitions/timestamp_merge_test.cpp
    outputs/store_backlog_test.cpp
    remote/section_pieces_test.cpp
    remote/wire_test.cpp
    replicas/replica_follower_test.cpp
    replicas/replica_table_test.cpp
    ../base/chunked_array_test.cpp
    ../base/hash_index_test.cpp
    counters/blockers_test.cpp
    counters/edge_counters_test.cpp
    counters/latency_histogram_test.cpp
    counters/latency_window_test.cpp
    counters/log_bound_test.cpp
    counters/save_meter_test.cpp
    counters/shard_work_test.cpp
    turns/dead_letter_record_test.cpp
    ../features/dead_letters/lane/letter_delivery_test.cpp
    turns/durable_turn_test.cpp
    turns/entity_watches_test.cpp
    turns/placement_test.cpp
    turns/stored_record_test.cpp
    turns/topic_retention_test.cpp
    turns/turn_effects_test.cpp
  THREADED
    close_shard_test.cpp
    durable_checkpoints_test.cpp
    durable_test.cpp
    entity_life_test.cpp
    publish_test.cpp
    event_names_test.cpp
    lane_checkpoints_test.cpp
    lane_refused_test.cpp
    lane_test.cpp
    messages_test.cpp
    outputs/message_router_test.cpp
    receipt_test.cpp
    remember_test.cpp
    reminder_test.cpp
    outputs/remote_router_test.cpp
    replicas_test.cpp
    stored_test.cpp
    tell_test.cpp
    waiting_test.cpp
    workers_test.cpp
    messages/inbox_test.cpp
    counters/dead_letter_log_test.cpp
    counters/turn_watch_test.cpp
  LINKS shoal_lanes shoal_module_fixtures shoal::json rapidcheck)
# Entities whose turns may block; what they have in common with others is tested by the same sources.
shoal_test(unit_host_lanes_blocking LABEL unit PRECOMPILED lane_tests
           THREADED blocking_test.cpp close_shard_test.cpp entity_life_test.cpp messages_test.cpp
                    receipt_test.cpp workers_test.cpp
           LINKS shoal_lanes shoal_module_fixtures)
target_compile_definitions(unit_host_lanes_blocking PRIVATE SCRIPT_TYPE="blocking")
shoal_test(unit_host_lanes_edits LABEL unit PRECOMPILED lane_tests
           THREADED edit_test.cpp erase_test.cpp
           LINKS shoal_lanes shoal_module_fixtures)
shoal_test(unit_host_lanes_replacement LABEL unit PRECOMPILED lane_tests
           THREADED group/reopen_test.cpp replacement_test.cpp rerun_test.cpp
           LINKS shoal_lanes shoal_module_fixtures)
shoal_test(unit_host_lanes_read_ahead LABEL unit PRECOMPILED lane_tests
           SOURCES expiry_test.cpp large_shard_test.cpp read_ahead_test.cpp stored_keys_test.cpp
                   ../features/type_jobs/lane/type_jobs_test.cpp
           LINKS shoal_lanes shoal_journal_sim)
shoal_test(unit_host_lanes_watermarks LABEL unit PRECOMPILED lane_tests
           SOURCES ../features/event_time/lane/watermark_run_test.cpp
           LINKS shoal_lanes shoal_module_fixtures)
