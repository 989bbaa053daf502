#pragma once
// Homes: what the lanes are told of their cluster: where each shard is, and the way to each other member. It
// is never changed once the lanes have it.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/messages/entity_ref.hpp"

namespace shoal::lanes {

// The way to one incarnation of another host. What `send` accepts comes to that host's `LaneGroup::receive`
// once, and in the order of one thread's calls, as long as both live. Neither call waits. [any-thread]
class HostLink {
 public:
  static constexpr std::size_t bytes_max = 2 * 1024 * 1024;

  virtual ~HostLink() = default;
  // False while there is no connection and something already waits for one. A lane then keeps its messages,
  // so that they can still go to a new home.
  virtual bool is_open() const = 0;
  // False where there is no room. `bytes` are `bytes_max` at most.
  virtual bool send(std::string_view bytes) = 0;
};

struct ShardHome {
  std::uint64_t host = 0;      // the uid of its owner, also of this host; 0: it has none
  std::uint64_t decision = 0;  // the number of the decision for that owner, or for none
  bool is_settled = false;     // no former owner is waited for
  std::string why;             // for people: why it has no owner or is not settled; else it may be empty
  bool is_overdue = false;     // the former owner has not closed it in time, and may never
};

struct Homes {
  struct Member {
    std::uint64_t uid = 0;
    std::string name;
    bool is_reachable = true;  // false also of one that is down
    std::shared_ptr<HostLink> link;
    bool is_retired = false;  // it leaves and may not wait for this host, so no route to it begins
  };

  // By shard. A type that this host has with other shards or another partitioner is left out.
  std::map<TypeNumber, std::vector<ShardHome>> types;
  std::vector<Member> members;  // all others that are not removed
  bool goes_on = true;          // false: this host's side of a split would not, so no home is replaced
  std::uint64_t version = 0;    // the number of the table's version
  bool is_join_known = true;    // false: members may not know this host, so no route to them begins
  bool is_leaving = false;      // this host has given all its shards away: its lanes say farewell
  bool is_leave_known = false;  // the members have acknowledged a view in which this host leaves
};

}  // namespace shoal::lanes
