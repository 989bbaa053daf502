#include "cluster/sharding/coordinator/plans.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "cluster/sharding/allocation/throttle.hpp"

namespace shoal::sharding {

namespace {

// A plan's number begins with the epoch, so that the next coordinator has no plan of that number.
constexpr std::uint64_t numbers_an_epoch = 1'000'000;

// A follower's goal, as an answer to the view.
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
      const std::string leader = choice.strategy.substr(with_prefix.size());
      return error(ErrorCode::refused, "the shards of " + request.type + " go with those of " + leader +
                                           ": plan " + leader + " with these hosts");
    }
    if (!is_trial && !asks_.is_free(choice)) return false;
    const TypeSnapshot snapshot(known_, type, now, what_if);
    if (snapshot.candidates().members().empty())
      return error(ErrorCode::refused, "there is nothing to plan: " + snapshot.candidates().why_nobody(0));
    Kept kept = begin(request, snapshot, choice, now);
    const AllocationView view = kept.plan.view;
    if (is_trial || choice.follows()) {
      const Target target =
          is_trial ? Target{} : targets_.with(snapshot, known_.leader_for(type, choice).value(), {});
      kept.leader_homes = target.homes;
      done(finish(std::move(kept), answer_of(target, snapshot, view)));
      return true;
    }
    asks_.ask(
        choice, view, now,
        [this, kept = std::move(kept), done](const AllocationView&, AllocationAnswer answer, Now) mutable {
          done(finish(std::move(kept), std::move(answer)));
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
    return error(ErrorCode::invalid_argument,
                 "a plan lets " + std::to_string(joining_max) + " hosts join at most: give fewer");
  }
  WhatIf what_if{request.joining};
  for (const std::string& host : request.leaving) {
    SHOAL_TRY(member, known_.find_host(host));
    what_if.leaving.push_back(member);
  }
  return what_if;
}

Plans::Kept Plans::begin(const PlanRequest& request, const TypeSnapshot& snapshot, Choice choice, Now now) {
  Kept kept;
  kept.type = snapshot.number();
  kept.members = snapshot.candidates().uids();
  kept.living = known_.living();
  kept.is_used = request.mode == PlanRequest::Mode::use;
  for (std::size_t shard = 0; shard < snapshot.shards().size(); ++shard) {
    kept.owners.push_back(snapshot.type().homes[shard].owner.member);
    kept.owner_names.push_back(snapshot.candidates().name_of(kept.owners.back()));
    kept.holds.push_back(snapshot.shards()[shard].hold);
  }
  // Its report would end the plan at once, although the members stay the same.
  const std::vector<Uid>& active = known_.member_list.active();
  const auto silent = std::ranges::find_if(active, [this](Uid uid) { return !known_.reports.contains(uid); });
  if (request.mode == PlanRequest::Mode::trial) {
    kept.why_only_shown =
        "was made with a file: load that module on the hosts, and plan with the strategy's name";
  } else if (request.joining > 0 || !request.leaving.empty()) {
    kept.why_only_shown = "supposes other members: let them join or leave, and plan again";
  } else if (!kept.is_used && silent != active.end()) {
    kept.why_only_shown = "lacks " + known_.member_list.name_of(*silent) +
                          ", which has not said yet what it can run: plan again";
  } else {
    kept.revision = targets_.revision(snapshot);
  }
  Plan& plan = kept.plan;
  plan.number = known_.table.version().epoch * numbers_an_epoch + ++count_ % numbers_an_epoch;
  plan.choice = std::move(choice);
  plan.view = targets_.view(snapshot);
  plan.may_apply = kept.why_only_shown.empty();
  add_notes(plan, snapshot, now);
  if (request.mode == PlanRequest::Mode::trial) return kept;
  if (const std::vector<std::string> lacking = known_.lacking(plan.choice); !lacking.empty()) {
    plan.notes.push_back("strategy " + plan.choice.strategy +
                         " is missing on hosts that may become coordinator: load its module on " +
                         listed(lacking));
  }
  return kept;
}

void Plans::add_notes(Plan& plan, const TypeSnapshot& snapshot, Now now) const {
  for (const auto& [hold, what] : {std::pair{Hold::pinned, "pinned"},
                                   {Hold::away, "at a host that is not up and reachable"},
                                   {Hold::placed, "moved by hand a short time ago"},
                                   {Hold::moving, "not open yet"},
                                   {Hold::resting, "resting after a move for balance"},
                                   {Hold::restricted, "in a state version that not all hosts read"}}) {
    const auto count = std::ranges::count(snapshot.shards(), hold, &TypeSnapshot::Shard::hold);
    if (count == 0) continue;
    plan.notes.push_back(std::to_string(count) + (count == 1 ? " shard is fixed: " : " shards are fixed: ") +
                         what);
  }
  for (const TypeNumber follower : known_.followers_of(snapshot.number())) {
    plan.notes.push_back("the shards of " + known_.table.find(follower)->spec.name +
                         " move with these, and are part of their work");
  }
  const Throttle throttle(known_, now);
  if (const std::string& brake = throttle.brake(snapshot.number()); !brake.empty())
    plan.notes.push_back("the moves would wait: " + brake);
}

// Sums the answer up, and keeps the plan.
Result<Plan> Plans::finish(Kept kept, AllocationAnswer answer) {
  Plan& plan = kept.plan;
  if (!answer.ok()) {
    const bool is_input = answer.fault == AllocationFault::settings;
    return error(is_input ? ErrorCode::invalid_argument : ErrorCode::refused,
                 "strategy " + plan.choice.strategy +
                     (is_input ? " refuses its settings: " : " has failed: ") + answer.failure);
  }
  kept.target = target_of(kept.members, std::move(answer));
  plan.hosts.clear();
  plan.moves.clear();
  std::map<Uid, std::size_t> rows;
  for (const AllocationView::Member& member : plan.view.members) {
    rows[kept.members[plan.hosts.size()]] = plan.hosts.size();
    plan.hosts.push_back({member.name, member.lanes, member.other_work_us});
  }
  for (std::uint32_t shard = 0; shard < kept.owners.size(); ++shard) {
    const Uid from = kept.owners[shard];
    if (from != Uid{} && rows.emplace(from, plan.hosts.size()).second)
      plan.hosts.push_back({kept.owner_names[shard], 0});
    if (kept.target.homes[shard] == Uid{}) kept.target.homes[shard] = from;
    const Uid to = kept.target.homes[shard];
    for (const auto& [member, share] : {std::pair{from, &Plan::Host::before}, {to, &Plan::Host::after}}) {
      if (member == Uid{}) continue;
      Plan::Share& sum = plan.hosts[rows[member]].*share;
      ++sum.shards;
      sum.work_us += plan.view.shards[shard].work_us;
    }
    if (to == from) continue;
    const DesiredMove desired{to, kept.holds[shard] == Hold::pinned ? Cause::pinned : Cause::balance};
    plan.moves.push_back(
        {shard, kept.owner_names[shard], plan.hosts[rows[to]].name, desired.reason(kept.target, shard)});
  }
  std::erase_if(kept_, [&](const Kept& other) { return other.plan.number == plan.number; });
  if (kept_.size() == kept_max) kept_.pop_front();
  return kept_.emplace_back(std::move(kept)).plan;
}

Result<const Plans::Kept*> Plans::find(std::uint64_t number) const {
  const auto found = std::ranges::find(kept_, number, [](const Kept& kept) { return kept.plan.number; });
  if (found != kept_.end()) return &*found;
  std::vector<std::string> numbers;
  for (const Kept& kept : kept_) numbers.push_back(std::to_string(kept.plan.number));
  return error(ErrorCode::not_found, "the coordinator does not have plan " + std::to_string(number) +
                                         ": plan again; its plans: " + listed(numbers));
}

Result<Plan> Plans::complete(const TrialRequest& request) {
  SHOAL_TRY(kept, find(request.plan));
  if (kept->plan.may_apply) {
    return error(ErrorCode::refused, "plan " + std::to_string(request.plan) +
                                         " has its strategy's answer: ask for a trial first");
  }
  return finish(*kept, checked(kept->plan.view, request.answer));
}

// A shard that the plan leaves alone stays where it is now, also if it has moved since. A plan that is used
// at once holds although the former strategy has moved shards meanwhile: else that one could not be stopped.
Result<Plans::Applicable> Plans::to_apply(std::uint64_t number, Now now) {
  SHOAL_TRY(kept, find(number));
  const auto refuse = [&](const std::string& why) {
    return error(ErrorCode::refused, "plan " + std::to_string(number) + " " + why);
  };
  if (!kept->plan.may_apply) return refuse(kept->why_only_shown);
  SHOAL_TRYV(known_.find_type(kept->plan.view.type));
  const TypeSnapshot snapshot(known_, kept->type, now);
  if (kept->living != known_.living() || kept->members != snapshot.candidates().uids())
    return refuse("no longer holds, since the members have changed: plan again");
  if (kept->revision != targets_.revision(snapshot))
    return refuse("no longer holds, since members, pins or settings have changed: plan again");
  SHOAL_TRYV(known_.check(kept->type, kept->plan.choice));
  const Choice& choice = kept->plan.choice;
  if (choice.follows() && !kept->is_used &&
      kept->leader_homes != targets_.with(snapshot, known_.leader_for(kept->type, choice).value(), {}).homes)
    return refuse("no longer holds, since shards of the other type have moved: plan again");
  Applicable applicable{kept->type, kept->plan, {}};
  applicable.target.homes.resize(kept->owners.size());
  applicable.target.reasons = kept->target.reasons;
  for (const Plan::Move& move : kept->plan.moves) {
    const Uid owner = snapshot.type().homes[move.shard].owner.member;
    const Uid to = applicable.target.homes[move.shard] = kept->target.homes[move.shard];
    if (!kept->is_used && owner != to &&
        (owner != kept->owners[move.shard] || snapshot.shards()[move.shard].hold == Hold::placed))
      return refuse("no longer holds, since shard " + std::to_string(move.shard) + " has moved: plan again");
  }
  return applicable;
}

}  // namespace shoal::sharding
