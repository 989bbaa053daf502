#pragma once
// This file declares the HTTP endpoints for shard allocation strategies and their plans (proposed moves). The
// cluster's shard coordinator serves all of these endpoints.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/request.hpp"
#include "host/api/endpoint.hpp"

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

void add_choice(Fields& fields, sharding::Choice& choice);

void describe(Fields& fields, sharding::Strategies::Strategy& strategy);

void describe(Fields& fields, sharding::Strategies::Failure& failure);

void describe(Fields& fields, sharding::Strategies::Type& type);

void describe(Fields& fields, sharding::Strategies& all);

struct ResumeRebalancing {
  std::string type;
};

void describe(Fields& fields, ResumeRebalancing& request);

struct PauseRebalancing : ResumeRebalancing {
  std::uint64_t for_ms = 0;
};

void describe(Fields& fields, PauseRebalancing& request);

struct NewPlan : sharding::PlanRequest {
  bool is_dry_run() const { return mode != Mode::use; }
};

void describe(Fields& fields, NewPlan& request);

struct PlanPath {
  std::uint64_t number = 0;
};

void describe(Fields& fields, PlanPath& path);

struct AnswerPlan : PlanPath {
  std::vector<std::uint32_t> homes;
};

void describe(Fields& fields, AnswerPlan& request);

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

void describe(Fields& fields, sharding::Plan::Share& share);

void describe(Fields& fields, sharding::Plan::Host& host);

template <class Shard>
void add_shard_load(Fields& fields, Shard& shard) {
  fields.add("work_us", shard.work_us, "The shard's load, in microseconds of lane time per second.");
  fields.add("memory_bytes", shard.memory_bytes, "The memory that the shard uses.");
  fields.add("log_bytes", shard.log_bytes, "The log that a new home has to replay.");
}

void describe(Fields& fields, Plan::Move& move);

void describe(Fields& fields, Plan& plan);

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
    .right = Right::operate,
    .served_by = ServedBy::coordinator,
    .errors = {404},
}};

inline constexpr Endpoint<ResumeRebalancing, sharding::Strategies> resume_rebalancing{{
    .method = Method::post,
    .path = "/v1/strategies/resume",
    .id = "resumeStrategies",
    .summary = "Resume rebalancing",
    .access = Access::change,
    .right = Right::operate,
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
