#include "host/lanes/turns/dead_letter_record.hpp"

#include <algorithm>
#include <utility>

#include "host/lanes/turns/partition_plan.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::string_view reason_header = "shoal-reason";
constexpr std::string_view error_header = "shoal-error";
constexpr std::string_view entity_type_header = "shoal-entity-type";
constexpr std::string_view message_name_header = "shoal-message";
constexpr std::string_view sender_type_header = "shoal-sender-type";
constexpr std::string_view sender_header = "shoal-sender-id";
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
    is_one = to_view(header.name) == reason_header;
    return !is_one;
  });
  return is_one;
}

}  // namespace

std::optional<OutputIndex> output_of_letter(const PartitionPlan& plan, const shoal_record& record) {
  if (!plan.dead_letters || (!plan.is_named && is_dead_letter(record))) return std::nullopt;
  return plan.dead_letters;
}

DeadLetterRecord::DeadLetterRecord(const shoal_record& record, const Cause& cause)
    : key_(record.key), value_(record.value) {
  add_record(record, cause.origin, cause);
  add_entity_type(cause);
}

DeadLetterRecord::DeadLetterRecord(const Envelope& tell, const Cause& cause)
    : key_(to_bytes(tell.id())), value_(tell.body()) {
  if (!tell.traceparent().empty()) add_header("traceparent", tell.traceparent());
  add_cause(cause);
  if (!cause.message.empty()) add_header(message_name_header, cause.message);
  add_header(sender_type_header, cause.origin);
  add_header(sender_header, tell.sender_id());
  add_entity_type(cause);
}

DeadLetterRecord::DeadLetterRecord(const AskReply& reply, const Cause& cause)
    : key_(reply.record == nullptr ? to_bytes(reply.asker_id) : reply.record->key),
      value_(reply.record == nullptr ? reply.continuation.payload : reply.record->value) {
  if (reply.record == nullptr) {
    add_cause(cause);
  } else {
    add_record(*reply.record, to_view(reply.record->topic), cause);
    if (reply.continuation.payload.size > 0)
      add_header("shoal-continuation", to_view(reply.continuation.payload));
  }
  add_number("shoal-continuation-id", reply.continuation.id);
  add_number("shoal-reply-status", reply.reply.status);
  if (reply.reply.body.size <= reply_header_bytes_max) add_header("shoal-reply", to_view(reply.reply.body));
  add_entity_type(cause);
}

void DeadLetterRecord::add_record(const shoal_record& record, std::string_view topic, const Cause& cause) {
  for_each_header(record, [this](const shoal_header& header) {
    headers_.push_back(header);
    return true;
  });
  add_cause(cause);
  add_header("shoal-source-topic", topic);
  add_number("shoal-source-partition", record.partition);
  add_number("shoal-source-offset", record.offset);
  add_number("shoal-source-timestamp", record.timestamp_ms);
}

void DeadLetterRecord::add_number(std::string_view name, std::int64_t number) {
  add_header(name, numbers_.emplace_back(std::to_string(number)));
}

void DeadLetterRecord::add_cause(const Cause& cause) {
  add_header(reason_header, name_of(cause.reason));
  add_header(error_header, cause.error);
}

void DeadLetterRecord::add_entity_type(const Cause& cause) {
  module_ = cause.type.module_id + " " + cause.type.module_version;
  add_header(entity_type_header, cause.type.name);
  add_header("shoal-module", module_);
}

void DeadLetterRecord::drop_value() {
  add_number("shoal-omitted-bytes", static_cast<std::int64_t>(std::exchange(value_, null_bytes).size));
}

void DeadLetterRecord::add_header(std::string_view name, std::string_view value) {
  std::erase_if(headers_, [name](const shoal_header& header) { return to_view(header.name) == name; });
  headers_.push_back({to_bytes(name), to_bytes(value)});
}

OutboxRecord DeadLetterRecord::to(OutputIndex output, std::uint64_t tag) const {
  return {output, tag, key_, value_, headers_, -1};
}

DeadLetterEntry entry_of(const kafka::RecordCopy& letter) {
  const auto header = [&letter](std::string_view name) {
    const auto found = std::ranges::find(letter.headers, name, [](const auto& one) { return one.first; });
    return found == letter.headers.end() ? std::string() : found->second.value_or("");
  };
  DeadLetterEntry entry;
  entry.time_ms = letter.timestamp_ms;
  const std::string reason = header(reason_header);
  for (std::uint8_t number = 0; number < dead_letter_reasons; ++number) {
    if (name_of(DeadLetterReason{number}) == reason) entry.reason = DeadLetterReason{number};
  }
  entry.detail = header(error_header).substr(0, DeadLetterLog::detail_bytes_max);
  entry.type = header(entity_type_header);
  entry.id = letter.key.value_or("");
  entry.message = header(message_name_header);
  entry.body_bytes = letter.value ? letter.value->size() : 0;
  if (std::string type = header(sender_type_header); !type.empty())
    entry.sender = {std::move(type), header(sender_header)};
  entry.kind = entry.sender ? DeadLetterKind::tell : DeadLetterKind::reply;
  return entry;
}

}  // namespace shoal::lanes
