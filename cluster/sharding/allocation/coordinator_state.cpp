#include "cluster/sharding/allocation/coordinator_state.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "cluster/sharding/allocation/least_shards.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::sharding {

namespace {

constexpr std::size_t listed_max = 20;

// Separators may differ, so that "acme/1" can be co-located with "acme". Workers fit any partitioner.
bool places_alike(const TypeSpec& one, const TypeSpec& other) {
  const std::string_view first = detail::ShardFunction::parse(one.partitioner).partitioner;
  const std::string_view second = detail::ShardFunction::parse(other.partitioner).partitioner;
  return first == second || first == detail::worker_partitioner || second == detail::worker_partitioner;
}

std::optional<TypeNumber> number_in(const HomeTable& table, std::string_view name) {
  for (const auto& [number, type] : table.types()) {
    if (type.spec.name == name) return number;
  }
  return std::nullopt;
}

}  // namespace

std::string listed(const std::vector<std::string>& names) {
  std::string text = names.empty() ? "none" : "";
  for (std::size_t index = 0; index < std::min(names.size(), listed_max); ++index) {
    text.append(index == 0 ? "" : ", ").append(names[index]);
  }
  if (names.size() > listed_max) text += fmt::format(" and {} more", names.size() - listed_max);
  return text;
}

const Report* CoordinatorState::report_of(Uid member) const {
  const auto found = reports.find(member);
  return found == reports.end() ? nullptr : &found->second;
}

const LocalShard* CoordinatorState::reported(Uid member, ShardKey key) const {
  const Report* report = report_of(member);
  return report == nullptr ? nullptr : report->find(key);
}

const LocalReader* CoordinatorState::reader(Uid member, ShardKey key) const {
  const Report* report = report_of(member);
  return report == nullptr ? nullptr : report->find_reader(key);
}

Owner CoordinatorState::holder_of(ShardKey key, Phase latest) const {
  Owner holder;
  for (const auto& [member, report] : reports) {
    const LocalShard* there = report.find(key);
    if (there == nullptr || there->phase > latest) continue;
    if (!holder.exists() || there->decision > holder.decision) holder = {member, there->decision};
  }
  return holder;
}

bool CoordinatorState::is_settled(Uid member) const {
  const Report* report = report_of(member);
  return report != nullptr && report->settled_revision.has_value();
}

const Report* CoordinatorState::newest_report() const {
  const Report* newest = nullptr;
  for (const auto& [member, report] : reports) {
    if (report.revision == 0 && !report.settled_revision) continue;
    if (newest == nullptr || report.revision > newest->revision ||
        (report.revision == newest->revision && member == member_list.self()))
      newest = &report;
  }
  return newest;
}

bool CoordinatorState::is_up_to_date(Uid member) const {
  return is_settled(member) && report_of(member)->settled_revision >= newest_report()->revision;
}

bool CoordinatorState::reads_ahead(Uid member, TypeNumber type) const {
  const Report* report = report_of(member);
  return report != nullptr && report->find(type) != nullptr && table.find(type)->spec.has_log();
}

std::size_t CoordinatorState::standbys_of(TypeNumber type) const {
  std::size_t highest = 0;
  if (!table.find(type)->spec.has_log()) return highest;
  for (const auto& [member, report] : reports) {
    if (const Offer* offer = report.find(type)) highest = std::max<std::size_t>(highest, offer->standbys);
  }
  return highest;
}

bool CoordinatorState::is_open(ShardKey key, const Home& home) const {
  return is_open_at(home, reported(home.owner.member, key));
}

std::vector<Uid> CoordinatorState::living() const {
  std::vector<Uid> members;
  for (const auto& [uid, entry] : member_list.entries()) {
    if (!entry.has_ended()) members.push_back(uid);
  }
  std::ranges::stable_sort(
      members, {}, [this](Uid uid) -> const std::string& { return member_list.find(uid)->profile->name; });
  return members;
}

Result<TypeNumber> CoordinatorState::find_type(const std::string& name) const {
  if (const auto number = number_in(table, name)) return *number;
  std::vector<std::string> names;
  for (const auto& [number, type] : table.types()) names.push_back(type.spec.name);
  std::ranges::sort(names);
  return error(ErrorCode::not_found, "the cluster has no type {}; its types: {}", name, listed(names));
}

Result<ShardKey> CoordinatorState::find_shard(const std::string& type, std::uint32_t shard) const {
  SHOAL_TRY(number, find_type(type));
  const std::uint32_t shards = table.find(number)->spec.shards;
  if (shard < shards) return ShardKey{number, ShardId{shard}};
  return error(ErrorCode::not_found, "type {} has no shard {}; its shards: 0 to {}", type, shard, shards - 1);
}

