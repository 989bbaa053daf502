#pragma once
// These functions check the entity ids in requests, and pass edits to their shards on this host. [any-thread]

#include <string>

#include "host/lanes/group/lane_group.hpp"
#include "host/management/api/callback.hpp"
#include "host/management/api/edits.hpp"

namespace shoal::control {

// Fails if no entity of the type can have this id.
Result<void> check_entity_id(const std::string& id, const std::string& type,
                             const lanes::Placement& placement);

// See HostApi::edit_entities.
void route_edits(lanes::LaneGroup& group, const lanes::OpenType& type, management::EditBatch batch,
                 management::Callback<management::EditOutcomes> done);

}  // namespace shoal::control
