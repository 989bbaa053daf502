#pragma once
// AsksAway: fails a lane's asks as in doubt when a host that may have them is lost. The lane knows where it
// sent each ask. A lane that forwards another lane's ask sends that lane a notice with the new host. It sends
// a second notice, without a host, if it gives up on that home, because the asker's lane may have seen the
// host leave gracefully.
//
// Owned and used by one lane of a cluster. It tracks up to `asks_max` received notices, and as many sent
// ones. An untracked ask ends by its deadline if its host is lost.

#include <cstdint>
#include <functional>
#include <map>
#include <tuple>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/ask_table.hpp"

namespace shoal::lanes {

class AsksAway {
 public:
  using IsLost = std::function<bool(const AskTarget&)>;

  AsksAway(LaneContext& ctx, AskTable& asks) : ctx_(ctx), asks_(asks) {}

  // Notes where this lane has put an ask: its own, or one that an entity has forwarded.
  void note(const Envelope& ask, AskTarget::Place place, HostIndex host);
  // Handles a notice that another lane has forwarded one of this lane's asks.
  void on_notice(const Envelope& notice, const IsLost& is_lost);
  // Fails the asks that any lane has sent to a lost target.
  void fail(const IsLost& is_lost);
  // Called when this lane stops waiting for the shard's home under that decision. Notifies the lanes whose
  // asks it has forwarded there.
  void give_up(TypeNumber type, ShardId shard, DecisionStamp decision);
  // The same for all lost targets, when the lane shuts down.
  void give_up(const IsLost& is_lost);
  // Forgets the notices of asks that have ended, and calls `visit` with the targets of the others.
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
  // By shard, and by the host and lane of the asker. Its newest ask serves as that lane's address.
  std::map<std::tuple<TypeNumber, ShardId, HostIndex, std::uint16_t>, Hop> notified_;
};

}  // namespace shoal::lanes
