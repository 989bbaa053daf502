#include "host/api/turns.hpp"

namespace shoal::management {

void describe(Fields& fields, TurnsRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("cursor", request.cursor, "The `cursor` of the last reply. Omit it to begin with the next turn.")
      .optional();
}

void describe(Fields& fields, TurnRecord& record) {
  fields.add("topic", record.topic, "The topic.");
  fields.add("partition", record.partition, "The partition.");
  fields.add("offset", record.offset, "The offset.");
}

void describe(Fields& fields, TurnEffect& effect) {
  fields.name("TurnEffect", "Something that a turn has requested.");
  fields.add("kind", effect.kind, "What was requested.")
      .one_of({"event", "put_row", "erase_row", "reminder", "cancel_reminder", "alarm", "emit", "tell", "ask",
               "reply", "error_reply", "timer", "cancel_timer", "receive_timeout", "stash", "unstash", "stop",
               "erase"});
  fields.add("name", effect.name, "The name of the message, event, timer or reminder.").optional();
  fields.add("to", effect.to, "The sink, or the receiver as TYPE/ID with a percent-encoded id.").optional();
  fields.add("key", effect.key, "The key of the emitted record, percent-encoded.")
      .percent_encoded()
      .optional();
  fields.add("delay_ms", effect.delay_ms, "The time until the timer or reminder is due.").optional();
  fields.add("event_time_ms", effect.event_time_ms, "The time of the alarm, in Unix time.").optional();
  fields.add("body", effect.body, "The message, value, event or row.").json().optional();
}

void describe(Fields& fields, EntityTurn& turn) {
  fields.name("Turn",
              "One turn of an entity, which may not be committed yet. A long value is replaced by a string "
              "with its beginning and its size.");
  fields.add("dropped_before", turn.dropped_before, "How many turns directly before this one were dropped.");
  fields.add("time_ms", turn.time_ms, "When the turn began, in Unix time.");
  fields.add("kind", turn.kind, "What caused the turn.")
      .one_of({"record", "tell", "ask", "reply", "error_reply", "timer", "reminder", "alarm",
               "receive_timeout", "start", "stop", "set", "replay"});
  fields.add("name", turn.name, "The name of the message, timer or reminder; or the row that is set.")
      .optional();
  fields.add("body", turn.body, "The body of the record, message or reply.").json().optional();
  fields.add("sender", turn.sender, "`client`, or TYPE/ID with a percent-encoded id. Absent if unknown.")
      .optional();
  fields.add("record", turn.record, "The Kafka record that caused the turn.").optional();
  fields.add("duration_ns", turn.duration_ns, "How long the handler ran.");
  fields.add("outcome", turn.outcome, "`ok`, `retry`, or the reason of the dead letter.");
  fields.add("error", turn.error, "Why the outcome is not `ok`.").optional();
  fields.add("changes", turn.changes, "The changed fields. Empty if the turn was rolled back.");
  fields.add("effects", turn.effects, "The effects. Empty if the turn was rolled back.");
  fields.add("notes", turn.notes, "What `changes` and `effects` omit.");
}

void describe(Fields& fields, TurnsPage& page) {
  fields.name("Turns", "The latest turns of a watched entity.");
  fields.add("host", page.host, "The name of the host that runs the entity.");
  fields.add("cursor", page.cursor, "Pass this as `cursor` to get the next turns.");
  fields.add("interrupted", page.was_interrupted,
             "The cursor's watch had ended, because the shard moved, its host restarted or nobody polled. An "
             "unknown number of turns is missing.");
  fields.add("turns", page.turns, "The turns, oldest first.");
  fields.add("dropped_after", page.dropped_after, "How many turns after these were dropped.");
}

}  // namespace shoal::management
