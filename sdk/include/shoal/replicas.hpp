#pragma once
// The values that a host gives to types that read replicas: the change message, and the entities of the two
// types that it fills itself. Read those with `ctx.read<shoal::Member>(shoal::member_type, address)`, after
// listing the type in `types.NAME.reads`. Their ids are the members' addresses, as HOST:PORT. A standalone
// host has one member, whose id is its name.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/fields.hpp"

namespace shoal {

// The body of a worker's `change_message`: this entity has been added, changed or erased. `Context::read`
// returns its newest state, or null if it is erased. Bytes of an id that are not UTF-8 are replaced by
// U+FFFD.
struct Change {
  std::string type;
  std::string id;
  SHOAL_FIELDS(Change, type, id)
};

inline constexpr std::string_view member_type = "shoal-member";
inline constexpr std::string_view load_type = "shoal-load";

// A member of the cluster, as this host sees it. A member that has been removed has no entity.
struct Member {
  std::string name;
  std::string address;    // empty on a standalone host
  std::uint64_t uid = 0;  // changes when the host restarts
  std::string status;     // Joining, WeaklyUp, Up, Leaving, Exiting or Down
  std::vector<std::string> roles;
  bool reachable = true;
  bool self = false;  // the member is this host
  bool leader = false;
  bool oldest = false;
  SHOAL_FIELDS(Member, name, address, uid, status, roles, reachable, self, leader, oldest)
};

// The load that a member reports every five seconds. It has no entity before its first report.
struct MemberLoad {
  double cpu_percent = 0;    // of the processors that are available to it
  double lanes_percent = 0;  // the share of time in which its lanes were busy
  std::uint64_t resident_memory_bytes = 0;
  std::uint32_t shards = 0;
  std::uint64_t lag = 0;  // the unprocessed records of its sources
  SHOAL_FIELDS(MemberLoad, cpu_percent, lanes_percent, resident_memory_bytes, shards, lag)
};

}  // namespace shoal
