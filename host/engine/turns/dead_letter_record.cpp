#include "host/engine/turns/dead_letter_record.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "host/engine/turns/letter_signature.hpp"
#include "host/engine/turns/partition_plan.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t reply_header_bytes_max = 64 * 1024;

// Calls `visit` for each header until it returns false.
template <class Visit>
void for_each_header(const shoal_record& record, Visit&& visit) {
  shoal_header header{};
  for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK && visit(header);) ++i;
}

bool is_dead_letter(const shoal_record& record) {
  bool is_one = false;
  for_each_header(record, [&is_one](const shoal_header& header) {
    is_one = to_view(header.name) == letter_header::reason;
    return !is_one;
  });
  return is_one;
}

DeadLetterKind shown_kind(LetterKind kind) {
  switch (kind) {
    case LetterKind::record:
      return DeadLetterKind::record;
    case LetterKind::tell:
      return DeadLetterKind::tell;
    case LetterKind::reply:
      return DeadLetterKind::reply;
    case LetterKind::emit:
      return DeadLetterKind::emit;
    case LetterKind::ask:
      return DeadLetterKind::ask;
    case LetterKind::reminder:
      break;
  }
  return DeadLetterKind::turn;
}

}  // namespace

std::optional<OutputIndex> output_of_letter(const PartitionPlan& plan, const shoal_record& record) {
  if (!plan.dead_letters || (!plan.is_named && is_dead_letter(record))) return std::nullopt;
  return plan.dead_letters;
}

// The timestamp and the checksum tell a recreated topic from the original.
LetterId derive_letter_id(const shoal_record& record, TypeNumber type) {
  return derive_letter_id(fmt::format("{}/{}/{}/{}/{}/{}/{}", type.value, to_view(record.group),
                                      to_view(record.topic), record.partition, record.offset,
                                      record.timestamp_ms, record_crc(record)));
}

DeadLetterRecord::Cause cause_of(const Turn& turn, DeadLetterReason reason, const LetterStamp& stamp) {
  DeadLetterRecord::Cause cause{*turn.entity().type, reason, turn.error(), stamp};
  cause.secret = turn.options().letter_secret;
  const auto find = [catalogue = turn.options().catalogue](TypeNumber type) {
    const Catalogue::Entry* entry = catalogue == nullptr ? nullptr : catalogue->find(type);
    return entry == nullptr ? nullptr : entry->type.get();
  };
  const auto* receiver = find(cause.type.number);
  if (const auto number = turn.input().message_number(); number && receiver != nullptr) {
    if (const auto* message = receiver->find_any_message(*number)) cause.message = message->name;
  }
  if (turn.input().is_for<TellWindow>()) {
    const auto* sender = find(turn.message()->tell_mark().peer_type);
    cause.sender_type = sender == nullptr ? std::string_view("?") : sender->name;
  }
  return cause;
}

DeadLetterRecord::DeadLetterRecord(const Input& input, const Cause& cause) : secret_(cause.secret) {
  if (input.letter() != nullptr) {
    set_earlier(input.letter()->letter, cause);
  } else if (input.reply() != nullptr) {
    set_reply(*input.reply(), cause);
  } else if (const shoal_record* record = input.record()) {
    set_record(*record, cause);
    if (!cause.message.empty()) add_header(letter_header::message, cause.message);
    if (!is_null(record->entity_id) || input.entity_id != to_view(key_))
      add_header(letter_header::entity_id, input.entity_id);
  } else {
    set_tell(*input.message(), cause);
  }
  add_entity_type(cause);
}

void DeadLetterRecord::set_tell(const Envelope& tell, const Cause& cause) {
  key_ = to_bytes(tell.id());
  value_ = tell.body();
  if (!tell.traceparent().empty()) add_header("traceparent", tell.traceparent());
  add_cause(cause);
  if (!cause.message.empty()) add_header(letter_header::message, cause.message);
  add_header(letter_header::sender_type, cause.sender_type);
  add_header(letter_header::sender_id, tell.sender_id());
  if (tell.has_request_id()) add_header(letter_header::request_id, tell.request_id());
  if (tell.event_time_ms() >= 0) add_number(letter_header::event_time, tell.event_time_ms());
}

void DeadLetterRecord::set_reply(const AskReply& reply, const Cause& cause) {
  if (reply.record == nullptr) {
    key_ = to_bytes(reply.asker_id);
    value_ = reply.continuation.payload;
    if (management::TraceContext::Text text; reply.trace.is_set())
      add_text("traceparent", std::string(reply.trace.format(text)));
    add_cause(cause);
  } else {
    set_record(*reply.record, cause);
    if (reply.asker_id != to_view(key_)) add_header(letter_header::entity_id, reply.asker_id);
    if (reply.continuation.payload.size > 0)
      add_header(letter_header::continuation, to_view(reply.continuation.payload));
  }
  if (reply.event_time_ms >= 0) add_number(letter_header::event_time, reply.event_time_ms);
  add_number(letter_header::continuation_id, reply.continuation.id);
  add_number(letter_header::reply_status, reply.reply.status);
  add_number(letter_header::reply_codec, reply.reply.codec);
  if (reply.reply.body.size <= reply_header_bytes_max)
    add_header(letter_header::reply, to_view(reply.reply.body));
}

