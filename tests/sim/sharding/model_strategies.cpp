#include "tests/sim/sharding/model_strategies.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "cluster/random.hpp"

namespace shoal::sim::shards {

namespace {

std::uint64_t hash_with(std::uint64_t hash, const std::string& text) {
  for (const char letter : text) hash = cluster::mix(hash ^ static_cast<unsigned char>(letter));
  return hash;
}

// It gives no heed to fixed shards: the coordinator must.
template <class Salt>
AllocationAnswer by_hash(const AllocationView& view, Salt salt_of) {
  AllocationAnswer answer;
  for (std::uint32_t shard = 0; shard < view.shards.size(); ++shard) {
    const std::uint64_t salt = cluster::mix(salt_of(view.shards[shard])) + shard;
    const auto best = std::ranges::max_element(
        view.members, {}, [&](const AllocationView::Member& member) { return hash_with(salt, member.name); });
    answer.homes.push_back(static_cast<std::uint32_t>(best - view.members.begin()));
    answer.reasons[shard] = "its hash says so";
  }
  return answer;
}

AllocationAnswer by_work(const AllocationView& view) {
  AllocationAnswer answer;
  std::vector<std::uint64_t> work(view.members.size());
  const auto weight = [&](std::size_t shard) { return std::uint64_t{view.shards[shard].work_us} + 1'000; };
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    const std::uint32_t home = answer.homes.emplace_back(view.shards[shard].home);
    if (home != no_member) work[home] += weight(shard);
  }
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    std::uint32_t& home = answer.homes[shard];
    const auto idlest = static_cast<std::uint32_t>(std::ranges::min_element(work) - work.begin());
    const bool stays = home != no_member && work[idlest] + 2 * weight(shard) > work[home];
    if (stays || view.shards[shard].is_fixed) continue;
    if (home != no_member) work[home] -= weight(shard);
    work[idlest] += weight(shard);
    home = idlest;
  }
  return answer;
}

}  // namespace

AllocationAnswer ask_model(const sharding::Choice& choice, std::uint32_t version,
                           const AllocationView& view) {
  std::uint64_t salt = version;
  for (const sharding::Setting& setting : choice.settings) {
    if (setting.key != "salt") {
      return AllocationAnswer::dropped(AllocationFault::settings, "it has only the setting salt");
    }
    salt = hash_with(salt, setting.value);
  }
  const std::uint32_t step_us = choice.strategy == "restless" ? 5'000 : UINT32_MAX;
  return settled(view, [&](const AllocationView& asked) {
    if (choice.strategy == "by-work") return by_work(asked);
    return by_hash(asked, [&](const AllocationView::Shard& shard) { return salt + shard.work_us / step_us; });
  });
}

AllocationAnswer as_given(Conduct conduct, const AllocationView& view, AllocationAnswer answer) {
  if (!answer.ok()) return answer;
  const auto members = static_cast<std::uint32_t>(view.members.size());
  // A wrong home for a fixed shard would be passed over.
  const auto free = static_cast<std::size_t>(
      std::ranges::find(view.shards, false, &AllocationView::Shard::is_fixed) - view.shards.begin());
  if (fails(conduct) && conduct <= Conduct::too_few_homes && free == view.shards.size()) {
    conduct = Conduct::throws;
  }
  switch (conduct) {
    case Conduct::moves_fixed:
      for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
        if (view.shards[shard].is_fixed) answer.homes[shard] = (view.shards[shard].home + 1) % members;
      }
      return answer;
    case Conduct::throws:
      return AllocationAnswer::dropped(AllocationFault::failed, "it has thrown");
    case Conduct::unknown_member:
    case Conduct::homeless:
      answer.homes[free] = conduct == Conduct::homeless ? no_member : members;
      return answer;
    case Conduct::too_few_homes:
      answer.homes.resize(free);
      return answer;
    case Conduct::circles:
      return AllocationAnswer::dropped(AllocationFault::circles, "it goes in circles");
    case Conduct::hangs:
      return AllocationAnswer::dropped(AllocationFault::timeout, "it has not answered in time");
    default:
      return answer;
  }
}

}  // namespace shoal::sim::shards
