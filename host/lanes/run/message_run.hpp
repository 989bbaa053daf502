#pragma once
// MessageRun: the walk of a message. It takes parcels of this lane, of other lanes and from outside, runs
// their tells, asks and replies, and sees to it that every asker gets one answer.
//
// Owned and used by one lane.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <tuple>
#include <utility>

#include "host/lanes/run/lookahead.hpp"
#include "host/lanes/run/reliable_tells.hpp"
#include "host/lanes/run/reply_run.hpp"
#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

inline constexpr std::size_t batches_at_once = 64;

class MessageRun {
 public:
  // `run_tasks` is called when a parcel has come: the order that opens a message's type was given before it.
  MessageRun(LaneContext& ctx, Outflow& outflow, ReliableTells& tells, std::function<void()> run_tasks)
      : ctx_(ctx), outflow_(outflow), tells_(tells), run_tasks_(std::move(run_tasks)) {}

  // Runs at most that many parcels. False where there is none, or no room.
  bool run(std::size_t batches_max = batches_at_once);
  // A parcel pauses for want of room.
  bool is_paused() const { return message_batch_ != nullptr || !next_.empty(); }

  // A message that has waited for its entity has had its turn, or waits on.
  void settle(const Retained& message, const TurnResult& result);
  ReplyRun& replies() { return replies_; }

  // Messages that have waited for the shard run next, before newer ones. Where it does not take them they are
  // given back or refused, or wait on.
  void take_up_waiting(const Shard& shard) { take_up_waiting({shard.type_number(), shard.id()}); }
  void take_up_waiting(const ShardKey& key);
  // The same for all shards, since their homes may have changed.
  void take_up_waiting();
  // Runs what back-pressure no longer defers. In a cluster it also refuses what has long waited for a shard
  // that no table gives to this host, and lets paused senders go on.
  void tick();
  // Refuses all that wait so, since the lane ends.
  void refuse_waiting();

 private:
  // A parcel, and the next envelope in it.
  struct PausedBatch {
    std::unique_ptr<MessageBatch> message_batch;
    std::size_t at = 0;
  };
  struct Waiting {
    EnvelopeBuffer envelopes;  // messages and markers, in the order in which they came
    std::int64_t since_ns = 0;
  };

  bool next_batch();
  void run_batch();
  void run_envelope(Envelope& envelope, const Heading& heading);
  void run_message(Envelope& message, const Heading& heading);
  void run_sample(Envelope& message, const Heading& heading);
  void run_turn(Envelope& message, const Heading& heading);
  void settle(const Envelope& message, const TurnResult& result);
  void run_other(Envelope& envelope);
  void run_incompatible(const Envelope& message);
  void run_flush(const Envelope& flush);
  void run_unopened(const Shard* shard, const Envelope& message);
  void route(const Envelope& message);
  void wait(const Envelope& envelope);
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
  std::function<void()> run_tasks_;
  std::unique_ptr<MessageBatch> message_batch_;  // being run
  std::size_t batch_at_ = 0;                     // next envelope in it
  std::deque<PausedBatch> next_;  // what has waited for a shard, and the parcels that it has gone before
  std::map<ShardKey, Waiting> waiting_;  // for shards that are not open
  // The lanes that hold their messages for such a shard. True: it was told so since the last tick.
  std::map<std::tuple<ShardKey, LaneAddress, DecisionStamp>, bool> paused_;
  bool has_named_incompatible_tells_ = false;
};

}  // namespace shoal::lanes
