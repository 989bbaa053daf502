#include "host/engine/remote/leave_flushes.hpp"

#include <algorithm>

namespace shoal::engine {

void LeaveFlushes::follow(const Homes& homes) {
  version_ = stamp_of(homes.version);
  is_leaving_ = homes.is_leaving;
  is_leave_known_ = homes.is_leave_known;
}

std::vector<HostIndex> LeaveFlushes::take_unsent() {
  std::vector<HostIndex> unsent;
  for (const HostIndex host : members_.reachable()) {
    if (sent_.try_emplace(host).second) unsent.push_back(host);
  }
  return unsent;
}

void LeaveFlushes::acknowledged(HostIndex host, std::uint32_t lane_count) {
  if (const auto found = sent_.find(host); found != sent_.end())
    found->second = {found->second.count + 1, lane_count};
}

bool LeaveFlushes::is_acknowledged() const {
  if (!is_leave_known_) return false;
  return std::ranges::all_of(members_.reachable(), [this](HostIndex host) {
    const auto found = sent_.find(host);
    return found != sent_.end() && found->second.count >= found->second.lane_count;
  });
}

std::vector<LaneAddress> LeaveFlushes::take_departed(const std::function<bool(HostIndex)>& is_done_with) {
  std::vector<LaneAddress> departed;
  for (const auto& [from, version] : received_) {
    if (!is_older(version_, version) && is_done_with(from.host)) departed.push_back(from);
  }
  for (const LaneAddress& from : departed) {
    received_.erase(from);
    departed_[from] = hosts_.uid_of(from.host);
  }
  return departed;
}

bool LeaveFlushes::has_departed(const LaneAddress& sender) const {
  const auto found = departed_.find(sender);
  return found != departed_.end() && found->second == hosts_.uid_of(sender.host);
}

bool LeaveFlushes::has_departed(HostIndex host) const {
  return std::ranges::any_of(departed_, [&](const auto& lane) {
    return lane.first.host == host && lane.second == hosts_.uid_of(host);
  });
}

}  // namespace shoal::engine
