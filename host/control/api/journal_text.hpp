#pragma once
// These functions format the contents of a journal as JSON objects, for the command line and the HTTP API. A
// journal has one log per durable shard. A claim is the entry with which an owner takes over a log, and a
// volume is a sequence of data files.

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "journal/file/compaction.hpp"
#include "journal/file/journal_reader.hpp"
#include "journal/record.hpp"

namespace shoal::control {

// Returns {"type", "shard", "claims", "epoch", "owner", "decision", "next", "closed"}. The fields from
// "epoch" on are present only if the shard has had an owner.
nlohmann::ordered_json json_of(const journal::ShardName& name, const journal::ShardFound& found);

// Returns {"generation", "segments", "bytes", "written", "named"}.
// "written" is true if a host has the volume open, and "named" if a claim references it.
nlohmann::ordered_json json_of(const journal::VolumeFound& found);

// Returns {"type", "shard", "checkpoint", "claims"}. "claims" is the number of claims that the compaction
// deletes because they are older than the checkpoint.
nlohmann::ordered_json json_of(const journal::Compaction::OfShard& shard);

// Returns {"generation", "segments", "spares", "bytes", "goes"}.
// "spares" are obsolete segments kept for reuse. "goes" is true if the compaction deletes the whole volume.
nlohmann::ordered_json json_of(const journal::Compaction::OfVolume& volume);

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
