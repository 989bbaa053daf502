#pragma once
// MessageSender: sends a lane's outgoing messages, tracks its outstanding asks, and notifies senders of
// messages that fail. It runs no turn.
//
// Owned and used by one lane.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/ask_table.hpp"
#include "host/lanes/send/dead_letters.hpp"
#include "host/lanes/send/message_router.hpp"
#include "host/lanes/send/remote_router.hpp"

namespace shoal::lanes {

// Returns the status that an asker receives for a dead letter.
shoal_status status_of(DeadLetterReason reason);
// Whether the host refused the message before its turn, and may accept a retry.
constexpr bool is_transient(shoal_status status) {
  return status == SHOAL_STATUS_OVERLOADED || status == SHOAL_STATUS_UNAVAILABLE;
}

class MessageSender {
 public:
  explicit MessageSender(LaneContext& ctx);
  MessageSender(const MessageSender&) = delete;
  MessageSender& operator=(const MessageSender&) = delete;

  // `inboxes` are those of all lanes, by number. Requires: called before anything is sent.
  void connect(std::vector<Inbox*> inboxes);
  MessageRouter& router() { return *router_; }
  // Null without a cluster.
  RemoteRouter* remote() { return remote_.get(); }
  AskTable& asks() { return asks_; }
  DeadLetters& dead_letters() { return dead_letters_; }

  // Delivers the messages to their lanes, and refuses those whose lane has been full for too long.
  void send(OutgoingMessages& outgoing);
  // Sends the lane's outgoing messages and any resulting refusals, and retries lanes that were full.
  void send_own() {
    if (ctx_.outgoing().empty() && !router_->blocked() && (remote_ == nullptr || !remote_->has_work()))
      return;
    send(ctx_.outgoing());
    if (!ctx_.outgoing().empty()) send(ctx_.outgoing());
  }

  // The number of asks that external callers may still make.
  std::size_t ask_capacity() const;
  // Applies the back-pressure of open asks to the types that make them. Returns false if no type may take
  // records.
  bool admit_records();

  // Opens an external caller's ask, and returns its reply address. Requires: ask_capacity() > 0.
  ReplyAddress open_ask(OnReply on_reply, std::int64_t deadline_ns);
  // Opens the ask of an entity. Requires: its shard is here, and the table has capacity.
  ReplyAddress open_ask(const AskStart& start, std::int64_t deadline_ns);
  // Gives the ask an id, unless its asker's log has done so, and keeps it for retries. Requires: it has an
  // ask id, and its reply address is of this lane.
  void keep_for_retry(Envelope& ask);
  // Divides the ask capacity between the buffers that turns are filling now, so that neither can use the
  // other's.
  void share_ask_capacity();

  // Refuses a message without a turn. A reliable tell will be retransmitted, a message whose shard has moved
  // is returned to its sender, and any other becomes a dead letter.
  void refuse(const Envelope& message, DeadLetterReason reason, std::string_view text);
  // The same for an item that was queued at an entity. A record is read again, and a durable entity's ask is
  // resent.
  void refuse(const Retained& retained, DeadLetterReason reason, std::string_view text);
  // Makes dead letters of messages that arrive from another host during shutdown. Their askers cannot be
  // notified.
  void turn_away(EnvelopeBuffer& envelopes);
  // Refuses the message and returns true if its deadline has passed.
  bool refuse_late(const Envelope& message) {
    if (message.deadline_ns() == 0 || ctx_.turn.steady_now_ns() < message.deadline_ns()) return false;
    refuse(message, DeadLetterReason::deadline, "the deadline passed before the entity's turn");
    return true;
  }
  // Called when a message leaves its entity's queue or stash.
  void taken_up(const Retained& message) {
    if (remote_ != nullptr) remote_->taken_up(message.envelope());
  }
  // Makes the message a dead letter, and notifies its asker through `outgoing`, which is the buffer of the
  // message's turn if it had one.
  void drop(OutgoingMessages& outgoing, const Envelope& message, DeadLetterReason reason,
            std::string_view text);
  // Called when a turn without a message has ended. Reports it if it failed.
  void settle_own(const Shard& shard, const TurnResult& result) {
    if (result.reason != DeadLetterReason::none)
      dead_letters_.add_turn(shard.type().name, result.reason, ctx_.turn.error());
  }

 private:
  ReplyAddress open(Ask&& ask, std::int64_t deadline_ns);

  std::size_t unopened_asks() const { return ctx_.outgoing().claimed_asks() + ctx_.held.claimed_asks(); }
  std::optional<DeadLetterEntry::Sender> sender_of(const Envelope& message);

  LaneContext& ctx_;
  AskTable asks_;
  std::optional<MessageRouter> router_;
  DeadLetters dead_letters_;
  std::unique_ptr<RemoteRouter> remote_;
  std::uint64_t last_ask_number_ = 0;  // for the ask ids that this lane assigns
};

}  // namespace shoal::lanes
