#pragma once
// The HTTP handler that pauses the hosts for an export of the journal.

#include <chrono>

#include "host/http/route_table.hpp"

namespace shoal::management {

// `pause_turns` stops all lanes of this host for a duration from now on, so 0 ends a pause.
void add_journal_routes(RouteTable& routes, const Async<void, std::chrono::milliseconds>& pause_turns);

}  // namespace shoal::management