// The reason keeps its place, because it marks where the host's headers begin.
void DeadLetterRecord::set_earlier(const Letter& earlier, const Cause& cause) {
  key_ = bytes_or_null(earlier.record.key);
  value_ = bytes_or_null(earlier.record.value);
  for (const auto& [name, value] : earlier.record.headers) {
    if (name == letter_header::reason) {
      add_cause(cause);
    } else if (name != letter_header::error && name != emit_id_header && name != letter_header::signature) {
      headers_.push_back({to_bytes(name), bytes_or_null(value)});
    }
  }
}

DeadLetterRecord::DeadLetterRecord(const kafka::RecordCopy& content, const Cause& cause)
    : secret_(cause.secret), key_(bytes_or_null(content.key)), value_(bytes_or_null(content.value)) {
  for (const auto& [name, value] : content.headers)
    headers_.push_back({to_bytes(name), bytes_or_null(value)});
  add_cause(cause);
  add_entity_type(cause);
}

void DeadLetterRecord::set_record(const shoal_record& record, const Cause& cause) {
  key_ = record.key;
  value_ = record.value;
  std::string_view emit_id;
  for_each_header(record, [&](const shoal_header& header) {
    if (to_view(header.name) == emit_id_header) {
      emit_id = to_view(header.value);
    } else {
      headers_.push_back(header);
    }
    return true;
  });
  add_cause(cause);
  add_header(letter_header::source_topic, to_view(record.topic));
  add_number(letter_header::source_partition, record.partition);
  add_number(letter_header::source_offset, record.offset);
  add_number(letter_header::source_timestamp, record.timestamp_ms);
  if (record.group.size > 0) add_header(letter_header::source_group, to_view(record.group));
  if (!emit_id.empty()) add_header(letter_header::source_emit_id, emit_id);
}

void DeadLetterRecord::add_number(std::string_view name, std::int64_t number) {
  add_text(name, std::to_string(number));
}

void DeadLetterRecord::add_text(std::string_view name, std::string text) {
  add_header(name, texts_.emplace_back(std::move(text)));
}

void DeadLetterRecord::add_cause(const Cause& cause) {
  add_header(letter_header::reason, name_of(cause.reason));
  add_header(letter_header::error, cause.error);
}

void DeadLetterRecord::add_entity_type(const Cause& cause) {
  add_header(letter_header::entity_type, cause.type.name);
  add_text(letter_header::module, cause.type.module_id + " " + cause.type.module_version);
  add_text(letter_header::id, text_of(cause.stamp.id));
  add_text(letter_header::order, text_of(cause.stamp.order));
}

void DeadLetterRecord::drop_value() {
  add_number(letter_header::omitted_bytes, static_cast<std::int64_t>(std::exchange(value_, null_bytes).size));
}

void DeadLetterRecord::add_header(std::string_view name, std::string_view value) {
  std::erase_if(headers_, [name](const shoal_header& header) { return to_view(header.name) == name; });
  headers_.push_back({to_bytes(name), to_bytes(value)});
}

// An emit's id stays the last header.
void DeadLetterRecord::sign() {
  if (secret_.empty()) return;
  const bool has_emit_id = to_view(headers_.back().name) == emit_id_header;
  add_text(letter_header::signature, letter_signature(secret_, key_, value_, headers_));
  if (has_emit_id) std::swap(headers_.back(), headers_[headers_.size() - 2]);
}

// Only hosts write the log in which a letter without a topic stays.
OutboxRecord DeadLetterRecord::to(OutputIndex output, std::uint64_t tag) {
  if (output != foreign_sink) sign();
  return {output, tag, key_, value_, headers_, -1};
}

kafka::RecordCopy DeadLetterRecord::copy() {
  sign();
  return kafka::copy_of(key_, value_, headers_, -1);
}

DeadLetterEntry entry_of(const kafka::RecordCopy& record) {
  const Letter letter = read_letter(record).value_or(Letter{});
  DeadLetterEntry entry;
  entry.time_ms = record.timestamp_ms;
  entry.kind = shown_kind(letter.kind);
  entry.reason = reason_named(letter.reason).value_or(entry.reason);
  entry.detail = letter.error.substr(0, DeadLetterLog::detail_bytes_max);
  entry.type = letter.type;
  entry.id = letter.entity;
  entry.message = letter.message;
  entry.body_bytes = record.value ? record.value->size() : 0;
  if (const auto type = letter.header(letter_header::sender_type))
    entry.sender = {std::string(*type), std::string(letter.header(letter_header::sender_id).value_or(""))};
  // A cancelled ask is a letter of its asker.
  if (letter.kind == LetterKind::ask) entry.sender = {entry.type, entry.id};
  return entry;
}

}  // namespace shoal::engine
