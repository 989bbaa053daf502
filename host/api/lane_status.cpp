#include "host/api/lane_status.hpp"

namespace shoal::management {

void describe(Fields& fields, StuckTurn& turn) {
  fields.name("StuckTurn", "A running turn that has exceeded its warning threshold.");
  fields.add("type", turn.type, "The entity's type.");
  fields.add("id", turn.id, "The first 64 bytes of the entity's id.").percent_encoded();
  fields.add("id_bytes", turn.id_bytes, "The full length of the id.");
  fields.add("module", turn.module, "The module that provides the type.");
  fields.add("version", turn.version, "The version of that module.");
  fields.add("since_ms", turn.since_ms, "When the turn began, in Unix time. It may be up to a second late.");
  fields.add("on_stop", turn.is_last, "Whether the turn is the entity's on_stop hook.");
}

void describe(Fields& fields, BlockingStatus& pool) {
  fields.name("Blocking", "The thread pool of a blocking type.");
  fields.add("threads", pool.threads, "Threads in the pool.").gauge("shoal_blocking_threads");
  fields.add("running", pool.running, "Threads that are running a turn.")
      .gauge("shoal_blocking_turns_running");
  fields.add("turns_total", pool.turns_total, "Turns completed by the pool.")
      .counter("shoal_blocking_turns_total");
  fields.add("waiting", pool.waiting, "Records and messages queued for the pool.")
      .gauge("shoal_blocking_waiting");
  fields.add("waiting_bytes", pool.waiting_bytes, "The size of the queued records and messages.")
      .gauge("shoal_blocking_waiting_bytes");
  fields
      .add("turn_seconds", pool.turn_seconds,
           "The age of the oldest running turn, or 0 if it is under a second.")
      .gauge("shoal_blocking_turn_seconds");
  fields.add("stuck", pool.stuck, "The turns that have exceeded the type's warning threshold.");
}

void describe(Fields& fields, RetryingAsksStatus& asks) {
  fields.name("RetryingAsks", "The asks with retry_for that the entities of a type have made.");
  fields.add("open", asks.open, "Asks with retry_for that have not ended.").gauge("shoal_retrying_asks");
  fields.add("retries_total", asks.retries_total, "Repeated attempts of asks with retry_for.")
      .counter("shoal_retrying_asks_retries_total");
  fields.add("oldest_seconds", asks.oldest_seconds, "The age of the oldest open ask with retry_for, or 0.")
      .gauge("shoal_retrying_asks_oldest_seconds");
  fields.add("last_error", asks.last_error, "Why the last attempt of the oldest ask has failed, or null.")
      .null_if_empty();
}

void describe(Fields& fields, RecoveryStatus& recovery) {
  fields.name("Recovery", "The shards of a type that this host is rebuilding from their logs.");
  fields.add("shards", recovery.shards, "Shards that are claiming or replaying their logs.")
      .gauge("shoal_type_recovering_shards");
  fields.add("percent", recovery.percent, "How much of the logs has been replayed.");
  fields.add("seconds", recovery.seconds, "How long the recovery has taken so far.");
  fields
      .add("seconds_left", recovery.seconds_left,
           "An estimate of the remaining time, or null while nothing is being replayed.")
      .gauge("shoal_type_recovery_remaining_seconds");
}

void describe(Fields& fields, TypeStatus& type) {
  fields.name("Type", "An entity type. Counts cover the shards on this host.");
  fields.add("name", type.name, "The name of the type.").label("type");
  fields.add("module", type.module, "The module that provides the type.");
  fields.add("generation", type.generation, "The generation of the module that provides the type.")
      .gauge("shoal_type_generation");
  fields.add("shards", type.shards, "Shards of the type in the whole cluster.").gauge("shoal_type_shards");
  fields.add("shards_here", type.shards_here, "Shards of the type that are open on this host.")
      .gauge("shoal_type_shards_here");
  fields.add("entities", type.entities, "Entities active in memory.").gauge("shoal_type_entities");
  fields.add("parked", type.parked, "Parked entities, which reject messages after a failure.")
      .gauge("shoal_type_parked_entities");
  fields
      .add("open_breakers", type.open_breakers, "Shards whose circuit breaker is open, so that input waits.")
      .gauge("shoal_type_open_breakers");
  fields
      .add("breaker_trips_total", type.breaker_trips_total,
           "How often a closed circuit breaker has opened after consecutive dead letters.")
      .counter("shoal_type_breaker_trips_total");
  fields
      .add("retained_bytes", type.retained_bytes,
           "The size of the records and messages buffered until their entity can receive them.")
      .gauge("shoal_type_retained_bytes");
  fields.add("shed_total", type.shed_total, "Entities passivated because of memory pressure.")
      .counter("shoal_type_entities_shed_total");
  fields
      .add("stop_timeouts_total", type.stop_timeouts_total,
           "Entities that did not stop in time after their stop message.")
      .counter("shoal_type_stop_timeouts_total");
  fields.add("remembered", type.remembered, "Remembered entities, which are reactivated after a restart.")
      .gauge("shoal_type_remembered_entities");
  fields
      .add("remembered_to_start", type.remembered_to_start,
           "Remembered entities that are waiting to be reactivated.")
      .gauge("shoal_type_remembered_entities_to_start");
  fields.add("reminders", type.reminders, "Pending reminders.").gauge("shoal_type_reminders");
  fields.add("reminders_run_total", type.reminders_run_total, "Reminders whose turn has succeeded.")
      .counter("shoal_type_reminders_run_total");
  fields.add("expired_total", type.expired_total, "Entities that were erased because of `erase_after`.")
      .counter("shoal_type_expired_total");
  fields
      .add("gate_waits_total", type.gate_waits_total,
           "How often forwarded records had to wait for older records of other partitions.")
      .counter("shoal_type_gate_waits_total");
  fields
      .add("reordered_total", type.reordered_total,
           "Records that ran after a newer one of their key from another partition, in a sample of the keys.")
      .counter("shoal_type_reordered_records_total");
  fields.add("rows", type.rows, "The rows of its entities, in memory or on disk.").gauge("shoal_type_rows");
  fields
      .add("row_memory_bytes", type.row_memory_bytes,
           "The memory of its rows and reminders, also in standbys.")
      .gauge("shoal_type_row_memory_bytes");
  fields
      .add("memory_bytes", type.memory_bytes,
           "An estimate of the memory of its entities, rows and reminders, also in standbys.")
      .gauge("shoal_type_memory_bytes");
  fields
      .add("disk_bytes", type.disk_bytes,
           "An estimate of the space that it takes in the state store, also for standbys.")
      .gauge("shoal_type_disk_bytes");
  fields.add("recovery", type.recovery, "Null unless shards of the type are being recovered.");
  fields
      .add("active_entities_max", type.active_entities_max,
           "The limit on active entities, or null if there is none.")
      .null_if_empty();
  fields.add("blocking", type.blocking, "The type's thread pool, or null if it is not a blocking type.");
  fields.add("retrying_asks", type.retrying_asks,
             "Null unless the type has open asks with retry_for, or has repeated one.");
}

void describe(Fields& fields, LaneStatus& lane) {
  fields.name("Lane",
              "A lane: a thread that runs the entities of its shards. Queue sizes may be up to 100 ms old.");
  fields.add("lane", lane.lane, "The index of the lane.").label("lane");
  fields.add("records_total", lane.records_total, "Records whose turn has completed.")
      .counter("shoal_lane_records_total");
  fields.add("messages_total", lane.messages_total, "Tells and asks whose turn has completed.")
      .counter("shoal_lane_messages_total");
  fields
      .add("message_dead_letters_total", lane.message_dead_letters_total,
           "Tells and asks that were rejected or failed.")
      .counter("shoal_lane_message_dead_letters_total");
  fields
      .add("store_reads_total", lane.store_reads_total,
           "Reads of the state store that the lane has waited for.")
      .counter("shoal_lane_store_reads_total");
  fields
      .add("store_read_seconds_total", lane.store_read_seconds_total, "The time that these reads have taken.")
      .counter("shoal_lane_store_read_seconds_total");
  fields.add("inbox_bytes", lane.inbox_bytes, "The size of the messages and replies in the lane's inbox.")
      .gauge("shoal_lane_inbox_bytes");
  fields
      .add("outbox_bytes", lane.outbox_bytes,
           "The size of the emitted records held back because the Kafka producer's queue is full.")
      .gauge("shoal_lane_outbox_bytes");
  fields
      .add("outgoing_bytes", lane.outgoing_bytes,
           "The size of the messages and replies that the lane has yet to deliver, to itself or to others.")
      .gauge("shoal_lane_outgoing_bytes");
  fields.add("asks", lane.asks, "Asks that are waiting for a reply.").gauge("shoal_lane_asks");
  fields.add("timers", lane.timers, "Pending timers, including the timeouts of asks.")
      .gauge("shoal_lane_timers");
  fields.add("tells", lane.tells, "Unacknowledged tells between durable entities.").gauge("shoal_lane_tells");
  fields
      .add("tells_resent_total", lane.tells_resent_total, "Tells between durable entities that were resent.")
      .counter("shoal_lane_tells_resent_total");
  fields
      .add("tells_repeated_total", lane.tells_repeated_total,
           "Tells between durable entities that were dropped as duplicates or as out of order.")
      .counter("shoal_lane_tells_repeated_total");
  fields
      .add("journal_bytes", lane.journal_bytes,
           "The size of the lane's journal files, including those awaiting reuse.")
      .gauge("shoal_lane_journal_bytes");
  fields
      .add("journal_freed_bytes_total", lane.journal_freed_bytes_total,
           "Bytes of the lane's journal that were reclaimed.")
      .counter("shoal_lane_journal_freed_bytes_total");
  fields
      .add("journal_growing_shards", lane.journal_growing_shards,
           "Durable shards whose log keeps growing: they cannot write a checkpoint, because an entity's "
           "state exists only in the log.")
      .gauge("shoal_lane_journal_growing_shards");
  fields.add("turn_seconds", lane.turn_seconds, "The age of the running turn, or 0 if it is under a second.")
      .gauge("shoal_lane_turn_seconds");
  fields.add("stuck", lane.stuck, "The running turn if it has exceeded node.turn_warning, otherwise null.");
}

}  // namespace shoal::management
