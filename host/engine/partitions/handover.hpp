#pragma once
// These functions encode and decode a handover. When a shard moves, its handover tells the next host the
// Kafka offsets at which the previous host stopped consuming. The format is:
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

#include "host/engine/partitions/source_plan.hpp"

namespace shoal::engine {

// This many entries fit into the 1,024 bytes that the cluster passes on for a handover.
inline constexpr std::size_t handover_partitions_max = 51;

// Encodes the partitions whose next offset is known. If there are too many, partitions without a consumer
// group have priority. `earlier` is the handover that this host received; its entries for partitions that are
// not in `sources` are added last.
std::string handover_of(std::span<const SourcePlan> sources, std::string_view earlier = {});

// Returns the partition's offset in the handover, or nullopt if the handover does not contain the partition.
std::optional<Offset> handed_start(std::string_view handover, const SourcePlan& source,
                                   const PartitionPlan& partition);

}  // namespace shoal::engine
