#pragma once
// AskTable holds the unanswered asks of one lane, both from the lane's entities and from external callers.
//
// Each ask occupies a slot (an entry of the table). Each attempt to send the ask gets a new number, so that a
// late reply to an earlier attempt matches nothing. The table holds at most `asks_max` asks, and at most
// `ask_copies_bytes_max` bytes of message copies for retries. Only the owning lane uses the table, which does
// no I/O.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/trace_context.hpp"
#include "host/engine/entities/timers/timer_queue.hpp"
#include "host/engine/messages/envelope.hpp"
#include "host/engine/messages/message_batch.hpp"
#include "host/engine/messages/outgoing_messages.hpp"
#include "host/engine/outputs/ask_window.hpp"

namespace shoal::engine {

inline constexpr std::size_t asks_max = 1'000'000;
inline constexpr std::size_t ask_copies_bytes_max = 256 * 1024 * 1024;

// The target shard of an ask. It is filled in only if the shard is on another host or is moving.
struct AskTarget {
  TypeNumber type;
  ShardId shard;
  // The number of the coordinator's shard assignment by which the ask was routed.
  DecisionStamp decision = 0;
  HostIndex host = this_host;  // the host to which the ask was sent
  // Where the ask is: delivered on this host, buffered for sending, sent to `host`, or lost with that host.
  enum class Place : std::uint8_t { here, waits, sent, lost } place = Place::here;
};

// What the lane needs in order to send an ask again.
struct AskRetry {
  EnvelopeBuffer message;  // holds exactly one envelope
  std::uint32_t retries = 0;
  // An earlier attempt may have taken effect, so a later refusal is reported to the asker as IN_DOUBT.
  bool may_have_run = false;
  bool is_scheduled = false;
  RetryPlan plan{};
  bool is_paused = false;  // a retrying ask waits for the time of its next attempt
};

struct Ask {
  bool is_retrying() const { return retry && retry->plan.is_set(); }

  EntityRef asker;  // set only for an entity's ask
  // The asking entity's callback for the reply. `payload` is data for that callback, not the body of the ask.
  std::uint32_t continuation_id = 0;
  std::string payload;
  OnReply on_reply;  // set only for an external caller's ask
  TimerId deadline;  // the ask's timeout timer, which the lane sets
  AskTarget target{};
  std::string asker_id{};
  std::uint64_t cause = 0;            // see AskStart::cause
  std::uint64_t ownership = 0;        // for a durable asker, its shard's LogOwnership::number
  std::unique_ptr<AskRetry> retry{};  // null if the ask is sent only once

  AskWindow::Share share{};    // the part of the AskWindow that an entity's ask occupies
  bool is_background = false;  // the host asks for itself, and does not wait for the reply when it shuts down
  AskPlace place{};
  std::int64_t event_time_ms = no_event_time;  // that of the turn that asked
  journal::Behind behind{};
  management::TraceContext trace{};  // that of the message
  // What an entity has asked, for inspection.
  TypeNumber receiver_type{};
  MessageNumber message{};
};

class AskTable {
 public:
  explicit AskTable(std::uint32_t lane) : lane_(static_cast<std::uint16_t>(lane)) {}

  // Adds the ask, and returns its reply address. Requires: size() < asks_max.
  ReplyAddress open(Ask&& ask);
  // How many more asks may be opened.
  std::size_t capacity() const { return copied_bytes_ < ask_copies_bytes_max ? asks_max - size() : 0; }
  // While this is true, the lane consumes no Kafka records, so that record handlers never find the table
  // full.
  bool is_half_full() const { return size() >= asks_max / 2 || copied_bytes_ >= ask_copies_bytes_max / 2; }
  // Keeps a copy of the message for retries. Requires: the message's reply address belongs to an open ask.
  void keep_for_retry(const Envelope& message);
  // Keeps the memory of a closed ask for a later `keep_for_retry`. `retry` may be null.
  void recycle(std::unique_ptr<AskRetry> retry);
  // Begins another attempt, and returns that attempt's reply address. Requires: the ask is open.
  ReplyAddress renew(const ReplyAddress& address);
  // Given the reply address of any attempt, returns the address of the ask's latest attempt. Returns an empty
  // address if the ask has ended.
  ReplyAddress latest(const ReplyAddress& attempt) const;

  // Returns null if the ask has ended.
  Ask* find(const ReplyAddress& address);
  // Removes and returns the ask. Returns nullopt if the ask has already ended.
  std::optional<Ask> close(const ReplyAddress& address);
  // Returns the address of the ask in the slot, or an empty address if the slot is free.
  ReplyAddress in_slot(std::uint32_t slot) const;

  std::size_t size() const { return slots_.size() - free_.size(); }

  AskWindow& window() { return window_; }

  // The number of external callers' asks.
  std::size_t external() const { return external_; }
  // Removes and returns all asks.
  std::vector<Ask> close_all();
  // Removes and returns the asks of the shard's entities. Only the `count` slots from `first` on are
  // examined.
  std::vector<Ask> close_of(TypeNumber type, ShardId shard, std::size_t first, std::size_t count);
  // The peak number of simultaneous asks.
  std::size_t slot_count() const { return slots_.size(); }

 private:
  struct Slot {
    std::uint32_t number = 0;  // the number of the latest attempt, or 0 if the slot is free
    std::uint32_t first_number = 0;
    Ask ask;
  };

  std::uint32_t next_number() { return ++last_number_ == 0 ? ++last_number_ : last_number_; }

  std::uint16_t lane_;
  std::uint32_t last_number_ = 0;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_;
  std::vector<std::unique_ptr<AskRetry>> spare_retries_;
  std::size_t external_ = 0;
  std::size_t copied_bytes_ = 0;

  AskWindow window_;
};

}  // namespace shoal::engine
