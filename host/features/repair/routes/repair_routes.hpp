#pragma once
// The HTTP handlers with which an operator removes the causes of trouble. An operation for a type fails with
// `not_found` if the type is unknown.

#include <cstddef>
#include <string>
#include <vector>

#include "host/api/blockages.hpp"
#include "host/api/edits.hpp"
#include "host/api/entities.hpp"
#include "host/api/sources.hpp"
#include "host/api/types.hpp"
#include "host/http/route_table.hpp"

namespace shoal::management {

// `list` takes a type and a limit, and sorts by id.
void add_parked_route(RouteTable& routes,
                      const Async<std::vector<ParkedEntity>, std::string, std::size_t>& list);
// Applies edits to entities on this host, and waits until they are committed.
// Requires: each edit has passed its `check`, and its values are valid JSON.
using EditEntities = Async<EditOutcomes, EditBatch>;
void add_edit_routes(RouteTable& routes, const EditEntities& edit, const DescribeType& describe_type);
// `serve` inspects or skips the named blockages whose shards are open on this host. Without names, it lists
// this host's blockages.
void add_blockage_routes(RouteTable& routes, const Async<std::vector<Blockage>, Skip>& serve);
void add_source_routes(RouteTable& routes, SourcesApi& sources);

}  // namespace shoal::management
