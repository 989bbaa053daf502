#pragma once
// Handover: encodes the offsets at which a shard's former home stopped reading, for the next home. Pure.
//
//   u8 size of an entry, then entries:  u32 owner · u32 topic · u32 partition · u64 next offset
//
// Numbers are little-endian. The owner is the consumer group, or the source's name if no group stores the
// offsets. Owner and topic are encoded as their CRC32C. A later version may lengthen the entries. Unreadable
// bytes are treated as an empty handover.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "host/lanes/intake/source_reader.hpp"

namespace shoal::lanes {

// This many entries fit into the 1,024 bytes that the cluster forwards.
inline constexpr std::size_t handover_partitions_max = 51;

// Encodes the partitions whose start is known. If there are too many, those without a group have priority.
// Entries of `earlier` for partitions that the sources don't have come last.
std::string handover_of(std::span<const SourcePlan> sources, std::string_view earlier = {});

// Returns nullopt if the handover does not contain the partition.
std::optional<Offset> handed_start(std::string_view handover, const SourcePlan& source,
                                   const PartitionPlan& partition);

}  // namespace shoal::lanes
