#pragma once
// Homes: the lanes' view of the cluster: the home of each shard, and a link to each other member. It is
// immutable once the lanes have it.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/messages/entity_ref.hpp"

namespace shoal::lanes {

// A link to one incarnation of another host. While both hosts live, whatever `send` accepts reaches that
// host's `LaneGroup::receive` exactly once, in the order of each thread's calls. No call blocks. [any-thread]
class HostLink {
 public:
  static constexpr std::size_t bytes_max = 2 * 1024 * 1024;

  virtual ~HostLink() = default;
  // False while there is no connection and data is already waiting for one. A lane then keeps its messages,
  // so that they can still go to a new home.
  virtual bool is_open() const = 0;
  // Returns false if the send buffer is full. Requires: at most `bytes_max` bytes.
  virtual bool send(std::string_view bytes) = 0;
};

struct ShardHome {
  std::uint64_t host = 0;      // the owner's uid, even if it is this host; 0: no owner
  std::uint64_t decision = 0;  // the number of the decision that assigned or unassigned it
  bool is_settled = false;     // no former owner has yet to release it
  std::string why;             // explains a missing or unsettled owner to operators; may be empty
  bool is_overdue = false;     // the former owner has not closed it in time, and may never
};

struct Homes {
  struct Member {
    std::uint64_t uid = 0;
    std::string name;
    bool is_reachable = true;  // also false for a member that is down
    std::shared_ptr<HostLink> link;
    bool is_retired = false;  // it is leaving and may not wait for this host: no new routes
  };

  // By shard. Omits a type whose local shard count or partitioner differs from the cluster's.
  std::map<TypeNumber, std::vector<ShardHome>> types;
  std::vector<Member> members;  // all other members that are not removed
  // false: this side of a network partition would not survive, so no home is replaced
  bool goes_on = true;
  std::uint64_t version = 0;    // of the table of homes
  bool is_join_known = true;    // false: members may not know this host yet, so no route to them is opened
  bool is_leaving = false;      // this host has handed over all its shards: its lanes send leave flushes
  bool is_leave_known = false;  // the members have acknowledged that this host is leaving
};

}  // namespace shoal::lanes
