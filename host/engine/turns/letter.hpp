#pragma once
// A Letter is a dead letter that has been read back from a topic or from a shard's log. DeadLetterRecord
// writes that format, and docs/guide/delivery.md lists its headers. [any-thread]

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/shard_tables/letter_id.hpp"
#include "host/kafka/record_sender.hpp"

namespace shoal::engine {

// The original headers come first. The host's headers begin with `reason`.
namespace letter_header {
inline constexpr std::string_view reason = "shoal-reason";
inline constexpr std::string_view error = "shoal-error";
inline constexpr std::string_view id = "shoal-letter-id";
inline constexpr std::string_view order = "shoal-letter-order";
inline constexpr std::string_view entity_type = "shoal-entity-type";
inline constexpr std::string_view entity_id = "shoal-entity-id";  // only if it differs from the key
inline constexpr std::string_view module = "shoal-module";
inline constexpr std::string_view message = "shoal-message";
inline constexpr std::string_view format = "shoal-format";  // set by a replay: converts the value
inline constexpr std::string_view event_time = "shoal-event-time";
inline constexpr std::string_view omitted_bytes = "shoal-omitted-bytes";
inline constexpr std::string_view source_topic = "shoal-source-topic";
inline constexpr std::string_view source_partition = "shoal-source-partition";
inline constexpr std::string_view source_offset = "shoal-source-offset";
inline constexpr std::string_view source_timestamp = "shoal-source-timestamp";
inline constexpr std::string_view source_group = "shoal-source-group";
inline constexpr std::string_view source_emit_id = "shoal-source-emit-id";
inline constexpr std::string_view sender_type = "shoal-sender-type";
inline constexpr std::string_view sender_id = "shoal-sender-id";
inline constexpr std::string_view request_id = "shoal-request-id";
inline constexpr std::string_view continuation = "shoal-continuation";
inline constexpr std::string_view continuation_id = "shoal-continuation-id";
inline constexpr std::string_view reply = "shoal-reply";
inline constexpr std::string_view reply_status = "shoal-reply-status";
inline constexpr std::string_view reply_codec = "shoal-reply-codec";
inline constexpr std::string_view rerun = "shoal-rerun";  // the reply's record has had no effect
inline constexpr std::string_view asked_type = "shoal-asked-type";
inline constexpr std::string_view sink = "shoal-sink";
inline constexpr std::string_view shard = "shoal-shard";
inline constexpr std::string_view asked_id = "shoal-asked-id";
inline constexpr std::string_view reminder = "shoal-reminder";
inline constexpr std::string_view caused_by = "shoal-caused-by";
inline constexpr std::string_view signature = "shoal-signature";  // see letter_signature.hpp
}  // namespace letter_header

enum class LetterKind : std::uint8_t {
  record,
  tell,
  reply,
  emit,  // an output that an operator has dropped; a replay sends it to its sink again
  ask,   // an ask that an operator has cancelled; it cannot be replayed, because its asker has had its reply
  reminder,  // one that an operator has skipped; it cannot be replayed either
};

struct Letter {
  // These functions return one of the host's headers, or nullopt if it is absent or malformed.
  std::optional<std::string_view> header(std::string_view name) const;
  std::optional<std::int64_t> number(std::string_view name) const;
  // Replaces or adds one of the host's headers. The members that were read from it do not change.
  void set_header(std::string_view name, std::string_view value);

  kafka::RecordCopy record;  // only a replay needs it; its timestamp is the time of the failure
  LetterId id{};
  LetterOrder order{};
  LetterKind kind = LetterKind::record;
  bool is_truncated = false;  // the letter cannot be replayed as it is
  bool is_unsigned = false;   // any producer may have written it
  std::string type{};
  std::string entity{};     // empty for a record without a key
  std::uint32_t shard = 0;  // only for an emit, whose receiver is a shard
  std::string message{};    // empty for a reply or an emit
  std::string reason{};
  std::string error{};
};

// Returns nullopt if the record is not one of Shoal's dead letters.
std::optional<Letter> read_letter(kafka::RecordCopy record);
std::optional<LetterId> letter_id_of(const kafka::RecordCopy& record);

// Returns an id that no log has issued, for a letter that `unique` distinguishes from all others.
LetterId derive_letter_id(std::string_view unique);

// The text of an id is its series in 16 hexadecimal digits, a hyphen, and its number.
std::string text_of(const LetterId& id);
std::string text_of(const LetterOrder& order);
std::optional<LetterId> parse_letter_id(std::string_view text);

}  // namespace shoal::engine
