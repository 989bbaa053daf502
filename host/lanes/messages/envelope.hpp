#pragma once
// Envelope: a message on its way to an entity, or a reply on its way back, as it lies in a parcel between
// lanes: a header of fixed layout and, behind it, the id, the body, the traceparent and the request id.
//
// It never leaves the process, so its layout is no format: sender and receiver are one build. Envelopes stand
// on 8-byte boundaries. Views into one live as long as the memory it stands in.

#include <bit>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "host/lanes/messages/entity_ref.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

inline constexpr std::size_t body_bytes_max = 1024 * 1024;  // of a message or a reply
inline constexpr std::size_t request_key_bytes_max = 255;   // of an idempotency key from outside

// The number of a host in this process (hosts.hpp).
using HostIndex = std::uint16_t;
inline constexpr HostIndex this_host = 0;

// A lane of any host.
struct LaneAddress {
  static constexpr std::uint16_t nobody_lane = UINT16_MAX;

  std::uint16_t lane = nobody_lane;
  HostIndex host = this_host;

  bool somebody() const { return lane != nobody_lane; }
  friend auto operator<=>(const LaneAddress&, const LaneAddress&) = default;
};

// The address of a reply: a slot of a lane's table of asks. It may outlive the ask: the number tells.
struct ReplyAddress {
  static constexpr std::uint16_t nobody_lane = LaneAddress::nobody_lane;
  static constexpr std::uint16_t callback_lane = nobody_lane - 1;  // `slot` is one of the parcel's callbacks

  std::uint16_t lane = nobody_lane;
  HostIndex host = this_host;
  std::uint32_t slot = 0;
  std::uint32_t number = 0;  // of the ask; its lane uses it again after 2^32 asks

  bool somebody() const { return lane != nobody_lane; }
  bool operator==(const ReplyAddress&) const = default;
};

// The low bits of the number of a decision, which gave a shard its home. 0 on a host without a cluster.
using DecisionStamp = std::uint32_t;
constexpr DecisionStamp stamp_of(std::uint64_t decision) { return static_cast<DecisionStamp>(decision); }
constexpr bool is_older(DecisionStamp one, DecisionStamp than) {
  return static_cast<std::int32_t>(one - than) < 0;
}

// Those from `flush` on exist only in a cluster (remote/README.md).
enum class EnvelopeKind : std::uint8_t {
  tell,
  ask,
  reply,
  acknowledgement,  // to a shard that sent reliable tells
  flush,            // behind a lane's last message to a former home
  returned,         // a tell or an ask, back to its sender
  flush_ack,        // a marker, back to its sender behind all that was returned
  pause,            // to a sender: too much waits for the shard, so it is to hold its messages
  resume,           // to that sender: nothing waits any more
  leave_flush_ack,  // a farewell, back to its sender
  leave_flush,      // a marker for all shards, of a host that leaves
  forwarded,        // to an asker: its ask was sent on to the host whose uid is the body
  incompatible,     // a tell or an ask that this host's modules do not have
};

// It goes to the lane that has routed a message, a marker or a farewell.
constexpr bool goes_back(EnvelopeKind kind) {
  return kind >= EnvelopeKind::returned && kind <= EnvelopeKind::leave_flush_ack;
}
// It goes to the lane of its reply address.
constexpr bool goes_to_asker(EnvelopeKind kind) {
  return kind == EnvelopeKind::reply || kind == EnvelopeKind::forwarded;
}
// It must not overtake the messages of its sender.
constexpr bool stays_behind_messages(EnvelopeKind kind) {
  return kind < EnvelopeKind::reply || kind == EnvelopeKind::flush || kind == EnvelopeKind::leave_flush;
}

// Which one of its sender's reliable tells it is; of an acknowledgement: which of them it is about.
struct TellMark {
  std::uint32_t source = 0;  // the sender, as the receiver's log names it
  TypeNumber peer_type{};    // the shard at the other end: of a tell, who sent it
  ShardId peer_shard{};
  bool again = false;               // of an acknowledgement: all from `number` on is wanted again, at once
  std::uint64_t number = 0;         // from 0 without gaps; of an acknowledgement: all below it count
  std::uint64_t first_pending = 0;  // of a tell: all below it are acknowledged
  std::uint8_t distance = 0;  // TellWindows::distance of the shard that sends the tell or acknowledgement
  bool is_volatile = false;   // the sender of the tells has no log
  std::uint16_t sender_id_size = 0;  // set by the envelope
};

