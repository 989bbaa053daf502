#pragma once
// The effects of a turn, as plain data for assertions.

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/codec.hpp"
#include "shoal/detail/route.hpp"
#include "shoal/errors.hpp"
#include "shoal/messages.hpp"
#include "shoal/record.hpp"

namespace shoal::testkit {

struct HeaderData {
  std::string name;
  std::optional<std::string> value;
  friend bool operator==(const HeaderData&, const HeaderData&) = default;
};

struct Emit {
  std::string sink;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<HeaderData> headers;
  // By default, the turn's event time. std::nullopt means the time of sending.
  std::optional<Timestamp> timestamp;
};

struct ContinuationData {
  std::uint32_t id = 0;
  std::string payload;
};

// A tell or a forwarded message.
struct Message {
  std::string type;
  std::string id;
  std::string message;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::optional<std::string> body;
  std::optional<std::string> request_id;
  Activation activation = Activation::start;
  std::optional<Timestamp> event_time = {};  // set if a Kafka record has led to the message
};

// An ask sent by an entity under test, or a tell that requests a receipt. Complete it with Kit::answer (with
// an empty body for a receipt) or Kit::refuse, or let it time out with Kit::advance.
struct Ask : Message {
  std::uint64_t number = 0;
  std::string asker;  // the id of the asking entity
  Milliseconds timeout{};
  ContinuationData continuation;
  Receipt receipt = Receipt::none;
  std::uint32_t parallelism = 0;  // 0 unless the ask is ordered
  // Unless it is 0, the ask has a request id, stays pending after `overloaded` and `unavailable`, and times
  // out after this duration instead of `timeout`.
  Milliseconds retry_for{};
};

struct ReplyData {
  Status status = Status::ok;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string body;  // the error message, unless the status is ok

  // Requires: the status is ok.
  template <class T>
  T as(const Codec& as_codec) const {
    return decode<T>(as_codec, body);
  }
};

// The Turn or the Trace of a typed ask.
template <class Outcome, class To, class Sent>
struct Asked : Outcome {
  // Decodes the reply as the type that the receiver declares. Throws std::runtime_error if the ask has failed
  // or is pending, and DecodeError.
  auto value() const {
    using Route = detail::Route<To, Sent>;
    if (!this->reply) throw std::runtime_error("the ask has no reply");
    if (this->reply->status != Status::ok) detail::throw_no_reply(this->reply->status, this->reply->body);
    return decode<typename Route::ReplyType>(*Route::codec, this->reply->body);
  }
};

// A reply that is not for the turn's own ask: one sent with a reply token, or a receipt in a Pipeline.
struct LateReply {
  std::uint64_t ask_number = 0;
  ReplyData reply;
};

struct Event {
  std::string name;
  std::uint32_t version = 0;
  std::string bytes;
};

// One call into the behaviour and its result. As in a host, a failed turn has no effects.
struct Turn {
  shoal_phase phase = SHOAL_PHASE_RECEIVE;
  std::string entity_id;
  // dead_letter if the message was rejected before or during the turn; retry if the handler threw Retry
  Status status = Status::ok;
  std::string error;                        // the reason for a failure or rejection
  std::optional<ReplyData> reply;           // the reply to this turn's ask
  std::optional<std::uint64_t> ask_number;  // identifies this turn's ask, for Kit::reply_to
  std::vector<LateReply> late_replies;
  std::vector<Emit> emits;
  std::vector<Message> tells;
  std::vector<Ask> asks;
  std::vector<Message> forwards;
  std::vector<Event> events;
  // The behaviour has not been called yet, because of the entity's ordered asks: this is a reply that has
  // come early, or a record beyond their parallelism. Its turn will be in `caused` of an earlier ask's reply.
  // It is also set for an error after which an ask with `retry_for` stays pending, and for a turn that waits
  // behind one that has thrown Retry (see Kit::repeat).
  bool waits = false;
  bool stashed = false;
  bool unstashed = false;
  bool took_reply_token = false;
  bool erased = false;                // the entity ended with this turn, and its state and reminders are gone
  std::optional<StopReason> stopped;  // set if the entity left memory after this turn
  // The turns that followed immediately: unstashed messages, `on_stop`, or replies and records that have
  // waited.
  std::vector<Turn> caused;

  bool ok() const { return status == Status::ok; }
};

}  // namespace shoal::testkit
