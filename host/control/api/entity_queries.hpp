#pragma once
// EntityQueries lists and describes the entities on this host, both active and passivated, without activating
// any entity.
//
// A lane (worker thread) knows its active entities and the passivated states that are still in memory. A lane
// must not wait for the disk, so the remaining states are read from the state store on the control thread.
// [any-thread]

#include <cstddef>
#include <string>
#include <vector>

#include "host/control/control_loop.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/management/api/callback.hpp"
#include "host/management/api/captured_turns.hpp"
#include "host/management/api/entities.hpp"
#include "journal/state_store.hpp"

namespace shoal::control {

struct EntityQueries {
  // Lists the ids of at most `limit` entities, in no particular order.
  void list(const lanes::OpenType& type, std::size_t limit,
            management::Callback<std::vector<std::string>> done) const;
  // Returns the entity's state and pending work. Fails with `not_found` if the entity is neither active nor
  // stored.
  void describe(const lanes::OpenType& type, ShardId shard, std::string id,
                management::Callback<management::EntityState> done) const;
  void list_rows(const lanes::OpenType& type, ShardId shard, const management::RowsRequest& request,
                 const management::Callback<management::RowsPage>& done) const;
  // See HostApi::watch_entity. `host` is this host's name.
  void watch(const lanes::OpenType& type, ShardId shard, const management::TurnsQuery& query,
             const std::string& host, const management::Callback<management::CapturedTurns>& done) const;

  lanes::LaneGroup* lanes = nullptr;
  ControlLoop* control = nullptr;
  journal::StateStore* store = nullptr;  // null if states stay in memory
};

}  // namespace shoal::control
