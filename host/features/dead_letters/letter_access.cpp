#include "host/features/dead_letters/letter_access.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "host/config/topic_pattern.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/turns/letter_signature.hpp"
#include "host/features/dead_letters/retained_letters.hpp"
#include "journal/ids.hpp"

namespace shoal::control {
namespace {

namespace letter_header = engine::letter_header;

Error unreadable_topic(const std::string& topic, const Error& cause) {
  return error(
      cause.code == ErrorCode::refused ? cause.code : ErrorCode::unavailable,
      "the dead letters in topic {} cannot be read: {}; 'shoal dead-letters recent' works without Kafka",
      topic, cause.message);
}

}  // namespace

Result<std::vector<LetterRanges>> LetterAccess::extents(const std::string& type) {
  std::vector<LetterRanges> all;
  for (const auto& [topic, output] : outputs_->dead_letters) {
    auto extent = topics_.extent(topic);
    if (!extent) return unreadable_topic(topic, extent.error());
    all.push_back(std::move(extent).value());
  }
  // The letters of a type without a log are in the logs of its senders.
  const bool has_log = std::ranges::any_of(config_->types, [&type](const config::EntityType& one) {
    return one.name == type && one.durability != config::Durability::none;
  });
  for (const config::EntityType& one : config_->types) {
    if (one.durability == config::Durability::none || (has_log && one.name != type)) continue;
    const auto table = parts_.shards->table(one.name);
    if (!table && table.error().code != ErrorCode::not_found && retains(one.name)) return table.error();
    if (!table) continue;
    all.push_back({std::string(log_store_prefix) + one.name});
    for (std::int32_t shard = 0; std::cmp_less(shard, table.value().shards.size()); ++shard)
      all.back().ranges.push_back({shard, 0, std::numeric_limits<std::int64_t>::max()});
  }
  return all;
}

Result<void> LetterAccess::read(LetterRanges& ranges, const LetterVisitor& visit) {
  if (ranges.is_log()) return read_retained(parts_, ranges, visit);
  if (!outputs_->dead_letters.contains(ranges.store))
    return error(ErrorCode::invalid_argument, "{} is not a dead-letter topic of this host", ranges.store);
  if (const auto read = application::read_keys(config_->node.module_key_file); read) {
    secrets_ = read.value();
  } else {
    return error(ErrorCode::unavailable, read.error().message);
  }
  if (const auto done = topics_.read(ranges, visit); !done)
    return unreadable_topic(ranges.store, done.error());
  return success();
}

bool LetterAccess::retains(const std::string& type) const {
  const engine::TypeNumber number = journal::type_number(log_name_of(*config_, type));
  const engine::DeadLetterRoutes& routes = outputs_->routes;
  const auto lacks_topic = [&](const auto& sender) { return !routes.find(number, sender.first); };
  return !routes.find(number, number) || std::ranges::any_of(routes.of_sources, lacks_topic);
}

engine::Letter LetterAccess::parse(kafka::RecordCopy record, const LetterPlace& place) const {
  const bool is_unsigned = !secrets_.empty() && !place.store.starts_with(log_store_prefix) &&
                           !engine::is_signed_letter(record, secrets_);
  const std::int64_t timestamp_ms = record.timestamp_ms;
  engine::Letter letter = engine::read_letter(std::move(record)).value_or(engine::Letter{});
  letter.record.timestamp_ms = timestamp_ms;
  letter.is_unsigned = is_unsigned;
  if (std::ranges::count(config_->types, letter.type, &config::EntityType::name) > 0) return letter;
  for (const config::EntityType& type : config_->types) {
    if (log_name_of(*config_, type.name) == letter.type) letter.type = type.name;
  }
  return letter;
}

bool LetterAccess::needs_consent(const engine::Letter& letter, const LetterPlace& place) const {
  if (!letter.is_unsigned) return false;
  const config::Source* source = source_of_letter(*config_, letter);
  if (source == nullptr || letter.kind != engine::LetterKind::record) return true;
  const std::string topic(letter.header(letter_header::source_topic).value_or(""));
  // A source that chooses among messages does so again (see letter_preparation.hpp).
  return sources::dead_letter_topic(*source, topic) != place.store ||
         (source->messages.empty() && letter.message != source->message);
}

Result<std::vector<engine::LetterResult>> LetterAccess::deliver(
    engine::LetterAction action, const std::shared_ptr<const std::vector<engine::Letter>>& letters) const {
  const auto put = [group = parts_.lanes](const engine::Placement& placement, engine::Message& message) {
    return group->put(placement, message);
  };
  const auto deadline = std::chrono::steady_clock::now() + letter_shard_timeout;
  return parts_.await<std::vector<engine::LetterResult>>([&](auto done) {
    engine::deliver_letters({action, letters, deadline, parts_.find_type, put, std::move(done)});
  });
}

Result<void> LetterAccess::mark_settled(const std::vector<SettledLetter>& letters, std::int64_t newest_ms) {
  std::vector<LetterPlace> in_topics;
  const auto in_logs = std::make_shared<std::vector<engine::Letter>>();
  for (const auto& [place, id] : letters) {
    const LetterRanges store{place.store};
    if (!store.is_log()) {
      in_topics.push_back(place);
      continue;
    }
    // Like the letter of an emit, this one is addressed to a shard.
    in_logs->push_back({.record = {},
                        .id = id,
                        .kind = engine::LetterKind::emit,
                        .type = store.log_type(),
                        .shard = static_cast<std::uint32_t>(place.partition)});
  }
  SHOAL_TRYV(topics_.mark_settled(std::move(in_topics), newest_ms));
  if (in_logs->empty()) return success();
  SHOAL_TRY(results, deliver(engine::LetterAction::discard, in_logs));
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i].outcome == engine::LetterOutcome::retry) return unanswered((*in_logs)[i]);
  }
  return success();
}

Error LetterAccess::unanswered(const engine::Letter& letter) const {
  if (const auto type = parts_.find_type(letter.type); !type)
    return error(ErrorCode::unavailable, type.error().message);
  const std::string issuer = issuing_type(letter);
  return error(ErrorCode::unavailable,
               "a shard of type {} has not answered for its dead letters: 'shoal why' names the cause, and "
               "--type or --id selects others",
               issuer == letter.type ? issuer : letter.type + " or " + issuer);
}

// Several sources may read a topic, with different groups and messages.
const config::Source* source_of_letter(const config::Config& config, const engine::Letter& letter) {
  if (letter.kind != engine::LetterKind::record && letter.kind != engine::LetterKind::reply) return nullptr;
  if (!letter.number(letter_header::source_offset)) return nullptr;
  const std::string topic(letter.header(letter_header::source_topic).value_or(""));
  const auto likeness = [&letter](const config::Source& source) {
    return std::pair(letter.header(letter_header::source_group) == source.group,
                     letter.message == source.message);
  };
  const config::Source* best = nullptr;
  for (const config::Source& source : config.sources) {
    if (source.type != letter.type || !config::selects_topic(source.topics, topic)) continue;
    if (best == nullptr || likeness(source) > likeness(*best)) best = &source;
  }
  return best;
}

std::size_t letter_bytes(const kafka::RecordCopy& record) {
  const auto size_of = [](const std::optional<std::string>& bytes) { return bytes ? bytes->size() : 0; };
  std::size_t bytes = size_of(record.key) + size_of(record.value);
  for (const auto& header : record.headers)
    bytes += sizeof(header) + header.first.size() + size_of(header.second);
  return bytes;
}

}  // namespace shoal::control
