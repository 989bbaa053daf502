// The handlers for probes, status, metrics and the OpenAPI document.

#include "host/api/health.hpp"

#include "host/features/diagnostics/routes/diagnostics_routes.hpp"
#include "host/features/diagnostics/routes/metrics.hpp"
#include "host/http/openapi.hpp"
#include "host/http/token_file.hpp"

namespace shoal::management {
namespace {

// The reasons name hosts, topics and files.
bool may_see_reasons(const RouteCall& call) {
  return !call.port.needs_tokens || (call.request.caller && call.request.caller->has({Right::monitor}));
}

// Adds a probe that ignores the problems below `threshold`.
void add_probe(RouteTable& routes, const std::function<std::vector<Check>()>& checks,
               const Endpoint<Probe, std::string>& endpoint, Severity threshold) {
  routes.add_plain(endpoint, [checks, threshold](Probe probe, const RouteCall& call) -> Handling {
    const bool is_for_balancer = call.port.is_ingress && threshold == Severity::starting;
    std::string lines;
    std::string failures;
    for (const Check& check : checks()) {
      if (check.fails(threshold) && !(is_for_balancer && check.spares_ingress)) {
        lines += fmt::format("[-]{} failed: {}\n", check.name, check.reason);
        failures += fmt::format("{}{}: {}", failures.empty() ? "" : "; ", check.name, check.reason);
      } else {
        lines += fmt::format("[+]{} ok\n", check.name);
      }
    }
    lines += fmt::format("{} check {}\n", call.context.operation->id, failures.empty() ? "passed" : "failed");
    if (!may_see_reasons(call)) {
      return failures.empty()
                 ? answer(text_response(200, "ok"))
                 : call.refuse(error(ErrorCode::unavailable, "a check has failed: see 'shoal status'"));
    }
    if (failures.empty()) return answer(text_response(200, probe.is_verbose ? lines : "ok"));
    if (probe.is_verbose) return answer(text_response(503, lines));
    return call.refuse(error(ErrorCode::unavailable, failures));
  });
}

}  // namespace

void add_health_routes(RouteTable& routes, const std::function<std::vector<Check>()>& checks,
                       const std::function<Status()>& status) {
  routes.begin_section(Section::health);
  add_probe(routes, checks, endpoints::livez, Severity::fatal);
  add_probe(routes, checks, endpoints::readyz, Severity::starting);
  add_probe(routes, checks, endpoints::healthz, Severity::unhealthy);
  routes.add(endpoints::show_status, [status](Nothing) { return status(); });
  routes.add_plain(endpoints::show_metrics, [status](Nothing, const RouteCall& call) {
    return answer({200, std::string(call.context.operation->content_type), {}, metrics_page(status())});
  });
  routes.add_plain(endpoints::show_openapi, [&routes](Nothing, const RouteCall&) {
    return answer(json_response(200, openapi_document(routes.all())));
  });
}

}  // namespace shoal::management
