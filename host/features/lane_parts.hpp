#pragma once
// The list of the features' lane parts. A host, its tests and its simulators all make their lanes here.

#include <memory>

#include "host/engine/lane.hpp"

namespace shoal::engine {

std::unique_ptr<Lane> make_lane(LaneOptions options);

}  // namespace shoal::engine
