#pragma once
// OutgoingMessages buffers the messages and replies that entities send, until the current batch of turns has
// run. A turn is one run of an entity's code, such as the handling of one message.
//
// One lane owns and uses the object. Everything is copied into reused buffers. If a turn fails, the buffer is
// rolled back to the mark that was taken before the turn. A message that would exceed `outgoing_bytes_max` is
// refused. Replies are always accepted, because the requests that they answer were already limited.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "host/engine/messages/envelope.hpp"

namespace shoal::engine {

inline constexpr std::size_t outgoing_bytes_max = 16 * 1024 * 1024;

// How a retrying ask, that is, one with `retry_for`, is repeated. Any other ask has the default value.
struct RetryPlan {
  bool is_set() const { return attempt_timeout_ms != 0; }

  std::int64_t until_ns = 0;  // the end of `retry_for`, on the steady clock
  std::uint32_t attempt_timeout_ms = 0;
  bool is_to_durable = false;
};

// What the lane needs in order to register an entity's ask when the ask's envelope is sent. The string views
// are valid until the buffer changes.
struct AskStart {
  EntityRef asker;
  // The asker's callback for the reply. `payload` is data for that callback, not the body of the ask.
  std::uint32_t continuation_id;
  std::string_view payload;
  std::string_view asker_id{};
  // For a durable asker, this is the ask's number in the asker's log. Otherwise it is the tag of the Kafka
  // record whose offset commit waits for the reply, or 0.
  std::uint64_t cause = 0;
  std::uint32_t parallelism = 0;  // 0 unless the ask is ordered
  AskPlace place{};               // set by `place_asks_since`
  RetryPlan retry{};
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

  // Returns false, and changes nothing, if the message would exceed the size limit.
  bool add(const EnvelopeParts& parts);
  // Adds an entity's ask, which gets its reply address when it is sent. Fails like `add`, and also if the
  // capacity for asks is used up.
  bool add_ask(const EnvelopeParts& parts, const AskStart& start);
  // Adds an envelope that is limited elsewhere: a reply, an acknowledgement, a logged tell or an external
  // caller's ask.
  Envelope& add_unbounded(const EnvelopeParts& parts) { return envelopes_.add(parts); }

  // Sets how many more asks may be made, including the asks that `lend_asks` has reserved.
  void set_ask_capacity(std::size_t asks) { ask_capacity_ = asks > lent_asks_ ? asks - lent_asks_ : 0; }
  // The capacity that is taken by buffered asks and by `lend_asks`.
  std::size_t claimed_asks() const { return asks_.size() + lent_asks_; }
  std::size_t lent_asks() const { return lent_asks_; }

  // Reserves capacity for up to `wanted` asks, for a turn that runs on another thread with its own buffer.
  // Returns the number of asks reserved.
  std::size_t lend_asks(std::size_t wanted);
  void return_asks(std::size_t lent);
  // Moves all messages from such a turn's buffer into this one, and extends the deadlines of the asks by
  // `late_by_ns`.
  // Requires: the caller calls `return_asks` afterwards.
  void apply(OutgoingMessages& from, std::int64_t late_by_ns);

  // Calls `visit(Envelope&)` for each envelope added since the mark.
  template <class Visit>
  void for_each_since(const Mark& mark, Visit&& visit) {
    for (std::size_t at = mark.envelope_bytes; at < envelopes_.bytes(); at += envelopes_.at(at).size())
      visit(envelopes_.at(at));
  }

  // Calls `visit(Envelope&, const AskStart&)` for each ask that an entity has added since the mark. `visit`
  // returns the new value of the ask's `cause`.
  template <class Visit>
  void for_each_ask_since(const Mark& mark, Visit&& visit) {
    for (StoredAsk& ask : std::span(asks_).subspan(mark.asks))
      ask.cause = visit(envelopes_.at(ask.envelope_at), start_of(ask));
  }
  // Calls `place(const AskStart&)` for each ordered ask since the mark, and stores the returned AskPlace.
  template <class Place>
  void place_asks_since(const Mark& mark, Place&& place) {
    for (StoredAsk& ask : std::span(asks_).subspan(mark.asks)) {
      if (ask.parallelism != 0) ask.place = place(start_of(ask));
    }
  }
  std::size_t asks_since(const Mark& mark) const { return asks_.size() - mark.asks; }

  // Copies an envelope from another buffer. Requires: if it is an ask, the caller has reserved capacity for
  // it.
  Envelope& add_copy(const Envelope& envelope, const AskStart* start);

  bool empty() const { return envelopes_.empty(); }
  std::size_t bytes() const { return envelopes_.bytes(); }
  // Returns the envelope at that byte offset. The reference is valid until the next envelope is added.
  const Envelope& envelope_at(std::size_t at) const { return envelopes_.at(at); }

  // Calls `visit(Envelope&, const AskStart*)` for each envelope between the marks, in order. The second
  // argument is null unless the envelope is an ask by an entity of this lane. `visit` must not add to the
  // buffer.
  template <class Visit>
  void for_each_between(const Mark& begin, const Mark& end, Visit&& visit) {
    std::size_t next_ask = begin.asks;
    for (std::size_t at = begin.envelope_bytes; at < end.envelope_bytes;) {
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
  }
  // Like `for_each_between` for all envelopes, and then clears the buffer.
  template <class Visit>
  void take_all(Visit&& visit) {
    for_each_between({0, 0, 0}, mark(), visit);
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
    std::uint32_t parallelism;
    AskPlace place;
    RetryPlan retry;
  };

  AskStart start_of(const StoredAsk& ask) const {
    const char* payload = payloads_.data() + ask.payload_at;
    return {ask.asker,
            ask.continuation_id,
            {payload, ask.payload_size},
            {payload + ask.payload_size, ask.asker_id_size},
            ask.cause,
            ask.parallelism,
            ask.place,
            ask.retry};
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

}  // namespace shoal::engine
