#pragma once
// The types that accompany messages: addresses, options, replies, timers, reminders and continuations.

#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "shoal/abi/entity.h"
#include "shoal/codec.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/declared_reminder.hpp"
#include "shoal/detail/declared_reply.hpp"
#include "shoal/detail/message_id.hpp"
#include "shoal/detail/message_time.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/record.hpp"

namespace shoal {

using Milliseconds = std::chrono::milliseconds;

// The address of an entity: its type name and its id of 1 to 1,024 bytes. Both are borrowed. If the id is
// omitted, the message supplies it (see `NamesEntity`).
struct Address {
  std::string_view type;
  std::string_view id = left_out;

  bool has_id() const { return id.data() != left_out; }
  static constexpr char left_out[] = "";  // its address distinguishes an omitted id from an empty one
};

// A message that supplies the id of its target entity, when it is sent or is read by a source with
// id = "message". `entity_id` must depend only on the message, and returns a string, an integer, or a
// std::optional of either. If the id is empty, sending throws EffectError with Status::invalid_argument, and
// a record becomes a dead letter.
template <class Message>
concept NamesEntity = requires(const Message& message) {
                        { message.entity_id() } -> detail::IdResult;
                      };

// A message that supplies its own time, when it is read by a source with time = "message". `event_time` must
// depend only on the message, and returns a std::chrono::sys_time such as Timestamp, a 64-bit number of
// milliseconds since the Unix epoch, or a std::optional of either. A record whose time is missing or negative
// becomes a dead letter.
template <class Message>
concept HasEventTime = requires(const Message& message) { detail::message_time_ms(message.event_time()); };

enum class StopReason : shoal_stop_reason {
  stopped = SHOAL_STOP_REASON_STOPPED,
  passivated = SHOAL_STOP_REASON_PASSIVATED,
  shutdown = SHOAL_STOP_REASON_SHUTDOWN,
};

// Whether a message activates its target if that is not in memory.
enum class Activation { start, only_if_active };

struct EmitOptions {
  std::span<const Header> headers = {};
  std::optional<Timestamp> timestamp = {};  // default: the turn's event time
  const Codec* codec = nullptr;             // default: the type's codec
};

struct TellOptions {
  std::string_view request_id = {};  // at most 64 bytes; the receiver deduplicates by it
  Activation activation = Activation::start;
  const Codec* codec = nullptr;  // default: the type's codec
};

// The point at which a tell is acknowledged to its sender.
enum class Receipt : std::uint32_t {
  none = 0,
  accepted = SHOAL_MESSAGE_RECEIPT_ACCEPTED,    // the receiver's host has queued the message
  processed = SHOAL_MESSAGE_RECEIPT_PROCESSED,  // its turn has succeeded
  persisted = SHOAL_MESSAGE_RECEIPT_PERSISTED,  // its turn's changes are committed to the journal
};

constexpr std::string_view to_string(Receipt level) {
  switch (level) {
    case Receipt::none:
      return "none";
    case Receipt::accepted:
      return "accepted";
    case Receipt::processed:
      return "processed";
    case Receipt::persisted:
      return "persisted";
  }
  return "unknown";
}

struct ReceiptOptions {
  Receipt level = Receipt::processed;
  Milliseconds timeout = std::chrono::seconds{5};  // from 1 ms to 24 h
};

struct AskOptions {
  Milliseconds timeout = std::chrono::seconds{5};  // from 1 ms to 24 h
  // From 1 to 16,384, this makes the ask ordered (see Context::ask). With 0, replies run as they arrive.
  std::uint32_t parallelism = 0;
  // Up to 7 days. Unless it is 0, the ask is repeated for this long, and `timeout` applies to each attempt.
  Milliseconds retry_for = {};
  std::string_view request_id = {};  // at most 64 bytes; the receiver deduplicates by it
  Activation activation = Activation::start;
  const Codec* codec = nullptr;  // default: the type's codec
};

// When a timer fires.
struct TimerSchedule {
  Milliseconds delay;          // until it first fires
  Milliseconds interval = {};  // 0 fires once
};

// A wall-clock time of any precision, rounded up to a millisecond.
struct DueTime : Timestamp {
  constexpr DueTime() = default;
  template <class Duration>
  constexpr DueTime(std::chrono::sys_time<Duration> time)
      : Timestamp(std::chrono::ceil<Milliseconds>(time)) {}
};

// When a reminder fires.
struct ReminderSchedule {
  DueTime due;
  Milliseconds interval = {};  // 0 fires once
};

// Marks a continuation that has only an id.
struct NoPayload {};

// A continuation: data that is handed back with a reply, a timer or a reminder. It consists of an id and an
// optional struct with SHOAL_FIELDS, at most 64 KiB when encoded. Because it is data rather than a callback,
// it survives restarts and module replacements.
template <class Payload = NoPayload>
struct Then {
  std::uint32_t id = 0;
  const Payload* payload = nullptr;
  bool is_named = false;  // set by the SDK: the id is that of a declared handler
};

inline Then<> then(std::uint32_t id) { return {id, nullptr}; }

// Requires: `payload` outlives the call that receives the result.
template <class Payload>
Then<Payload> then(std::uint32_t id, const Payload& payload) {
  return {id, &payload};
}

// The data that was passed to `then`. Valid only during the turn.
class Continuation {
 public:
  Continuation(const shoal_continuation& abi, const detail::TypeInfo& type,
               std::optional<detail::Wakeup> wakeup = {})
      : abi_(abi), type_(type), wakeup_(wakeup) {}

