#pragma once
// A HealthIssue is a condition that keeps shards from running, or that would slow their failover. Code must
// look only at the kind; the message is for people.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::sharding {

struct HealthIssue {
  enum class Kind : std::uint8_t {
    not_joined,           // this host has not joined its cluster
    join_pending,         // some members have not seen this host join
    minority,             // this side of a network partition would be downed
    no_coordinator,       // no coordinator is known
    no_table,             // the coordinator has not published a table of shard assignments
    journal_broken,       // this host cannot write its journal
    type_rejected,        // a type of this host is invalid, or exceeds the cluster's limits
    type_mismatch,        // this host and the cluster configure a type differently
    no_home,              // some shards are not assigned to any host
    home_unreachable,     // shards wait until an unreachable member responds or is downed
    handover_overdue,     // a host has not closed or opened shards in time
    deployment_outdated,  // shards wait until this host runs the deployed module version
    definition_differs,   // this host and the cluster run different definitions of a type
    shards_stalled,       // shards of this host have work, but make no progress
    host_stalled,         // this host has lost stalled shards, and still has the problem
    link_broken,          // this host and another member cannot talk to each other
    sidelined,            // this host gives up its shards because of a broken link
    clock_skew,           // a member's wall clock differs from the others'
    lease_expired,        // this host's non-durable shards are paused
    // The remaining kinds are warnings, because nothing has failed.
    type_reopening,    // the shards of a type are closed until it runs a new definition
    too_few_standbys,  // shards have fewer standbys than their type asks for
    standby_behind,    // standbys on this host are blocked, or do not catch up
    too_few_zones,     // a shard's home and standbys are not all in different zones
  };
  // The public names of the kinds, in the order of Kind. These names never change.
  static constexpr std::array<std::string_view, 23> codes{
      "not_joined",       "join_pending",        "minority",           "no_coordinator", "no_table",
      "journal_broken",   "type_rejected",       "type_mismatch",      "no_home",        "home_unreachable",
      "handover_overdue", "deployment_outdated", "definition_differs", "shards_stalled", "host_stalled",
      "link_broken",      "sidelined",           "clock_skew",         "lease_expired",  "type_reopening",
      "too_few_standbys", "standby_behind",      "too_few_zones"};

  std::string_view code() const { return codes.at(static_cast<std::size_t>(kind)); }
  bool is_warning() const { return kind >= Kind::type_reopening; }
  bool operator==(const HealthIssue&) const = default;

  Kind kind = Kind::not_joined;
  std::string message;
  std::string next_step{};              // what the operator should do, if that depends on more than the kind
  std::string type{};                   // the entity type, if the issue concerns only one
  std::vector<std::uint32_t> shards{};  // the type's shards, if the issue concerns only some
};

}  // namespace shoal::sharding
