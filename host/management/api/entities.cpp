#include "host/management/api/entities.hpp"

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
      "reminders": {{"type": "array", "items": {{"type": "object", "required": ["name"],
        "properties": {{"name": {0}, "due_ms": {3}, "payload": {0},
                       "cancelled": {{"const": true}}}}}}}}}}}})",
                                                bytes, bytes_or_null, sources, R"({"type": "integer"})");
  return record;
}

}  // namespace shoal::management
