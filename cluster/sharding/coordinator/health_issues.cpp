#include "cluster/sharding/coordinator/health_issues.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <tuple>
#include <utility>

namespace shoal::sharding {

namespace {

constexpr std::size_t shards_named_max = 8;

using IssueKind = HealthIssue::Kind;
// The keys are the kind, the cause and the next step.
using ShardsByCause = std::map<std::tuple<IssueKind, std::string, std::string>, std::vector<std::uint32_t>>;

void add_issues_of_type(const std::string& type, const ShardsByCause& found,
                        std::vector<HealthIssue>& issues) {
  for (const auto& [key, shards] : found) {
    const auto& [kind, cause, next_step] = key;
    std::string list = shards.size() == 1 ? "shard " : "shards ";
    for (std::size_t index = 0; index < shards.size() && index < shards_named_max; ++index)
      list += (index == 0 ? "" : ", ") + std::to_string(shards[index]);
    if (shards.size() > shards_named_max)
      list += fmt::format(" and {} more", shards.size() - shards_named_max);
    issues.push_back({kind, fmt::format("type {}, {}: {}", type, list, cause), next_step, type, shards});
  }
}

std::string text_of(const TypeSpec& spec) {
  constexpr std::array<const char*, 3> durabilities = {"none", "state", "events"};
  return fmt::format("{} with {} shards, durability {} and partitioner {}", spec.name, spec.shards,
                     durabilities[static_cast<std::size_t>(spec.durability)], spec.partitioner);
}

struct StallText {
  const char* cause;
  const char* next_step;
};

StallText text_of(Stall stall) {
  switch (stall) {
    case Stall::journal:
      return {"the journal or the state store does not respond",
              "check this host's disks and its connection to Kafka"};
    case Stall::source:
      return {"Kafka records are not fetched", "check the brokers, and this host's connection to them"};
    case Stall::lane:
      return {"a lane hangs", "ask 'shoal why' about this host, and restart it if the turn does not end"};
    case Stall::pool:
      return {"all threads of the blocking type hang", "check what they call, or restart the host"};
    default:
      return {"its own turn hangs or its log is unusable, so it is not moved",
              "ask 'shoal why' about this host"};
  }
}

// Requires: the shard has an owner and at least `standbys` standbys.
void add_issue_of_zones(const MemberList& member_list, const Home& home, std::size_t standbys,
                        std::uint32_t shard, ShardsByCause& found) {
  std::vector<Uid> copies(home.standbys.end() - static_cast<std::ptrdiff_t>(standbys), home.standbys.end());
  copies.push_back(home.owner.member);
  std::set<std::string_view> zones;
  for (const Uid member : copies) {
    const std::string_view zone = member_list.zone_of(member);
    zones.insert(zone);
    if (!zone.empty() || !member_list.is_living(member)) continue;
    const std::string name = member_list.name_of(member);
    found[{IssueKind::too_few_zones, name + " has no zone", "set node.zone on " + name}].push_back(shard);
    return;
  }
  if (zones.size() == copies.size()) return;
  const std::string cause = fmt::format("{} copies are in {} {}", copies.size(), zones.size(),
                                        zones.size() == 1 ? "zone" : "zones");
  found[{IssueKind::too_few_zones, cause, ""}].push_back(shard);
}

}  // namespace

std::string reopen_text(const HomeTable::Type& type) {
  const std::string& waits_for = type.barrier.waits_for;
  return fmt::format("type {} is being reopened for revision {}{}{}", type.spec.name, type.spec.definition,
                     waits_for.empty() ? "" : ": ", waits_for);
}

void add_issues_of_reopens(const HomeTable& table, std::vector<HealthIssue>& issues) {
  for (const auto& [number, type] : table.types()) {
    if (type.barrier.exists() && !type.barrier.is_overdue)
      issues.push_back({IssueKind::type_reopening, reopen_text(type), "", type.spec.name});
  }
}

void add_issues_of_offers(const HomeTable& table, const std::vector<Offer>& offers,
                          std::vector<HealthIssue>& issues) {
  for (const Offer& offer : offers) {
    const HomeTable::Type* type = table.find(offer.number);
    if (type != nullptr && (type->spec == offer.spec || type->barrier.exists())) continue;
    if (type != nullptr && type->spec.routes_like(offer.spec)) {
      issues.push_back(
          {IssueKind::definition_differs,
           fmt::format("this host has type {} as of revision {}, but the cluster as of revision {}",
                       offer.spec.name, offer.spec.definition, type->spec.definition),
           "", offer.spec.name});
    } else if (type != nullptr) {
      issues.push_back({IssueKind::type_mismatch,
                        fmt::format("this host has type {}, but the cluster has {}", text_of(offer.spec),
                                    text_of(type->spec)),
                        "use the same settings", offer.spec.name});
    } else if (table.types().size() >= types_max || table.shard_count() + offer.spec.shards > shards_max) {
      issues.push_back({IssueKind::type_rejected,
                        fmt::format("type {} has no homes: a cluster supports {} types and {} shards at most",
                                    offer.spec.name, types_max, shards_max),
                        "", offer.spec.name});
    } else {
      issues.push_back(
          {IssueKind::no_home,
           fmt::format("type {} has no homes yet: the coordinator is waiting for members", offer.spec.name),
           "", offer.spec.name});
    }
  }
}

void add_issues_of_homes(const HomeTable& table, const MemberList& member_list,
                         std::vector<HealthIssue>& issues) {
  const auto unreachable = [&member_list](Uid member) {
    return ShardsByCause::key_type(
        IssueKind::home_unreachable,
        fmt::format("{} is unreachable and may still run it", member_list.name_of(member)), "");
  };
  for (const auto& [number, type] : table.types()) {
    if (type.barrier.is_overdue)
      issues.push_back({IssueKind::no_home, reopen_text(type), "", type.spec.name});
    ShardsByCause found;
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      const Home& home = type.homes[shard];
      if (home.is_overdue && member_list.presence(home.former.member) == Presence::unreachable) {
        found[unreachable(home.former.member)].emplace_back(shard);
      } else if (!home.owner.exists() || home.is_overdue) {
        const IssueKind kind = home.is_overdue ? IssueKind::handover_overdue : IssueKind::no_home;
        found[{kind, home.text.empty() ? "no home has been assigned yet" : home.text, ""}].emplace_back(
            shard);
      } else if (member_list.presence(home.owner.member) == Presence::unreachable) {
        found[unreachable(home.owner.member)].emplace_back(shard);
      }
    }
    add_issues_of_type(type.spec.name, found, issues);
  }
}

