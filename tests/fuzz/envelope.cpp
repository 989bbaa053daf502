// Envelopes on their way from a turn into a parcel: packed, rolled back, taken over, copied, read. They never
// leave the process, so the input is no envelope: it says what is sent, and a model that keeps each field by
// itself says what must arrive.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/messages/outgoing_messages.hpp"
#include "shoal/base/bytes.hpp"
#include "target.hpp"

namespace shoal::fuzz {
namespace {

using engine::AskStart;
using engine::Envelope;
using engine::EnvelopeBuffer;
using engine::EnvelopeKind;
using engine::EnvelopeParts;
using engine::OutgoingMessages;
using engine::Receipt;
using engine::ReplyAddress;

constexpr std::size_t ask_capacity_max = 24;
constexpr std::size_t small_bytes = 4'096;

class Input {
 public:
  explicit Input(std::string_view rest) : rest_(rest) {}
  bool empty() const { return rest_.empty(); }
  std::uint8_t byte() { return take_byte(rest_); }
  std::uint64_t number(unsigned bytes) {
    std::uint64_t value = 0;
    for (unsigned i = 0; i < bytes; ++i) value = value << 8 | byte();
    return value;
  }
  // So many bytes that depend on one of the input.
  std::string text(std::size_t size) {
    const std::uint8_t seed = byte();
    std::string text(size, '\0');
    for (std::size_t i = 0; i < size; ++i) text[i] = static_cast<char>(seed + i * 31);
    return text;
  }

 private:
  std::string_view rest_;
};

// What was sent, each field by itself.
struct Sent {
  EnvelopeParts fields;  // but for the views
  std::string id;
  std::optional<std::string> body;
  std::string traceparent;
  std::string request_id;
  bool is_ask = false;  // of an entity, with
  engine::EntityRef asker;
  std::uint32_t continuation_id = 0;
  std::string payload;

  EnvelopeParts parts() const {
    EnvelopeParts parts = fields;
    parts.id = id;
    parts.body = body ? to_bytes(*body) : null_bytes;
    parts.traceparent = traceparent;
    parts.request_id = request_id;
    return parts;
  }
  AskStart start() const { return {asker, continuation_id, payload}; }
  std::size_t size() const {
    const std::size_t bytes = id.size() + (body ? body->size() : 0) + traceparent.size() + request_id.size();
    return 64 + (bytes + 7) / 8 * 8;
  }
};

Sent read_sent(Input& input, EnvelopeKind kind, std::size_t body_bytes_max) {
  Sent sent;
  const std::uint8_t flags = input.byte();
  sent.fields.kind = kind;
  sent.fields.only_if_active = (flags & 1) != 0;
  sent.fields.from_host = (flags & 2) != 0;
  sent.fields.receipt = Receipt{static_cast<std::uint8_t>((flags >> 2) % 3)};
  sent.fields.type.value = static_cast<std::uint32_t>(input.number(4));
  sent.fields.shard.value = static_cast<std::uint32_t>(input.number(4));
  sent.fields.message.value = static_cast<std::uint32_t>(input.number(4));
  sent.fields.status = static_cast<shoal_status>(input.number(4));
  sent.fields.codec = static_cast<shoal_codec>(input.byte() % 4);
  sent.fields.hash = input.number(8);
  sent.fields.deadline_ns = static_cast<std::int64_t>(input.number(6));
  sent.fields.reply_to = {static_cast<std::uint16_t>(input.number(2)), input.byte(), input.byte(),
                          static_cast<std::uint32_t>(input.number(4))};
  sent.id = input.text(input.number(2) % (SHOAL_ENTITY_ID_BYTES_MAX + 1));
  if ((flags & 16) == 0) {
    const std::size_t size = input.number(2) << ((flags >> 5) & 3);
    sent.body = input.text(size % (body_bytes_max + 1));
  }
  sent.traceparent = input.text(input.byte());
  sent.request_id = input.text(input.byte());
  return sent;
}

void check(const Envelope& envelope, const Sent& sent) {
  const EnvelopeParts& fields = sent.fields;
  require(reinterpret_cast<std::uintptr_t>(&envelope) % 8 == 0, "an envelope stands on an 8-byte boundary");
  require(envelope.size() == sent.size(), "an envelope is as long as its fields");
  require(envelope.kind() == fields.kind && envelope.only_if_active() == fields.only_if_active &&
              envelope.from_host() == fields.from_host && envelope.receipt() == fields.receipt,
          "kind and flags arrive");
  require(envelope.type() == fields.type && envelope.shard() == fields.shard &&
              envelope.hash() == fields.hash && envelope.codec() == fields.codec &&
              envelope.deadline_ns() == fields.deadline_ns && envelope.reply_to() == fields.reply_to,
          "numbers arrive");
  require(fields.kind == EnvelopeKind::reply ? envelope.status() == fields.status
                                             : envelope.message() == fields.message,
          "the status or the message's index arrives");
  require(envelope.asker() == (fields.receipt == Receipt::none ? fields.reply_to : ReplyAddress{}),
          "who waits for a receipt is no asker");
  require(envelope.id() == sent.id && envelope.traceparent() == sent.traceparent &&
              envelope.request_id() == sent.request_id &&
              envelope.has_request_id() == !sent.request_id.empty(),
          "texts arrive");
  require(is_null(envelope.body()) == !sent.body, "null is another body than an empty one");
  require(!sent.body || to_view(envelope.body()) == *sent.body, "the body arrives");
}

std::size_t bytes_of(const std::vector<Sent>& all) {
  std::size_t bytes = 0;
  for (const Sent& sent : all) bytes += sent.size();
  return bytes;
}

// A mail, and what must be in it.
struct ModelledMessages {
  OutgoingMessages outgoing;
  std::vector<Sent> sent;
  std::size_t ask_capacity = ask_capacity_max;

