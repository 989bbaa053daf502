#pragma once
// A CoordinatorApi for tests. It keeps what it was asked, and answers at once with a sample of the right
// kind.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "host/api/coordinator_api.hpp"

namespace shoal::management {

class FakeCoordinator : public CoordinatorApi {
 public:
  static constexpr std::uint64_t then_ms = 1'700'000'000'000;  // 2023-11-14T22:13:20Z

  FakeCoordinator() {
    using sharding::Cause;
    const sharding::Choice mine{"mine", {{"threshold", "2"}}};
    const AllocationView::Shard costly{0, false, 125'000, 1'572'864, 2'048};
    plan.number = 7;
    plan.choice = mine;
    plan.view = {"aircraft", {{"a", 2}, {"b", 2}}, {costly, costly, costly, {}}};
    plan.hosts = {{"a", 2, 0, {3, 375'000}, {2, 250'000}}, {"b", 2, 32'000, {0, 0}, {2, 125'000}}};
    plan.moves = {{2, "a", "b", "a had more"}, {3, "", "b", ""}};
    plan.notes = {"1 shard is pinned"};
    plan.may_apply = true;

    shard.type = "aircraft";
    shard.shard = 2;
    shard.home = "b";
    shard.former = "a";
    shard.since_ms = then_ms;
    shard.cause = Cause::balance;
    shard.reason = "a had more";
    shard.choice = mine;
    shard.cooldown_until_ms = then_ms + 600'000;
    shard.work_us = costly.work_us;
    shard.memory_bytes = costly.memory_bytes;
    shard.members = {{"a", ""}, {"c", "it lacks the role"}};
    shard.moves = {{"", "a", Cause::first, "", then_ms - 1'000, 0, then_ms - 960},
                   {"a", "b", Cause::follows, "crew is there", then_ms, then_ms + 12, 0}};

    strategies.coordinator = "a";
    strategies.strategies = {{"least-shards", "", {"a", "b"}}, {"mine", "1.0", {"a"}}};
    strategies.types.resize(2);
    sharding::Strategies::Type& type = strategies.types[0];
    type.name = "aircraft";
    type.policy = {mine, then_ms, then_ms + 3'600'000};
    type.pins = 3;
    type.moves_left = 2;
    type.waits_for = "b is joining";
    type.failure = {AllocationFault::timeout, "it hangs", 2, then_ms + 60'000};
    type.lacking = {"b"};
    strategies.types[1].name = "crew";
  }

  Result<std::optional<MemberName>> other_coordinator() override { return other; }
  Result<std::uint32_t> shard_of(const std::string&, const std::string& id) override {
    mapped_id = id;
    return shard.shard;
  }
  void request(sharding::Request request, Callback<sharding::Reply> done) override {
    asked.push_back(std::move(request));
    const auto* wanted = std::get_if<sharding::PlanRequest>(&asked.back());
    const bool is_trial = wanted != nullptr && wanted->mode == sharding::PlanRequest::Mode::trial;
    if (!result && !is_trial) return done(result.error());
    done(std::visit([&](const auto& kind) { return sharding::Reply(reply_to(kind)); }, asked.back()));
  }
  void use_strategy(std::string type, std::string name, std::map<std::string, std::string> settings,
                    Callback<void> done) override {
    used.emplace_back(std::move(type), std::move(name), std::move(settings));
    done(use_result);
  }

  template <class Kind>
  const Kind& last() const {
    return std::get<Kind>(asked.at(asked.size() - 1));
  }

  sharding::Plan plan;
  sharding::Pins pins{"aircraft", {{1, "b"}, {2, "a"}, {17, "b"}}};
  sharding::Explanation shard;
  sharding::Strategies strategies;
  Result<std::optional<MemberName>> other = std::optional<MemberName>();
  Result<void> result = success();  // of all but the view of a trial
  bool has_strategy = true;         // the plan's strategy is in effect already
  Result<void> use_result = success();

  std::vector<std::tuple<std::string, std::string, std::map<std::string, std::string>>> used;
  std::vector<sharding::Request> asked;
  std::string mapped_id;

 private:
  sharding::Plan applied() const {
    sharding::Plan made = plan;
    made.is_applied = has_strategy;
    return made;
  }
  sharding::Plan reply_to(const sharding::PlanRequest& request) const {
    return request.mode == sharding::PlanRequest::Mode::use ? applied() : plan;
  }
  sharding::Plan reply_to(const sharding::AwaitRequest&) const { return plan; }
  sharding::Plan reply_to(const sharding::TrialRequest&) const { return plan; }
  sharding::Plan reply_to(const sharding::ApplyRequest&) const { return applied(); }
  sharding::Explanation reply_to(const sharding::MoveRequest&) const { return shard; }
  sharding::Explanation reply_to(const sharding::ExplainRequest&) const { return shard; }
  sharding::Pins reply_to(const sharding::PinsRequest&) const { return pins; }
  sharding::Strategies reply_to(const sharding::PauseRequest&) const { return strategies; }
  sharding::Strategies reply_to(const sharding::ListRequest&) const { return strategies; }
  static sharding::Deployed reply_to(const sharding::DeployRequest&) { return {}; }
  static sharding::PausedSources reply_to(const sharding::SourcesRequest& request) {
    return {request.sources};
  }
};

}  // namespace shoal::management
