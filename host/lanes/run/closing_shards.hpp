#pragma once
// ClosingShards: closes shards while their lane keeps running. Each goes through the steps of CloseStep, in
// time slices between the lane's other work.
//
// Owned and used by one lane.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "host/lanes/run/durable_shards.hpp"
#include "host/lanes/run/reply_run.hpp"

namespace shoal::lanes {

// What a closed shard leaves behind: its sources, with the offsets at which their partitions continue.
struct ClosedShard {
  std::vector<SourcePlan> sources;
};
using OnShardClosed = std::function<void(ClosedShard)>;

// The steps of closing a shard, in order.
enum class CloseStep : std::uint8_t {
  finish,   // its in-flight records finish and its asks get their replies, within the caller's limit
  message,  // entities get their stop message, if the type has one, and stop within the same limit
  commit,   // the offsets are committed, and the partitions are released
  replies,  // without a log: the asks that are still open end in doubt
  stop,     // its entities end, each with its last turn
  count,    // the effects of those turns are committed and released
  log,      // its log is closed
  store,    // its part of the state store is closed, and its memory is freed
  asks,     // the lane forgets the asks that stay in its log
  gone,
};

class ClosingShards {
 public:
  // The time per round for all closing shards together. Releasing their outputs takes additional time.
  static constexpr std::int64_t slice_ns = 500'000;

  ClosingShards(LaneContext& ctx, Outflow& outflow, LaneSources& sources, RecordRun& records,
                ReplyRun& replies, DurableShards& durable)
      : ctx_(ctx),
        outflow_(outflow),
        sources_(sources),
        records_(records),
        replies_(replies),
        durable_(durable) {}

  // Stops consuming records for the shard. Those in flight may finish within `limit`; the next home reads the
  // others again. Messages are refused once entities begin to end, and reliable tells are retransmitted.
  // `done` is called when the shard is gone. Requires: it is not closing yet.
  void close(Shard& shard, std::chrono::milliseconds limit, OnShardClosed done);
  bool has(const Shard& shard) const { return std::ranges::count(closing_, &shard, &Closing::shard) > 0; }
  // Runs one slice. Returns false if all shards are waiting for something other than the lane.
  bool run() { return !closing_.empty() && run_slice(); }
  // Called when the lane has ended all shards. Calls the pending `done` callbacks.
  void lane_ended();

 private:
  struct Closing {
    Shard* shard;
    CloseStep step;
    Clock::time_point until;          // the deadline of the step
    Clock::time_point replies_until;  // the deadline for replies
    std::size_t next_ask;             // the next slot of the ask table to examine
    std::uint32_t cut_offs;           // so far
    OnShardClosed done;
    ClosedShard closed;
  };

  bool run_slice();
  bool do_step(Closing& closing);
  bool end_asks(Closing& closing, Clock::time_point now);
  bool send_stop_messages(Shard& shard);
  bool stop_entities(Shard& shard);
  bool may_run_turn() { return outflow_.prepare_own_turn() && has_time(); }
  bool forget_asks(Closing& closing);
  void remove(Shard& shard);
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

}  // namespace shoal::lanes
