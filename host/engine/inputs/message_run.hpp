#pragma once
// MessageRun delivers messages to the entities of one lane. It takes message batches from this lane, other
// lanes and external callers, runs the tells, asks and replies in them, and ensures that every asker gets
// exactly one answer.
//
// Only that lane, which owns the object, uses it.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <tuple>
#include <utility>

#include "host/engine/inputs/lookahead.hpp"
#include "host/engine/inputs/reliable_tells.hpp"
#include "host/engine/inputs/reply_run.hpp"
#include "host/engine/inputs/slow_queue.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

inline constexpr std::size_t batches_at_once = 64;

class MessageRun {
 public:
  // `run_tasks` runs the lane's pending commands. It is called whenever a batch has arrived, because the
  // command that opens a message's entity type must run before the message.
  MessageRun(LaneContext& ctx, Outflow& outflow, ReliableTells& tells, std::function<void()> run_tasks)
      : ctx_(ctx), outflow_(outflow), tells_(tells), run_tasks_(std::move(run_tasks)) {}

  // Runs at most `batches_max` batches in one time slice, and then the slow queue in another. Returns false
  // if there is no message, or if back-pressure forbids running one.
  bool run(std::size_t batches_max = batches_at_once);
  // Whether messages that have left the inbox wait for capacity or for the next time slice.
  bool is_paused() const { return message_batch_ != nullptr || !next_.empty() || !slow_.empty(); }
  // Whether messages are waiting for the shard to open, or to accept them again.
  bool has_waiting(const Shard& shard) const { return waiting_.contains({shard.type_number(), shard.id()}); }
  // Whether some of the messages that `take_up_waiting` has scheduled have yet to be handled.
  bool is_taking_up() const {
    return !next_.empty() || (message_batch_ != nullptr && message_batch_->has_waited);
  }
  SlowQueue& slow() { return slow_; }

  // Called when a plain tell or an ask has had its turn, or is queued. Its asker is notified if the behaviour
  // has not replied.
  void settle(const Envelope& message, const TurnResult& result);
  ReplyRun& replies() { return replies_; }
  // Registers the handler of a message that is for a shard itself, rather than for an entity (see
  // `is_for_shard`). The shard is open when the handler is called.
  using ShardHandler = std::function<void(const Shard&, const Envelope&)>;
  void serve(MessageNumber message, ShardHandler handler) { shard_handlers_[message] = std::move(handler); }

  // Schedules the messages that have waited for the shard, ahead of newer messages. If the shard does not
  // accept them, the messages are returned to their senders, are refused, or keep waiting.
  void take_up_waiting(const Shard& shard) { take_up_waiting({shard.type_number(), shard.id()}); }
  void take_up_waiting(const ShardKey& key);
  // Schedules the waiting messages of all shards, because the shards may have been assigned to other hosts.
  void take_up_waiting();
  // Runs the messages that back-pressure no longer defers. In a cluster, this function also refuses messages
  // that have waited too long for a shard that is not assigned to this host, and resumes paused senders.
  void tick();
  // Refuses all messages that wait for a shard, when the lane shuts down.
  void refuse_waiting();

 private:
  // A batch, and the offset of its next envelope.
  struct PausedBatch {
    std::unique_ptr<MessageBatch> message_batch;
    std::size_t at = 0;
  };
  struct Waiting {
    EnvelopeBuffer envelopes;  // messages and flush markers (see remote/README.md), in arrival order
    std::int64_t since_ns = 0;
  };

  bool next_batch();
  void run_batch();
  bool run_slow();
  void note_duration(const Envelope& envelope);
  bool defer(const Envelope& envelope);
  // In a cluster, a message from an external caller first has to be routed to its shard's home.
  bool is_routed(const Envelope& envelope) const { return remote_ == nullptr || envelope.sender().is_set(); }
  void run_envelope(Envelope& envelope, const Heading& heading);
  void run_message(Envelope& message, const Heading& heading);
  void run_sample(Envelope& message, const Heading& heading);
  void run_turn(Envelope& message, const Heading& heading);
  void run_blocked(Shard& shard, const Envelope& message, Blockers blocked);
  void defer_messages(Shard& shard, const Envelope& first);
  void run_other(Envelope& envelope);
  void run_incompatible(const Envelope& message);
  void run_flush(const Envelope& flush);
  void run_unopened(const Shard* shard, const Envelope& message);
  bool is_misaddressed(const LaneType& type, const Envelope& envelope) const;
  void readdress(const Envelope& message);
  void route(const Envelope& message);
  void wait(const Envelope& envelope);
  bool is_backlog(const ShardKey& key, const Waiting& waiting) const;
  void resume_senders();
  void refuse(Waiting& waiting, DeadLetterReason reason, std::string_view text);
  void run_accepted(Shard& shard, Envelope& message);
  void give_receipt(const ReplyAddress& sender) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  MessageSender& sender_ = outflow_.messages();
  RemoteRouter* const remote_ = sender_.remote();
  ReliableTells& tells_;
  ReplyRun replies_{ctx_, outflow_};
  std::map<MessageNumber, ShardHandler> shard_handlers_;
  std::function<void()> run_tasks_;
  std::unique_ptr<MessageBatch> message_batch_;  // the batch that is being run
  std::size_t batch_at_ = 0;                     // the offset of that batch's next envelope
  std::deque<PausedBatch> next_;  // messages that waited for a shard, and the batches that they overtook
  std::map<ShardKey, Waiting> waiting_;  // the messages for shards that do not accept them now
  // The senders that were told to pause because a shard is not open. The value is true if the pause was sent
  // since the last tick.
  std::map<std::tuple<ShardKey, LaneAddress, DecisionStamp>, bool> paused_;
  SlowQueue slow_;
  bool is_running_slow_ = false;  // the current message comes from `slow_`, and not from `message_batch_`
  bool has_named_incompatible_tells_ = false;
};

}  // namespace shoal::engine
