#include "host/sharding/downed_hosts.hpp"

namespace shoal::host_sharding {

void DownedHosts::follow(std::span<const cluster::MemberEvent> events) {
  using cluster::MemberState;
  for (const cluster::MemberEvent& event : events) {
    const cluster::Uid host = event.profile->uid;
    if (event.state == MemberState::leaving || event.state == MemberState::exiting) leaving_.insert(host);
    if (event.state == MemberState::down) add(host);
    if (event.state == MemberState::removed && leaving_.erase(host) == 0) add(host);
  }
}

bool DownedHosts::contains(cluster::Uid host) const {
  const std::lock_guard lock(mutex_);
  return downed_.contains(host);
}

void DownedHosts::add(cluster::Uid host) {
  const std::lock_guard lock(mutex_);
  if (!downed_.insert(host).second) return;
  order_.push_back(host);
  if (order_.size() <= retained_max) return;
  downed_.erase(order_.front());
  order_.pop_front();
}

}  // namespace shoal::host_sharding