// The request id that the host gives an ask to a durable type, so that it can retry the ask. The scheme is
// the slot table of NFSv4.1 (RFC 8881, section 2.10.6): an asker reuses a slot only after the ask in it has
// ended, so a higher number acknowledges the earlier reply, and a receiver keeps one outcome for each slot.
struct AskId {
  std::uint64_t session = 0;  // identifies the asker's slot table
  std::uint64_t number = 0;   // increases with each ask in the slot
  std::uint32_t slot = 0;
  bool is_repeat = false;  // an earlier attempt may have run
  bool is_logged = false;  // the ask is in its asker's log, and may be repeated after any downtime
};

// The sender of a tell is told this much of it. Such a tell goes as an ask whose reply is the host's.
enum class Receipt : std::uint8_t {
  none,
  accepted,   // the shard's lane has taken it: it has its turn, at once or later
  processed,  // its turn has ended well
};

// The parts that an envelope is packed from. Views are copied.
struct EnvelopeParts {
  EnvelopeKind kind = EnvelopeKind::tell;
  bool only_if_active = false;
  bool is_to_durable = false;  // to the turn that sends it
  Receipt receipt = Receipt::none;
  bool is_external = false;   // a caller outside the lanes has sent it
  bool is_deferred = false;   // of a reply: it was sent by a token, in a later turn
  std::uint8_t hops = 0;      // how often it was forwarded
  bool inherits_key = false;  // its request id is that of the message which was forwarded
  TypeNumber type{};
  ShardId shard{};
  MessageNumber message{};
  std::string_view id{};
  std::uint64_t hash = 0;  // hash_of(id)
  shoal_bytes body{nullptr, 0};
  std::string_view traceparent{};         // at most 255 bytes
  std::string_view request_id{};          // the caller's key: at most 255 bytes
  ReplyAddress reply_to{};                // of a reply: where it goes
  std::int64_t deadline_ns = 0;           // of an ask: steady clock
  shoal_status status = SHOAL_STATUS_OK;  // of a reply
  shoal_codec codec = SHOAL_CODEC_BYTES;  // of its body
  bool from_host = false;                 // of a reply: the host says why there is no answer
  const TellMark* tell = nullptr;         // of a reliable tell, and of an acknowledgement
  std::string_view sender_id{};           // of a reliable tell: the entity that sent it
  const AskId* ask_id = nullptr;          // of an ask that may be retried; never together with `tell`
};

// Only a log can deduplicate an ask across a failover, and the receipt `accepted` does not wait for the log.
inline bool may_be_retried(const EnvelopeParts& ask) {
  return ask.is_to_durable && ask.receipt != Receipt::accepted;
}

// Whether an envelope can hold the parts. Decoders check this before they pack one.
inline bool is_within_bounds(const EnvelopeParts& parts) {
  return parts.id.size() <= SHOAL_ENTITY_ID_BYTES_MAX &&
         parts.sender_id.size() <= SHOAL_ENTITY_ID_BYTES_MAX && parts.body.size <= body_bytes_max &&
         parts.traceparent.size() <= UINT8_MAX && parts.request_id.size() <= request_key_bytes_max &&
         parts.codec <= SHOAL_CODEC_MSGPACK && parts.receipt <= Receipt::processed;
}

