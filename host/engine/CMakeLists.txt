find_path(XXHASH_INCLUDE_DIR xxhash.h REQUIRED)
find_package(spdlog REQUIRED)

# How messages are packed. It calls nobody.
shoal_library(shoal_envelopes SOURCES messages/envelope.cpp messages/outgoing_messages.cpp)

pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
shoal_library(shoal_engine PRECOMPILED lanes
  SOURCES
    context/beat.cpp
    context/idle_shards.cpp
    context/lane_context.cpp
    context/shard_table.cpp
    context/type_rollout.cpp
    counters/blockage.cpp
    counters/dead_letter_log.cpp
    counters/frontier_board.cpp
    counters/save_meter.cpp
    counters/shard_work.cpp
    counters/watermark_board.cpp
    entities/blocking/batch_queue.cpp
    entities/blocking/blocking_pool.cpp
    entities/blocking/blocking_port.cpp
    entities/blocking/blocking_turn.cpp
    entities/blocking/pool_turns.cpp
    entities/durability/entity_checkpoint.cpp
    entities/durability/entity_reloads.cpp
    entities/durability/entity_snapshots.cpp
    entities/durability/expiry.cpp
    entities/durability/feed_loader.cpp
    entities/durability/light_checkpoint.cpp
    entities/durability/recovery.cpp
    entities/edits/edit_draft.cpp
    entities/edits/entity_edits.cpp
    entities/entity_life.cpp
    entities/entity_table.cpp
    entities/failures/circuit_breaker.cpp
    entities/failures/crash_guard.cpp
    entities/failures/failure_budget.cpp
    entities/failures/input_skips.cpp
    entities/failures/turn_retries.cpp
    entities/failures/unrecovered_entities.cpp
    entities/memory/entity_activity.cpp
    entities/memory/inactive_states.cpp
    entities/memory/passivation.cpp
    entities/memory/stored_states.cpp
    entities/monitoring/captured_calls.cpp
    entities/monitoring/entity_audit.cpp
    entities/monitoring/followed_entities.cpp
    entities/monitoring/turn_telemetry.cpp
    entities/ordered_asks.cpp
    entities/replacement/entity_switch.cpp
    entities/replacement/generations.cpp
    entities/replacement/shard_rollout.cpp
    entities/replacement/state_transfer.cpp
    entities/replacement/turn_reruns.cpp
    entities/shard.cpp
    entities/shard_context.cpp
    entities/shard_entities.cpp
    entities/shard_stop.cpp
    entities/timers/entity_timers.cpp
    entities/timers/own_turns.cpp
    entities/timers/timer_queue.cpp
    entities/timers/wakeups.cpp
    entities/timers/worker.cpp
    entities/waiting_turns.cpp
    eviction/eviction.cpp
    eviction/frequency_sketch.cpp
    eviction/lru_eviction.cpp
    eviction/tinylfu_eviction.cpp
    group/hang_detector.cpp
    group/lane_choice.cpp
    group/lane_group.cpp
    group/remote_receiver.cpp
    group/turn_watchdog.cpp
    inputs/blocking_run.cpp
    inputs/crash_run.cpp
    inputs/due_turns.cpp
    inputs/forward_merge.cpp
    inputs/forward_run.cpp
    inputs/forward_sender.cpp
    inputs/inspection.cpp
    inputs/kept_windows.cpp
    inputs/lane_breakers.cpp
    inputs/lane_frontiers.cpp
    inputs/lane_sources.cpp
    inputs/message_run.cpp
    inputs/preparation_run.cpp
    inputs/read_aheads.cpp
    inputs/ready_run.cpp
    inputs/record_run.cpp
    inputs/reliable_tells.cpp
    inputs/reply_run.cpp
    inputs/retrying_asks.cpp
    inputs/settler.cpp
    inputs/slow_queue.cpp
    inputs/transaction_events.cpp
    inputs/waiting_entities.cpp
    lane.cpp
    messages/entity_ref.cpp
    messages/hosts.cpp
    messages/inbox.cpp
    messages/message.cpp
    messages/outbox.cpp
    messages/stored_message.cpp
    outputs/ask_table.cpp
    outputs/asks_away.cpp
    outputs/commit_wait.cpp
    outputs/dead_letters.cpp
    outputs/durable_batches.cpp
    outputs/kept_tells.cpp
    outputs/lane_checkpoints.cpp
    outputs/message_router.cpp
    outputs/message_sender.cpp
    outputs/output_issues.cpp
    outputs/outflow.cpp
    outputs/output_sender.cpp
    outputs/record_holds.cpp
    outputs/remote_router.cpp
    outputs/retained_outputs.cpp
    outputs/store_backlog.cpp
    outputs/write_back.cpp
    partitions/handover.cpp
    partitions/lane_partition.cpp
    partitions/offsets_to_commit.cpp
    partitions/partition_frontier.cpp
    partitions/partition_time.cpp
    partitions/pending_forwards.cpp
    partitions/record_preparer.cpp
    partitions/shard_joins.cpp
    partitions/source_reader.cpp
    partitions/timestamp_merge.cpp
    remote/host_queues.cpp
    remote/leave_flushes.cpp
    remote/members.cpp
    remote/routes.cpp
    remote/section_pieces.cpp
    remote/wire.cpp
    replicas/change_feed.cpp
    replicas/pull_wire.cpp
    replicas/replica_board.cpp
    replicas/replica_follower.cpp
    replicas/replica_table.cpp
    shard_log/changed_ids.cpp
    shard_log/checkpoint.cpp
    shard_log/checkpoint_items.cpp
    shard_log/commit_pacer.cpp
    shard_log/continuous_replay.cpp
    shard_log/crash_log.cpp
    shard_log/dead_letter_emits.cpp
    shard_log/deliveries.cpp
    shard_log/event_recorder.cpp
    shard_log/held_outputs.cpp
    shard_log/log_ownership.cpp
    shard_log/log_reads.cpp
    shard_log/next_record.cpp
    shard_log/open_asks.cpp
    shard_log/pending_emits.cpp
    shard_log/positions.cpp
    shard_log/publisher.cpp
    shard_log/record_forwarder.cpp
    shard_log/remembered_log.cpp
    shard_log/shard_journal.cpp
    shard_log/shard_letters.cpp
    shard_log/shard_requests.cpp
    shard_log/shard_tables.cpp
    shard_log/shard_tells.cpp
    shard_log/staged_rows.cpp
    shard_log/state_recorder.cpp
    shard_log/transactional_emits.cpp
    shard_tables/last_changes.cpp
    shard_tables/letter_ledger.cpp
    shard_tables/offset_ledger.cpp
    shard_tables/refused_emits.cpp
    shard_tables/remembered.cpp
    shard_tables/reminders.cpp
    shard_tables/request_window.cpp
    shard_tables/row_tree.cpp
    shard_tables/row_write_back.cpp
    shard_tables/rows.cpp
    shard_tables/store_reader.cpp
    shard_tables/stored_keys.cpp
    shard_tables/stored_times.cpp
    shard_tables/source_positions.cpp
    shard_tables/tell_arrivals.cpp
    shard_tables/tell_failures.cpp
    shard_tables/tell_queue.cpp
    shard_tables/tell_windows.cpp
    shard_tables/unlogged_records.cpp
    shards/closing_shards.cpp
    shards/durable_shards.cpp
    shards/shard_waits.cpp
    turns/crash.cpp
    turns/crash_list.cpp
    turns/crash_report.cpp
    turns/dead_letter_record.cpp
    turns/durable_turn.cpp
    turns/emit_converter.cpp
    turns/entity_watches.cpp
    turns/forwarded_record.cpp
    turns/id_format.cpp
    turns/letter.cpp
    turns/letter_signature.cpp
    turns/message_effects.cpp
    turns/owned_input.cpp
    turns/placement.cpp
    turns/replayed_letter.cpp
    turns/row_changes.cpp
    turns/stored_record.cpp
    turns/turn.cpp
    turns/turn_capture.cpp
    turns/turn_effects.cpp
    turns/turn_identity.cpp
    turns/turn_timing.cpp
    turns/turn_trace.cpp
  LINKS shoal_config shoal_journal shoal_kafka shoal_envelopes shoal_api
        shoal_modules shoal_process spdlog::spdlog Threads::Threads)
target_link_libraries(shoal_engine PRIVATE PkgConfig::SODIUM PkgConfig::ZSTD)
target_include_directories(shoal_engine SYSTEM PUBLIC ${MOODYCAMEL_INCLUDE_DIR})
# xxHash's functions are inlined: ids are short, and a call would cost as much as the hash.
target_compile_definitions(shoal_engine PRIVATE XXH_INLINE_ALL)

# With the precompiled headers, small units cost little more, and an edit recompiles one of them.
if(SHOAL_SANITIZER)
  set_target_properties(shoal_engine PROPERTIES UNITY_BUILD_BATCH_SIZE 24)
  return()
endif()

# Sources that call each other for every record share a unit.
set_target_properties(shoal_engine PROPERTIES UNITY_BUILD_MODE GROUP)
get_target_property(sources shoal_engine SOURCES)
foreach(source ${sources})
  set(group lane)
  if(source MATCHES "remote|replica|^(shard_log/|turns/durable_turn|shard_tables/(re|source|tell|unlogged))")
    set(group durable)
  elseif(source MATCHES "^(entities|eviction|turns)/")
    set(group entities)
  endif()
  set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
endforeach()
