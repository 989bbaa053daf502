#pragma once
// This file declares the HTTP endpoints for shard allocation strategies and their plans (proposed moves). The
// cluster's shard coordinator serves all of these endpoints.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/request.hpp"
#include "host/management/api/endpoint.hpp"

namespace shoal::management {

// This specialization writes a strategy's settings as a JSON object.
template <>
struct Container<std::vector<sharding::Setting>> {
  static constexpr Value::Kind kind = Value::Kind::map;
  static void list(std::vector<sharding::Setting>& from, std::vector<Element>& to) {
    for (const sharding::Setting& setting : from) to.push_back({setting.key, value_of(setting.value)});
  }
  static Value add(std::vector<sharding::Setting>& to, std::string_view key) {
    return value_of(to.emplace_back(sharding::Setting{std::string(key), {}}).value);
  }
};

inline void add_choice(Fields& fields, sharding::Choice& choice) {
  fields.add("strategy", choice.strategy, "The strategy's name.");
  fields.add("settings", choice.settings, "The strategy's settings.").json();
}

inline void describe(Fields& fields, sharding::Strategies::Strategy& strategy) {
  fields.add("name", strategy.name, "The strategy's name.");
  fields.add("version", strategy.version, "Its version. Null for the built-in strategy.").null_if_empty();
  fields.add("hosts", strategy.hosts, "The members that have loaded this version.");
}

inline void describe(Fields& fields, sharding::Strategies::Failure& failure) {
  fields.add("fault", failure.fault, "The kind of failure.").one_of(allocation_fault_names).null_if_empty();
  fields.add("text", failure.text, "The error message.");
  fields.add("count", failure.count, "The number of consecutive failures.");
  fields.add("retry_at_ms", failure.retry_at_ms, "When the strategy is retried.").null_if_empty();
}

inline void describe(Fields& fields, sharding::Strategies::Files& files) {
  add_choice(fields, files.choice);
  fields.add("hosts", files.hosts, "The members with this configuration.");
}

// indexed by sharding::Setter
inline constexpr std::array<std::string_view, 3> setter_names{"", "files", "command"};

inline void describe(Fields& fields, sharding::Strategies::Type& type) {
  fields.name("TypeStrategy", "How the shards of a type are allocated. Times are in Unix time.");
  fields.add("name", type.name, "The entity type.");
  add_choice(fields, type.policy.choice);
  fields.add("set_by", type.policy.set_by, "What chose the strategy.").one_of(setter_names).null_if_empty();
  fields.add("set_at_ms", type.policy.set_at_ms, "When it was chosen.").null_if_empty();
  fields.add("paused_until_ms", type.policy.paused_until_ms, "When rebalancing resumes.").null_if_empty();
  fields.add("pins", type.pins, "The number of pinned shards.");
  fields.add("moves_left", type.moves_left, "The moves needed to reach the target, including running ones.");
  fields.add("waits_for", type.waits_for, "Why rebalancing is blocked.").null_if_empty();
  fields.add("failure", type.failure, "Why the strategy's last result was discarded.");
  fields.add("lacking", type.lacking, "The members that may become coordinator but lack the strategy.");
  fields.add("files", type.files, "The members' configurations, if they differ.");
  fields.add("files_refused", type.files_refused, "Why the configured strategy was rejected.")
      .null_if_empty();
}

inline void describe(Fields& fields, sharding::Strategies& all) {
  fields.name("Strategies", "The available strategies, and the one that each type uses.");
  fields.add("coordinator", all.coordinator, "The coordinator's name.");
  fields.add("strategies", all.strategies, "One entry for each version, the built-in strategy first.");
  fields.add("types", all.types, "The allocation of each type.");
}

struct ResumeRebalancing {
  std::string type;
};

inline void describe(Fields& fields, ResumeRebalancing& request) {
  fields.add("type", request.type, "The entity type. By default, all types.").optional();
}

struct PauseRebalancing : ResumeRebalancing {
  std::uint64_t for_ms = 0;
};

inline void describe(Fields& fields, PauseRebalancing& request) {
  describe(fields, static_cast<ResumeRebalancing&>(request));
  fields.add("for_ms", request.for_ms, "The duration of the pause.").range(1, sharding::pause_for_ms_max);
}

struct NewPlan : sharding::PlanRequest {
  bool is_dry_run() const { return mode != Mode::use; }
};

inline void describe(Fields& fields, NewPlan& request) {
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

struct PlanPath {
  std::uint64_t number = 0;
};

inline void describe(Fields& fields, PlanPath& path) {
  fields.add("number", path.number, "The plan's number.").identifies("plan");
}

struct AnswerPlan : PlanPath {
  std::vector<std::uint32_t> homes;
};

inline void describe(Fields& fields, AnswerPlan& request) {
  describe(fields, static_cast<PlanPath&>(request));
  fields.add("homes", request.homes, "For each shard, the index of a member of the plan's view.");
}

struct Plan {
  // Once the moves' reasons reach this total size, the remaining moves are listed without a reason, so that
  // even the largest plan can be forwarded between members.
  static constexpr std::size_t reasons_bytes_max = 1024 * 1024;

  struct Move : sharding::Plan::Move {
    std::uint64_t work_us = 0;
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;
  };

  std::uint64_t number = 0;
  std::string type;
  sharding::Choice choice;
  std::vector<sharding::Plan::Host> hosts;
  std::vector<Move> moves;
  std::vector<std::string> notes;
  bool may_apply = false;
  bool is_applied = false;
  std::optional<std::string> view;
};

inline void describe(Fields& fields, sharding::Plan::Share& share) {
  fields.name("Share", "A host's part of one type.");
  fields.add("shards", share.shards, "The number of shards.");
  fields.add("work_us", share.work_us, "Their load, in microseconds of lane time per second.");
}

inline void describe(Fields& fields, sharding::Plan::Host& host) {
  fields.add("name", host.name, "The host's name.");
  fields.add("lanes", host.lanes, "Its lanes. 0 if the host is not in the view.");
  fields.add("other_work_us", host.other_work_us, "The load of other types.");
  fields.add("before", host.before, "Its shards now.");
  fields.add("after", host.after, "Its shards after the moves.");
}

template <class Shard>
void add_shard_load(Fields& fields, Shard& shard) {
  fields.add("work_us", shard.work_us, "The shard's load, in microseconds of lane time per second.");
  fields.add("memory_bytes", shard.memory_bytes, "The memory that the shard uses.");
  fields.add("log_bytes", shard.log_bytes, "The log that a new home has to replay.");
}

inline void describe(Fields& fields, Plan::Move& move) {
  fields.add("shard", move.shard, "The shard's number.");
  fields.add("from", move.from, "Its current home.").null_if_empty();
  fields.add("to", move.to, "Its new home.").null_if_empty();
  fields.add("reason", move.reason, "The strategy's reason. Null after 1 MiB of reasons.").null_if_empty();
  add_shard_load(fields, move);
}

inline void describe(Fields& fields, Plan& plan) {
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

namespace endpoints {

inline constexpr Endpoint<Nothing, sharding::Strategies> list_strategies{{
    .method = Method::get,
    .path = "/v1/strategies",
    .id = "strategies",
    .summary = "List the strategies, and the one that each type uses",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<PauseRebalancing, sharding::Strategies> pause_rebalancing{{
    .method = Method::post,
    .path = "/v1/strategies/pause",
    .id = "pauseStrategies",
    .summary = "Pause rebalancing for a limited time",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
    .errors = {404},
}};

inline constexpr Endpoint<ResumeRebalancing, sharding::Strategies> resume_rebalancing{{
    .method = Method::post,
    .path = "/v1/strategies/resume",
    .id = "resumeStrategies",
    .summary = "Resume rebalancing",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
    .errors = {404},
}};

inline constexpr Endpoint<NewPlan, Plan> make_plan{{
    .method = Method::post,
    .path = "/v1/plans",
    .id = "plan",
    .summary = "Plan the moves of a strategy, and optionally apply them",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
    .errors = {404},
}};

inline constexpr Endpoint<PlanPath, Plan> apply_plan{{
    .method = Method::post,
    .path = "/v1/plans/{number}/apply",
    .id = "applyPlan",
    .summary = "Adopt a plan's strategy and start its moves",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<AnswerPlan, Plan> answer_plan{{
    .method = Method::post,
    .path = "/v1/plans/{number}/answer",
    .id = "answerPlan",
    .summary = "Evaluate the caller's own allocation for a trial plan",
    .access = Access::read,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
}};

}  // namespace endpoints
}  // namespace shoal::management
