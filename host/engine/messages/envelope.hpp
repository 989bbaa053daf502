#pragma once
// An Envelope is the in-memory form of a message or a reply inside a message batch. It is a fixed-size header
// followed by the entity id, the body, the traceparent, the request id and the event time. Envelopes travel
// between lanes, and in a cluster they are re-encoded for other hosts.
//
// This form never leaves the process, so its layout is not a stable format. Envelopes are 8-byte aligned.
// String views into an envelope are valid as long as the buffer that contains the envelope.

#include <bit>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string_view>
#include <utility>

#include "host/engine/messages/entity_ref.hpp"
#include "journal/event_time.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

inline constexpr std::size_t body_bytes_max = 1024 * 1024;  // the limit for a message or a reply
inline constexpr std::size_t request_key_bytes_max = 255;   // the limit for a caller's idempotency key
// The limit for a body with whole Kafka records or states: a forwarded record, `letters_message`, or the
// reply to a pull. It covers the highest journal.turn_size_max.
inline constexpr std::size_t records_body_bytes_max = 33 * 1024 * 1024;

// An event time is the timestamp of the Kafka record that has led to a message, in ms since the Unix epoch.
// Any negative value means that there is none.
inline constexpr std::int64_t no_event_time = -1;

// A short number that identifies a host within this process (see hosts.hpp).
using HostIndex = std::uint16_t;
inline constexpr HostIndex this_host = 0;

// Identifies a lane of any host.
struct LaneAddress {
  static constexpr std::uint16_t nobody_lane = UINT16_MAX;

  std::uint16_t lane = nobody_lane;
  HostIndex host = this_host;

  bool is_set() const { return lane != nobody_lane; }
  friend auto operator<=>(const LaneAddress&, const LaneAddress&) = default;
};

// The address of a reply: a slot (an entry) in a lane's AskTable. The address may outlive the ask, and
// `number` detects that case.
struct ReplyAddress {
  static constexpr std::uint16_t nobody_lane = LaneAddress::nobody_lane;
  // With this value as the lane, `slot` is an index into the batch's callbacks.
  static constexpr std::uint16_t callback_lane = nobody_lane - 1;

  std::uint16_t lane = nobody_lane;
  HostIndex host = this_host;
  std::uint32_t slot = 0;
  std::uint32_t number = 0;  // identifies the ask; reused after 2^32 asks

  bool is_set() const { return lane != nobody_lane; }
  bool operator==(const ReplyAddress&) const = default;
};

// A decision is the numbered assignment of a shard to a host by the cluster's coordinator. A DecisionStamp
// holds the low bits of that number, and is 0 without a cluster.
using DecisionStamp = std::uint32_t;
constexpr DecisionStamp stamp_of(std::uint64_t decision) { return static_cast<DecisionStamp>(decision); }
constexpr bool is_older(DecisionStamp one, DecisionStamp than) {
  return static_cast<std::int32_t>(one - than) < 0;
}

// The kinds from `flush` on exist only in a cluster (see remote/README.md). A reliable tell is a tell that is
// retransmitted until it is acknowledged.
enum class EnvelopeKind : std::uint8_t {
  tell,
  ask,
  reply,
  acknowledgement,  // confirms reliable tells to the shard that sent them
  flush,            // a marker that follows a lane's last message to a moved shard's previous host
  returned,         // a tell or an ask that is returned to its sender
  flush_ack,        // answers a flush, after all returned messages
  pause,            // asks a sender to hold its messages, because the shard's queue is too long
  resume,           // tells that sender that the queue is empty again
  leave_flush_ack,  // answers a leave flush
  leave_flush,      // a flush for all shards, sent by a host that is leaving
  forwarded,        // tells an asker that its ask was forwarded to the host whose uid is the body
  incompatible,     // a tell or an ask that this host's modules do not know
};