class Envelope {
 public:
  // Bytes an envelope of these parts takes, its padding included.
  static std::size_t size_of(const EnvelopeParts& parts);
  // Writes it to `memory`, which has size_of(parts) bytes on an 8-byte boundary.
  static Envelope& pack(void* memory, const EnvelopeParts& parts);
  // Its parts, without a tell mark or an ask id. The views point into the envelope.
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
  // A tell or an ask. All others always find room, since what they answer was bounded.
  bool is_message() const { return kind_ < EnvelopeKind::reply; }
  void set_kind(EnvelopeKind kind) { kind_ = kind; }
  // In a cluster: the lane that has routed it, and the decision by which it did.
  const LaneAddress& sender() const { return sender_; }
  DecisionStamp decision() const { return decision_; }
  void set_route(const LaneAddress& sender, DecisionStamp decision) {
    sender_ = sender;
    decision_ = decision;
  }
  // A reliable tell, or an acknowledgement.
  bool has_tell_mark() const { return (flags_ & tell_mark_flag) != 0; }
  // Requires: it has one.
  TellMark tell_mark() const;
  void set_tell_mark(TellMark mark);
  // The entity that sent a reliable tell. Requires: it has a tell mark.
  std::string_view sender_id() const;
  bool has_ask_id() const { return (flags_ & ask_id_flag) != 0; }
  // Requires: it has one.
  AskId ask_id() const;
  void set_ask_id(const AskId& id);
  // The host has sent it again after an attempt that may have run.
  bool is_repeat() const { return has_ask_id() && ask_id().is_repeat; }
  // The receiver deduplicates it.
  bool is_request() const { return has_request_id() || has_ask_id(); }
  // Nobody waits for it, and nobody sends it again. Requires: it is a message, also a returned or unfit one.
  bool is_plain_tell() const { return !reply_to_.somebody() && !has_tell_mark(); }
  TypeNumber type() const { return TypeNumber{type_}; }
  ShardId shard() const { return ShardId{shard_}; }
  MessageNumber message() const { return MessageNumber{message_or_status_}; }
  shoal_status status() const { return message_or_status_; }
  shoal_codec codec() const { return codec_; }
  void set_codec(shoal_codec codec) { codec_ = codec & 127U; }
  std::uint64_t hash() const { return hash_; }
  std::int64_t deadline_ns() const { return deadline_ns_; }
  void move_deadline(std::int64_t by_ns) { deadline_ns_ += by_ns; }
  const ReplyAddress& reply_to() const { return reply_to_; }
  // The asker that waits for what the behaviour replies; somebody who waits for a receipt is none.
  const ReplyAddress& asker() const { return receipt() == Receipt::none ? reply_to_ : no_asker; }
  void set_reply_to(const ReplyAddress& address) { reply_to_ = address; }
  // Gives who waits for the receipt; from then on it is a tell without one.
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
  std::uint8_t codec_ : 7 = 0;
  std::uint8_t inherits_key_ : 1 = 0;
  std::uint8_t hops_ = 0;
  std::uint8_t traceparent_size_ = 0;
  std::uint8_t request_id_size_ = 0;
  DecisionStamp decision_ = 0;
};
static_assert(sizeof(Envelope) == 64 && alignof(Envelope) == 8);

// Envelopes one behind another in memory that is reused.
class EnvelopeBuffer {
 public:
  EnvelopeBuffer() = default;
  // With room for about so many bytes; it grows beyond.
  explicit EnvelopeBuffer(std::size_t bytes_expected) {
    reallocate(std::bit_ceil(bytes_expected) / sizeof(std::uint64_t));
  }

  std::size_t bytes() const { return used_ * sizeof(std::uint64_t); }
  std::size_t capacity_bytes() const { return capacity_ * sizeof(std::uint64_t); }
  bool empty() const { return used_ == 0; }
  void clear() { used_ = 0; }

  // The reference lives until the next `add`.
  Envelope& add(const EnvelopeParts& parts);
  Envelope& add(const Envelope& envelope);

  // The envelope that begins `at` bytes from the first. Requires: one does.
  Envelope& at(std::size_t at) {
    return *reinterpret_cast<Envelope*>(words_.get() + at / sizeof(std::uint64_t));
  }
  const Envelope& at(std::size_t at) const {
    return *reinterpret_cast<const Envelope*>(words_.get() + at / sizeof(std::uint64_t));
  }

  // Calls `visit(Envelope&)` for each, in order. `visit` must not add here.
  template <class Visit>
  void for_each(Visit&& visit) {
    for (std::size_t next = 0; next < bytes(); next += at(next).size()) visit(at(next));
  }
  // Drops all from `bytes` on.
  void cut(std::size_t bytes) { used_ = bytes / sizeof(std::uint64_t); }

 private:
  std::uint64_t* grow(std::size_t bytes);
  void reallocate(std::size_t words);

  std::unique_ptr<std::uint64_t[]> words_;  // not zeroed: every envelope is written whole
  std::size_t capacity_ = 0;                // words
  std::size_t used_ = 0;                    // words
};

}  // namespace shoal::lanes
