find_path(XXHASH_INCLUDE_DIR xxhash.h REQUIRED)
find_package(spdlog REQUIRED)

# How messages are packed. It calls nobody.
shoal_library(shoal_envelopes SOURCES messages/envelope.cpp messages/outgoing_messages.cpp)

pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd)
shoal_library(shoal_lanes PRECOMPILED lanes
  SOURCES
    send/ask_table.cpp
    send/asks_away.cpp
    run/blocking_run.cpp
    run/bottlenecks.cpp
    run/closing_shards.cpp
    run/crash_run.cpp
    send/commit_wait.cpp
    send/dead_letters.cpp
    run/due_turns.cpp
    run/entity_details.cpp
    run/entity_scan.cpp
    run/edit_run.cpp
    run/expiry_run.cpp
    send/durable_batches.cpp
    run/durable_shards.cpp
    intake/handover.cpp
    intake/lane_partition.cpp
    intake/offsets_to_commit.cpp
    run/forward_run.cpp
    run/inspection.cpp
    lane.cpp
    lane_parts.cpp
    run/lane_checkpoints.cpp
    run/lane_breakers.cpp
    group/lane_choice.cpp
    context/lane_context.cpp
    group/hang_detector.cpp
    group/lane_group.cpp
    run/lane_sources.cpp
    group/letter_delivery.cpp
    run/letter_run.cpp
    run/message_run.cpp
    send/message_sender.cpp
    send/output_issues.cpp
    send/output_sender.cpp
    send/retained_outputs.cpp
    send/message_router.cpp
    run/ready_run.cpp
    run/preparation_run.cpp
    run/partition_times.cpp
    run/read_aheads.cpp
    run/record_run.cpp
    send/record_holds.cpp
    run/reliable_tells.cpp
    send/remote_router.cpp
    group/remote_receiver.cpp
    run/replica_homes.cpp
    run/replica_run.cpp
    run/reply_run.cpp
    run/retrying_asks.cpp
    run/rollout_run.cpp
    run/scan_run.cpp
    run/settler.cpp
    run/shard_waits.cpp
    run/skip_messages.cpp
    run/skip_outputs.cpp
    run/skip_run.cpp
    run/slow_queue.cpp
    run/transaction_events.cpp
    run/waiting_entities.cpp
    run/watermark_run.cpp
    context/shard_table.cpp
    run/source_commands.cpp
    intake/record_preparer.cpp
    intake/pending_forwards.cpp
    intake/partition_time.cpp
    intake/shard_joins.cpp
    intake/source_reader.cpp
    intake/timestamp_merge.cpp
    send/store_backlog.cpp
    group/turn_watchdog.cpp
    context/type_rollout.cpp
    durable/checkpoint.cpp
    durable/commit_pacer.cpp
    durable/continuous_replay.cpp
    durable/crash_log.cpp
    durable/dead_letter_emits.cpp
    durable/deliveries.cpp
    durable/event_recorder.cpp
    durable/held_outputs.cpp
    durable/log_ownership.cpp
    durable/log_reads.cpp
    durable/next_record.cpp
    durable/open_asks.cpp
    durable/pending_emits.cpp
    durable/positions.cpp
    durable/publisher.cpp
    durable/record_forwarder.cpp
    durable/remembered_log.cpp
    durable/shard_journal.cpp
    durable/shard_letters.cpp
    durable/shard_requests.cpp
    durable/shard_tables.cpp
    durable/shard_tells.cpp
    durable/state_recorder.cpp
    durable/staged_rows.cpp
    durable/transactional_emits.cpp
    entities/blocking_pool.cpp
    entities/blocking_port.cpp
    entities/blocking_turn.cpp
    entities/captured_calls.cpp
    entities/crash_guard.cpp
    entities/entity_activity.cpp
    entities/entity_checkpoint.cpp
    entities/edit_draft.cpp
    entities/entity_edits.cpp
    entities/entity_life.cpp
    entities/entity_reloads.cpp
    entities/entity_snapshots.cpp
    entities/entity_switch.cpp
    entities/entity_table.cpp
    entities/entity_timers.cpp
    entities/feed_loader.cpp
    entities/generations.cpp
    entities/inactive_states.cpp
    entities/input_skips.cpp
    entities/ordered_asks.cpp
    entities/own_turns.cpp
    entities/passivation.cpp
    entities/pool_turns.cpp
    entities/recovery.cpp
    entities/shard.cpp
    entities/shard_context.cpp
    entities/shard_entities.cpp
    entities/shard_rollout.cpp
    entities/expiry.cpp
    entities/shard_stop.cpp
    entities/shedding.cpp
    entities/state_transfer.cpp
    entities/turn_reruns.cpp
    entities/turn_retries.cpp
    entities/turn_telemetry.cpp
    entities/unrecovered_entities.cpp
    entities/waiting_turns.cpp
    entities/wakeups.cpp
    entities/worker.cpp
    eviction/eviction.cpp
    eviction/frequency_sketch.cpp
    eviction/lru_eviction.cpp
    eviction/tinylfu_eviction.cpp
    ledgers/circuit_breaker.cpp
    ledgers/crash.cpp
    ledgers/crash_list.cpp
    ledgers/failure_budget.cpp
    ledgers/offset_ledger.cpp
    ledgers/unlogged_records.cpp
    ledgers/refused_emits.cpp
    ledgers/last_changes.cpp
    ledgers/letter_ledger.cpp
    ledgers/remembered.cpp
    ledgers/reminders.cpp
    ledgers/rows.cpp
    ledgers/request_window.cpp
    ledgers/source_positions.cpp
    ledgers/stored_states.cpp
    ledgers/tell_arrivals.cpp
    ledgers/tell_queue.cpp
    ledgers/tell_windows.cpp
    ledgers/timer_queue.cpp
    ledgers/turn_trace.cpp
    messages/entity_ref.cpp
    messages/hosts.cpp
    messages/inbox.cpp
    messages/message.cpp
    messages/outbox.cpp
    messages/stored_message.cpp
    remote/leave_flushes.cpp
    remote/host_queues.cpp
    remote/members.cpp
    remote/routes.cpp
    remote/wire.cpp
    replicas/change_feed.cpp
    replicas/pull_wire.cpp
    replicas/replica_board.cpp
    replicas/replica_follower.cpp
    replicas/replica_table.cpp
    telemetry/blockage.cpp
    telemetry/dead_letter_log.cpp
    telemetry/shard_work.cpp
    telemetry/watermark_board.cpp
    telemetry/save_meter.cpp
    turns/crash_report.cpp
    turns/dead_letter_record.cpp
    turns/durable_turn.cpp
    turns/row_changes.cpp
    turns/owned_input.cpp
    turns/emit_converter.cpp
    turns/entity_watches.cpp
    turns/forwarded_record.cpp
    turns/id_format.cpp
    turns/letter.cpp
    turns/letter_wire.cpp
    turns/replayed_letter.cpp
    turns/message_effects.cpp
    turns/placement.cpp
    turns/stored_record.cpp
    turns/turn.cpp
    turns/turn_capture.cpp
    turns/turn_effects.cpp
    turns/turn_identity.cpp
    turns/turn_timing.cpp
  LINKS shoal_codec shoal_config shoal_journal shoal_kafka shoal_envelopes shoal_management_routes
        shoal_modules shoal_process spdlog::spdlog Threads::Threads)
target_link_libraries(shoal_lanes PRIVATE PkgConfig::ZSTD)
target_include_directories(shoal_lanes SYSTEM PUBLIC ${MOODYCAMEL_INCLUDE_DIR})
# xxHash's functions are inlined: ids are short, and a call would cost as much as the hash.
target_compile_definitions(shoal_lanes PRIVATE XXH_INLINE_ALL)

# With the precompiled headers, small units cost little more, and an edit recompiles one of them.
if(SHOAL_SANITIZER)
  set_target_properties(shoal_lanes PROPERTIES UNITY_BUILD_BATCH_SIZE 24)
  return()
endif()

# Sources that call each other for every record share a unit.
set_target_properties(shoal_lanes PROPERTIES UNITY_BUILD_MODE GROUP)
get_target_property(sources shoal_lanes SOURCES)
foreach(source ${sources})
  set(group lane)
  if(source MATCHES "remote|replica|^(durable/|turns/durable_turn|ledgers/(re|source|tell|unlogged))")
    set(group durable)
  elseif(source MATCHES "^(entities/|eviction/|turns/|ledgers/(failure|stored))")
    set(group entities)
  endif()
  set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
endforeach()
