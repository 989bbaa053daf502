#pragma once
// OutgoingMessages: buffers the messages and replies that a lane's turns send, until the batch has run.
//
// Owned and used by one lane. Everything is copied into reused arenas. A failed turn is rolled back to the
// mark taken before it. A message that would exceed `outgoing_bytes_max` is refused. Replies are always
// accepted, because their requests were bounded.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "host/lanes/messages/envelope.hpp"

namespace shoal::lanes {

inline constexpr std::size_t outgoing_bytes_max = 16 * 1024 * 1024;

// An ask that becomes outstanding when its envelope is sent. The views are valid until the buffer changes.
struct AskStart {
  EntityRef asker;
  std::uint32_t continuation_id;
  std::string_view payload;
  std::string_view asker_id{};
  // Of a durable asker: the ask's number in the log. Otherwise the tag of the record that waits for the
  // reply, or 0.
  std::uint64_t cause = 0;
};

class OutgoingMessages {
 public:
  struct Mark {
    std::size_t envelope_bytes;
    std::size_t asks;
    std::size_t payload_bytes;
  };

  Mark mark() const { return {envelopes_.bytes(), asks_.size(), payloads_.size()}; }
  void roll_back(const Mark& mark);

  // Returns false, without a change, if the message would exceed the bound.
  bool add(const EnvelopeParts& parts);
  // Adds an entity's ask, which gets its reply address when it is sent. Also fails if the ask capacity is
  // used up.
  bool add_ask(const EnvelopeParts& parts, const AskStart& start);
  // For envelopes that are bounded elsewhere: replies, acknowledgements and external asks.
  Envelope& add_unbounded(const EnvelopeParts& parts) { return envelopes_.add(parts); }

  // Sets how many more asks may become outstanding, including those of `lend_asks`.
  void set_ask_capacity(std::size_t asks) { ask_capacity_ = asks > lent_asks_ ? asks - lent_asks_ : 0; }
  // The capacity that is reserved by buffered and lent asks.
  std::size_t claimed_asks() const { return asks_.size() + lent_asks_; }
  std::size_t lent_asks() const { return lent_asks_; }

  // Reserves capacity for up to `wanted` asks, for a turn that has its own buffer. Returns the number
  // reserved.
  std::size_t lend_asks(std::size_t wanted);
  void return_asks(std::size_t lent);
  // Moves all messages of such a turn here, and extends the deadlines of its asks by `late_by_ns`.
  // Requires: the lent capacity is returned afterwards.
  void apply(OutgoingMessages& from, std::int64_t late_by_ns);

  // Calls `visit(Envelope&)` for each envelope added since the mark.
  template <class Visit>
  void for_each_since(const Mark& mark, Visit&& visit) {
    for (std::size_t at = mark.envelope_bytes; at < envelopes_.bytes(); at += envelopes_.at(at).size())
      visit(envelopes_.at(at));
  }

  // Calls `visit(Envelope&, const AskStart&)` for each entity's ask since the mark. `visit` returns the ask's
  // cause.
  template <class Visit>
  void for_each_ask_since(const Mark& mark, Visit&& visit) {
    for (StoredAsk& ask : std::span(asks_).subspan(mark.asks))
      ask.cause = visit(envelopes_.at(ask.envelope_at), start_of(ask));
  }
  std::size_t asks_since(const Mark& mark) const { return asks_.size() - mark.asks; }

  // Copies an envelope from another buffer. Requires: the caller has reserved capacity for its ask.
  Envelope& add_copy(const Envelope& envelope, const AskStart* start);

  bool empty() const { return envelopes_.empty(); }
  std::size_t bytes() const { return envelopes_.bytes(); }
  // Returns the envelope at that byte offset, valid until the next one is added.
  const Envelope& envelope_at(std::size_t at) const { return envelopes_.at(at); }

  // Calls `visit(Envelope&, const AskStart*)` for each envelope in order, then clears the buffer. The second
  // argument is null unless an entity of this lane asks. `visit` must not add.
  template <class Visit>
  void take_all(Visit&& visit) {
    std::size_t next_ask = 0;
    for (std::size_t at = 0; at < envelopes_.bytes();) {
      Envelope& envelope = envelopes_.at(at);
      const bool asks = next_ask < asks_.size() && asks_[next_ask].envelope_at == at;
      if (asks) {
        const AskStart start = start_of(asks_[next_ask++]);
        visit(envelope, &start);
      } else {
        visit(envelope, nullptr);
      }
      at += envelope.size();
    }
    roll_back({0, 0, 0});
  }

 private:
  struct StoredAsk {
    std::size_t envelope_at;
    EntityRef asker;
    std::uint32_t continuation_id;
    std::size_t payload_at;
    std::size_t payload_size;
    std::size_t asker_id_size;  // the id follows the payload
    std::uint64_t cause;
  };

  AskStart start_of(const StoredAsk& ask) const {
    const char* payload = payloads_.data() + ask.payload_at;
    return {ask.asker,
            ask.continuation_id,
            {payload, ask.payload_size},
            {payload + ask.payload_size, ask.asker_id_size},
            ask.cause};
  }
  void store(std::size_t envelope_at, const AskStart& start);

  EnvelopeBuffer envelopes_;
  std::vector<StoredAsk> asks_;
  std::vector<char> payloads_;
  std::size_t ask_capacity_ = 0;
  std::size_t lent_asks_ = 0;
};

// Adds an error reply from the host, which explains why the entity does not answer.
void add_host_reply(OutgoingMessages& outgoing, const ReplyAddress& address, shoal_status status,
                    std::string_view text);

}  // namespace shoal::lanes
