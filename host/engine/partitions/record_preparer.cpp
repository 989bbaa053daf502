#include "host/engine/partitions/record_preparer.hpp"

#include <utility>

#include "host/engine/turns/prepared_record.hpp"
#include "host/kafka/json_key.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/record.hpp"

namespace shoal::engine {

namespace {

modules::Conversion decode_part(std::optional<modules::FormatConverter>& converter,
                                const shoal_record& record, shoal_record_part part, shoal_codec codec) {
  if (!converter)
    return {modules::Conversion::Outcome::wait, "no module of this host reads it: load the one that does"};
  const shoal_bytes bytes = part == SHOAL_RECORD_KEY ? record.key : record.value;
  return converter->decode({to_view(record.topic), to_view(bytes), part, codec, &record});
}

bool is_from_generation(const std::optional<modules::FormatConverter>& converter, std::string_view label) {
  return converter && converter->format()->generation && converter->format()->generation->label() == label;
}

}  // namespace

RecordPreparer::RecordPreparer(Preparation settings, MessageNumber message,
                               const modules::FormatTable* formats)
    : settings_(std::move(settings)), message_(message), formats_(formats) {
  follow_formats();
}

void RecordPreparer::follow_formats() {
  if (formats_ == nullptr || formats_->version() == formats_version_) return;
  formats_version_ = formats_->version();
  follow_format(values_, settings_.format);
  follow_format(keys_, settings_.key_module_format);
}

void RecordPreparer::follow_format(Converter& converter, const std::string& name) const {
  auto format = formats_->find(name);
  if (converter && converter->format() == format) return;
  converter.reset();
  if (format && format->reads()) converter.emplace(std::move(format));
}

bool RecordPreparer::uses(std::string_view label) const {
  return is_from_generation(values_, label) || is_from_generation(keys_, label);
}

Prepared RecordPreparer::prepare(shoal_record& record, const modules::EntityType& type,
                                 shoal_decoded* decoded) {
  const bool is_in_message = settings_.id == Preparation::IdFrom::message;
  Prepared prepared = settings_.derives_id() && !is_in_message ? convert_key(record) : Prepared{};
  if (prepared.is_ready()) prepared = convert_value(record, type);
  return prepared.is_ready() && (is_in_message || settings_.reads_time) ? read_message(record, type, decoded)
                                                                        : prepared;
}

// The shard rejects a record without a key, as it does for any source.
Prepared RecordPreparer::convert_key(shoal_record& record) {
  std::string_view key = to_view(record.key);
  if (key.empty()) return {};
  if (settings_.id == Preparation::IdFrom::key) {
    const auto id = decode_key(settings_.key_format, key, key_id_);
    if (!id) {
      return rejection(DeadLetterReason::undecodable,
                       fmt::format("the key of {} bytes is not {}: check the source's key_format", key.size(),
                                   describe(settings_.key_format)));
    }
    record.entity_id = to_bytes(*id);
    return {};
  }
  if (!settings_.key_module_format.empty()) {
    const modules::Conversion json = decode_part(keys_, record, SHOAL_RECORD_KEY, SHOAL_CODEC_JSON);
    if (!json.is_ok()) return failure(settings_.key_module_format + " of the key", json);
    key = json.bytes;
  }
  if (!kafka::id_of_json_key(key, json_key_id_)) {
    return rejection(DeadLetterReason::undecodable,
                     "the key is not a string, a number or a record of those: check the source's key_format, "
                     "or set id = \"message\"");
  }
  if (json_key_id_.empty())
    return rejection(DeadLetterReason::key_missing, "the key is empty, or has a null");
  if (json_key_id_.size() > SHOAL_ENTITY_ID_BYTES_MAX)
    return rejection(DeadLetterReason::key_too_long, "the key gives an entity id of over 1024 bytes");
  record.entity_id = to_bytes(json_key_id_);
  return {};
}

// Reads the entity id, the time, or both in one decoding.
Prepared RecordPreparer::read_message(shoal_record& record, const modules::EntityType& type,
                                      shoal_decoded* decoded) {
  const bool reads_id = settings_.id == Preparation::IdFrom::message;
  const modules::MessageType* message = type.find_message(message_of(record, message_));
  if (reads_id && (message == nullptr || !type.behaviour.names_entity(message->index)))
    return {.must_wait = true, .why = "the message has no entity_id(): load a module version that has it"};
  if (message == nullptr || (settings_.reads_time && !type.behaviour.has_event_time(message->index)))
    return {.must_wait = true, .why = "the message has no event_time(): load a module version that has it"};
  if (is_null(record.value)) {
    if (reads_id) {
      return rejection(DeadLetterReason::null_value,
                       "a tombstone names no entity, because the source has id = \"message\"");
    }
    record.timing = SHOAL_TIMING_UNTIMED;
    record.event_time_ms = record.timestamp_ms;
    return {};
  }
  message_id_.clear();
  modules::BoundedWriter reason(modules::error_bytes_max);
  const shoal_bytes body = message_body_of(record);
  std::int64_t time_ms = -1;
  const shoal_status status =
      type.behaviour.examine(message->index, body, settings_.reads_time ? &time_ms : nullptr,
                             reads_id ? message_id_.abi() : nullptr, reason.abi(), decoded);
  const auto reject = [&](DeadLetterReason code, std::string_view function, std::string_view what) {
    return rejection(code,
                     fmt::format("{} of message '{}' {}{}", function, message->name, what, reason.text()));
  };
  if (status == SHOAL_STATUS_UNDECODABLE)
    return rejection(DeadLetterReason::undecodable, std::string(reason.text()));
  if (status == SHOAL_STATUS_TOO_LARGE)
    return reject(DeadLetterReason::key_too_long, "entity_id()", "has over 1024 bytes");
  if (status != SHOAL_STATUS_OK) {
    if (!reads_id) return reject(DeadLetterReason::no_time, "event_time()", "failed: ");
    return reject(DeadLetterReason::undecodable,
                  settings_.reads_time ? "entity_id() or event_time()" : "entity_id()", "failed: ");
  }
  if (reads_id && message_id_.text().empty())
    return reject(DeadLetterReason::key_missing, "entity_id()", "is empty");
  if (reads_id) record.entity_id = to_bytes(message_id_.text());
  if (!settings_.reads_time) return {};
  if (time_ms < 0) return reject(DeadLetterReason::no_time, "event_time()", "is missing or negative");
  record.timing = SHOAL_TIMING_TIMED;
  record.event_time_ms = time_ms;
  return {};
}

Prepared RecordPreparer::rejection(DeadLetterReason reason, std::string why) {
  why_ = std::move(why);
  return {.reason = reason, .why = why_};
}

void RecordPreparer::select_message(shoal_record& record, std::string_view type_name) const {
  const auto named = settings_.messages.find(type_name);
  if (named != settings_.messages.end()) record.message = named->second.value;
}

// Without a header, the record's type is only known after a conversion, which is repeated if it selects
// another codec.
Prepared RecordPreparer::convert_value(shoal_record& record, const modules::EntityType& type) {
  if (is_null(record.value)) return {};
  const bool has_header = !settings_.message_header.empty();
  if (const auto name = has_header ? Record(record).header(settings_.message_header) : std::nullopt) {
    if (!name->empty() && !settings_.messages.contains(*name)) {
      return rejection(DeadLetterReason::unknown_message,
                       fmt::format("the header {} is '{:.200}': add it to the source's messages",
                                   settings_.message_header, *name));
    }
    select_message(record, *name);
  }
  if (settings_.format.empty()) return {};
  constexpr Prepared unknown{DeadLetterReason::unknown_message, false,
                             "the type has no such message in this host's module"};
  const modules::MessageType* usual = type.find_message(message_of(record, message_));
  if (usual == nullptr) return unknown;
  modules::Conversion value = decode_part(values_, record, SHOAL_RECORD_VALUE, usual->codec);
  if (!has_header && !settings_.messages.empty()) {
    select_message(record, value.type_name);
    const modules::MessageType* selected = type.find_message(message_of(record, message_));
    if (selected == nullptr) return unknown;
    if (selected->codec != usual->codec)
      value = decode_part(values_, record, SHOAL_RECORD_VALUE, selected->codec);
  }
  if (!value.is_ok()) return failure(settings_.format, value);
  record.body = to_bytes(value.bytes);
  return {};
}

Prepared RecordPreparer::failure(const std::string& format, const modules::Conversion& conversion) {
  why_ = fmt::format("format {}: {}", format, conversion.reason);
  if (conversion.outcome == modules::Conversion::Outcome::wait) return {.must_wait = true, .why = why_};
  return {.reason = DeadLetterReason::undecodable, .why = why_};
}

}  // namespace shoal::engine
