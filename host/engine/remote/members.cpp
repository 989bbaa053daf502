#include "host/engine/remote/members.hpp"

#include <utility>

namespace shoal::engine {

void Members::follow(std::shared_ptr<const Homes> homes) {
  homes_ = std::move(homes);
  for (Known& known : known_) known.member = nullptr;
  numbers_ = {{hosts_.uid_of(this_host), this_host}};
  reachable_.clear();
  unreachable_.clear();
  for (const Homes::Member& member : homes_->members) {
    const std::optional<HostIndex> host = hosts_.find(member.uid);
    if (!host || !numbers_.emplace(member.uid, *host).second) continue;
    if (known_.size() <= *host) known_.resize(*host + std::size_t{1});
    known_[*host] = {member.uid, &member};
    (member.is_reachable ? reachable_ : unreachable_).insert(*host);
  }
}

std::optional<HostIndex> Members::number_of(std::uint64_t uid) const {
  const auto found = numbers_.find(uid);
  return found == numbers_.end() ? std::nullopt : std::optional(found->second);
}

bool Members::has_ended(HostIndex host) const {
  return host < known_.size() && known_[host].member == nullptr && known_[host].uid == hosts_.uid_of(host);
}

}  // namespace shoal::engine