void add_issues_of_region(const HomeTable& table, const Region& region, std::int64_t late_before_ms,
                          std::vector<HealthIssue>& issues) {
  std::map<TypeNumber, ShardsByCause> found;
  for (const auto& [key, entry] : region.entries()) {
    const Phase phase = entry.shard.phase;
    if (phase == Phase::open || phase == Phase::closed || entry.since_ms > late_before_ms) continue;
    const char* cause = phase == Phase::closing ? "this host has not closed it in time"
                                                : "this host has not opened it in time";
    found[key.type][{IssueKind::handover_overdue, cause, "ask 'shoal why' about this host"}].push_back(
        key.shard.value);
  }
  for (const auto& [number, type] : table.types()) {
    const DeploymentVersion* outdated = region.outdated_deployment(number);
    for (std::uint32_t shard = 0; outdated != nullptr && shard < type.homes.size(); ++shard) {
      if (type.homes[shard].owner.member != region.self() ||
          region.entries().contains({number, ShardId{shard}}))
        continue;
      found[number][{IssueKind::deployment_outdated, "it opens when this host has applied the deployment",
                     fmt::format("see 'shoal module show {}'", outdated->module)}]
          .push_back(shard);
    }
  }
  for (const auto& [number, shards] : found) {
    const HomeTable::Type* type = table.find(number);
    add_issues_of_type(type == nullptr ? std::to_string(number.value) : type->spec.name, shards, issues);
  }
}

