#pragma once
// The HTTP handlers that read entities. Each operation fails with `not_found` for an unknown type.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/api/captured_turns.hpp"
#include "host/api/entities.hpp"
#include "host/api/listing.hpp"
#include "host/http/route_table.hpp"

namespace shoal::management {

// Selects a part of an entity's history.
struct HistoryQuery {
  std::uint64_t from = 1;  // a sequence number in the log of the entity's shard
  std::size_t limit = 100;
};

// A page of an entity's log records.
struct EntityHistory {
  // Formats each log record as a JSON object. The management thread calls this function once, so that the
  // lane does not spend time on the formatting.
  std::function<std::vector<std::string>()> records;
  std::optional<std::uint64_t> next;  // where the next page starts; empty on the last page
};

// `list` takes a type and a limit, and lists the ids of active or stored entities in no particular order.
void add_entity_routes(RouteTable& routes,
                       const Async<std::vector<std::string>, std::string, std::size_t>& list,
                       const Async<EntityState, EntityPath>& describe);
void add_history_route(RouteTable& routes, const Async<EntityHistory, EntityPath, HistoryQuery>& read);
// `scan` returns a page as JSON Lines, with its ListingTrailer.
void add_listing_route(RouteTable& routes, const Async<std::string, ListingRequest, ListingCursor>& scan);
void add_turns_route(RouteTable& routes, const Async<CapturedTurns, TurnsQuery>& watch);

}  // namespace shoal::management
