// The handlers for allocation strategies and their plans.

#include "host/management/api/strategies.hpp"

#include <algorithm>

#include "host/management/api/json_text.hpp"
#include "host/management/routes/coordinator_call.hpp"
#include "host/management/routes/routes.hpp"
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

void request_plan(HostApi& host, sharding::Request request, const Responder<Plan>& respond) {
  call_coordinator<sharding::Plan>(host, std::move(request), respond, plan_reply);
}

}  // namespace

void add_strategy_routes(Router& router, HostApi& host) {
  using sharding::Strategies;
  using List = Responder<Strategies>;
  router.add(endpoints::list_strategies, [&host](Nothing, const List& respond) {
    call_coordinator<Strategies>(host, sharding::ListRequest{}, respond);
  });
  router.add(endpoints::pause_rebalancing, [&host](const PauseRebalancing& request, const List& respond) {
    call_coordinator<Strategies>(host, sharding::PauseRequest{request.type, request.for_ms}, respond);
  });
  router.add(endpoints::resume_rebalancing, [&host](const ResumeRebalancing& request, const List& respond) {
    call_coordinator<Strategies>(host, sharding::PauseRequest{request.type}, respond);
  });
  router.add(endpoints::make_plan, [&host](const NewPlan& request, const Responder<Plan>& respond) {
    request_plan(host, normalized(request), respond);
  });
  router.add(endpoints::apply_plan, [&host](const PlanPath& plan, const Responder<Plan>& respond) {
    request_plan(host, sharding::ApplyRequest{plan.number}, respond);
  });
  router.add(endpoints::answer_plan, [&host](const AnswerPlan& request, const Responder<Plan>& respond) {
    if (request.homes.size() > allocation_shards_max) {
      return respond.fail(error(ErrorCode::invalid_argument, "\"homes\" must have at most {} elements",
                                allocation_shards_max));
    }
    request_plan(host, sharding::TrialRequest{request.number, {request.homes}}, respond);
  });
}

}  // namespace shoal::management
