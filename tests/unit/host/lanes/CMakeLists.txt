find_package(rapidcheck REQUIRED)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 45)  # each unit compiles the fakes again

shoal_test(unit_host_lanes LABEL unit PRECOMPILED lane_tests
  SOURCES
    send/dead_letters_test.cpp
    intake/handover_test.cpp
    lane_batches_test.cpp
    group/lane_choice_test.cpp
    lane_journal_test.cpp
    lane_loads_test.cpp
    lost_journal_test.cpp
    alarm_turns_test.cpp
    row_turns_test.cpp
    send/capacity_test.cpp
    source_commits_test.cpp
    tell_property_test.cpp
    durable/origins_test.cpp
    durable/held_outputs_test.cpp
    durable/log_reads_test.cpp
    durable/checkpoint_bytes_test.cpp
    durable/checkpoint_test.cpp
    durable/commit_pacer_test.cpp
    durable/dead_letter_emits_test.cpp
    durable/event_recorder_test.cpp
    durable/log_appender_test.cpp
    durable/log_ownership_test.cpp
    durable/next_record_test.cpp
    durable/pending_emits_test.cpp
    durable/positions_test.cpp
    durable/remembered_log_test.cpp
    durable/shard_journal_test.cpp
    durable/shard_tells_test.cpp
    durable/staged_rows_test.cpp
    durable/state_recorder_test.cpp
    entities/entity_activity_test.cpp
    entities/entity_checkpoint_test.cpp
    entities/entity_life_test.cpp
    entities/entity_reloads_test.cpp
    entities/entity_snapshots_test.cpp
    entities/entity_table_test.cpp
    entities/entity_timers_test.cpp
    entities/inactive_states_test.cpp
    entities/ordered_asks_test.cpp
    entities/own_turns_test.cpp
    entities/passivation_test.cpp
    entities/pool_turns_test.cpp
    entities/recovery_test.cpp
    entities/shard_context_test.cpp
    entities/shard_entities_test.cpp
    entities/shard_fakes.cpp
    entities/shard_stop_test.cpp
    entities/shard_test.cpp
    entities/turn_retries_test.cpp
    entities/unrecovered_entities_test.cpp
    entities/waiting_turns_test.cpp
    entities/wakeups_test.cpp
    entities/worker_test.cpp
    eviction/eviction_test.cpp
    eviction/frequency_sketch_test.cpp
    eviction/idle_census_test.cpp
    eviction/idle_sweep_test.cpp
    ledgers/ask_window_test.cpp
    ledgers/circuit_breaker_test.cpp
    ledgers/crash_list_test.cpp
    ledgers/failure_budget_test.cpp
    ledgers/growth_guard_test.cpp
    ledgers/input_time_test.cpp
    ledgers/last_changes_test.cpp
    ledgers/log_retention_test.cpp
    ledgers/offset_ledger_test.cpp
    ledgers/unlogged_records_test.cpp
    ledgers/refused_emits_test.cpp
    ledgers/remembered_test.cpp
    ledgers/reminders_test.cpp
    ledgers/letter_ledger_test.cpp
    ledgers/request_window_test.cpp
    ledgers/rows_test.cpp
    ledgers/source_positions_test.cpp
    ledgers/stored_states_test.cpp
    ledgers/tell_arrivals_test.cpp
    ledgers/tell_queue_test.cpp
    ledgers/tell_windows_test.cpp
    ledgers/timer_queue_test.cpp
    messages/outbox_test.cpp
    run/blocking_run_test.cpp
    run/closing_shards_test.cpp
    run/due_turns_test.cpp
    run/expiry_run_test.cpp
    send/durable_batches_test.cpp
    run/durable_shards_test.cpp
    run/entity_scan_test.cpp
    run/inspection_test.cpp
    run/lane_breakers_test.cpp
    run/lane_checkpoints_test.cpp
    lane_fakes.cpp
    run/lane_sources_test.cpp
    run/message_run_test.cpp
    send/message_sender_test.cpp
    send/outflow_test.cpp
    send/output_sender_test.cpp
    run/ready_run_test.cpp
    run/record_run_test.cpp
    run/reliable_tells_test.cpp
    run/reply_run_test.cpp
    run/retrying_asks_test.cpp
    context/shard_table_test.cpp
    context/time_slice_test.cpp
    context/turn_lease_test.cpp
    run/slow_queue_test.cpp
    run/source_commands_test.cpp
    intake/shard_joins_test.cpp
    intake/source_reader_test.cpp
    intake/partition_time_test.cpp
    intake/timestamp_merge_test.cpp
    send/store_backlog_test.cpp
    remote/wire_test.cpp
    replicas/replica_follower_test.cpp
    replicas/replica_table_test.cpp
    tables/chunked_array_test.cpp
    tables/hash_index_test.cpp
    telemetry/blockers_test.cpp
    telemetry/latency_histogram_test.cpp
    telemetry/latency_window_test.cpp
    telemetry/log_bound_test.cpp
    telemetry/save_meter_test.cpp
    telemetry/shard_work_test.cpp
    turns/dead_letter_record_test.cpp
    group/letter_delivery_test.cpp
    turns/durable_turn_test.cpp
    turns/entity_watches_test.cpp
    turns/placement_test.cpp
    turns/stored_record_test.cpp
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
    send/message_router_test.cpp
    receipt_test.cpp
    remember_test.cpp
    reminder_test.cpp
    send/remote_router_test.cpp
    replicas_test.cpp
    stored_test.cpp
    tell_test.cpp
    waiting_test.cpp
    workers_test.cpp
    entities/shedding_test.cpp
    messages/inbox_test.cpp
    telemetry/dead_letter_log_test.cpp
    telemetry/turn_watch_test.cpp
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
           SOURCES expiry_test.cpp read_ahead_test.cpp
           LINKS shoal_lanes shoal_journal_sim)
shoal_test(unit_host_lanes_watermarks LABEL unit PRECOMPILED lane_tests
           SOURCES run/watermark_run_test.cpp
           LINKS shoal_lanes shoal_module_fixtures)