// Whether an envelope of this kind goes back to the lane that routed the original message, flush or leave
// flush.
constexpr bool goes_back(EnvelopeKind kind) {
  return kind >= EnvelopeKind::returned && kind <= EnvelopeKind::leave_flush_ack;
}
// Whether an envelope of this kind goes to the lane in its reply address.
constexpr bool goes_to_asker(EnvelopeKind kind) {
  return kind == EnvelopeKind::reply || kind == EnvelopeKind::forwarded;
}
// Whether an envelope of this kind must not overtake its sender's messages.
constexpr bool stays_behind_messages(EnvelopeKind kind) {
  return kind < EnvelopeKind::reply || kind == EnvelopeKind::flush || kind == EnvelopeKind::leave_flush;
}

// Why a shard does not finish the records that one partition has forwarded to it (see ../forwarding.md).
enum class ForwardWait : std::uint8_t {
  none,
  gated,    // they wait for older records
  stashed,  // its entities have stashed input, which may wait for newer records
};

// The sequence information of a reliable tell, or of an acknowledgement of such tells.
struct TellMark {
  std::uint32_t source = 0;  // the id under which the receiver's log tracks the sender
  TypeNumber peer_type{};    // with `peer_shard`, identifies the shard that sent this envelope
  ShardId peer_shard{};
  // In an acknowledgement, this requests retransmission from `number` on. In a tell, it marks a probe.
  bool again = false;
  // Tells are numbered consecutively from 0. In an acknowledgement, this says that all lower numbers are
  // committed or, by a receiver without a log, finished.
  std::uint64_t number = 0;
  std::uint64_t first_pending = 0;  // in a tell, says that all lower numbers are acknowledged
  // How many hops the sending shard is from a receiver that is not blocked by back-pressure. This serves to
  // detect deadlocks; see TellWindows::distance.
  std::uint8_t distance = 0;
  bool is_volatile = false;              // the sender of the tells has no log
  std::uint16_t sender_id_size = 0;      // set by the envelope
  bool is_forward = false;               // the tells carry forwarded Kafka records (see ../forwarding.md)
  ForwardWait wait = ForwardWait::none;  // in an acknowledgement of such tells
  // In an acknowledgement, how long ago somebody last waited for the receiver (see ../context/beat.hpp).
  std::uint8_t unawaited_s = 0;
};

// The request id that the host gives an ask to a durable type, so that the host can retry the ask. The scheme
// is the slot table of NFSv4.1 (RFC 8881, section 2.10.6). Each open ask occupies a numbered slot, and an
// asker reuses a slot only after the ask in that slot has ended. A higher `number` therefore acknowledges the
// earlier reply, and a receiver stores only one outcome for each slot.
struct AskId {
  std::uint64_t session = 0;  // identifies the asker's slot table
  std::uint64_t number = 0;   // increases with each ask in the slot
  std::uint32_t slot = 0;
  bool is_repeat = false;    // an earlier attempt may have run
  bool is_logged = false;    // the ask is in its asker's log, and may be repeated after any downtime
  bool is_retrying = false;  // the ask has `retry_for`, and so an id even if its receiver is not durable
};

// Identifies an ordered ask in its asker's shard (see OrderedAsks). The value is 0 for any other ask.
using AskPlace = StrongId<struct AskPlaceTag, std::uint32_t>;

// The confirmation that the sender of a tell waits for. A tell with a receipt travels as an ask that the host
// answers.
enum class Receipt : std::uint8_t {
  none,
  accepted,   // the receiving shard's lane has accepted the tell, which may be handled later
  processed,  // the entity has handled the tell successfully
};

