#pragma once
// MessageSender: sends a lane's mail, keeps the asks that wait for a reply, and tells senders when their
// messages come to nothing. It runs no turn.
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

// The status with which an asker is told of a dead letter.
shoal_status status_of(DeadLetterReason reason);
// The host has refused the message before its turn, and may take it later.
constexpr bool is_transient(shoal_status status) {
  return status == SHOAL_STATUS_OVERLOADED || status == SHOAL_STATUS_UNAVAILABLE;
}

class MessageSender {
 public:
  explicit MessageSender(LaneContext& ctx);
  MessageSender(const MessageSender&) = delete;
  MessageSender& operator=(const MessageSender&) = delete;

  // `inboxes`: of all lanes, by number. Requires: called before anything is sent.
  void connect(std::vector<Inbox*> inboxes);
  MessageRouter& router() { return *router_; }
  // Null where the host runs alone.
  RemoteRouter* remote() { return remote_.get(); }
  AskTable& asks() { return asks_; }
  DeadLetters& dead_letters() { return dead_letters_; }

  // Brings the messages to their lanes. Those for which a lane has had no room are refused.
  void send(OutgoingMessages& outgoing);
  // Sends the lane's own mail, with the refusals that this causes, and tries lanes again that were full.
  void send_own() {
    if (ctx_.outgoing().empty() && !router_->blocked() && (remote_ == nullptr || !remote_->has_work()))
      return;
    send(ctx_.outgoing());
    if (!ctx_.outgoing().empty()) send(ctx_.outgoing());
  }

  // The number of asks that callers outside the lanes may still make.
  std::size_t ask_capacity() const;
  // Applies the back-pressure of open asks to the types that make them. False where no type may take records.
  bool admit_records();

  // Opens such an ask, and gives where its reply must go. Requires: ask_capacity() > 0.
  ReplyAddress open_ask(OnReply on_reply, std::int64_t deadline_ns);
  // Opens the ask of an entity. Requires: its shard is here, and the table has capacity.
  ReplyAddress open_ask(const AskStart& start, std::int64_t deadline_ns);
  // Gives the ask an id, unless its asker's log has done so, and keeps it for retries. Requires: it has an
  // ask id, and its reply address is of this lane.
  void keep_for_retry(Envelope& ask);
  // Gives each mail that turns fill now its share of the room for asks, whatever the other takes.
  void share_ask_capacity();

  // The message gets no turn. A reliable tell comes again, and one whose shard has moved goes back to its
  // sender; any other is a dead letter.
  void refuse(const Envelope& message, DeadLetterReason reason, std::string_view text);
  // The same for what waited for an entity. A record is read again, and the ask of a durable entity is sent
  // again.
  void refuse(const Retained& retained, DeadLetterReason reason, std::string_view text);
  // The messages of another host that come while the lane ends are dead letters. No asker can be told.
  void turn_away(EnvelopeBuffer& envelopes);
  // Refuses a message whose deadline has passed. False where it has not.
  bool refuse_late(const Envelope& message) {
    if (message.deadline_ns() == 0 || ctx_.turn.steady_now_ns() < message.deadline_ns()) return false;
    refuse(message, DeadLetterReason::deadline, "the deadline passed before the entity's turn");
    return true;
  }
  // The message waits no longer in or for its entity.
  void taken_up(const Retained& message) {
    if (remote_ != nullptr) remote_->taken_up(message.envelope());
  }
  // The message is a dead letter. Its asker is told by `outgoing`: that of the message's turn, if it had one.
  void drop(OutgoingMessages& outgoing, const Envelope& message, DeadLetterReason reason,
            std::string_view text);
  // A turn that no message caused has ended; where it failed, that is made known.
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
  std::uint64_t last_ask_number_ = 0;  // of the ask ids that this lane has assigned
};

}  // namespace shoal::lanes
