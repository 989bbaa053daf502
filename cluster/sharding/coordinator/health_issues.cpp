#include "cluster/sharding/coordinator/health_issues.hpp"

#include <array>
#include <cstddef>
#include <map>

namespace shoal::sharding {

namespace {

constexpr std::size_t shards_named_max = 8;
constexpr const char* may_still_run = " is unreachable and may still run it";

using ShardsByIssue = std::map<std::string, std::vector<ShardId>>;

void add_sentences(const std::string& type, const ShardsByIssue& found, std::vector<std::string>& issues) {
  for (const auto& [issue, shards] : found) {
    std::string text = "type " + type + (shards.size() == 1 ? ", shard " : ", shards ");
    for (std::size_t index = 0; index < shards.size() && index < shards_named_max; ++index) {
      text += (index == 0 ? "" : ", ") + std::to_string(shards[index].value);
    }
    if (shards.size() > shards_named_max) {
      text += " and " + std::to_string(shards.size() - shards_named_max) + " more";
    }
    issues.push_back(text + ": " + issue);
  }
}

std::string text_of(const TypeSpec& spec) {
  constexpr std::array<const char*, 3> durabilities = {"none", "state", "events"};
  return spec.name + " with " + std::to_string(spec.shards) + " shards, durability " +
         durabilities[static_cast<std::size_t>(spec.durability)] + " and partitioner " + spec.partitioner;
}

}  // namespace

void add_issues_of_offers(const HomeTable& table, const std::vector<Offer>& offers,
                          std::vector<std::string>& issues) {
  for (const Offer& offer : offers) {
    const HomeTable::Type* type = table.find(offer.number);
    if (type != nullptr && type->spec == offer.spec) continue;
    if (type != nullptr) {
      issues.push_back("this host has type " + text_of(offer.spec) + ", the cluster has " +
                       text_of(type->spec) + ": make them alike");
    } else if (table.types().size() >= types_max || table.shard_count() + offer.spec.shards > shards_max) {
      issues.push_back("type " + offer.spec.name + " has no homes: a cluster has " +
                       std::to_string(types_max) + " types and " + std::to_string(shards_max) +
                       " shards at most; use fewer");
    } else {
      issues.push_back("type " + offer.spec.name + " has no homes yet: the coordinator waits for members");
    }
  }
}

void add_issues_of_homes(const HomeTable& table, const MemberList& member_list,
                         std::vector<std::string>& issues) {
  for (const auto& [number, type] : table.types()) {
    ShardsByIssue found;
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      const Home& home = type.homes[shard];
      if (home.is_overdue && member_list.presence(home.former.member) == Presence::unreachable) {
        found[member_list.name_of(home.former.member) + may_still_run].emplace_back(shard);
      } else if (!home.owner.exists() || home.is_overdue) {
        found[home.text.empty() ? "no home is decided yet" : home.text].emplace_back(shard);
      } else if (member_list.presence(home.owner.member) == Presence::unreachable) {
        found[member_list.name_of(home.owner.member) + may_still_run].emplace_back(shard);
      }
    }
    add_sentences(type.spec.name, found, issues);
  }
}

bool waits_for_downing(std::string_view issue) { return issue.ends_with(may_still_run); }

void add_issues_of_region(const HomeTable& table, const Region& region, std::int64_t late_before_ms,
                          std::vector<std::string>& issues) {
  std::map<TypeNumber, ShardsByIssue> found;
  for (const auto& [key, entry] : region.entries()) {
    const Phase phase = entry.shard.phase;
    if (phase == Phase::open || phase == Phase::closed || entry.since_ms > late_before_ms) continue;
    const std::string verb = phase == Phase::closing ? "close" : "open";
    found[key.type]["this host does not " + verb + " it: look at its log"].push_back(key.shard);
  }
  for (const auto& [number, type] : table.types()) {
    const DeploymentVersion* outdated = region.outdated_deployment(number);
    for (std::uint32_t shard = 0; outdated != nullptr && shard < type.homes.size(); ++shard) {
      if (type.homes[shard].owner.member != region.self() ||
          region.entries().contains({number, ShardId{shard}}))
        continue;
      found[number]["it opens when this host follows the deployment: see 'shoal module show " +
                    outdated->module + "'"]
          .emplace_back(shard);
    }
  }
  for (const auto& [number, shards] : found) {
    const HomeTable::Type* type = table.find(number);
    add_sentences(type == nullptr ? std::to_string(number.value) : type->spec.name, shards, issues);
  }
}

}  // namespace shoal::sharding