  ModelledMessages() { outgoing.set_ask_capacity(ask_capacity); }

  std::size_t asks() const {
    std::size_t count = 0;
    for (const Sent& one : sent) count += one.is_ask ? 1 : 0;
    return count;
  }
  std::size_t payload_bytes() const {
    std::size_t bytes = 0;
    for (const Sent& one : sent) bytes += one.payload.size();
    return bytes;
  }
  void add(Sent one) {
    bool fits = bytes_of(sent) + one.size() <= engine::outgoing_bytes_max;
    if (one.is_ask) {
      fits =
          fits && asks() < ask_capacity && payload_bytes() + one.payload.size() <= engine::outgoing_bytes_max;
      require(outgoing.add_ask(one.parts(), one.start()) == fits, "an ask is taken where there is room");
    } else if (one.fields.kind == EnvelopeKind::reply) {
      outgoing.add_unbounded(one.parts());
      fits = true;
    } else {
      require(outgoing.add(one.parts()) == fits, "a message is taken where there is room");
    }
    if (fits) sent.push_back(std::move(one));
    require(outgoing.bytes() == bytes_of(sent), "a mail has the bytes of what it took");
    require(outgoing.claimed_asks() >= asks() && outgoing.empty() == sent.empty(),
            "a mail counts what it took");
  }
  // Gives all to `visit(Envelope&, const Sent&)`.
  template <class Visit>
  void take_all(Visit&& visit) {
    std::size_t next = 0;
    outgoing.take_all([&](Envelope& envelope, const AskStart* start) {
      require(next < sent.size(), "no more arrives than was sent");
      const Sent& one = sent[next++];
      check(envelope, one);
      require((start != nullptr) == one.is_ask, "an ask is one to the end");
      require(!start || (start->asker == one.asker && start->continuation_id == one.continuation_id &&
                         start->payload == one.payload),
              "an ask keeps its asker");
      visit(envelope, one);
    });
    require(next == sent.size() && outgoing.empty() && outgoing.bytes() == 0,
            "all that was sent arrives, once");
    sent.clear();
  }
};

Sent read_ask(Input& input, std::size_t body_bytes_max) {
  Sent sent = read_sent(input, EnvelopeKind::ask, body_bytes_max);
  sent.is_ask = true;
  sent.asker = {sent.fields.type, sent.fields.shard, input.byte(), input.byte()};
  sent.continuation_id = input.byte();
  sent.payload = input.text(input.number(2) % (small_bytes + 1));
  return sent;
}

class Lane {
 public:
  void step(Input& input) {
    switch (input.byte() % 8) {
      case 0:
        return outgoing_.add(read_sent(input, EnvelopeKind::tell, SIZE_MAX - 1));
      case 1:
        return outgoing_.add(read_ask(input, SIZE_MAX - 1));
      case 2:
        return outgoing_.add(read_sent(input, EnvelopeKind::reply, small_bytes));
      case 3:
        mark_ = outgoing_.outgoing.mark();
        marked_ = outgoing_.sent.size();
        return;
      case 4:
        return roll_back();
      case 5:
        return pack();
      case 6:
        return take_turn_over(input);
      default:
        return change_one(input);
    }
  }
  void end() {
    pack();
    read_batch();
  }