void add_issues_of_standbys(const HomeTable& table, const MemberList& member_list,
                            const std::vector<Offer>& offers, std::vector<HealthIssue>& issues) {
  const auto is_reachable = [&](Uid member) { return member_list.presence(member) == Presence::reachable; };
  const bool has_zones = std::ranges::any_of(
      member_list.active(), [&](Uid member) { return !member_list.zone_of(member).empty(); });
  for (const Offer& offer : offers) {
    const HomeTable::Type* type = table.find(offer.number);
    if (offer.standbys == 0 || type == nullptr || type->barrier.exists()) continue;
    ShardsByCause found;
    for (std::uint32_t shard = 0; shard < type->homes.size(); ++shard) {
      const Home& home = type->homes[shard];
      const auto count = std::ranges::count_if(home.standbys, is_reachable);
      if (!home.owner.exists()) continue;
      if (count >= offer.standbys) {
        if (has_zones) add_issue_of_zones(member_list, home, offer.standbys, shard, found);
        continue;
      }
      const std::string cause = fmt::format("{} of {} standbys are available", count, offer.standbys);
      found[{IssueKind::too_few_standbys, cause, ""}].push_back(shard);
    }
    add_issues_of_type(type->spec.name, found, issues);
  }
}

void add_issues_of_readers(const HomeTable& table, const MemberList& member_list, const Readers& readers,
                           std::int64_t late_before_ms, std::vector<HealthIssue>& issues) {
  std::map<TypeNumber, ShardsByCause> found;
  for (const auto& [key, entry] : readers.entries()) {
    const Home* home = table.find(key);
    const ReaderState state = entry.reader.state;
    const bool is_late = state != ReaderState::caught_up && entry.behind_since_ms <= late_before_ms;
    if ((state != ReaderState::blocked && !is_late) || home == nullptr ||
        !home->has_standby(member_list.self()))
      continue;
    const std::string cause =
        fmt::format("the standby on {} {}", member_list.name_of(member_list.self()),
                    state == ReaderState::blocked ? "is blocked: " + entry.problem : "has not caught up");
    found[key.type][{IssueKind::standby_behind, cause, ""}].push_back(key.shard.value);
  }
  for (const auto& [number, shards] : found)
    add_issues_of_type(table.find(number)->spec.name, shards, issues);
}

void add_issues_of_stalls(const HomeTable& table, const StallWatch& stalls,
                          std::vector<HealthIssue>& issues) {
  std::map<TypeNumber, ShardsByCause> found;
  for (const auto& [key, stall] : stalls.stalled()) {
    const std::string cause = fmt::format("no progress, because {}", text_of(stall).cause);
    found[key.type][{IssueKind::shards_stalled, cause, text_of(stall).next_step}].push_back(key.shard.value);
  }
  for (const auto& [number, shards] : found) {
    if (const HomeTable::Type* type = table.find(number)) add_issues_of_type(type->spec.name, shards, issues);
  }
  for (const Stall stall : {Stall::journal, Stall::source, Stall::lane}) {
    if (!stalls.fitness().is_on_probation || !stalls.fitness().stalled.has(stall)) continue;
    issues.push_back(
        {IssueKind::host_stalled,
         fmt::format("other members have taken over shards of this host, because {}", text_of(stall).cause),
         text_of(stall).next_step});
  }
}

void add_issues_of_links(const MemberList& member_list, const LinkWatch& links,
                         std::vector<HealthIssue>& issues) {
  for (const Uid member : links.broken()) {
    const MemberList::Entry* entry = member_list.find(member);
    if (entry == nullptr) continue;
    issues.push_back({links.is_sidelined() ? IssueKind::sidelined : IssueKind::link_broken,
                      fmt::format("the link between this host and {} ({}) is broken{}",
                                  member_list.name_of(member), entry->profile->address,
                                  links.is_sidelined() ? ", so this host gives up its shards" : ""),
                      "check the firewalls and routes between them"});
  }
}

void add_issues_of_clocks(const MemberList& member_list, const ClockWatch& clocks,
                          std::vector<HealthIssue>& issues) {
  for (const auto& [member, skew_ms] : clocks.skewed()) {
    issues.push_back({IssueKind::clock_skew,
                      fmt::format("the clock of {} is {} s {} the cluster's, so it gets only the shards that "
                                  "no other member can run",
                                  member_list.name_of(member), (std::abs(skew_ms) + 500) / 1'000,
                                  skew_ms > 0 ? "ahead of" : "behind"),
                      "synchronize the clocks with NTP"});
  }
}

}  // namespace shoal::sharding