// The parts that an envelope is packed from. Packing copies the bytes that the string views point to.
struct EnvelopeParts {
  EnvelopeKind kind = EnvelopeKind::tell;
  // If true, the message becomes a dead letter instead of activating an entity that is not in memory.
  bool only_if_active = false;
  bool is_to_durable = false;  // the receiving type is durable, as far as the sender knows
  Receipt receipt = Receipt::none;
  bool is_external = false;   // the sender is not an entity
  bool is_deferred = false;   // the reply was deferred, and sent later with a reply token
  std::uint8_t hops = 0;      // how often the message was forwarded
  bool inherits_key = false;  // the request id was taken over from the forwarded message
  TypeNumber type{};
  ShardId shard{};
  MessageNumber message{};
  std::string_view id{};
  std::uint64_t hash = 0;  // hash_of(id)
  shoal_bytes body{nullptr, 0};
  std::string_view traceparent{};         // at most 255 bytes
  std::string_view request_id{};          // the caller's idempotency key, of at most 255 bytes
  ReplyAddress reply_to{};                // where the reply goes; in a reply, its own destination
  std::int64_t deadline_ns = 0;           // an ask's deadline, on the steady clock
  shoal_status status = SHOAL_STATUS_OK;  // set only in a reply
  shoal_codec codec = SHOAL_CODEC_BYTES;  // the body's encoding
  bool from_host = false;                 // the host has made this error reply or change message
  const TellMark* tell = nullptr;         // set for a reliable tell or an acknowledgement
  std::string_view sender_id{};           // the id of the entity that sent a reliable tell
  const AskId* ask_id = nullptr;          // set for an ask that can be retried; never together with `tell`
  std::int64_t event_time_ms = no_event_time;
  journal::Behind behind{};  // requires an event time
};

// Whether the host may retry the ask. Only a durable receiver's log can deduplicate an ask across a failover,
// and the receipt `accepted` does not wait for that log.
inline bool may_be_retried(const EnvelopeParts& ask) {
  return ask.is_to_durable && ask.receipt != Receipt::accepted;
}

// Whether an envelope can hold the parts. Decoders check this before they pack an envelope.
inline bool is_within_bounds(const EnvelopeParts& parts) {
  const bool has_records = parts.kind == EnvelopeKind::reply || parts.message == letters_message ||
                           (parts.tell != nullptr && parts.tell->is_forward);
  return parts.id.size() <= SHOAL_ENTITY_ID_BYTES_MAX &&
         parts.sender_id.size() <= SHOAL_ENTITY_ID_BYTES_MAX &&
         parts.body.size <= (has_records ? records_body_bytes_max : body_bytes_max) &&
         parts.traceparent.size() <= UINT8_MAX && parts.request_id.size() <= request_key_bytes_max &&
         parts.codec <= SHOAL_CODEC_MSGPACK && parts.receipt <= Receipt::processed;
}

class Envelope {
 public:
  // Returns the size of an envelope with these parts, including padding.
  static std::size_t size_of(const EnvelopeParts& parts);
  // Writes the envelope to `memory`, which has size_of(parts) bytes and is 8-byte aligned.
  static Envelope& pack(void* memory, const EnvelopeParts& parts);
  // Returns the envelope's parts, without a tell mark or an ask id. The string views point into the envelope.
  EnvelopeParts parts() const;

