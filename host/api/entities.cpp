#include "host/api/entities.hpp"

#include <fmt/core.h>

namespace shoal::management {

std::string_view history_record_schema() {
  static const std::string bytes = R"({
    "description": "A string if the bytes are UTF-8 without control characters, otherwise base64.",
    "anyOf": [{"type": "string"},
              {"type": "object", "properties": {"base64": {"type": "string"}}, "required": ["base64"]}]})";
  static const std::string bytes_or_null = R"({"anyOf": [{"type": "null"}, )" + bytes + "]}";
  static const std::string sources = R"({"type": "array", "items": {
    "type": "object", "required": ["partition"], "properties": {
      "topic": {"type": "string"},
      "source": {"type": "integer", "description": "The topic's number, if its name is unknown."},
      "partition": {"type": "integer"}, "offset": {"type": "integer"}, "finished_below": {"type": "integer"},
      "timestamp_ms": {"type": "integer"}, "first": {"type": "integer"}, "last": {"type": "integer"}}}})";
  static const std::string record = fmt::format(R"({{
    "type": "object", "description": "A log record. Empty fields are omitted.",
    "required": ["shard", "epoch", "sequence", "kind"], "properties": {{
      "shard": {3}, "epoch": {3}, "sequence": {3},
      "kind": {{"enum": ["turn", "state", "snapshot", "entity_started", "entity_stopped"]}},
      "time_ms": {3}, "revision": {3}, "module_version": {0}, "state_version": {3}, "state": {0},
      "erased": {{"const": true}},
      "sources": {2}, "batch_sources": {2},
      "events": {{"type": "array", "items": {{"type": "object", "required": ["event", "version", "bytes"],
        "properties": {{"event": {3}, "version": {3}, "bytes": {0}}}}}}},
      "emits": {{"type": "array", "items": {{"type": "object", "required": ["sink", "key", "value"],
        "properties": {{"sink": {0}, "key": {1}, "value": {1}}}}}}},
      "rows": {{"type": "array", "items": {{"type": "object", "required": ["key"],
        "properties": {{"key": {0}, "value": {0}, "erased": {{"const": true}}}}}}}},
      "reminders": {{"type": "array", "items": {{"type": "object", "required": ["name"],
        "properties": {{"name": {0}, "due_ms": {3}, "payload": {0},
                       "cancelled": {{"const": true}}}}}}}}}}}})",
                                                bytes, bytes_or_null, sources, R"({"type": "integer"})");
  return record;
}

void add_timeout(Fields& fields, std::uint32_t& timeout_ms) {
  fields.add("timeout_ms", timeout_ms, "How long to wait for the result.").range(1, 86'400'000).optional();
}

void describe(Fields& fields, AskRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.name("Message", "A message that expects a reply.");
  fields.add("message", request.message, "The message's name.");
  fields.add("body", request.body, "The message's body: any JSON value.").json().optional();
  add_timeout(fields, request.timeout_ms);
}

void describe(Fields& fields, CallRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("message", request.message, "The message's name.");
  fields.add("body", request.body, "The message, as any JSON value. An empty body is an empty message.")
      .json()
      .optional();
  add_timeout(fields, request.timeout_ms);
}

void describe(Fields& fields, TellRequest& request) {
  describe(fields, static_cast<AskRequest&>(request));
  fields.name("Tell", "A message that expects no reply.");
  fields
      .add("receipt", request.receipt,
           "Wait until the entity's home has accepted the message, its turn has succeeded (processed), or "
           "the turn is committed (persisted). With none, a tell to a durable type waits for the commit too.")
      .one_of(receipt_levels)
      .optional();
}

void describe(Fields& fields, Receipt& receipt) {
  fields.name("Receipt", "The confirmation of a tell.");
  fields.add("receipt", receipt.level, "The level reached.").one_of({"accepted", "processed", "persisted"});
}

void describe(Fields& fields, ListQuery& query) {
  add_type(fields, query.type);
  add_limit(fields, query.limit);
}

void describe(Fields& fields, EntityList& list) {
  fields.name("EntityList", "The active and stored entities of a type.");
  fields.add("type", list.type, "The entity type.");
  fields.add("ids", list.ids, "The ids, percent-encoded.").percent_encoded();
  fields.add("truncated", list.is_truncated, "There are more entities than `limit`.");
  add_unanswered(fields, list.unanswered);
}

void describe(Fields& fields, EntityState::Reminder& reminder) {
  fields.name("EntityReminder", "A reminder of an entity.");
  fields.add("name", reminder.name, "The name, percent-encoded.").percent_encoded();
  fields.add("due_ms", reminder.due_ms, "When it is due, in Unix time.");
  fields.add("interval_ms", reminder.interval_ms, "Its period, or 0 if it fires once.");
}

