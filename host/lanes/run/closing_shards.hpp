#pragma once
// ClosingShards: the shards that close while their lane works. Each goes through the steps of CloseStep, in
// slices between the lane's other work.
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

// The remains of a shard: the sources that fed it, with its partitions where their reading goes on.
struct ClosedShard {
  std::vector<SourcePlan> sources;
};
using OnShardClosed = std::function<void(ClosedShard)>;

// The steps of a shard that closes, in their order.
enum class CloseStep : std::uint8_t {
  finish,   // the records that it took finish and its asks get their replies, within the caller's limit
  message,  // entities get their stop message, if the type has one, and stop within the same limit
  commit,   // the group gets their offsets, and the partitions are given back
  replies,  // without a log: the asks that are still open end in doubt
  stop,     // its entities end, each with its last turn
  count,    // what these left counts, and is sent
  log,      // its log closes
  store,    // so does what the state store has of it, and its memory is freed
  asks,     // the lane forgets the asks that stay in its log
  gone,
};

class ClosingShards {
 public:
  // All shards that close have so much of a round together. Releasing what they sent takes time, too.
  static constexpr std::int64_t slice_ns = 500'000;

  ClosingShards(LaneContext& ctx, Outflow& outflow, LaneSources& sources, RecordRun& records,
                ReplyRun& replies, DurableShards& durable)
      : ctx_(ctx),
        outflow_(outflow),
        sources_(sources),
        records_(records),
        replies_(replies),
        durable_(durable) {}

  // No more records are taken for the shard, and those that were may finish within `limit`; the others are
  // read again by whoever has the shard next. Messages are refused once entities begin to end; reliable
  // tells come again. `done` is called when nothing of the shard is left here. Requires: it does not close
  // yet.
  void close(Shard& shard, std::chrono::milliseconds limit, OnShardClosed done);
  bool has(const Shard& shard) const { return std::ranges::count(closing_, &shard, &Closing::shard) > 0; }
  // Does a slice. False where all shards wait for something else than the lane.
  bool run() { return !closing_.empty() && run_slice(); }
  // The lane has ended all shards: those who wait for one are told.
  void lane_ended();

 private:
  struct Closing {
    Shard* shard;
    CloseStep step;
    Clock::time_point until;          // the step waits no longer
    Clock::time_point replies_until;  // nor does it wait longer for replies
    std::size_t next_ask;             // the slot to be looked at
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