  std::uint32_t size() const { return size_; }
  EnvelopeKind kind() const { return kind_; }
  bool only_if_active() const { return (flags_ & only_if_active_flag) != 0; }
  bool from_host() const { return (flags_ & from_host_flag) != 0; }
  bool is_external() const { return (flags_ & external_flag) != 0; }
  bool is_deferred() const { return (flags_ & deferred_flag) != 0; }
  std::uint8_t hops() const { return hops_; }
  bool inherits_key() const { return inherits_key_ != 0; }
  Receipt receipt() const {
    return Receipt{static_cast<std::uint8_t>((flags_ & receipt_bits) >> receipt_shift)};
  }
  // Whether the envelope is a tell or an ask. Back-pressure never refuses other kinds, because they answer
  // requests that were already limited.
  bool is_message() const { return kind_ < EnvelopeKind::reply; }
  void set_kind(EnvelopeKind kind) { kind_ = kind; }
  // In a cluster, these return the lane that routed the envelope, and the decision that this lane used.
  const LaneAddress& sender() const { return sender_; }
  DecisionStamp decision() const { return decision_; }
  void set_route(const LaneAddress& sender, DecisionStamp decision) {
    sender_ = sender;
    decision_ = decision;
  }
  // True for a reliable tell and for an acknowledgement.
  bool has_tell_mark() const { return (flags_ & tell_mark_flag) != 0; }
  // Requires: `has_tell_mark()`.
  TellMark tell_mark() const {
    TellMark mark;  // it is at the end of the envelope
    std::memcpy(&mark, reinterpret_cast<const char*>(this) + size_ - sizeof mark, sizeof mark);
    return mark;
  }
  void set_tell_mark(TellMark mark);
  // Whether the body is a ForwardedRecord. `sender_id` is then the name of its source.
  bool is_forward() const { return has_tell_mark() && tell_mark().is_forward; }
  // Returns the id of the entity that sent a reliable tell. Requires: `has_tell_mark()`.
  std::string_view sender_id() const;
  // The tag that a receiver without a log has given the outputs of this reliable tell, or 0. It is stored in
  // the reply address, which such a tell does not use.
  std::uint32_t hold_tag() const { return reply_to_.slot; }
  void set_hold_tag(std::uint32_t tag) { reply_to_.slot = tag; }
  bool has_ask_id() const { return (flags_ & ask_id_flag) != 0; }
  // Requires: `has_ask_id()`.
  AskId ask_id() const;
  void set_ask_id(const AskId& id);
  // Whether the host has resent the ask after an attempt that may have run.
  bool is_repeat() const { return has_ask_id() && ask_id().is_repeat; }
  // Whether the envelope is an attempt of an ask with `retry_for`.
  bool is_retrying() const { return has_ask_id() && ask_id().is_retrying; }
  // Whether the receiver deduplicates the message.
  bool is_request() const { return has_request_id() || has_ask_id(); }
  // Whether the envelope is a fire-and-forget tell.
  // Requires: it holds a message, which may have the kind `returned` or `incompatible`.
  // Whether a caller outside the cluster waits for the answer, and no entity has handled the message yet.
  bool is_outside_call() const { return is_external() && reply_to_.is_set() && hops() == 0; }
  bool is_plain_tell() const { return !reply_to_.is_set() && !has_tell_mark(); }
  TypeNumber type() const { return TypeNumber{type_}; }
  ShardId shard() const { return ShardId{shard_}; }
  void set_shard(ShardId shard) { shard_ = shard.value; }
  MessageNumber message() const { return MessageNumber{message_or_status_}; }
  shoal_status status() const { return message_or_status_; }
  shoal_codec codec() const { return codec_; }
  void set_codec(shoal_codec codec) { codec_ = codec & 31U; }
  std::uint64_t hash() const { return hash_; }
  std::int64_t deadline_ns() const { return deadline_ns_; }
  void move_deadline(std::int64_t by_ns) { deadline_ns_ += by_ns; }
  const ReplyAddress& reply_to() const { return reply_to_; }
  // Returns the address that waits for the entity's reply. The result is empty for a sender that only waits
  // for a receipt.
  const ReplyAddress& asker() const { return receipt() == Receipt::none ? reply_to_ : no_asker; }
  void set_reply_to(const ReplyAddress& address) { reply_to_ = address; }
  // Returns the address that waits for the receipt, and turns the envelope into a plain tell.
  ReplyAddress take_receipt() {
    kind_ = EnvelopeKind::tell;
    flags_ &= static_cast<std::uint8_t>(~receipt_bits);
    deadline_ns_ = 0;
    return std::exchange(reply_to_, ReplyAddress{});
  }

  std::string_view id() const { return {bytes(), id_size_}; }
  shoal_bytes body() const {
    if (body_size_ == null_body) return {nullptr, 0};
    return {reinterpret_cast<const std::uint8_t*>(bytes()) + id_size_, body_size_};
  }
  std::string_view traceparent() const { return {bytes() + id_size_ + body_bytes(), traceparent_size_}; }
  bool has_request_id() const { return request_id_size_ != 0; }
  std::string_view request_id() const {
    return {bytes() + id_size_ + body_bytes() + traceparent_size_, request_id_size_};
  }
  std::int64_t event_time_ms() const {
    std::int64_t time_ms = no_event_time;
    if (has_event_time_ != 0) std::memcpy(&time_ms, request_id().data() + request_id_size_, sizeof time_ms);
    return time_ms;
  }
  journal::Behind behind() const {
    std::uint64_t bits = 0;
    if (is_behind_ != 0)
      std::memcpy(&bits, request_id().data() + request_id_size_ + sizeof bits, sizeof bits);
    return journal::Behind(bits);
  }

