#include "cluster/sharding/coordinator/plans.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include "cluster/sharding/allocation/throttle.hpp"

namespace shoal::sharding {

namespace {

// A plan's number includes the epoch, so that the next coordinator never reuses it.
constexpr std::uint64_t numbers_an_epoch = 1'000'000;

// Converts the target of a co-located type into an answer for the view.
AllocationAnswer answer_of(const Target& target, const TypeSnapshot& snapshot, const AllocationView& view) {
  AllocationAnswer answer{{}, target.reasons};
  for (std::uint32_t shard = 0; shard < view.shards.size(); ++shard) {
    const std::uint32_t home = snapshot.candidates().index_of(target.home_of(shard));
    const Hold hold = snapshot.shards()[shard].hold;
    const bool stays =
        home == no_member || hold == Hold::pinned || hold == Hold::away || hold == Hold::placed;
    answer.homes.push_back(stays ? view.shards[shard].home : home);
  }
  return answer;
}

}  // namespace

bool Plans::make(const PlanRequest& request, Now now, const Done& done) {
  const auto begun = [&]() -> Result<bool> {
    SHOAL_TRY(type, known_.find_type(request.type));
    SHOAL_TRY(choice, choice_of(type, request));
    SHOAL_TRY(what_if, what_if_of(request));
    const bool is_trial = request.mode == PlanRequest::Mode::trial;
    if (!is_trial) SHOAL_TRYV(known_.check(type, choice));
    if (!is_trial && choice.follows() && (request.joining > 0 || !request.leaving.empty())) {
      const std::string anchor = choice.strategy.substr(with_prefix.size());
      return error(ErrorCode::refused,
                   "the shards of {0} are co-located with those of {1}: make the plan for {1} instead to "
                   "simulate joining or leaving hosts",
                   request.type, anchor);
    }
    if (!is_trial && !asks_.is_free(choice)) return false;
    const TypeSnapshot snapshot(known_, type, now, what_if);
    if (snapshot.candidates().members().empty())
      return error(ErrorCode::refused, "there is nothing to plan: {}", snapshot.candidates().why_nobody(0));
    StoredPlan stored = begin(request, snapshot, choice, now);
    const AllocationView view = stored.plan.view;
    if (is_trial || choice.follows()) {
      const Target target =
          is_trial ? Target{} : targets_.with(snapshot, known_.anchor_for(type, choice).value(), {});
      stored.anchor_homes = target.homes;
      done(finish(std::move(stored), answer_of(target, snapshot, view)));
      return true;
    }
    asks_.ask(choice, view, now,
              [this, stored = std::move(stored), done](const AllocationView&, AllocationAnswer answer,
                                                       Now) mutable {
                done(finish(std::move(stored), std::move(answer)));
              });
    return true;
  }();
  if (!begun) done(begun.error());
  return !begun || begun.value();
}

Result<Choice> Plans::choice_of(TypeNumber type, const PlanRequest& request) const {
  Choice choice = known_.table.policy(type).choice;
  if (!request.strategy.empty() && request.strategy != choice.strategy) choice = {request.strategy};
  for (const Setting& setting : request.settings) {
    if (setting.key.empty() || setting.value.empty())
      return error(ErrorCode::invalid_argument, "a setting needs a key and a value: write KEY=VALUE");
    std::erase_if(choice.settings, [&](const Setting& known) { return known.key == setting.key; });
    if (setting.value != "null") choice.settings.push_back(setting);
  }
  std::ranges::sort(choice.settings);
  return choice;
}

Result<WhatIf> Plans::what_if_of(const PlanRequest& request) const {
  if (request.joining > joining_max) {
    return error(ErrorCode::invalid_argument, "a plan can simulate at most {} joining hosts: specify fewer",
                 joining_max);
  }
  WhatIf what_if{.joining = request.joining, .lifts_cooldowns = true};
  for (const std::string& host : request.leaving) {
    SHOAL_TRY(member, known_.find_host(host));
    what_if.leaving.push_back(member);
  }
  return what_if;
}

Plans::StoredPlan Plans::begin(const PlanRequest& request, const TypeSnapshot& snapshot, Choice choice,
                               Now now) {
  StoredPlan stored;
  stored.type = snapshot.number();
  stored.members = snapshot.candidates().uids();
  stored.living = known_.living();
  stored.is_used = request.mode == PlanRequest::Mode::use;
  for (std::size_t shard = 0; shard < snapshot.shards().size(); ++shard) {
    stored.owners.push_back(snapshot.type().homes[shard].owner.member);
    stored.owner_names.push_back(snapshot.candidates().name_of(stored.owners.back()));
    stored.holds.push_back(snapshot.shards()[shard].hold);
  }
  // The first report of a silent member would invalidate the plan, even though the members stay the same.
  const std::vector<Uid>& active = known_.member_list.active();
  const auto silent = std::ranges::find_if(active, [this](Uid uid) { return !known_.is_settled(uid); });
  if (request.mode == PlanRequest::Mode::trial) {
    stored.why_only_shown =
        "is a dry run of a module file: load that module on the hosts, and plan with the strategy's name";
  } else if (request.joining > 0 || !request.leaving.empty()) {
    stored.why_only_shown = "assumes different members: let them join or leave, and plan again";
  } else if (!stored.is_used && silent != active.end()) {
    stored.why_only_shown = fmt::format("omits {}, which has not reported its entity types yet: plan again",
                                        known_.member_list.name_of(*silent));
  } else {
    stored.revision = targets_.revision(snapshot);
  }
  Plan& plan = stored.plan;
  plan.number = known_.table.version().epoch * numbers_an_epoch + ++count_ % numbers_an_epoch;
  plan.choice = std::move(choice);
  plan.view = targets_.view(snapshot);
  plan.may_apply = stored.why_only_shown.empty();
  add_notes(plan, snapshot, now);
  if (request.mode == PlanRequest::Mode::trial) return stored;
  if (const std::vector<std::string> lacking = known_.lacking(plan.choice); !lacking.empty()) {
    plan.notes.push_back(
        fmt::format("strategy {} is missing on hosts that may become coordinator: load its module on {}",
                    plan.choice.strategy, listed(lacking)));
  }
  return stored;
}

void Plans::add_notes(Plan& plan, const TypeSnapshot& snapshot, Now now) const {
  for (const auto& [hold, what] :
       {std::pair{Hold::pinned, snapshot.group().empty() ? "pinned" : "assigned by the consumer group"},
        {Hold::away, "on a host that is not up, reachable and healthy"},
        {Hold::placed, "in cooldown after a manual move"},
        {Hold::unassigned, "waiting for the consumer group"},
        {Hold::moving, "moving, or not open yet"},
        {Hold::stalled, "stalled"},
        {Hold::restricted, "in a state version that not all hosts can read"}}) {
    const auto count = std::ranges::count(snapshot.shards(), hold, &TypeSnapshot::Shard::hold);
    if (count == 0) continue;
    plan.notes.push_back(fmt::format("{} {} fixed: {}", count, count == 1 ? "shard is" : "shards are", what));
  }
  for (const TypeNumber colocated : known_.colocated_with(snapshot.number())) {
    plan.notes.push_back(fmt::format("the shards of {} move with these, and their load is included",
                                     known_.table.find(colocated)->spec.name));
  }
  const Throttle throttle(known_, now);
  if (const std::string& brake = throttle.brake(snapshot.number()); !brake.empty())
    plan.notes.push_back(fmt::format("the moves would wait: {}", brake));
}

// Summarizes the strategy's answer, and stores the plan.
Result<Plan> Plans::finish(StoredPlan stored, AllocationAnswer answer) {
  Plan& plan = stored.plan;
  if (!answer.ok()) {
    const bool is_input = answer.fault == AllocationFault::settings;
    return error(is_input ? ErrorCode::invalid_argument : ErrorCode::refused, "strategy {} {}: {}",
                 plan.choice.strategy, is_input ? "rejects its settings" : "failed", answer.failure);
  }
  stored.target = target_of(stored.members, std::move(answer));
  plan.hosts.clear();
  plan.moves.clear();
  std::map<Uid, std::size_t> rows;
  for (const AllocationView::Member& member : plan.view.members) {
    rows[stored.members[plan.hosts.size()]] = plan.hosts.size();
    plan.hosts.push_back({member.name, member.lanes, member.other_work_us});
  }
  for (std::uint32_t shard = 0; shard < stored.owners.size(); ++shard) {
    const Uid from = stored.owners[shard];
    if (from != Uid{} && rows.emplace(from, plan.hosts.size()).second)
      plan.hosts.push_back({stored.owner_names[shard], 0});
    if (stored.target.homes[shard] == Uid{}) stored.target.homes[shard] = from;
    const Uid to = stored.target.homes[shard];
    for (const auto& [member, share] : {std::pair{from, &Plan::Host::before}, {to, &Plan::Host::after}}) {
      if (member == Uid{}) continue;
      Plan::Share& sum = plan.hosts[rows[member]].*share;
      ++sum.shards;
      sum.work_us += plan.view.shards[shard].work_us;
    }
    if (to == from) continue;
    const DesiredMove desired{to, stored.holds[shard] == Hold::pinned ? Cause::pinned : Cause::balance};
    plan.moves.push_back(
        {shard, stored.owner_names[shard], plan.hosts[rows[to]].name, desired.reason(stored.target, shard)});
  }
  std::erase_if(stored_, [&](const StoredPlan& other) { return other.plan.number == plan.number; });
  if (stored_.size() == stored_max) stored_.pop_front();
  return stored_.emplace_back(std::move(stored)).plan;
}

Result<const Plans::StoredPlan*> Plans::find(std::uint64_t number) const {
  const auto found =
      std::ranges::find(stored_, number, [](const StoredPlan& stored) { return stored.plan.number; });
  if (found != stored_.end()) return &*found;
  std::vector<std::string> numbers;
  for (const StoredPlan& stored : stored_) numbers.push_back(std::to_string(stored.plan.number));
  return error(ErrorCode::not_found,
               "the coordinator does not have plan {}: create a new plan, or use one of these: {}", number,
               listed(numbers));
}

Result<Plan> Plans::get(std::uint64_t number) const {
  SHOAL_TRY(stored, find(number));
  return stored->plan;
}

Result<Plan> Plans::complete(const TrialRequest& request) {
  SHOAL_TRY(stored, find(request.plan));
  if (stored->plan.may_apply) {
    return error(ErrorCode::refused,
                 "plan {} was already computed by its strategy: request a trial plan first", request.plan);
  }
  return finish(*stored, checked(stored->plan.view, request.answer));
}

// A shard that the plan does not move stays where it is now, even if it has moved since. A plan that is
// applied immediately stays valid even if the previous strategy has moved shards meanwhile; otherwise that
// strategy could never be replaced.
Result<Plans::Applicable> Plans::to_apply(std::uint64_t number, Now now) {
  SHOAL_TRY(stored, find(number));
  const auto refuse = [&](const std::string& why) {
    return error(ErrorCode::refused, "plan {} {}", number, why);
  };
  if (!stored->plan.may_apply) return refuse(stored->why_only_shown);
  SHOAL_TRYV(known_.find_type(stored->plan.view.type));
  const TypeSnapshot snapshot(known_, stored->type, now);
  if (stored->living != known_.living() || stored->members != snapshot.candidates().uids())
    return refuse("is outdated because the members have changed: plan again");
  if (stored->revision != targets_.revision(snapshot))
    return refuse("is outdated because members, pins or settings have changed: plan again");
  SHOAL_TRYV(known_.check(stored->type, stored->plan.choice));
  const Choice& choice = stored->plan.choice;
  if (choice.follows() && !stored->is_used &&
      stored->anchor_homes !=
          targets_.with(snapshot, known_.anchor_for(stored->type, choice).value(), {}).homes)
    return refuse("is outdated because shards of the other type have moved: plan again");
  Applicable applicable{stored->type, stored->plan, {}};
  applicable.target.homes.resize(stored->owners.size());
  applicable.target.reasons = stored->target.reasons;
  for (const Plan::Move& move : stored->plan.moves) {
    const Uid owner = snapshot.type().homes[move.shard].owner.member;
    const Uid to = applicable.target.homes[move.shard] = stored->target.homes[move.shard];
    if (!stored->is_used && owner != to &&
        (owner != stored->owners[move.shard] || snapshot.shards()[move.shard].hold == Hold::placed))
      return refuse(fmt::format("is outdated because shard {} has moved: plan again", move.shard));
  }
  return applicable;
}

}  // namespace shoal::sharding
