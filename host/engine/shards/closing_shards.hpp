#pragma once
// ClosingShards closes shards while their lane keeps running. Each shard goes through the steps of CloseStep,
// in time slices between the lane's other work.
//
// Only that lane, which owns the object, uses it.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "host/engine/inputs/reply_run.hpp"
#include "host/engine/shards/durable_shards.hpp"

namespace shoal::engine {

// The result of closing a shard: the Kafka sources that fed the shard, with the offsets at which consuming
// should continue.
struct ClosedShard {
  std::vector<SourcePlan> sources;
};
using OnShardClosed = std::function<void(ClosedShard)>;

// The steps of closing a shard, in order.
enum class CloseStep : std::uint8_t {
  finish,   // in-flight Kafka records finish and asks get their replies, within the caller's time limit
  message,  // entities get their type's stop message, if any, and stop within the same time limit
  commit,   // the offsets are committed, and the partitions are released
  replies,  // if the shard has no log, its remaining asks fail with an unknown outcome
  stop,     // the entities end, each with a call of `on_stop`
  count,    // the effects of those calls are committed and sent
  log,      // the shard's log is closed
  store,    // the shard's part of the state store is closed
  asks,     // the lane stops tracking the open asks, which stay in the shard's log
  gone,     // the handover is reported; the shard's memory is freed afterwards
};

class ClosingShards {
 public:
  // The time that all closing shards together get in each iteration of the lane's loop. Sending their outputs
  // takes additional time.
  static constexpr std::int64_t slice_ns = 500'000;

  ClosingShards(LaneContext& ctx, Outflow& outflow, LaneSources& sources, RecordRun& records,
                ReplyRun& replies, DurableShards& durable)
      : ctx_(ctx),
        outflow_(outflow),
        sources_(sources),
        records_(records),
        replies_(replies),
        durable_(durable) {}

  // Starts closing the shard, and stops consuming its Kafka records. Records in flight may finish within
  // `limit`; the shard's next host consumes the unfinished records again. Once entities begin to end,
  // messages are refused, and senders of reliable tells will retransmit them. `done` is called when the shard
  // is gone.
  // Requires: the shard is not closing yet.
  void close(Shard& shard, std::chrono::milliseconds limit, OnShardClosed done);
  // Ends the shard's entities at once, because the host shuts down. Queued plain tells become dead letters.
  void stop_at_shutdown(Shard& shard);
  bool has(const Shard& shard) const { return std::ranges::count(closing_, &shard, &Closing::shard) > 0; }
  // Runs one time slice. Returns false if all closing shards are waiting for something other than the lane.
  bool run() { return (!closing_.empty() || ctx_.shards.has_removed()) && run_slice(); }
  // Called when the lane has ended all shards. Calls the pending `done` callbacks.
  void lane_ended();

 private:
  struct Closing {
    Shard* shard;
    CloseStep step;
    Clock::time_point until;              // the deadline of the step
    Clock::time_point replies_until;      // the deadline for replies
    Clock::time_point transaction_until;  // the deadline for the shard's last Kafka transaction
    std::size_t next_ask;                 // the index of the next AskTable entry to examine
    std::uint32_t cut_offs;               // how often the shard's open asks have been failed so far
    OnShardClosed done;
    ClosedShard closed;
  };

  bool run_slice();
  bool do_step(Closing& closing);
  static bool awaits_emits(const Closing& closing, Clock::time_point now);
  bool end_asks(Closing& closing, Clock::time_point now);
  bool send_stop_messages(Shard& shard);
  bool stop_entities(Shard& shard);
  bool may_run_turn() { return outflow_.prepare_own_turn() && has_time(); }
  bool forget_asks(Closing& closing);
  void remove(Shard& shard);
  void free_removed();
  bool has_time() const { return ctx_.steady_ns() < slice_until_ns_; }

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  RecordRun& records_;
  ReplyRun& replies_;
  DurableShards& durable_;
  std::vector<Closing> closing_;
  std::int64_t slice_until_ns_ = 0;
};

}  // namespace shoal::engine
