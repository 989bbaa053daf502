#include "tests/sim/sharding/move_oracle.hpp"

#include <algorithm>

namespace shoal::sim::shards {

using sharding::Cause;
using sharding::Home;

namespace {

// Empty where the update gives the shard no other owner.
std::optional<Uid> moves_from(const Change& change, ShardKey key, const Home& home) {
  const Home* before = change.before.find(key);
  if (before == nullptr || before->owner.member == home.owner.member) return std::nullopt;
  return before->owner.member;
}

// Whether the update plans a move, which either happens at once or begins to warm up.
bool plans_move(const Change& change, ShardKey key, const Home& home) {
  const Home* before = change.before.find(key);
  return before != nullptr && home.destination() != before->destination() &&
         home.destination() != before->owner.member;
}

Cause cause_of(const Home& home) { return home.warm_up.exists() ? home.warm_up.cause : home.cause; }

}  // namespace

MoveOracle::DesiredMove MoveOracle::asked(std::size_t node, const sharding::StrategyAsk& ask,
                                          const HomeTable* table) const {
  ShardingOracle& oracle = facts_.hosts().oracle();
  const AllocationView& view = ask.view;
  const TypeNumber type = facts_.number_of(view.type);
  const bool is_shown = requests_.awaits_plan(node, type);
  DesiredMove desired{type, ask.choice, active_members(node), !is_shown, {}};
  if (is_shown) return desired;
  for (const AllocationView::Member& member : view.members) {
    const auto is_it = [&](Uid uid) { return facts_.name_of(uid) == member.name; };
    if (std::ranges::none_of(desired.members, is_it)) {
      oracle.breach("a view has " + member.name + ", which leaves or is unreachable");
    }
  }
  if (table == nullptr) return desired;
  const auto failure = failures_.find({facts_.hosts().uid(node), type});
  if (desired.is_for_target && failure != failures_.end() &&
      failure->second.epoch == table->version().epoch && failure->second.policy == table->policy(type) &&
      !facts_.may_offers_differ(node) && facts_.is_within(node, failure->second.since, 60'000)) {
    oracle.breach("the strategy of type " + view.type + " is asked again within a minute of its failure");
  }
  for (const auto& [key, host] : table->pins(type)) {
    const auto member = std::ranges::find(view.members, host, &AllocationView::Member::name);
    const bool is_free = key.shard.value < view.shards.size() && !view.shards[key.shard.value].is_fixed;
    if (member != view.members.end() && is_free)
      oracle.breach("a view leaves pinned " + text_of(key) + " free");
  }
  return desired;
}

// An answer for the goal replaces all before it, and so does a failure.
void MoveOracle::answered(std::size_t node, DesiredMove desired) {
  std::vector<DesiredMove>& desired_moves = desired_moves_[{facts_.hosts().uid(node), desired.type}];
  if (desired.is_for_target) {
    std::erase_if(desired_moves,
                  [&](const DesiredMove& earlier) { return earlier.choice == desired.choice; });
  }
  if (!desired.homes.empty()) desired_moves.push_back(std::move(desired));
}

void MoveOracle::failed(std::size_t node, const sharding::StrategyFailure& failure) {
  const HomeTable& table = facts_.hosts().sharding(node).table();
  const TypeNumber type = facts_.number_of(failure.type);
  if (table.policy(type).choice.strategy != failure.strategy) return;
  failures_[{facts_.hosts().uid(node), type}] = {facts_.now(node), table.version().epoch, table.policy(type)};
}

std::string MoveOracle::judge(const Change& change) {
  std::size_t under_way = 0;
  bool has_balanced = false;
  for (const auto& [key, home] : change.update.homes) {
    if (!moves_from(change, key, home) && !plans_move(change, key, home)) continue;
    if (const std::string found = judge(change, key, home); !found.empty()) {
      return text_of(key) + " moves to " + facts_.name_of(home.destination()) + " as " +
             sharding::cause_names[static_cast<std::size_t>(cause_of(home))] + ", " + found;
    }
    if (cause_of(home) != Cause::balance || !plans_move(change, key, home)) continue;
    has_balanced = true;
    ++under_way;
  }
  for (const auto& [key, move] : under_way_) {
    const Home* home = change.after.find(key);
    if (home != nullptr && (home->owner == move || home->warm_up.decision == move.decision)) ++under_way;
  }
  if (has_balanced && under_way > facts_.config().moves_max) {
    return std::to_string(under_way) + " shards move for balance at a time";
  }
  return judge_colocated(change);
}

// The cause that a record names must be true.
std::string MoveOracle::judge(const Change& change, ShardKey key, const Home& home) const {
  const Home& before = *change.before.find(key);
  const Uid from = before.owner.member;
  const std::string to = facts_.name_of(home.destination());
  const cluster::MemberTable& members = facts_.members(change.node);
  if (home.owner.exists() && !Facts::is_active(members.find(home.destination()))) {
    return "which leaves or is unreachable";
  }
  const bool could_stay =
      Facts::is_active(members.find(from)) && !facts_.hosts().oracle().has_withdrawn_types(from);
  const auto pin = change.after.pins().find(key);
  const bool is_pinned = pin != change.after.pins().end();
  const bool follows = leader_of(change.after, key.type).has_value();
  if (is_pinned && pin->second != to && could_stay && may_have_all(change.node, pin->second)) {
    return "though it is pinned to " + pin->second;
  }
  // The end of a warm-up needs no new reason to move, except that the pin or the anchor must still be there.
  const bool is_planned =
      before.warm_up.member == home.destination() && before.warm_up.cause == cause_of(home);
  switch (cause_of(home)) {
    case Cause::balance:
      if (is_planned) return "";
      return judge_balance(change, key, home);
    case Cause::manual:
      return is_planned || requests_.is_moved_by_hand(change.node, key, to)
                 ? ""
                 : "though nobody has asked for that";
    case Cause::pinned:
      return is_pinned && pin->second == to ? "" : "though it is not pinned there";
    case Cause::follows:
      return follows ? "" : "though its type follows none";
    default:
      return could_stay && cause_of(home) != Cause::claim_refused ? "though its home is well" : "";
  }
}

std::string MoveOracle::judge_balance(const Change& change, ShardKey key, const Home& home) const {
  for (const cluster::Member& member : facts_.members(change.node).members()) {
    if (!Facts::is_active(&member) && member.state < cluster::MemberState::exiting) {
      return "while " + member.profile->name + " joins, leaves or is unreachable";
    }
  }
  const auto cooldown = cooldowns_.find(key);

  const bool is_in_cooldown = cooldown != cooldowns_.end() && !facts_.may_offers_differ(change.node) &&
                              cooldown->second.member_events == facts_.now(change.node).member_events &&
                              facts_.is_within(change.node, cooldown->second, facts_.config().cooldown_ms);
  if (is_in_cooldown) return "before its rest is over";
  const std::string to = facts_.name_of(home.destination());
  if (std::string promise = requests_.promise_against(change, key, to); !promise.empty()) return promise;
  return is_desired(change, key, to) ? "" : "though its strategy does not want that";
}

bool MoveOracle::is_desired(const Change& change, ShardKey key, const std::string& to) const {
  const Choice& choice = change.after.policy(key.type).choice;
  if (choice.is_built_in() || requests_.is_shown(change.node, key, to)) return true;
  const auto desired_moves = desired_moves_.find({facts_.hosts().uid(change.node), key.type});
  return desired_moves != desired_moves_.end() &&
         std::ranges::any_of(desired_moves->second, [&](const DesiredMove& desired) {
           return desired.choice == choice && desired.homes[key.shard.value] == to &&
                  desired.members == active_members(change.node);
         });
}

// A shard that was with its leader goes with it, unless a person has put it there.
std::string MoveOracle::judge_colocated(const Change& change) const {
  for (const auto& [number, type] : change.before.types()) {
    const std::optional<TypeNumber> anchor = leader_of(change.before, number);
    if (!anchor || anchor != leader_of(change.after, number)) continue;
    for (const auto& [key, home] : change.update.homes) {
      if (key.type != *anchor || home.cause != Cause::balance) continue;
      const ShardKey colocated{number, key.shard};

      const Home* now = change.after.find(colocated);
      const ShardingOracle& oracle = facts_.hosts().oracle();
      const Home& was = type.homes[key.shard.value];
      const bool is_held = change.after.pins().contains(colocated) ||
                           (was.warm_up.exists() && was.warm_up.cause != Cause::follows) ||
                           (was.cooldown_members == 0 && was.cooldown_until_ms > facts_.wall_ms(change.node));
      const bool may_go = !is_held && !oracle.has_withdrawn_types(home.owner.member) &&
                          !oracle.has_withdrawn_types(was.owner.member);
      if (moves_from(change, key, home) == was.owner.member && may_go && now != nullptr &&
          now->owner.member != home.owner.member) {
        return text_of(colocated) + " is left behind by its leader";
      }
    }
  }
  return "";
}

void MoveOracle::on_committed(const Change& change, const Moment& decided) {
  // An operator's choice lifts the cooldowns of the rebalances that were planned before it.
  for (const auto& [type, policy] : change.update.policies) {
    if (policy.set_at_ms == change.before.policy(type).set_at_ms) continue;
    for (auto& [key, planned] : planned_) {
      const Home* home = change.before.find(key);
      if (key.type != type) continue;
      --planned.member_events;  // no later moment has this count
      if (home == nullptr || home->cooldown_members != 0) cooldowns_.erase(key);
    }
  }
  for (const auto& [key, home] : change.update.homes) {
    const Home* before = change.before.find(key);
    if (before == nullptr || before->warm_up.member != home.destination()) planned_[key] = decided;
    if (home.warm_up.exists() && home.warm_up.cause == Cause::balance)
      under_way_[key] = {home.warm_up.member, home.warm_up.decision};
    if (!moves_from(change, key, home)) continue;
    cooldowns_.erase(key);
    if (home.cause == Cause::balance || home.cause == Cause::manual) cooldowns_[key] = decided;
    if (home.cause != Cause::balance) continue;
    cooldowns_[key].member_events = planned_[key].member_events;
    under_way_[key] = home.owner;
  }
}

void MoveOracle::check_shards(std::size_t node) {
  const RunningShards& shards = facts_.hosts().shards(node);
  std::erase_if(under_way_, [&](const auto& each) {
    const auto there = shards.find(each.first);
    return each.second.member == facts_.hosts().uid(node) && there != shards.end() && there->second.is_open;
  });
}

bool MoveOracle::may_have_all(std::size_t node, const std::string& host) const {
  return std::ranges::any_of(active_members(node), [&](Uid member) {
    return facts_.name_of(member) == host && !facts_.hosts().oracle().has_withdrawn_types(member);
  });
}

std::vector<Uid> MoveOracle::active_members(std::size_t node) const {
  std::vector<Uid> active;
  for (const cluster::Member& member : facts_.members(node).members()) {
    if (Facts::is_active(&member)) active.push_back(member.uid());
  }
  return active;
}

std::optional<TypeNumber> MoveOracle::leader_of(const HomeTable& table, TypeNumber type) const {
  const Choice& choice = table.policy(type).choice;
  if (!choice.follows()) return std::nullopt;
  return facts_.number_of(choice.strategy.substr(sharding::with_prefix.size()));
}

}  // namespace shoal::sim::shards
