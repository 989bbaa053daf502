#pragma once
// AsksAway tracks which other host each ask of one lane is on. When such a host is lost, the asks fail with
// IN_DOUBT, which means that they may or may not have taken effect.
//
// A lane knows where it has sent its own asks. A lane that forwards another lane's ask sends the asker's lane
// a notice that names the new host. If the forwarding lane later gives up on that host, it sends a second
// notice that names no host. The second notice is needed because the asker's lane may have seen the host
// leave gracefully, and so would keep waiting.
//
// The lane owns the object, which exists only in a cluster. It tracks up to `asks_max` received notices, and
// as many sent notices. An ask that is not tracked ends at its deadline if its host is lost.

#include <cstdint>
#include <functional>
#include <map>
#include <tuple>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/ask_table.hpp"

namespace shoal::engine {

class AsksAway {
 public:
  using IsLost = std::function<bool(const AskTarget&)>;

  AsksAway(LaneContext& ctx, AskTable& asks) : ctx_(ctx), asks_(asks) {}

  // Notes where this lane has put an ask. The ask is either the lane's own, or was forwarded by one of the
  // lane's entities.
  void note(const Envelope& ask, AskTarget::Place place, HostIndex host);
  // Handles a notice that another lane has forwarded one of this lane's asks.
  void on_notice(const Envelope& notice, const IsLost& is_lost);
  // Fails this lane's asks whose target is lost, whichever lane sent them there.
  void fail(const IsLost& is_lost);
  // Called when this lane stops waiting for the host to which `decision` assigned the shard. Notifies the
  // lanes whose asks this lane has forwarded to that host.
  void give_up(TypeNumber type, ShardId shard, DecisionStamp decision);
  // Like the overload above, for all lost targets. Called when the lane shuts down.
  void give_up(const IsLost& is_lost);
  // Forgets the notices for asks that have ended, and calls `visit` with the targets of the remaining asks.
  void tick(const std::function<void(const AskTarget&)>& visit);

 private:
  struct Hop {
    ReplyAddress ask;
    AskTarget target;
  };

  void send_notice(const ReplyAddress& asker, const AskTarget& target, std::uint64_t uid);
  void fail_one(const ReplyAddress& address);

  LaneContext& ctx_;
  AskTable& asks_;
  std::vector<Hop> hops_;
  // The notices that this lane has sent, keyed by the target shard and by the asker's host and lane. The
  // reply address of that lane's newest ask is used to reach the lane.
  std::map<std::tuple<TypeNumber, ShardId, HostIndex, std::uint16_t>, Hop> notified_;
};

}  // namespace shoal::engine
