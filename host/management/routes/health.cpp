// The handlers for probes, status, metrics and the OpenAPI document.

#include "host/management/api/health.hpp"

#include "host/management/http/openapi.hpp"
#include "host/management/routes/metrics.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {
namespace {

// The reasons name hosts, topics and files.
bool may_see_reasons(const Router& router, const Request& request) {
  return !router.options().tokens || (request.caller && request.caller->has({Right::monitor}));
}

// Adds a probe that ignores the problems below `threshold`.
void add_probe(Router& router, HostApi& host, const Endpoint<Probe, std::string>& endpoint,
               Severity threshold) {
  router.add_plain(endpoint, [&router, &host, threshold](Probe probe, const RouteCall& call) -> Handling {
    const bool is_for_balancer = router.options().is_ingress && threshold == Severity::starting;
    std::string lines;
    std::string failures;
    for (const Check& check : host.health()) {
      if (check.fails(threshold) && !(is_for_balancer && check.spares_ingress)) {
        lines += fmt::format("[-]{} failed: {}\n", check.name, check.reason);
        failures += fmt::format("{}{}: {}", failures.empty() ? "" : "; ", check.name, check.reason);
      } else {
        lines += fmt::format("[+]{} ok\n", check.name);
      }
    }
    lines += fmt::format("{} check {}\n", call.context.operation->id, failures.empty() ? "passed" : "failed");
    if (!may_see_reasons(router, call.request)) {
      return failures.empty()
                 ? answer(text_response(200, "ok"))
                 : call.refuse(error(ErrorCode::unavailable, "a check has failed: see /healthz"));
    }
    if (failures.empty()) return answer(text_response(200, probe.is_verbose ? lines : "ok"));
    if (probe.is_verbose) return answer(text_response(503, lines));
    return call.refuse(error(ErrorCode::unavailable, failures));
  });
}

}  // namespace

void add_health_routes(Router& router, HostApi& host) {
  add_probe(router, host, endpoints::livez, Severity::fatal);
  add_probe(router, host, endpoints::readyz, Severity::starting);
  add_probe(router, host, endpoints::healthz, Severity::unhealthy);
  router.add(endpoints::show_status, [&host](Nothing) { return host.status(); });
  router.add_plain(endpoints::show_metrics, [&host](Nothing, const RouteCall& call) {
    return answer({200, std::string(call.context.operation->content_type), {}, metrics_page(host.status())});
  });
  router.add_plain(endpoints::show_openapi, [&router](Nothing, const RouteCall&) {
    return answer(json_response(200, openapi_document(router.routes())));
  });
}

}  // namespace shoal::management