  std::uint32_t id() const { return abi_.id; }

  // Decodes the payload. Throws DecodeError if it does not match `Payload`.
  template <class Payload>
  Payload as() const {
    if (wakeup_) detail::check_reminder(type_.reminders, abi_.id, detail::reply_tag<Payload>(), *wakeup_);
    return decode<Payload>(detail::codec_of_type(type_), detail::to_view(abi_.payload));
  }

 private:
  const shoal_continuation& abi_;
  const detail::TypeInfo& type_;
  std::optional<detail::Wakeup> wakeup_;  // not set if this belongs to a reply
};

namespace detail {
[[noreturn, gnu::cold, gnu::noinline]] inline void throw_no_reply(Status status, std::string_view error) {
  throw std::runtime_error("no reply: " + std::string(to_string(status)) + ": " + std::string(error));
}
}  // namespace detail

// The outcome of an ask by name: a reply or an error. Valid only during the turn.
class Reply {
 public:
  Reply(const shoal_reply& abi, const shoal_continuation& continuation, const detail::TypeInfo& type)
      : abi_(abi), continuation_(continuation, type), type_(type) {}

  bool ok() const { return abi_.status == SHOAL_STATUS_OK; }
  Status status() const { return Status{abi_.status}; }

  // The error message, or an empty string if the ask succeeded.
  std::string_view error() const { return ok() ? std::string_view{} : body(); }

  std::string_view body() const { return detail::to_view(abi_.body); }

  // Decodes the reply. Throws std::runtime_error if the ask failed, and DecodeError if the body does not
  // match `T`.
  template <class T>
  T as() const {
    if (!ok()) detail::throw_no_reply(status(), body());
    return decode<T>(detail::codec_by_id(type_, abi_.codec), body());
  }

  const Continuation& continuation() const { return continuation_; }

 private:
  const shoal_reply& abi_;
  Continuation continuation_;
  const detail::TypeInfo& type_;
};

// The outcome of a typed ask: a `T` or an error. A reply that does not match `T` is an error with
// Status::undecodable. Answer<Raw> takes any reply, and is valid only during the turn. Answer<void> ignores
// the reply, and is also ok if the receiver's turn has succeeded without one.
template <class T>
class Answer {
  using Value = std::conditional_t<std::is_void_v<T>, NoPayload, T>;

