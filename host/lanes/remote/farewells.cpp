#include "host/lanes/remote/farewells.hpp"

#include <algorithm>

namespace shoal::lanes {

void Farewells::follow(const Homes& homes) {
  version_ = stamp_of(homes.version);
  is_leaving_ = homes.is_leaving;
  is_leave_known_ = homes.is_leave_known;
}

std::vector<HostIndex> Farewells::take_unsaid() {
  std::vector<HostIndex> unsaid;
  for (const HostIndex host : members_.reachable()) {
    if (said_.try_emplace(host).second) unsaid.push_back(host);
  }
  return unsaid;
}

void Farewells::echoed(HostIndex host, std::uint32_t lane_count) {
  if (const auto found = said_.find(host); found != said_.end())
    found->second = {found->second.count + 1, lane_count};
}

bool Farewells::is_echoed() const {
  if (!is_leave_known_) return false;
  return std::ranges::all_of(members_.reachable(), [this](HostIndex host) {
    const auto found = said_.find(host);
    return found != said_.end() && found->second.count >= found->second.lane_count;
  });
}

std::vector<LaneAddress> Farewells::take_departed(const std::function<bool(HostIndex)>& is_done_with) {
  std::vector<LaneAddress> departed;
  for (const auto& [from, version] : heard_) {
    if (!is_older(version_, version) && is_done_with(from.host)) departed.push_back(from);
  }
  for (const LaneAddress& from : departed) {
    heard_.erase(from);
    departed_[from] = hosts_.uid_of(from.host);
  }
  return departed;
}

bool Farewells::has_departed(const LaneAddress& sender) const {
  const auto found = departed_.find(sender);
  return found != departed_.end() && found->second == hosts_.uid_of(sender.host);
}

bool Farewells::has_departed(HostIndex host) const {
  return std::ranges::any_of(departed_, [&](const auto& lane) {
    return lane.first.host == host && lane.second == hosts_.uid_of(host);
  });
}

}  // namespace shoal::lanes
