#pragma once
// A shard that has not written a checkpoint since its claim prevents the deletion of its earlier owners'
// volumes. `inherited_bytes` estimates their size, so that a lane can force that checkpoint in time.

#include <algorithm>
#include <cstdint>
#include <span>

#include "journal/chain.hpp"
#include "journal/file/data_file.hpp"
#include "journal/file/storage.hpp"

namespace shoal::journal {

// The first link does not count, because its owner has limited what it retains there. A volume that may still
// grow exceeds any limit. Requires: all links have their ends set.
inline std::uint64_t inherited_bytes(Storage& storage, std::span<const Link> earlier,
                                     std::uint64_t segment_bytes) {
  std::uint64_t bytes = 0;
  for (const Link& link : earlier) {
    const auto lock = try_lock(storage, link.claim.volume);
    if (!lock || lock.value().has_writer) return UINT64_MAX / 2;
    if (&link != &earlier.front()) bytes += std::max(link.end->value - link.claim.start.value, segment_bytes);
  }
  return bytes;
}

}  // namespace shoal::journal
