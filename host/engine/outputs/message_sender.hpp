#pragma once
// MessageSender sends the outgoing messages of one lane, tracks the lane's unanswered asks, and notifies the
// senders of messages that fail. It never runs an entity's code.
//
// Only that lane, which owns the object, uses it.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/ask_table.hpp"
#include "host/engine/outputs/dead_letters.hpp"
#include "host/engine/outputs/message_router.hpp"
#include "host/engine/outputs/remote_router.hpp"

namespace shoal::engine {

// Returns the status that an asker receives for a dead letter.
shoal_status status_of(DeadLetterReason reason);
// Whether the status means that the host refused the message before any handler ran, and may accept a retry.
constexpr bool is_transient(shoal_status status) {
  return status == SHOAL_STATUS_OVERLOADED || status == SHOAL_STATUS_UNAVAILABLE;
}
// Whether a retrying ask makes another attempt after this status of the host.
constexpr bool is_retried(shoal_status status) {
  return is_transient(status) || status == SHOAL_STATUS_DEADLINE || status == SHOAL_STATUS_IN_DOUBT ||
         status == SHOAL_STATUS_IN_PROGRESS;
}

class MessageSender {
 public:
  explicit MessageSender(LaneContext& ctx);
  MessageSender(const MessageSender&) = delete;
  MessageSender& operator=(const MessageSender&) = delete;

  // `inboxes` has the inbox of each lane, indexed by lane. Call this function before anything is sent.
  void connect(std::vector<Inbox*> inboxes);
  MessageRouter& router() { return *router_; }
  // Null without a cluster.
  RemoteRouter* remote() { return remote_.get(); }
  AskTable& asks() { return asks_; }
  DeadLetters& dead_letters() { return dead_letters_; }

  // Delivers the messages to their destination lanes, and refuses the messages whose destination has been
  // full for too long.
  void send(OutgoingMessages& outgoing);
  // The two steps of `send`, for messages that stay in their buffer. `deliver` must follow in the same pass.
  void route(OutgoingMessages& outgoing, const OutgoingMessages::Mark& begin,
             const OutgoingMessages::Mark& end);
  void deliver();
  // Sends the lane's outgoing messages and any resulting refusals, and retries destinations that were full.
  void send_own() {
    if (ctx_.outgoing().empty() && !router_->blocked() && (remote_ == nullptr || !remote_->has_work()))
      return;
    send(ctx_.outgoing());
    if (!ctx_.outgoing().empty()) send(ctx_.outgoing());
  }

  // The number of asks that external callers may still make.
  std::size_t ask_capacity() const;
  // Pauses consuming for the entity types that make asks, if too many asks are open. Returns false if no type
  // at all may consume Kafka records.
  bool admit_records();

  // Registers an external caller's ask, and returns its reply address. Requires: ask_capacity() > 0.
  ReplyAddress open_ask(OnReply on_reply, std::int64_t deadline_ns);
  // Like the function above, for an ask that must not delay a shutdown.
  ReplyAddress open_background_ask(OnReply on_reply, std::int64_t deadline_ns);
  // Registers an entity's ask. Requires: the entity's shard is on this lane, and the AskTable has capacity.
  ReplyAddress open_ask(const AskStart& start, std::int64_t deadline_ns, std::int64_t event_time_ms,
                        journal::Behind behind, std::string_view traceparent);
  // Assigns the ask's AskId, unless a durable asker has already done so, and keeps a copy of the ask for
  // retries. Requires: `ask.has_ask_id()`, and the ask's reply address belongs to this lane.
  void keep_for_retry(Envelope& ask);
  // A lane with a log has two output buffers that handlers fill: one is sent at once, and the other is held
  // until the log commits. This function gives each buffer half of the remaining capacity for asks.
  void share_ask_capacity();

  // Refuses a message without running a handler. A reliable tell will be retransmitted by its sender. A
  // message whose shard has moved is returned to its sender, and one whose shard is reopening is kept. Any
  // other message becomes a dead letter.
  void refuse(const Envelope& message, DeadLetterReason reason, std::string_view text);
  // Refuses an input that was queued at an entity, like the overload above. A Kafka record will be consumed
  // again, and a durable entity's ask will be resent.
  void refuse(const Input& input, DeadLetterReason reason, std::string_view text);
  // Returns the messages that were kept for the shard. They are older than those that wait for it.
  EnvelopeBuffer take_unhandled(const ShardKey& shard);
  // Turns messages that arrive from another host during shutdown into dead letters. Their askers cannot be
  // notified.
  void turn_away(EnvelopeBuffer& envelopes);
  // Refuses the message and returns true if its deadline has passed.
  bool refuse_late(const Envelope& message) {
    if (message.deadline_ns() == 0 || ctx_.turn.steady_now_ns() < message.deadline_ns()) return false;
    refuse(message, DeadLetterReason::deadline, "the deadline passed before the entity's turn");
    return true;
  }
  // Called when a message leaves its entity's queue or stash.
  void taken_up(const Envelope& message) {
    if (remote_ != nullptr) remote_->taken_up(message);
  }
  // Makes the message a dead letter, and notifies its asker through `outgoing`. If a handler ran for the
  // message, `outgoing` is that handler's output buffer.
  void drop(OutgoingMessages& outgoing, const Envelope& message, DeadLetterReason reason,
            std::string_view text);
  // Makes an ask a dead letter whose last attempt was refused with this transient status.
  void give_up(const AskRetry& retry, shoal_status status, std::string_view text);
  // Called when a handler that no message caused, such as a timer, has ended. Reports a failure as a dead
  // letter.
  void settle_own(const Shard& shard, const TurnResult& result) {
    if (result.reason != DeadLetterReason::none)
      report(shard, ctx_.turn.input(), result.reason, ctx_.turn.error());
  }
  // Counts and logs a reply or a turn of the shard's own as a dead letter.
  void report(const Shard& shard, const Input& input, DeadLetterReason reason, std::string_view text) {
    dead_letters_.add(input, {.type = shard.type().name, .reason = reason, .detail = text});
  }

 private:
  ReplyAddress open(Ask&& ask, std::int64_t deadline_ns);

  // The replies that wait for their order have left the table, but still take memory.
  std::size_t table_capacity() const {
    return ctx_.shared_state.ordered_ask_bytes < lane_ordered_bytes_max ? asks_.capacity() : 0;
  }
  std::size_t unopened_asks() const { return ctx_.outgoing().claimed_asks() + ctx_.held.claimed_asks(); }
  void report(const Envelope& message, DeadLetterReason reason, std::string_view text);
  std::optional<DeadLetterEntry::Sender> sender_of(const Envelope& message);

  LaneContext& ctx_;
  AskTable asks_;
  std::optional<MessageRouter> router_;
  DeadLetters dead_letters_;
  std::unique_ptr<RemoteRouter> remote_;
  std::map<ShardKey, EnvelopeBuffer> unhandled_;  // bounded by the mailboxes that they come from
  std::uint64_t last_ask_number_ = 0;             // the counter for the AskIds that this lane assigns
};

}  // namespace shoal::engine
