#include "journal/kafka/kafka_catalog.hpp"

#include <fmt/core.h>

#include <cstring>
#include <utility>

#include "journal/application_type.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

constexpr std::string_view catalog_magic = "SHKC";
constexpr std::string_view note_magic = "SHKN";

}  // namespace

std::string catalog_record(const std::optional<CatalogEntry>& entry) {
  std::string value(catalog_magic);
  if (entry) value.append(entry->journal.begin(), entry->journal.end()).append(text_of(entry->writer));
  return value;
}

void apply_catalog_record(KafkaCatalog& catalog, const std::string& key, std::string_view value) {
  if (!value.starts_with(catalog_magic)) return;
  value.remove_prefix(catalog_magic.size());
  if (value.empty()) catalog.erase(key);
  CatalogEntry entry;
  if (value.size() < entry.journal.size()) return;
  std::memcpy(entry.journal.data(), value.data(), entry.journal.size());
  entry.writer = writer_in(value.substr(entry.journal.size()));
  catalog[key] = std::move(entry);
}

std::string note_record(std::int64_t value) { return fmt::format("{}{}", note_magic, value); }

void apply_note_record(Notes& notes, const std::string& key, std::string_view value) {
  if (!value.starts_with(note_magic)) return;
  if (const auto number = parse_number<std::int64_t>(value.substr(note_magic.size()))) notes[key] = *number;
}

bool has_entry(const KafkaCatalog& catalog, const std::string& type, CatalogEntry entry) {
  const auto listed = catalog.find(type);
  if (listed == catalog.end()) return false;
  entry.writer.host = listed->second.writer.host;
  return catalog_record(entry) == catalog_record(listed->second);
}

Error lost_topic(const std::string& prefix, const std::string& type, KafkaTopicState state) {
  std::string ways_out = fmt::format(
      "and either restore a backup with 'shoal journal import', or let the type's entities start empty with "
      "'shoal journal delete {} --config FILE'",
      type);
  if (type == application_type) ways_out = fmt::format("and {}", lost_application_advice);
  if (!holds_user_data(type))
    ways_out = "delete this topic if it exists, and restart them. No entity loses its state";
  return error(ErrorCode::refused,
               "the journal topic {}{} was {}, and its contents are lost: stop all hosts of this journal, {}",
               prefix, type, state == KafkaTopicState::gone ? "deleted" : "recreated", ways_out);
}

}  // namespace shoal::journal
