#include "host/engine/turns/replayed_letter.hpp"

#include <utility>

#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

ReplayedLetter::ReplayedLetter(Letter read, Target to) : letter(std::move(read)), target(std::move(to)) {
  for (const auto& [name, value] : letter.record.headers) {
    if (name == letter_header::reason) break;
    headers_.push_back({to_bytes(name), bytes_or_null(value)});
  }
  if (letter.kind == LetterKind::emit) return;
  if (letter.kind == LetterKind::tell) restore_tell();
  if (letter.kind != LetterKind::tell && letter.number(letter_header::source_offset)) restore_record();
  if (letter.kind == LetterKind::reply) restore_reply();
}

void ReplayedLetter::set_prepared(const shoal_record& prepared) {
  record_->timing = prepared.timing;
  record_->event_time_ms = prepared.event_time_ms;
  record_->behind = prepared.behind;
  if (is_null(prepared.body)) return;
  body_ = to_view(prepared.body);
  record_->body = to_bytes(body_);
}

OutboxRecord ReplayedLetter::emit(OutputIndex output) const {
  return {output,         0, bytes_or_null(letter.record.key), bytes_or_null(letter.record.value), headers_,
          event_time_ms()};
}

shoal_bytes ReplayedLetter::bytes_of(std::string_view header) const {
  return to_bytes(letter.header(header).value_or(""));
}

std::int64_t ReplayedLetter::event_time_ms() const {
  return letter.number(letter_header::event_time).value_or(no_event_time);
}

std::string_view ReplayedLetter::traceparent() const {
  for (const shoal_header& header : headers_) {
    if (to_view(header.name) == "traceparent") return to_view(header.value).substr(0, UINT8_MAX);
  }
  return {};
}

void ReplayedLetter::restore_tell() {
  envelope_.add({.type = target.type,
                 .shard = target.shard,
                 .message = target.message,
                 .id = letter.entity,
                 .hash = hash_of(letter.entity),
                 .body = bytes_or_null(letter.record.value),
                 .traceparent = traceparent(),
                 .request_id = to_view(bytes_of(letter_header::request_id)).substr(0, request_key_bytes_max),
                 .from_host = true,
                 .event_time_ms = event_time_ms()});
}

void ReplayedLetter::restore_record() {
  if (const auto emit_id = letter.header(letter_header::source_emit_id))
    headers_.push_back({to_bytes(emit_id_header), to_bytes(*emit_id)});
  shoal_record& record = record_.emplace();
  record.size = sizeof record;
  record.topic = bytes_of(letter_header::source_topic);
  record.partition = static_cast<std::int32_t>(letter.number(letter_header::source_partition).value_or(0));
  record.offset = letter.number(letter_header::source_offset).value_or(0);
  record.timestamp_ms = letter.number(letter_header::source_timestamp).value_or(no_event_time);
  record.group = bytes_of(letter_header::source_group);
  record.key = bytes_or_null(letter.record.key);
  record.value = bytes_or_null(letter.record.value);
  if (letter.header(letter_header::entity_id)) record.entity_id = to_bytes(letter.entity);
  record.state = &headers_;
  record.header = [](const shoal_record* of, std::uint32_t index, shoal_header* header) -> shoal_status {
    const auto& headers = *static_cast<const std::vector<shoal_header>*>(of->state);
    if (index >= headers.size()) return SHOAL_STATUS_NOT_FOUND;
    *header = headers[index];
    return SHOAL_STATUS_OK;
  };
}

void ReplayedLetter::restore_reply() {
  const auto number = [this](std::string_view name) {
    return static_cast<std::uint32_t>(letter.number(name).value_or(0));
  };
  AskReply& reply = reply_.emplace();
  reply.reply = {sizeof(shoal_reply), number(letter_header::reply_status), number(letter_header::reply_codec),
                 0, bytes_of(letter_header::reply)};
  reply.continuation = {number(letter_header::continuation_id), 0,
                        record_ ? bytes_of(letter_header::continuation) : bytes_or_null(letter.record.value)};
  reply.asker_id = letter.entity;
  reply.event_time_ms = event_time_ms();
  reply.record = record();
  reply.trace = management::TraceContext::parse(traceparent());
}

}  // namespace shoal::engine
