#pragma once
// These functions register the operations with which an operator removes the causes of trouble. [control]

#include "host/api/types.hpp"
#include "host/engine/turns/crash_board.hpp"
#include "host/features/dead_letters/letter_parts.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

// Lists, parks and unparks entities. An entity is parked after repeated failures or by an operator, and then
// rejects messages.
void add_parking(HostParts& host);
// Changes and erases entities.
void add_edits(HostParts& host, const management::DescribeType& describe_type);
// Closes a type's circuit breakers on this host, and ends its suspension after repeated crashes.
void add_resume(HostParts& host, engine::CrashBoard& crashes);
// Reports and deletes the rows of collections that a module no longer declares.
void add_orphaned_rows(HostParts& host);
// Lists and skips blockages (see host/features/repair/skipping.md). It gives the issues about them the
// command that skips them, so it must follow the features that report those.
void add_blockages(HostParts& host, const LetterParts& letters);
// Pauses, seeks and resets sources.
void add_source_operations(HostParts& host);
// On a standalone host, pauses the sources that were paused before the restart, including those that the
// application adds later, and checks their saved seeks. Fails as `read_state_file` does. Requires: no source
// has started.
Result<void> restore_paused_sources(const config::Config& config, engine::LaneGroup& lanes);
// Lets a renamed source keep its pause. Call it before the sources follow another application.
void follow_source_names(const config::Config& config, engine::LaneGroup& lanes);

}  // namespace shoal::control
