#pragma once
// ReliableTells: tells to durable shards, from durable shards and from the turns of records. Each has its
// turn once, in the order of its sender, and is sent again until the receiver has committed it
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
  // The tell has had its turn: it is not sent again, whatever came of that.
  void settle(Shard& shard, const Envelope& message, const TurnResult& result);
  void run_acknowledgement(const Envelope& acknowledgement);
  // Sends again what nobody has acknowledged in time, and asks for what was refused here and has room now.
  // With each tick.
  void send_again();
  // Sends the tells for these shards again at once: they have new homes.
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
