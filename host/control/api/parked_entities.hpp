#pragma once
// The parked entities of a type, which its lanes remember: to look at, and to take out again.
//
// [any-thread]. What is asked of lanes is answered on one of them, once; a lane that never comes to it never
// answers.

#include <cstddef>
#include <string>
#include <vector>

#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/host_api.hpp"

namespace shoal::control {

// At most `limit`, in the order of their ids.
void list_parked(lanes::LaneGroup& lanes, const lanes::OpenType& type, std::size_t limit,
                 management::Callback<std::vector<management::ParkedEntity>> done);

// not_found: the entity is not parked. refused: it could not be made again from its log, which another try
// would not change.
void unpark_entity(lanes::LaneGroup& lanes, const lanes::OpenType& type, ShardId shard, std::string id,
                   const management::Callback<void>& done);

}  // namespace shoal::control