 public:
  explicit Answer(const Reply& reply) : status_(reply.status()) {
    if (std::is_void_v<T> && status_ == Status::no_reply) status_ = Status::ok;
    if (!ok()) {
      error_ = reply.error();
    } else if constexpr (std::is_same_v<T, Raw>) {
      value_.data = reply.body();
    } else if constexpr (!std::is_void_v<T>) {
      try {
        value_ = reply.as<T>();
      } catch (const DecodeError& failure) {
        status_ = Status::undecodable;
        error_ = failure.what();
      }
    }
  }

  bool ok() const { return status_ == Status::ok; }
  Status status() const { return status_; }
  // The error message, or an empty string if the ask succeeded.
  std::string_view error() const { return error_; }

  // These throw std::runtime_error with the status and the message if the ask failed.
  const Value& value() const {
    if (!ok()) detail::throw_no_reply(status_, error_);
    return value_;
  }
  const Value* operator->() const { return &value(); }

 private:
  Status status_;
  std::string error_;
  Value value_{};
};

// A timer or reminder that has fired. Valid only during the turn.
class Timer {
 public:
  Timer(shoal_bytes name, const Continuation& continuation)
      : name_(detail::to_view(name)), continuation_(continuation) {}

  std::string_view name() const { return name_; }
  const Continuation& continuation() const { return continuation_; }

 private:
  std::string_view name_;
  Continuation continuation_;
};
class Reminder : public Timer {
 public:
  using Timer::Timer;
};

// Identifies an ask that is waiting for its reply. It can be stored in a field of the state and used in a
// later turn. It is encoded as hexadecimal text, which every codec supports.
class ReplyToken {
 public:
  ReplyToken() = default;

  bool empty() const { return text_.empty(); }

  static constexpr void shoal_described(FieldsOf<ReplyToken>) {}
  static constexpr auto shoal_fields(FieldsOf<ReplyToken>) {
    return detail::list_fields(detail::make_field("token", &ReplyToken::text_));
  }

 private:
  friend class Context;

  explicit ReplyToken(const shoal_reply_token& abi) {
    constexpr std::string_view hex = "0123456789abcdef";
    for (std::uint32_t i = 0; i < abi.token_size && i < SHOAL_REPLY_TOKEN_BYTES_MAX; ++i) {
      text_ += hex[abi.bytes[i] >> 4];
      text_ += hex[abi.bytes[i] & 15];
    }
  }

  shoal_reply_token to_abi() const {
    shoal_reply_token abi{};
    if (text_.size() % 2 != 0 || text_.size() > std::size_t{2} * SHOAL_REPLY_TOKEN_BYTES_MAX) {
      throw std::invalid_argument("the reply token is malformed");
    }
    for (std::size_t i = 0; i < text_.size(); i += 2) {
      abi.bytes[abi.token_size++] = static_cast<std::uint8_t>(digit(text_[i]) * 16 + digit(text_[i + 1]));
    }
    return abi;
  }

  static unsigned digit(char character) {
    if (character >= '0' && character <= '9') return static_cast<unsigned>(character - '0');
    if (character >= 'a' && character <= 'f') return static_cast<unsigned>(character - 'a' + 10);
    throw std::invalid_argument("the reply token is malformed");
  }

  std::string text_;
};

// A UniformRandomBitGenerator that produces 64-bit values from the turn's seed (SplitMix64: Steele, Lea and
// Flood, 2014). The same seed gives the same sequence. It is suitable for jitter and sampling, but not for
// cryptography.
class Random {
 public:
  using result_type = std::uint64_t;

  explicit Random(std::uint64_t seed) : state_(seed) {}

  static constexpr result_type min() { return 0; }
  static constexpr result_type max() { return UINT64_MAX; }

  result_type operator()() {
    std::uint64_t bits = (state_ += 0x9e3779b97f4a7c15U);
    bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9U;
    bits = (bits ^ (bits >> 27)) * 0x94d049bb133111ebU;
    return bits ^ (bits >> 31);
  }

 private:
  std::uint64_t state_;
};

}  // namespace shoal
