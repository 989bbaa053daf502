#pragma once
// ReliableTells: tells to durable shards, from durable shards and from the turns of records. Each runs
// exactly once, in its sender's order, and is retransmitted until the receiver has committed it
// (ledgers/tells.md).
//
// Owned and used by one lane.

#include <cstdint>
#include <set>
#include <string>

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

class ReliableTells {
 public:
  ReliableTells(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Runs a tell, if it is its sender's next. A tell that back-pressure refuses is sent again
  // later. Requires: the shard is open.
  void run(Shard& shard, const Envelope& message, Entity* guess);
  // Called when the tell has had its turn. It is not sent again, whatever the outcome.
  void settle(Shard& shard, const Envelope& message, const TurnResult& result);
  void run_acknowledgement(const Envelope& acknowledgement);
  // Retransmits tells that were not acknowledged in time, and requests the tells that were refused here if
  // there is capacity now. Call at each tick.
  void send_again();
  // Retransmits the tells for these shards immediately, because they have new homes.
  void hurry(const std::set<ShardKey>& targets);

 private:
  void acknowledge_later(Shard& shard);
  void send_again(Shard& shard);
  bool send(const Shard& shard, TellWindows::Window& window, const StoredTell& tell, std::uint64_t number);
  std::string describe_stall(const Shard& shard) const;

  LaneContext& ctx_;
  Outflow& outflow_;
};

}  // namespace shoal::lanes
