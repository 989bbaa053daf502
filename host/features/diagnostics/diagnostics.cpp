#include "host/features/diagnostics/diagnostics.hpp"

#include <functional>
#include <utility>

#include "host/features/diagnostics/activity_monitor.hpp"
#include "host/features/diagnostics/explainer.hpp"
#include "host/features/diagnostics/rejection_monitor.hpp"
#include "host/features/diagnostics/routes/diagnostics_routes.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

void add_probes(HostParts& host) {
  add_health_routes(host.routes, std::bind_front(&HostHealth::checks, &host.health),
                    std::bind_front(&HostHealth::status, &host.health));
}

void add_rejections(HostParts& host) {
  auto& rejections = host.features.make<RejectionMonitor>(
      RejectionMonitor::Options{host.config.get()->node.name, &host.types, &host.dead_letters});
  host.health.add_checks([&rejections](HostHealth::Checks& checks) {
    if (management::Check breakers = rejections.check_breakers(); !breakers.ok)
      checks.push_back(std::move(breakers));
  });
  host.health.add_warnings(std::bind_front(&RejectionMonitor::add_warnings, &rejections));
}

const LagMonitor& add_lag(HostParts& host) {
  auto& lag = host.features.make<LagMonitor>(
      LagMonitor::Options{&host.config, &host.lanes, &host.types, host.sources, &host.outputs});
  auto& explainer = host.features.make<Explainer>(
      Explainer::Options{&host.config, &host.lanes, &host.types, &host.shards, &lag});
  host.features.on_poll([&](Features::Clock::time_point) {
    lag.poll(host.shards.view().get(), process::steady_ms(), process::unix_ms());
    explainer.poll(process::steady_ms());
  });
  host.health.add_warnings([&lag](HostHealth::Issues& issues) {
    const HostHealth::Issues late = lag.issues();
    issues.insert(issues.begin(), late.begin(), late.end());
  });
  host.health.add_status([&](management::Status& status) {
    if (host.sources != nullptr) status.sources = host.sources->status();
    lag.add_status(status.sources);
  });
  add_why_route(host.routes, [&](const std::string& about, management::Callback<management::Why> done) {
    explainer.explain(about, host.health.status(), std::move(done));
  });
  return lag;
}

void add_connections(HostParts& host, const HttpPorts& ports, const kafka::CredentialWatch* credentials) {
  host.health.add_checks(std::bind_front(&HttpPorts::add_check, &ports));
  host.health.add_warnings(std::bind_front(&HttpPorts::add_warnings, &ports));
  host.health.add_status(std::bind_front(&HttpPorts::add_status, &ports));
  if (credentials != nullptr) {
    host.health.add_checks(
        [credentials](HostHealth::Checks& checks) { checks.push_back(credentials->check()); });
    host.health.add_warnings(std::bind_front(&kafka::CredentialWatch::add_warnings, credentials));
  }
  if (host.sources != nullptr) {
    host.health.set_first_checks(std::bind_front(&sources::SourceController::checks, host.sources));
    host.health.add_warnings(std::bind_front(&sources::SourceController::add_warnings, host.sources));
  }
}

void add_overview(HostParts& host, const management::ReadDeadLetters& dead_letters) {
  auto& activity = host.features.make<ActivityMonitor>(ActivityMonitor::Options{
      &host.config, &host.health, &host.lanes, &host.types, &host.loading, &host.shards, &host.outputs});
  host.features.on_poll([&activity](Features::Clock::time_point) { activity.poll(); });
  add_overview_routes(host.routes, activity, host.find_cluster(), dead_letters);
}

}  // namespace shoal::control
