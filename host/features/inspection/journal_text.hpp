#pragma once
// These functions format the records of a journal as JSON objects, for the command line and the HTTP API.

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "journal/record.hpp"

namespace shoal::control {

// Returns {"type", "shard", "epoch", "sequence", "kind", …}, followed by the log record's non-empty fields.
// Entity ids are percent-encoded. Other bytes are written as a string if they are UTF-8 without control
// characters, and otherwise as {"base64": "…"}.
nlohmann::ordered_json json_of(const std::string& type, const journal::Record& record);

// Maps the numbers that log records use for topics and events to their names.
struct RecordNames {
  std::map<std::uint32_t, std::string> topics;
  std::map<std::uint32_t, std::string> events;
};

// Returns the part of a log record that concerns one entity, as {"shard", "epoch", "sequence", "kind", …}.
// "time_ms" is the time at which the message was handled, or the last message of a batch. With durability
// `events`, "sources" says which Kafka record caused the change. With durability `state`, "batch_sources" is
// [{"source", "partition", "first", "last"}] for the whole batch. A known topic is written as "topic" instead
// of "source", and a known event by name instead of by number.
nlohmann::ordered_json json_of_history(const journal::Record& record, std::string_view entity,
                                       const RecordNames& names);

// Writes the object on one line. Invalid UTF-8, which a directory's name may contain, becomes U+FFFD.
std::string line_of(const nlohmann::ordered_json& object);

}  // namespace shoal::control
