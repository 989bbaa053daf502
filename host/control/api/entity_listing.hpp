#pragma once
// This function produces one page of a listing. The shard's lane describes the entities, while the control
// thread reads the state store and writes the JSON Lines. [any-thread]

#include <string>

#include "host/control/api/entity_queries.hpp"
#include "host/management/api/listing.hpp"

namespace shoal::control {

// See HostApi::scan_entities.
void list_page(const EntityQueries& host, const lanes::OpenType& type,
               const management::ListingRequest& request, management::ListingCursor cursor,
               management::Callback<std::string> done);

}  // namespace shoal::control
