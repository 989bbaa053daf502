#pragma once
// Homes is the view of the cluster that the lanes use to route messages. It has the home of each shard, which
// is the host that runs the shard, and a link to each other member. A Homes object is immutable once the
// lanes have it.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

// A link to one incarnation (one process run) of another host. While both hosts live, whatever `send` accepts
// reaches that host's `LaneGroup::receive` exactly once, in the order of each thread's calls. No call blocks.
// [any-thread]
class HostLink {
 public:
  static constexpr std::size_t bytes_max = 2 * 1024 * 1024;

  virtual ~HostLink() = default;
  // Returns false while there is no connection and data is already waiting for a connection. A lane then
  // keeps its messages, so that they can still go to another host if their shard moves.
  virtual bool is_open() const = 0;
  // Returns false if the send buffer is full. Requires: at most `bytes_max` bytes.
  virtual bool send(std::string_view bytes) = 0;
};

struct ShardHome {
  std::uint64_t host = 0;  // the owner's uid, even if the owner is this host; 0 if there is no owner
  // The number of the coordinator's decision that assigned or unassigned the shard.
  std::uint64_t decision = 0;
  bool is_settled = false;   // every former owner has released the shard
  std::string why;           // tells operators why the shard has no owner or is not settled; may be empty
  bool is_overdue = false;   // the former owner has not closed the shard in time, and may never do so
  bool has_stalled = false;  // the shard stalled on its former owner, which may never acknowledge a flush
};

struct Homes {
  struct Member {
    std::uint64_t uid = 0;
    std::string name;
    bool is_reachable = true;  // also false for a member that is down
    std::shared_ptr<HostLink> link;
    // The member is leaving and may not wait for this host's messages, so no new route to it is opened.
    bool is_retired = false;
  };

  // The homes of each type, indexed by shard. A type is omitted if its local shard count or partitioner
  // differs from the cluster's. The shards of a local type are settled on this host, by decision 0.
  std::map<TypeNumber, std::vector<ShardHome>> types;
  std::vector<Member> members;  // all other members that are not removed
  // False if this host is on the side of a network partition that will be downed. Shards whose homes are
  // unreachable from here will then get no new home on this side.
  bool goes_on = true;
  std::uint64_t version = 0;  // the version of the coordinator's table of homes
  // False while some members may not know this host yet. No route to another member is opened until then.
  bool is_join_known = true;
  // This host has handed over all its shards. Its lanes now send every member a marker that follows their
  // last message (see LeaveFlushes).
  bool is_leaving = false;
  bool is_leave_known = false;  // the members have acknowledged that this host is leaving
};

}  // namespace shoal::engine
