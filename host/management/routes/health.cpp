// The handlers for probes, status, metrics and the OpenAPI document.

#include "host/management/api/health.hpp"

#include "host/management/http/openapi.hpp"
#include "host/management/routes/metrics.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {
namespace {

Handling readiness(const std::vector<Check>& checks, Probe probe, const RouteCall& call) {
  std::string lines;
  std::string failures;
  for (const Check& check : checks) {
    lines += check.ok ? fmt::format("[+]{} ok\n", check.name)
                      : fmt::format("[-]{} failed: {}\n", check.name, check.reason);
    if (!check.ok)
      failures += fmt::format("{}{}: {}", failures.empty() ? "" : "; ", check.name, check.reason);
  }
  if (failures.empty())
    return answer(text_response(200, probe.is_verbose ? lines + "readyz check passed\n" : "ok"));
  if (probe.is_verbose) return answer(text_response(503, lines + "readyz check failed\n"));
  return call.refuse(error(ErrorCode::unavailable, failures));
}

}  // namespace

void add_health_routes(Router& router, HostApi& host) {
  router.add_plain(endpoints::livez, [](Probe probe, const RouteCall&) {
    return answer(text_response(200, probe.is_verbose ? "[+]management ok\nlivez check passed\n" : "ok"));
  });
  router.add_plain(endpoints::readyz, [&host](Probe probe, const RouteCall& call) {
    return readiness(host.readiness(), probe, call);
  });
  router.add(endpoints::show_status, [&host](Nothing) { return host.status(); });
  router.add_plain(endpoints::show_metrics, [&host](Nothing, const RouteCall& call) {
    return answer({200, std::string(call.context.operation->content_type), {}, metrics_page(host.status())});
  });
  router.add_plain(endpoints::show_openapi, [&router](Nothing, const RouteCall&) {
    return answer(json_response(200, openapi_document(router.routes())));
  });
}

}  // namespace shoal::management