void describe(Fields& fields, EntityState::Ask& ask) {
  fields.name("EntityAsk", "An ask whose reply an entity is waiting for.");
  fields.add("type", ask.type, "The receiver's type.");
  fields.add("id", ask.id, "The receiver's id, percent-encoded. Only an ask that can be retried has it.")
      .percent_encoded()
      .optional();
  fields.add("message", ask.message, "The message's name.");
  fields.add("retries", ask.retries, "How often this host has sent it again.");
  fields.add("last_error", ask.last_error, "Why the last attempt of a retrying ask has failed.").optional();
}

void describe(Fields& fields, EntityState::Queued& queued) {
  fields.name("QueuedMessage", "Input that waits in an entity's mailbox or stash.");
  fields.add("kind", queued.kind, "What it is.")
      .one_of({"record", "tell", "ask", "reply", "timer", "reminder", "alarm", "start"});
  fields.add("name", queued.name, "The name of the message, timer or reminder.").optional();
  fields.add("body_bytes", queued.body_bytes, "The size of its body.");
  fields.add("position", queued.position, "Where a Kafka record comes from.").optional();
  fields.add("stashed", queued.is_stashed, "The entity has stashed it.");
}

void describe(Fields& fields, EntityState& entity) {
  fields.name("Entity", "The state of an entity, and its pending work.");
  fields.add("type", entity.type, "The entity type.");
  fields.add("id", entity.id, "The id, percent-encoded.").percent_encoded();
  fields.add("state", entity.state, "The state as the module describes it: any JSON value.").json();
  fields
      .add("etag", entity.etag,
           "A hash of the state. Null, like the state, if the entity has no readable state.")
      .null_if_empty();
  fields.add("reminders", entity.reminders, "Its reminders, sorted by name.");
  fields.add("alarm_ms", entity.alarm_ms, "The event time of its alarm, in Unix time.").optional();
  fields.add("asks", entity.asks, "Its open asks.");
  fields.add("queued", entity.queued, "Its stashed and queued messages, oldest first.");
  fields.add("queued_count", entity.queued_count, "The number of these messages, including unlisted ones.");
  fields.add("truncated", entity.is_truncated, "One of the lists was cut off after 100 items.");
}

void describe(Fields& fields, RowsRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("from", request.from, "The first key to list, in hexadecimal: `next` of the last page.")
      .optional();
  add_limit(fields, request.limit);
}

void describe(Fields& fields, RowsPage& page) {
  fields.name("EntityRows", "Some committed rows of an entity. A page ends after about 1 MiB.");
  fields.add("type", page.type, "The entity type.");
  fields.add("id", page.id, "The id, percent-encoded.").percent_encoded();
  fields
      .add("rows", page.rows,
           "The rows in key order, each with `map`, `key` and `value`. One that the module cannot describe "
           "has `stored_key`, in hexadecimal, and `value_bytes` instead.")
      .json();
  fields.add("next", page.next, "Pass this as `from` to get the next page. Null on the last page.")
      .null_if_empty();
}

void describe(Fields& fields, HistoryRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("from", request.from, "The first sequence number of the shard's log to read.").optional();
  add_limit(fields, request.limit);
}

void describe(Fields& fields, HistoryPage& page) {
  fields.name("EntityHistory", "The committed log records of an entity. A page holds at most 1 MiB.");
  fields.add("type", page.type, "The entity type.");
  fields.add("id", page.id, "The id, percent-encoded.").percent_encoded();
  fields.add("records", page.records, "The records in log order.").json(history_record_schema());
  fields.add("next", page.next, "Pass this as `from` to get the next page. Null on the last page.");
}

void describe(Fields& fields, ParkedEntity& entity) {
  fields.name("Parked",
              "An entity that rejects messages until it is unparked, or whose state cannot be read.");
  fields.add("id", entity.id, "The id, percent-encoded.").percent_encoded();
  fields.add("since_ms", entity.since_ms,
             "When it was parked, in Unix time; 0 if the configuration parks it.");
  fields.add("failures", entity.failures, "Its failures within the type's window at that time.");
  fields.add("reason", entity.reason, "The cause of the last failure.");
}

void describe(Fields& fields, ParkedList& list) {
  fields.name("ParkedList", "The parked entities of a type.");
  fields.add("type", list.type, "The entity type.");
  fields.add("parked", list.parked, "The entities, sorted by the bytes of their ids.");
  fields.add("truncated", list.is_truncated, "There are more entities than `limit`.");
  add_unanswered(fields, list.unanswered);
}

}  // namespace shoal::management
