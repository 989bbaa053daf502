#include "cluster/sharding/allocation/least_shards.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "shoal/base/assert.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::sharding {

namespace {

struct HostLoad {
  std::uint64_t lanes = 1;
  std::uint64_t other_shards = 0;
  std::uint64_t shards = 0;
  std::uint64_t* zone_shards = nullptr;  // of this type, shared by the hosts of a zone
  std::vector<std::uint32_t> movable{};
  bool is_warm = false;  // for any shard
};

// Returns the host's shards of this type per lane, those of its zone, and its shards of all types per lane,
// after adding `more` shards. The values are scaled for comparison with `other`.
auto weight(const HostLoad& host, std::uint64_t more, const HostLoad& other) {
  return std::tuple{(host.shards + more) * other.lanes,
                    host.zone_shards == other.zone_shards ? 0 : *host.zone_shards + more,
                    (host.shards + host.other_shards + more) * other.lanes};
}

std::uint32_t lightest(const std::vector<HostLoad>& hosts) {
  std::uint32_t found = 0;
  for (std::uint32_t index = 1; index < hosts.size(); ++index) {
    if (weight(hosts[index], 1, hosts[found]) < weight(hosts[found], 1, hosts[index])) found = index;
  }
  return found;
}

// Removes and returns one of the host's movable shards, if possible one for which `to` is warm.
std::uint32_t take_shard(const AllocationView& view, std::vector<HostLoad>& hosts, std::uint32_t from,
                         std::uint32_t to) {
  std::vector<std::uint32_t>& movable = hosts[from].movable;
  if (hosts[to].is_warm) {
    const auto warm = std::find_if(movable.rbegin(), movable.rend(), [&](std::uint32_t shard) {
      return std::ranges::count(view.shards[shard].warm, to) > 0;
    });
    if (warm != movable.rend()) std::swap(*warm, movable.back());
  }
  const std::uint32_t shard = movable.back();
  movable.pop_back();
  --hosts[from].shards;
  --*hosts[from].zone_shards;
  return shard;
}

// Returns the most loaded host among those that have a movable shard.
std::uint32_t heaviest(const std::vector<HostLoad>& hosts) {
  std::uint32_t found = no_member;
  for (std::uint32_t index = 0; index < hosts.size(); ++index) {
    if (hosts[index].movable.empty()) continue;
    if (found == no_member || weight(hosts[found], 0, hosts[index]) < weight(hosts[index], 0, hosts[found]))
      found = index;
  }
  return found;
}

}  // namespace

AllocationAnswer least_shards(const AllocationView& view, std::uint32_t threshold) {
  SHOAL_ASSERT(!view.members.empty() && threshold > 0);
  std::vector<HostLoad> hosts;
  hosts.reserve(view.members.size());
  std::map<std::string_view, std::uint64_t> zones;
  for (const auto& member : view.members)
    hosts.push_back({member.lanes, member.other_shards, 0, &zones[member.zone]});
  AllocationAnswer answer;
  answer.homes.resize(view.shards.size(), no_member);
  const auto give = [&](std::uint32_t shard, std::uint32_t member) {
    answer.homes[shard] = member;
    ++hosts[member].shards;
    ++*hosts[member].zone_shards;
    if (!view.shards[shard].is_fixed) hosts[member].movable.push_back(shard);
  };
  for (std::uint32_t shard = 0; shard < view.shards.size(); ++shard) {
    if (view.shards[shard].home != no_member) give(shard, view.shards[shard].home);
    for (const std::uint32_t warm : view.shards[shard].warm) hosts[warm].is_warm = true;
  }
  for (std::uint32_t shard = 0; shard < view.shards.size(); ++shard) {
    if (view.shards[shard].home == no_member && !view.shards[shard].is_fixed) give(shard, lightest(hosts));
  }
  for (std::uint32_t from = heaviest(hosts); from != no_member; from = heaviest(hosts)) {
    const std::uint32_t to = lightest(hosts);
    const auto taking = weight(hosts[to], threshold, hosts[from]);
    const auto giving = weight(hosts[from], 0, hosts[to]);
    if (threshold == 1 ? taking >= giving : std::get<0>(taking) >= std::get<0>(giving)) break;
    const std::uint32_t shard = take_shard(view, hosts, from, to);
    give(shard, to);
    const char* const excess = std::get<0>(taking) < std::get<0>(giving)   ? "per lane"
                               : std::get<1>(taking) < std::get<1>(giving) ? "in its zone"
                                                                           : "of all types per lane";
    answer.reasons[shard] = fmt::format("{} had more shards {}", view.members[from].name, excess);
  }
  return answer;
}

Result<std::uint32_t> threshold_of(const Choice& choice) {
  std::uint32_t threshold = 1;
  for (const auto& [key, value] : choice.settings) {
    if (key != "threshold") {
      return error(ErrorCode::invalid_argument,
                   "least-shards has no setting {}: its only setting is threshold", key);
    }
    threshold = parse_number<std::uint32_t>(value).value_or(0);
    if (threshold == 0) {
      return error(ErrorCode::invalid_argument,
                   "the threshold of least-shards is {}: it must be a positive integer", value);
    }
  }
  return threshold;
}

}  // namespace shoal::sharding
