#include "host/engine/messages/hosts.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

std::optional<HostIndex> Hosts::find(std::uint64_t uid) const {
  const std::size_t count = count_.load(std::memory_order_acquire);
  for (std::size_t index = 0; index < count; ++index) {
    if (uids_[index].load(std::memory_order_relaxed) == uid) return static_cast<HostIndex>(index);
  }
  return std::nullopt;
}

HostIndex Hosts::add(std::uint64_t uid) {
  if (const auto known = find(uid)) return *known;
  const std::lock_guard lock(mutex_);
  if (const auto known = find(uid)) return *known;
  do {
    last_ = last_ % (hosts_max - 1) + 1;
  } while (std::ranges::count(members_, uids_[last_].load(std::memory_order_relaxed)) > 0);
  uids_[last_].store(uid, std::memory_order_release);
  count_.store(std::max(count_.load(std::memory_order_relaxed), last_ + 1), std::memory_order_release);
  return static_cast<HostIndex>(last_);
}

void Hosts::keep(std::vector<std::uint64_t> members) {
  SHOAL_ASSERT(members.size() < hosts_max - 1);
  const std::lock_guard lock(mutex_);
  members_ = std::move(members);
}

}  // namespace shoal::engine
