// The handlers for allocation strategies and their plans.

#include "host/api/strategies.hpp"

#include <algorithm>
#include <map>

#include "host/api/json_text.hpp"
#include "host/features/cluster_admin/routes/cluster_routes.hpp"
#include "host/http/coordinator_call.hpp"
#include "shoal/allocation_json.hpp"

namespace shoal::management {
namespace {

Plan plan_reply(const sharding::Plan& plan) {
  Plan reply{plan.number,
             plan.view.type,
             plan.choice,
             plan.hosts,
             {},
             plan.notes,
             plan.may_apply,
             plan.is_applied,
             plan.is_applied ? "" : canonical_json(view_to_json(plan.view))};
  std::size_t reasons_bytes = 0;
  for (const sharding::Plan::Move& move : plan.moves) {
    const AllocationView::Shard& load = plan.view.shards.at(move.shard);
    reply.moves.push_back({move, load.work_us, load.memory_bytes, load.log_bytes});
    reasons_bytes += move.reason.size();
    if (reasons_bytes > Plan::reasons_bytes_max) reply.moves.back().reason.clear();
  }
  return reply;
}

// The coordinator compares settings as text.
sharding::PlanRequest normalized(sharding::PlanRequest request) {
  for (sharding::Setting& setting : request.settings) setting.value = canonical_json(setting.value);
  std::ranges::sort(request.settings);
  return request;
}

void request_plan(const RouteTable& routes, sharding::Request request, const Responder<Plan>& respond) {
  call_coordinator<sharding::Plan>(routes.shards(), std::move(request), respond, plan_reply);
}

// Puts the strategy of an approved plan into the application, and waits until the coordinator has adopted it.
// If that wait fails, the revision is still committed, and the next coordinator adopts it.
void use_strategy_of(CoordinatorApi& coordinator, sharding::Plan plan, const Callback<sharding::Plan>& done) {
  std::map<std::string, std::string> settings;
  for (const auto& [key, value] : plan.choice.settings) settings.emplace(key, value);
  plan.is_applied = true;
  coordinator.use_strategy(plan.view.type, plan.choice.strategy, std::move(settings),
                           [&coordinator, plan, done](const Result<void>& used) {
                             if (!used) return done(used.error());
                             coordinator.request(
                                 sharding::AwaitRequest{plan.number},
                                 [plan, done](const Result<sharding::Reply>&) { done(plan); });
                           });
}

// The coordinator validates the plan before anything changes.
void apply_plan(const RouteTable& routes, sharding::Request request, const Responder<Plan>& respond) {
  CoordinatorApi& coordinator = *routes.shards().coordinator();
  const Callback<sharding::Plan> done = respond.with<sharding::Plan>(plan_reply);
  coordinator.request(std::move(request), [&coordinator, done](Result<sharding::Reply> reply) {
    if (!reply) return done(reply.error());
    auto& plan = std::get<sharding::Plan>(reply.value());
    plan.is_applied ? done(std::move(plan)) : use_strategy_of(coordinator, std::move(plan), done);
  });
}

}  // namespace

void add_strategy_routes(RouteTable& routes) {
  routes.begin_section(Section::strategies);
  using sharding::Strategies;
  using List = Responder<Strategies>;
  routes.add(endpoints::list_strategies, [&routes](Nothing, const List& respond) {
    call_coordinator<Strategies>(routes.shards(), sharding::ListRequest{}, respond);
  });
  routes.add(endpoints::pause_rebalancing, [&routes](const PauseRebalancing& request, const List& respond) {
    call_coordinator<Strategies>(routes.shards(), sharding::PauseRequest{request.type, request.for_ms},
                                 respond);
  });
  routes.add(endpoints::resume_rebalancing, [&routes](const ResumeRebalancing& request, const List& respond) {
    call_coordinator<Strategies>(routes.shards(), sharding::PauseRequest{request.type}, respond);
  });
  routes.add(endpoints::make_plan, [&routes](const NewPlan& request, const Responder<Plan>& respond) {
    if (request.is_dry_run()) return request_plan(routes, normalized(request), respond);
    apply_plan(routes, normalized(request), respond);
  });
  routes.add(endpoints::apply_plan, [&routes](const PlanPath& plan, const Responder<Plan>& respond) {
    apply_plan(routes, sharding::ApplyRequest{plan.number}, respond);
  });
  routes.add(endpoints::answer_plan, [&routes](const AnswerPlan& request, const Responder<Plan>& respond) {
    if (request.homes.size() > allocation_shards_max) {
      return respond.fail(error(ErrorCode::invalid_argument, "\"homes\" must have at most {} elements",
                                allocation_shards_max));
    }
    request_plan(routes, sharding::TrialRequest{request.number, {request.homes}}, respond);
  });
}

}  // namespace shoal::management