 private:
  static constexpr std::uint8_t only_if_active_flag = 1;
  static constexpr std::uint8_t from_host_flag = 2;
  static constexpr unsigned receipt_shift = 2;
  static constexpr std::uint8_t receipt_bits = 3U << receipt_shift;
  static constexpr std::uint8_t tell_mark_flag = 16;
  static constexpr std::uint8_t ask_id_flag = 32;
  static constexpr std::uint8_t external_flag = 64;
  static constexpr std::uint8_t deferred_flag = 128;
  static constexpr std::uint32_t null_body = UINT32_MAX;
  static constexpr ReplyAddress no_asker{};

  const char* bytes() const { return reinterpret_cast<const char*>(this + 1); }
  std::uint32_t body_bytes() const { return body_size_ == null_body ? 0 : body_size_; }

  std::uint32_t size_ = 0;
  EnvelopeKind kind_ = EnvelopeKind::tell;
  std::uint8_t flags_ = 0;
  std::uint16_t id_size_ = 0;
  std::uint64_t hash_ = 0;
  std::uint32_t type_ = 0;
  std::uint32_t shard_ = 0;
  std::uint32_t message_or_status_ = 0;
  std::uint32_t body_size_ = 0;
  ReplyAddress reply_to_;
  LaneAddress sender_;
  std::int64_t deadline_ns_ = 0;
  std::uint8_t codec_ : 5 = 0;
  std::uint8_t is_behind_ : 1 = 0;
  std::uint8_t has_event_time_ : 1 = 0;
  std::uint8_t inherits_key_ : 1 = 0;
  std::uint8_t hops_ = 0;
  std::uint8_t traceparent_size_ = 0;
  std::uint8_t request_id_size_ = 0;
  DecisionStamp decision_ = 0;
};
static_assert(sizeof(Envelope) == 64 && alignof(Envelope) == 8);

// A reusable buffer of consecutive envelopes.
class EnvelopeBuffer {
 public:
  EnvelopeBuffer() = default;
  // Reserves about `bytes_expected` bytes. The buffer grows on demand.
  explicit EnvelopeBuffer(std::size_t bytes_expected) {
    reallocate(std::bit_ceil(bytes_expected) / sizeof(std::uint64_t));
  }

  std::size_t bytes() const { return used_ * sizeof(std::uint64_t); }
  std::size_t capacity_bytes() const { return capacity_ * sizeof(std::uint64_t); }
  bool empty() const { return used_ == 0; }
  void clear() { used_ = 0; }

  // The reference is valid until the next `add`.
  Envelope& add(const EnvelopeParts& parts);
  Envelope& add(const Envelope& envelope);

  // Returns the envelope at byte offset `at`. Requires: an envelope starts there.
  Envelope& at(std::size_t at) {
    return *reinterpret_cast<Envelope*>(words_.get() + at / sizeof(std::uint64_t));
  }
  const Envelope& at(std::size_t at) const {
    return *reinterpret_cast<const Envelope*>(words_.get() + at / sizeof(std::uint64_t));
  }

  // Calls `visit(Envelope&)` for each envelope, in order. `visit` must not add to the buffer.
  template <class Visit>
  void for_each(Visit&& visit) {
    for (std::size_t next = 0; next < bytes(); next += at(next).size()) visit(at(next));
  }
  // Truncates the buffer to `bytes`.
  void cut(std::size_t bytes) { used_ = bytes / sizeof(std::uint64_t); }

 private:
  std::uint64_t* grow(std::size_t bytes);
  void reallocate(std::size_t words);

  std::unique_ptr<std::uint64_t[]> words_;  // not zeroed, because every envelope is written in full
  std::size_t capacity_ = 0;                // in words
  std::size_t used_ = 0;                    // in words
};

}  // namespace shoal::engine
