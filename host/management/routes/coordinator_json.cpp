#include "host/management/routes/coordinator_json.hpp"

#include <array>
#include <map>
#include <utility>

#include "host/management/api/json.hpp"
#include "host/management/api/json_text.hpp"
#include "shoal/allocation_json.hpp"

namespace shoal::management {
namespace {

Json time_or_null(std::uint64_t time_ms) { return time_ms == 0 ? Json(nullptr) : Json(time_ms); }

// Null for what only a later version knows.
template <class Names, class Kind>
Json name_or_null(const Names& names, Kind kind) {
  const auto index = static_cast<std::size_t>(kind);
  return index < std::size(names) ? text_or_null(names[index]) : Json(nullptr);
}

// A value may have come from another host. One that is no JSON is shown as a text.
Json settings_json(const sharding::Choice& choice) {
  Json settings = Json::object();
  for (const auto& [key, value] : choice.settings)
    settings[key] = check_json(value) ? Json::parse(value) : Json(value);
  return settings;
}

Json share_json(const sharding::Plan::Share& share) {
  return {{"shards", share.shards}, {"work_us", share.work_us}};
}

Json plan_host_json(const sharding::Plan::Host& host) {
  return {{"name", host.name},
          {"lanes", host.lanes},
          {"other_work_us", host.other_work_us},
          {"before", share_json(host.before)},
          {"after", share_json(host.after)}};
}

Json plan_moves_json(const sharding::Plan& plan) {
  Json moves = Json::array();
  std::size_t reasons_bytes = 0;
  for (const sharding::Plan::Move& move : plan.moves) {
    const AllocationView::Shard& cost = plan.view.shards.at(move.shard);
    reasons_bytes += move.reason.size();
    moves.push_back({{"shard", move.shard},
                     {"from", text_or_null(move.from)},
                     {"to", text_or_null(move.to)},
                     {"reason", reasons_bytes > plan_reasons_bytes_max ? Json() : text_or_null(move.reason)},
                     {"work_us", cost.work_us},
                     {"memory_bytes", cost.memory_bytes},
                     {"log_bytes", cost.log_bytes}});
  }
  return moves;
}

Json document_of(const sharding::Plan& plan) {
  return {{"number", plan.number},
          {"type", plan.view.type},
          {"strategy", plan.choice.strategy},
          {"settings", settings_json(plan.choice)},
          {"hosts", array_of(plan.hosts, plan_host_json)},
          {"moves", plan_moves_json(plan)},
          {"notes", plan.notes},
          {"may_apply", plan.may_apply},
          {"applied", plan.is_applied},
          {"view", plan.is_applied ? Json() : Json::parse(view_to_json(plan.view))}};
}

Json document_of(const sharding::Pins& pins) {
  std::map<std::string, std::vector<std::uint32_t>> shards;
  for (const sharding::Pin& pin : pins.pins) shards[pin.host].push_back(pin.shard);
  return {{"type", pins.type}, {"pins", shards}};
}

Json candidate_json(const sharding::Explanation::Member& member) {
  return {{"name", member.name}, {"why_not", text_or_null(member.why_not)}};
}

Json past_move_json(const sharding::Explanation::Move& move) {
  return {{"from", text_or_null(move.from)},
          {"to", text_or_null(move.to)},
          {"cause", name_or_null(sharding::cause_names, move.cause)},
          {"reason", text_or_null(move.reason)},
          {"decided_at_ms", time_or_null(move.decided_at_ms)},
          {"closed_at_ms", time_or_null(move.closed_at_ms)},
          {"opened_at_ms", time_or_null(move.opened_at_ms)}};
}

Json document_of(const sharding::Explanation& shard) {
  return {{"type", shard.type},
          {"shard", shard.shard},
          {"home", text_or_null(shard.home)},
          {"former", text_or_null(shard.former)},
          {"since_ms", time_or_null(shard.since_ms)},
          {"cause", name_or_null(sharding::cause_names, shard.cause)},
          {"reason", text_or_null(shard.reason)},
          {"strategy", shard.choice.strategy},
          {"settings", settings_json(shard.choice)},
          {"pin", text_or_null(shard.pin)},
          {"rests_until_ms", time_or_null(shard.cooldown_until_ms)},
          {"target", text_or_null(shard.target)},
          {"target_reason", text_or_null(shard.target_reason)},
          {"waits_for", text_or_null(shard.waits_for)},
          {"work_us", shard.work_us},
          {"memory_bytes", shard.memory_bytes},
          {"log_bytes", shard.log_bytes},
          {"members", array_of(shard.members, candidate_json)},
          {"moves", array_of(shard.moves, past_move_json)}};
}

Json strategy_json(const sharding::Strategies::Strategy& strategy) {
  return {{"name", strategy.name}, {"version", text_or_null(strategy.version)}, {"hosts", strategy.hosts}};
}

Json failure_json(const std::optional<sharding::Strategies::Failure>& failure) {
  if (!failure) return nullptr;
  return {{"fault", name_or_null(allocation_fault_names, failure->fault)},
          {"text", failure->text},
          {"count", failure->count},
          {"retry_at_ms", time_or_null(failure->retry_at_ms)}};
}

Json files_json(const sharding::Strategies::Files& files) {
  return {
      {"strategy", files.choice.strategy}, {"settings", settings_json(files.choice)}, {"hosts", files.hosts}};
}

Json policy_json(const sharding::Strategies::Type& type) {
  constexpr std::array setter_names{"", "files", "command"};  // by `sharding::Setter`
  return {{"name", type.name},
          {"strategy", type.policy.choice.strategy},
          {"settings", settings_json(type.policy.choice)},
          {"set_by", name_or_null(setter_names, type.policy.set_by)},
          {"set_at_ms", time_or_null(type.policy.set_at_ms)},
          {"paused_until_ms", time_or_null(type.policy.paused_until_ms)},
          {"pins", type.pins},
          {"moves_left", type.moves_left},
          {"waits_for", text_or_null(type.waits_for)},
          {"failure", failure_json(type.failure)},
          {"lacking", type.lacking},
          {"files", array_of(type.files, files_json)},
          {"files_refused", text_or_null(type.files_refused)}};
}

Json document_of(const sharding::Strategies& all) {
  return {{"coordinator", all.coordinator},
          {"strategies", array_of(all.strategies, strategy_json)},
          {"types", array_of(all.types, policy_json)}};
}

Json document_of(const sharding::Deployed& deployed) {
  return {{"module", deployed.version.module}, {"number", deployed.version.number}};
}

}  // namespace

std::string reply_json(const sharding::Reply& reply) {
  return line_of(std::visit([](const auto& value) { return document_of(value); }, reply));
}

}  // namespace shoal::management
