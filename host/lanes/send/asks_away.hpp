#pragma once
// AsksAway: tells the askers of one lane when a host is lost that may have their ask. The lane knows where it
// has sent an ask. A lane that sends another one's ask on to a host says so in a notice. It says so again,
// without a host, when it gives up that home: the asker's lane may have seen the host leave in good order.
//
// Owned and used by one lane of a cluster. It keeps `asks_max` notices that it has heard, and as many that it
// has sent; the ask of one more ends by its deadline when that host is lost.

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

  // This lane has put an ask there: its own, or one that an entity has forwarded.
  void note(const Envelope& ask, AskTarget::Place place, HostIndex host);
  // Another lane has sent an ask of this one to a host.
  void on_notice(const Envelope& notice, const IsLost& is_lost);
  // Ends the asks that were sent to such a target, by whichever lane.
  void fail(const IsLost& is_lost);
  // This lane waits no longer for the shard's home of that decision. Tells the lanes whose asks it has sent
  // on.
  void give_up(TypeNumber type, ShardId shard, DecisionStamp decision);
  // The same for all such targets, since the lane ends.
  void give_up(const IsLost& is_lost);
  // Forgets the notices of asks that have ended, and shows the targets of the others.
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
