#pragma once
// These functions find the parts of a log record that name entities: states, events, rows, reminders,
// erasures, change times, and the marks of remembered entities. They do no I/O.

#include <cstdint>
#include <functional>
#include <string_view>

#include "journal/record.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

// Visits each id, possibly several times.
void for_each_entity(const journal::RecordBody& body, const std::function<void(std::string_view id)>& visit);

// Calls `take` once for each shard that gets some of those parts, with a record that has only them. Replaying
// such records gives each entity the history that the original ones do. The first error ends the split.
// A row that expires before `horizon_ms` becomes an erased one.
Result<void> split_record(const journal::RecordBody& body, std::int64_t horizon_ms,
                          const std::function<ShardId(std::string_view id)>& home,
                          const std::function<Result<void>(ShardId, const journal::RecordBody&)>& take);

}  // namespace shoal::backup
