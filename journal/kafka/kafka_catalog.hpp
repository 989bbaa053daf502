#pragma once
// The catalog lists the entity types that have a topic in a Kafka journal. Without it, a host could not tell
// a deleted topic from a new type. It is a topic with one partition; ../KAFKA.md specifies its records.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "journal/ids.hpp"
#include "journal/notes.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// The catalog's topic is named as if it were the log of this type.
inline constexpr const char* catalog_type = "_catalog";

struct CatalogEntry {
  JournalId journal{};  // the id in the type's topic
  Writer writer;
};

// Keyed by the name of the type's log.
using KafkaCatalog = std::map<std::string, CatalogEntry>;

// Returns the value of the Kafka record that sets an entry, or with nullopt removes it.
std::string catalog_record(const std::optional<CatalogEntry>& entry);
// Applies a Kafka record of the catalog's topic. Another program's record is ignored.
void apply_catalog_record(KafkaCatalog& catalog, const std::string& key, std::string_view value);
// The same two functions for the journal's notes, which share the topic.
std::string note_record(std::int64_t value);
void apply_note_record(Notes& notes, const std::string& key, std::string_view value);
// Whether the catalog has this entry already, no matter which host has written it.
bool has_entry(const KafkaCatalog& catalog, const std::string& type, CatalogEntry entry);

// The current state of a topic that was prepared earlier. `recreated` means that the topic exists, but has
// another journal id or none yet.
enum class KafkaTopicState : std::uint8_t { intact, gone, recreated };

// The error for a topic that is not intact, with each way out.
Error lost_topic(const std::string& prefix, const std::string& type, KafkaTopicState state);

}  // namespace shoal::journal
