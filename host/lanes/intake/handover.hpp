#pragma once
// Handover: where the partitions of a shard ended at its former home, as bytes for the next one. Pure.
//
//   u8 size of an entry, then entries:  u32 keeper · u32 topic · u32 partition · u64 next offset
//
// Numbers are little-endian. The keeper is the group, or the source's name where no group keeps the offsets;
// it and the topic stand as their CRC32C. A later version may make entries longer. Bytes that can't be read
// name no partition.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "host/lanes/intake/source_reader.hpp"

namespace shoal::lanes {

// So many fit into the 1,024 bytes that the cluster passes on.
inline constexpr std::size_t handover_partitions_max = 51;

// Of the partitions that need no start. Where there are too many, those that no group knows come first.
// Last come the entries of `earlier` for partitions that the sources don't have.
std::string handover_of(std::span<const SourcePlan> sources, std::string_view earlier = {});

// None where the handover does not name the partition.
std::optional<Offset> handed_start(std::string_view handover, const SourcePlan& source,
                                   const PartitionPlan& partition);

}  // namespace shoal::lanes