 private:
  void roll_back() {
    if (!mark_) return;
    outgoing_.outgoing.roll_back(*mark_);
    outgoing_.sent.resize(marked_);
    require(outgoing_.outgoing.bytes() == bytes_of(outgoing_.sent), "what is rolled back is gone");
  }

  // Into the parcel, as a post office does.
  void pack() {
    mark_.reset();
    outgoing_.take_all([this](Envelope& envelope, const Sent& sent) {
      message_batch_.add(envelope);
      arrived_.push_back(sent);
    });
    require(message_batch_.bytes() == bytes_of(arrived_), "a parcel has the bytes of what was packed");
    if (message_batch_.bytes() > engine::outgoing_bytes_max) read_batch();
  }

  void read_batch() {
    std::size_t at = 0;
    for (const Sent& sent : arrived_) {
      require(at < message_batch_.bytes(), "a parcel has all that was packed");
      check(message_batch_.at(at), sent);
      at += message_batch_.at(at).size();
    }
    require(at == message_batch_.bytes(), "a parcel has nothing else");
    message_batch_.clear();
    arrived_.clear();
  }

  // A turn that ran elsewhere, with a mail and asks of its own.
  void take_turn_over(Input& input) {
    mark_.reset();
    ModelledMessages turn;
    const std::size_t wanted = input.byte() % (2 * ask_capacity_max);
    const std::size_t asks = outgoing_.asks();
    turn.ask_capacity = outgoing_.outgoing.lend_asks(wanted);
    require(turn.ask_capacity == std::min(wanted, ask_capacity_max > asks ? ask_capacity_max - asks : 0),
            "no more asks are lent than there is room for");
    require(outgoing_.outgoing.claimed_asks() == asks + turn.ask_capacity, "what is lent is claimed");
    turn.outgoing.set_ask_capacity(turn.ask_capacity);
    for (std::uint8_t count = input.byte() % 8; count > 0; --count) {
      turn.add(input.byte() % 2 == 0 ? read_ask(input, small_bytes)
                                     : read_sent(input, EnvelopeKind::tell, small_bytes));
    }
    const auto late_ns = static_cast<std::int64_t>(input.number(4));
    outgoing_.outgoing.apply(turn.outgoing, late_ns);
    outgoing_.outgoing.return_asks(turn.ask_capacity);
    for (Sent& sent : turn.sent) {
      if (sent.is_ask) sent.fields.deadline_ns += late_ns;
      outgoing_.sent.push_back(std::move(sent));
    }
    require(turn.outgoing.empty() && outgoing_.outgoing.claimed_asks() == outgoing_.asks(),
            "what was lent is returned");
  }

  // As whoever runs a parcel does.
  void change_one(Input& input) {
    if (arrived_.empty()) return;
    const std::size_t wanted = input.byte() % arrived_.size();
    std::size_t at = 0;
    for (std::size_t i = 0; i < wanted; ++i) at += message_batch_.at(at).size();
    Envelope& envelope = message_batch_.at(at);
    EnvelopeParts& fields = arrived_[wanted].fields;
    if (input.byte() % 2 == 0) {
      fields.reply_to = {input.byte(), input.byte(), input.byte(), input.byte()};
      envelope.set_reply_to(fields.reply_to);
    } else if (fields.receipt != Receipt::none && fields.kind != EnvelopeKind::reply) {
      require(envelope.take_receipt() == fields.reply_to, "who waits for a receipt is known");
      fields.kind = EnvelopeKind::tell;
      fields.receipt = Receipt::none;
      fields.deadline_ns = 0;
      fields.reply_to = {};
    }
  }

  ModelledMessages outgoing_;
  std::optional<OutgoingMessages::Mark> mark_;
  std::size_t marked_ = 0;
  EnvelopeBuffer message_batch_;
  std::vector<Sent> arrived_;
};

}  // namespace

void run(std::string_view text) {
  Input input(text);
  Lane lane;
  while (!input.empty()) lane.step(input);
  lane.end();
}

}  // namespace shoal::fuzz
