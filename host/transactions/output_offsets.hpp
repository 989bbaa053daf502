#pragma once
// OutputOffsets is an offset for each partition of some output topics. A shard's log stores its floors in
// this form (see journal/FORMAT.md).

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::transactions {

using OutputOffsets = std::map<std::string, std::vector<Offset>>;  // by topic, then by partition
using SharedOffsets = std::shared_ptr<const OutputOffsets>;

// Raises a partition's offset. The topic's other partitions get -1 if they have none yet.
void raise(OutputOffsets& offsets, const std::string& topic, Partition partition, Offset offset);
// The number of offsets from `from` to `to`, in the topics of `to`. It is the maximum if `from` lacks a
// partition, or if a topic was truncated or recreated.
std::int64_t distance(const OutputOffsets& from, const OutputOffsets& to);

std::string encode_offsets(const OutputOffsets& offsets);
// Returns null if the bytes are empty or malformed.
SharedOffsets decode_offsets(std::string_view bytes);

}  // namespace shoal::transactions
