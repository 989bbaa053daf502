find_package(rapidcheck REQUIRED)

shoal_test(unit_host_lanes LABEL unit
  SOURCES
    dead_letters_test.cpp
    lane_batches_test.cpp
    lane_journal_test.cpp
    lost_journal_test.cpp
    room_test.cpp
    source_commits_test.cpp
    tell_property_test.cpp
    durable/origins_test.cpp
    durable/held_outputs_test.cpp
    durable/log_reads_test.cpp
    entities/entity_activity_test.cpp
    entities/entity_checkpoint_test.cpp
    entities/entity_life_test.cpp
    entities/entity_reloads_test.cpp
    entities/entity_snapshots_test.cpp
    entities/entity_table_test.cpp
    entities/entity_timers_test.cpp
    entities/inactive_states_test.cpp
    entities/own_turns_test.cpp
    entities/passivation_test.cpp
    entities/pool_turns_test.cpp
    entities/recovery_test.cpp
    entities/repeated_requests_test.cpp
    entities/shard_context_test.cpp
    entities/shard_entities_test.cpp
    entities/shard_fakes.cpp
    entities/shard_stop_test.cpp
    entities/shard_test.cpp
    entities/unrecovered_entities_test.cpp
    entities/waiting_turns_test.cpp
    entities/wakeups_test.cpp
    eviction/eviction_test.cpp
    eviction/frequency_sketch_test.cpp
    eviction/idle_census_test.cpp
    eviction/idle_sweep_test.cpp
    ledgers/failure_budget_test.cpp
    ledgers/log_keepers_test.cpp
    ledgers/offset_ledger_test.cpp
    ledgers/unlogged_records_test.cpp
    ledgers/refused_emits_test.cpp
    ledgers/remembered_test.cpp
    ledgers/reminders_test.cpp
    ledgers/request_window_test.cpp
    ledgers/source_positions_test.cpp
    ledgers/stored_states_test.cpp
    ledgers/tell_arrivals_test.cpp
    ledgers/tell_queue_test.cpp
    ledgers/tell_windows_test.cpp
    ledgers/timer_queue_test.cpp
    messages/outbox_test.cpp
    telemetry/latency_histogram_test.cpp
    telemetry/latency_window_test.cpp
    telemetry/log_bound_test.cpp
    turns/dead_letter_record_test.cpp
    turns/durable_turn_test.cpp
    turns/placement_test.cpp
  THREADED
    close_shard_test.cpp
    durable_checkpoints_test.cpp
    durable_test.cpp
    entity_life_test.cpp
    event_names_test.cpp
    lane_checkpoints_test.cpp
    lane_refused_test.cpp
    lane_test.cpp
    messages_test.cpp
    post_office_test.cpp
    receipt_test.cpp
    remember_test.cpp
    reminder_test.cpp
    stored_test.cpp
    tell_test.cpp
    waiting_test.cpp
    entities/shedding_test.cpp
    messages/inbox_test.cpp
    telemetry/dead_letter_log_test.cpp
    telemetry/turn_watch_test.cpp
  LINKS shoal_lanes shoal_module_fixtures rapidcheck)
# Entities whose turns may block; what they have in common with others is tested by the same sources.
shoal_test(unit_host_lanes_blocking LABEL unit
           THREADED blocking_test.cpp close_shard_test.cpp entity_life_test.cpp messages_test.cpp
                    receipt_test.cpp
           LINKS shoal_lanes shoal_module_fixtures)
target_compile_definitions(unit_host_lanes_blocking PRIVATE SCRIPT_TYPE="blocking")
