#pragma once
// A shard that has not written a checkpoint since its claim prevents the deletion of its earlier owners'
// volumes. `inherited_bytes` estimates their size, so that a lane can force that checkpoint in time.

#include <cstdint>
#include <span>

#include "journal/chain.hpp"
#include "journal/file/data_file.hpp"
#include "journal/file/storage.hpp"

namespace shoal::journal {

// A volume has a writer while its lock is held.
inline bool may_grow(Storage& storage, Volume volume) {
  const auto lock = storage.open(lock_path(volume), Access::read_and_write);
  if (!lock) return lock.error().code != ErrorCode::not_found;
  const Result<bool> locked = lock.value()->lock();
  return !locked || !locked.value();
}

// The first link does not count, because its owner has limited what it retains there. A volume that may still
// grow exceeds any limit. Requires: all links have their ends set.
inline std::uint64_t inherited_bytes(Storage& storage, std::span<const Link> earlier) {
  std::uint64_t bytes = 0;
  for (const Link& link : earlier) {
    if (may_grow(storage, link.claim.volume)) return UINT64_MAX / 2;
    if (&link != &earlier.front()) bytes += link.end->value - link.claim.start.value;
  }
  return bytes;
}

}  // namespace shoal::journal
