#include "cluster/sharding/coordinator/explanations.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "cluster/sharding/allocation/pace.hpp"

namespace shoal::sharding {

namespace {

// What keeps the shard from running.
std::string why_not_open(const Knowledge& known, const Survey& survey, ShardKey key) {
  const Home& home = *known.table.find(key);
  const Survey::Shard& shard = survey.shards()[key.shard.value];
  if (!known.roster.may_decide() && shard.cause) return "the coordinator may not decide now";
  if (shard.needs_home()) {
    const bool is_near = survey.candidates().any_may_have(shard.state_version);
    return is_near ? "it is about to get a home" : survey.candidates().why_nobody(shard.state_version);
  }
  const std::string owner = known.roster.name_of(home.owner.member);
  if (home.former.exists()) return known.roster.name_of(home.former.member) + " has yet to close it";
  if (known.roster.presence(home.owner.member) == Presence::unreachable)
    return owner + " is unreachable, and may still run it";
  return known.is_open(key, home) ? "" : owner + " has yet to open it";
}

Strategies::Type list_type(const Knowledge& known, Goals& goals, const Pace& pace, const Survey& survey) {
  const TypeNumber number = survey.number();
  Strategies::Type type;
  type.name = survey.type().shape.name;
  type.policy = known.table.policy(number);
  type.pins = static_cast<std::uint32_t>(std::ranges::distance(known.table.pins(number)));
  const Goal& goal = goals.of(survey);
  for (std::uint32_t shard = 0; shard < survey.shards().size(); ++shard) {
    const Home& home = survey.type().homes[shard];
    const Uid wished = pace.wish(survey, goal, shard).member;
    if ((wished != Uid{} && wished != home.owner.member) ||
        is_under_way(known, {number, ShardId{shard}}, home))
      ++type.moves_left;
  }
  type.waits_for = pace.brake(number);
  type.failure = goals.failure(survey);
  type.lacking = known.lacking(type.policy.choice);
  return type;
}

}  // namespace

Explanation explain(const Knowledge& known, Goals& goals, const History& history, ShardKey key, Now now) {
  const std::uint32_t shard = key.shard.value;
  const Survey survey(known, key.type, now);
  const Survey::Shard& found = survey.shards()[shard];
  const Candidates& candidates = survey.candidates();
  const Home& home = *known.table.find(key);
  Explanation shown;
  shown.type = survey.type().shape.name;
  shown.shard = shard;
  shown.home = candidates.name_of(home.owner.member);
  shown.former = candidates.name_of(home.former.member);
  shown.since_ms = home.decided_at_ms;
  shown.cause = home.cause;
  shown.reason = home.text;
  shown.choice = known.table.policy(key.type).choice;
  if (const auto pin = known.table.pins().find(key); pin != known.table.pins().end()) shown.pin = pin->second;
  if (rests(home, candidates, now)) shown.rests_until_ms = home.rests_until_ms;
  shown.waits_for = why_not_open(known, survey, key);

  const Pace pace(known, now);
  const Goal& goal = goals.of(survey);
  if (const Wish wish = pace.wish(survey, goal, shard);
      wish.member != Uid{} && wish.member != home.owner.member) {
    shown.goal = candidates.name_of(wish.member);
    shown.goal_reason = wish.reason(goal, shard);
    if (shown.waits_for.empty()) shown.waits_for = pace.waits_for(survey, goal, shard, wish);
  }
  if (shown.waits_for.empty() && !shown.pin.empty() && found.hold != Hold::pinned)
    shown.waits_for = shown.pin + " is away or may not have it, so the strategy places it meanwhile";

  const LoadBoard::Shard load = known.loads.of(key.type, survey.type().shape.shards)[shard];
  shown.work_us = load.work_us;
  shown.memory_bytes = load.memory_bytes;
  shown.log_bytes = load.log_bytes;
  for (const Uid member : known.living()) {
    shown.members.push_back({known.roster.name_of(member), candidates.why_not(member, found.state_version)});
  }
  shown.moves = history.of(key);
  return shown;
}

Strategies list_strategies(const Knowledge& known, Goals& goals, const Files& files, Now now) {
  Strategies list;
  list.coordinator = known.roster.name_of(known.roster.self());
  list.strategies.push_back({std::string(least_shards_name), "built in", {}});
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> loaded;
  for (const Uid member : known.living()) {
    list.strategies.front().hosts.push_back(known.roster.name_of(member));
    const Report* report = known.report_of(member);
    if (report == nullptr) continue;
    for (const auto& [name, version] : report->strategies)
      loaded[{name, version}].push_back(known.roster.name_of(member));
  }
  for (auto& [strategy, hosts] : loaded)
    list.strategies.push_back({strategy.first, strategy.second, std::move(hosts)});
  const Pace pace(known, now);
  for (const auto& [number, type] : known.table.types()) {
    Strategies::Type& shown =
        list.types.emplace_back(list_type(known, goals, pace, Survey(known, number, now)));
    shown.files = files.of(number);
    for (Strategies::Files& each : shown.files) std::ranges::sort(each.hosts);
    std::ranges::sort(shown.files, {}, &Strategies::Files::hosts);
    if (shown.files.size() < 2) shown.files.clear();
    shown.files_refused = files.refusal(number);
  }
  std::ranges::sort(list.types, {}, &Strategies::Type::name);
  return list;
}

}  // namespace shoal::sharding