Result<Uid> CoordinatorState::find_host(const std::string& host) const {
  std::vector<std::string> names;
  std::vector<std::string> addresses;
  Uid found;
  for (const Uid member : living()) {
    const cluster::Profile& profile = *member_list.find(member)->profile;
    names.push_back(profile.name);
    if (profile.name != host && profile.address != host) continue;
    found = member;
    addresses.push_back(profile.address);
  }
  if (addresses.size() == 1) return found;
  if (addresses.empty())
    return error(ErrorCode::not_found, "the cluster has no host {}; its hosts: {}", host, listed(names));
  return error(ErrorCode::invalid_argument, "several hosts have the name {}: specify one of the addresses {}",
               host, listed(addresses));
}

Result<TypeNumber> CoordinatorState::anchor_for(TypeNumber type, const Choice& choice) const {
  SHOAL_TRY(anchor, find_type(choice.strategy.substr(with_prefix.size())));
  const TypeSpec& own = table.find(type)->spec;
  const TypeSpec& other = table.find(anchor)->spec;

  if (anchor == type || std::ranges::count(anchors_of(anchor), type) > 0) {
    return error(ErrorCode::invalid_argument,
                 "type {} cannot be co-located with {}: that would form a cycle; give one type in the cycle "
                 "its own strategy",
                 own.name, other.name);
  }
  if (own.shards != other.shards) {
    return error(
        ErrorCode::invalid_argument,
        "type {} cannot be co-located with {}: it has {} shards, not {}; give both the same shard count",
        own.name, other.name, own.shards, other.shards);
  }
  if (!places_alike(own, other)) {
    return error(
        ErrorCode::invalid_argument,
        "type {} cannot be co-located with {}: its partitioner is {}, not {}; give both the same partitioner",
        own.name, other.name, own.partitioner, other.partitioner);
  }
  return anchor;
}

std::vector<TypeNumber> CoordinatorState::anchors_of(TypeNumber type) const {
  std::vector<TypeNumber> anchors;
  for (const Choice* choice = &table.policy(type).choice; choice->follows();) {
    const auto anchor = number_in(table, std::string_view(choice->strategy).substr(with_prefix.size()));
    if (!anchor || std::ranges::count(anchors, *anchor) > 0) break;
    anchors.push_back(*anchor);
    choice = &table.policy(*anchor).choice;
  }
  return anchors;
}

std::vector<TypeNumber> CoordinatorState::colocated_with(TypeNumber type) const {
  std::vector<TypeNumber> colocated_types;
  for (const auto& [number, policy] : table.policies()) {
    const HomeTable::Type* other = table.find(number);
    if (number == type || other == nullptr || other->spec.shards != table.find(type)->spec.shards) continue;
    if (std::ranges::count(anchors_of(number), type) > 0) colocated_types.push_back(number);
  }
  return colocated_types;
}

const StrategyOffer* CoordinatorState::strategy_of(Uid member, const std::string& name) const {
  const Report* report = report_of(member);
  if (report == nullptr) return nullptr;
  const auto found = std::ranges::find(report->strategies, name, &StrategyOffer::name);
  return found == report->strategies.end() ? nullptr : &*found;
}

std::vector<std::string> CoordinatorState::lacking(const Choice& choice) const {
  std::vector<std::string> hosts;
  if (choice.is_built_in() || choice.follows()) return hosts;
  const std::string& role = config.coordinator_role;
  for (const Uid member : living()) {
    if (!is_settled(member) || strategy_of(member, choice.strategy) != nullptr) continue;
    if (role.empty() || member_list.find(member)->profile->has_role(role))
      hosts.push_back(member_list.name_of(member));
  }
  return hosts;
}

Result<void> CoordinatorState::check(TypeNumber type, const Choice& choice) const {
  if (choice.bytes() > choice_bytes_max) {
    return error(ErrorCode::invalid_argument,
                 "a strategy's name and settings are limited to {} bytes: shorten them", choice_bytes_max);
  }
  if (choice.is_built_in()) {
    SHOAL_TRYV(threshold_of(choice));
    return success();
  }
  if (choice.follows()) {
    SHOAL_TRYV(anchor_for(type, choice));
    if (choice.settings.empty()) return success();
    return error(ErrorCode::invalid_argument, "{} has no setting {}: it takes no settings", choice.strategy,
                 choice.settings.front().key);
  }
  if (strategy_of(member_list.self(), choice.strategy) != nullptr) return success();
  std::set<std::string> loaded;
  for (const auto& [uid, report] : reports) {
    for (const StrategyOffer& offer : report.strategies) loaded.insert(offer.name);
  }
  if (loaded.contains(choice.strategy)) {
    return error(ErrorCode::refused, "the coordinator {} lacks strategy {}: load its module on {}",
                 member_list.name_of(member_list.self()), choice.strategy, listed(lacking(choice)));
  }
  std::vector<std::string> names{std::string(least_shards_name), std::string(with_prefix) + "TYPE"};
  names.insert(names.end(), loaded.begin(), loaded.end());
  return error(ErrorCode::not_found, "no host has strategy {}: load its module on {}, or use one of {}",
               choice.strategy, listed(lacking(choice)), listed(names));
}

}  // namespace shoal::sharding
