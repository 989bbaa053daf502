#include "host/api/strategies.hpp"

namespace shoal::management {

void add_choice(Fields& fields, sharding::Choice& choice) {
  fields.add("strategy", choice.strategy, "The strategy's name.");
  fields.add("settings", choice.settings, "The strategy's settings.").json();
}

void describe(Fields& fields, sharding::Strategies::Strategy& strategy) {
  fields.add("name", strategy.name, "The strategy's name.");
  fields.add("version", strategy.version, "Its version. Null for the built-in strategy.").null_if_empty();
  fields.add("hosts", strategy.hosts, "The members that have loaded this version.");
}

void describe(Fields& fields, sharding::Strategies::Failure& failure) {
  fields.add("fault", failure.fault, "The kind of failure.").one_of(allocation_fault_names).null_if_empty();
  fields.add("text", failure.text, "The error message.");
  fields.add("count", failure.count, "The number of consecutive failures.");
  fields.add("retry_at_ms", failure.retry_at_ms, "When the strategy is retried.").null_if_empty();
}

void describe(Fields& fields, sharding::Strategies::Type& type) {
  fields.name("TypeStrategy", "How the shards of a type are allocated. Times are in Unix time.");
  fields.add("name", type.name, "The entity type.");
  add_choice(fields, type.policy.choice);
  fields.add("set_at_ms", type.policy.set_at_ms, "When it was chosen.").null_if_empty();
  fields.add("paused_until_ms", type.policy.paused_until_ms, "When rebalancing resumes.").null_if_empty();
  fields.add("pins", type.pins, "The number of pinned shards.");
  fields.add("moves_left", type.moves_left, "The moves needed to reach the target, including running ones.");
  fields.add("waits_for", type.waits_for, "Why rebalancing is blocked.").null_if_empty();
  fields.add("failure", type.failure, "Why the strategy's last result was discarded.");
  fields.add("lacking", type.lacking, "The members that may become coordinator but lack the strategy.");
}

void describe(Fields& fields, sharding::Strategies& all) {
  fields.name("Strategies", "The available strategies, and the one that each type uses.");
  fields.add("coordinator", all.coordinator, "The coordinator's name.");
  fields.add("strategies", all.strategies, "One entry for each version, the built-in strategy first.");
  fields.add("types", all.types, "The allocation of each type.");
}

void describe(Fields& fields, ResumeRebalancing& request) {
  fields.add("type", request.type, "The entity type. By default, all types.").optional();
}

void describe(Fields& fields, PauseRebalancing& request) {
  describe(fields, static_cast<ResumeRebalancing&>(request));
  fields.add("for_ms", request.for_ms, "The duration of the pause.").range(1, sharding::pause_for_ms_max);
}

void describe(Fields& fields, NewPlan& request) {
  fields.add("type", request.type, "The entity type.");
  fields
      .add("mode", request.mode,
           "`show` changes nothing. `use` also applies the plan. `trial` runs no strategy: the caller "
           "computes the allocation from the plan's view.")
      .one_of({"show", "use", "trial"})
      .optional();
  fields.add("strategy", request.strategy, "The strategy. By default, the type's current one.").optional();
  fields
      .add("settings", request.settings,
           "The strategy's settings. They are merged into the current ones if the strategy stays the same; "
           "null removes one.")
      .json()
      .optional();
  fields.add("join", request.joining, "Simulate this many additional hosts.").optional();
  fields.add("leave", request.leaving, "Simulate that these hosts have left.").optional();
}

void describe(Fields& fields, PlanPath& path) {
  fields.add("number", path.number, "The plan's number.").identifies("plan");
}

void describe(Fields& fields, AnswerPlan& request) {
  describe(fields, static_cast<PlanPath&>(request));
  fields.add("homes", request.homes, "For each shard, the index of a member of the plan's view.");
}

void describe(Fields& fields, sharding::Plan::Share& share) {
  fields.name("Share", "A host's part of one type.");
  fields.add("shards", share.shards, "The number of shards.");
  fields.add("work_us", share.work_us, "Their load, in microseconds of lane time per second.");
}

void describe(Fields& fields, sharding::Plan::Host& host) {
  fields.add("name", host.name, "The host's name.");
  fields.add("lanes", host.lanes, "Its lanes. 0 if the host is not in the view.");
  fields.add("other_work_us", host.other_work_us, "The load of other types.");
  fields.add("before", host.before, "Its shards now.");
  fields.add("after", host.after, "Its shards after the moves.");
}

void describe(Fields& fields, Plan::Move& move) {
  fields.add("shard", move.shard, "The shard's number.");
  fields.add("from", move.from, "Its current home.").null_if_empty();
  fields.add("to", move.to, "Its new home.").null_if_empty();
  fields.add("reason", move.reason, "The strategy's reason. Null after 1 MiB of reasons.").null_if_empty();
  add_shard_load(fields, move);
}

void describe(Fields& fields, Plan& plan) {
  fields.name("Plan", "The moves that a strategy proposes for a type.");
  fields.add("number", plan.number, "The plan's number.");
  fields.add("type", plan.type, "The entity type.");
  add_choice(fields, plan.choice);
  fields.add("hosts", plan.hosts, "The effect on each host.");
  fields.add("moves", plan.moves, "The moves.");
  fields.add("notes", plan.notes, "Remarks for the operator.");
  fields.add("may_apply", plan.may_apply, "The plan can be applied.");
  fields.add("applied", plan.is_applied, "The plan has been applied.");
  fields.add("view", plan.view, "The strategy's input, as in `shoal/allocation_json.hpp`. Null once applied.")
      .json(R"({"type": "object"})")
      .null_if_empty()
      .optional();
}

}  // namespace shoal::management
