#pragma once
// These functions do what a durable shard has to do beyond retransmitting if its receiver has no log: they
// log the receiver's dead letters, and follow a change of its shard count. See shard_tables/tells.md. [lane]

#include <string_view>

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

// Whether the window's receiving type is known to have no log.
bool holds_kept_tells(const Catalogue& catalogue, const TellWindows::Window& window);
// Whether any kept tell of the shard is unacknowledged.
bool awaits_kept_tells(const Catalogue& catalogue, const Shard& shard);

// Logs a dead letter for each failure in the body of an acknowledgement, and acknowledges the tells up to it.
// Lowers `acknowledgement` to the first failure that cannot be logged now.
void log_failed_tells(LaneContext& ctx, Shard& shard, const TellTarget& target, std::string_view body,
                      TellMark& acknowledgement);

// Whether the id belongs to another shard than the window's, because the type's placement has changed.
bool is_misaddressed(Placement& placement, const TellWindows::Window& window, std::string_view id);
// If the window's first tell is misaddressed, moves all of its tells to the ends of the right windows.
// Requires: the shard is durable and open.
void readdress_tells(LaneContext& ctx, Shard& shard, const TellTarget& target,
                     const TellWindows::Window& window);

}  // namespace shoal::engine
