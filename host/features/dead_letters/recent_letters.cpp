#include "host/features/dead_letters/recent_letters.hpp"

#include <algorithm>
#include <utility>

#include "host/config/topic_pattern.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"

namespace shoal::control {
namespace {

bool is_letter_stored(const LetterParts& parts, const engine::DeadLetterEntry& letter) {
  if (letter.position) {
    const auto config = parts.config->get();
    return std::ranges::any_of(config->sources, [&](const config::Source& source) {
      const auto may_match = [&](const std::string& topic) {
        return topic == letter.position->topic || config::is_topic_pattern(topic);
      };
      return source.type == letter.type && std::ranges::any_of(source.topics, may_match) &&
             sources::dead_letter_topic(source, letter.position->topic);
    });
  }
  using Kind = engine::DeadLetterKind;
  if (letter.kind == Kind::reply || letter.kind == Kind::emit) return stores_own_letters(parts, letter.type);
  if (!letter.sender) return false;
  const auto type = parts.types->known(letter.type);
  if (letter.kind == Kind::tell && type && type->is_durable) return true;
  const auto sender = parts.types->known(letter.sender->type);
  const bool is_kept =
      sender && sender->is_durable && cluster::active_version() >= engine::kept_tells_version;
  if (letter.kind == Kind::tell && is_kept) return true;
  // An undeliverable tell or a cancelled ask is stored by its sender. The latter is also listed under it.
  const bool is_output =
      letter.kind == Kind::tell || (letter.sender->type == letter.type && letter.sender->id == letter.id);
  return is_output && letter.reason == engine::DeadLetterReason::skipped &&
         stores_own_letters(parts, letter.sender->type);
}

}  // namespace

bool stores_own_letters(const LetterParts& parts, const std::string& name) {
  const auto type = parts.types->known(name);
  return type &&
         (type->is_durable || parts.outputs->get()->routes.find(type->type->number, type->type->number));
}

management::DeadLetterPage recent_letters(const LetterParts& parts, engine::DeadLetterLog::Page page) {
  management::DeadLetterPage shown{{}, page.last, page.missed};
  for (engine::DeadLetterEntry& entry : page.entries) {
    management::DeadLetter letter;
    letter.is_stored = is_letter_stored(parts, entry);
    letter.number = entry.number;
    letter.time_ms = entry.time_ms;
    letter.kind = engine::name_of(entry.kind);
    letter.reason = engine::name_of(entry.reason);
    letter.detail = std::move(entry.detail);
    letter.type = std::move(entry.type);
    letter.id = std::move(entry.id);
    letter.message = std::move(entry.message);
    letter.body_bytes = entry.body_bytes;
    if (entry.sender) letter.sender = {entry.sender->type, entry.sender->id};
    if (entry.position)
      letter.position = {entry.position->topic, entry.position->partition, entry.position->offset};
    shown.dead_letters.push_back(std::move(letter));
  }
  return shown;
}

}  // namespace shoal::control
