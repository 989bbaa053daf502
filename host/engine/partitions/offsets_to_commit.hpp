#pragma once
// These functions decide which offset a SourceReader may commit, or pass on, for a partition. They do no I/O.
// [lane]

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "host/engine/partitions/lane_partition.hpp"

namespace shoal::engine {

// Returns where the partition's next reader resumes, or nullopt if this host can't know.
std::optional<Offset> reached_offset(const SourcePlan& source, const LanePartition& partition);
// Returns the offset that may be committed, if any.
std::optional<Offset> committable_offset(const SourcePlan& source, const LanePartition& partition);
// Returns the partitions whose `known` offset is behind their committable offset.
std::vector<kafka::CommitPosition> offsets_to_commit(
    const SourcePlan& source, std::span<const std::unique_ptr<LanePartition>> partitions,
    Offset (LanePartition::*known)() const);

}  // namespace shoal::engine
