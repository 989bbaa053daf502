#include "host/features/applications/application_requests.hpp"

#include <utility>

#include "host/features/applications/routes/application_routes.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

using management::ApplicationPlan;
using management::Callback;

void ApplicationRequests::put(std::function<void()> task, const std::function<void(Error)>& fail) {
  const bool is_taken = control_.put([this, task = std::move(task), fail] {
    loading_.status().is_shut_down() ? fail(error(ErrorCode::unavailable, "the host is shutting down"))
                                     : task();
  });
  if (!is_taken) fail(error(ErrorCode::overloaded, "the control queue is full: try again"));
}

void ApplicationRequests::change(application::Change change, Callback<ApplicationPlan> done) {
  const auto answer = [done = std::move(done)](const Result<application::Applies::Outcome>& outcome) {
    done(outcome ? Result<ApplicationPlan>(outcome.value().plan) : outcome.error());
  };
  put([this, change = std::move(change), answer] { loading_.controller().apply(change, answer); }, answer);
}

void ApplicationRequests::apply(management::ApplyApplication request, Callback<ApplicationPlan> done) {
  Result<application::Change> wanted = application::change_of(request);
  wanted ? change(std::move(wanted).value(), std::move(done)) : done(wanted.error());
}

void ApplicationRequests::roll_back(management::RollBackApplication request, Callback<ApplicationPlan> done) {
  change(application::change_of(request), std::move(done));
}

void ApplicationRequests::raise_version(management::RaiseVersion request, Callback<ApplicationPlan> done) {
  change({.is_dry_run = request.dry_run,
          .author = std::move(request.author),
          .cluster_version = request.version},
         std::move(done));
}

void ApplicationRequests::use_strategy(const application::StrategyUse& use, Callback<void> done) {
  change(application::change_of(use), [done = std::move(done)](const Result<ApplicationPlan>& plan) {
    done(plan ? Result<void>(success()) : plan.error());
  });
}

void ApplicationRequests::show(management::ApplicationQuery query,
                               Callback<management::ApplicationOverview> done) {
  const auto answer = [this, done](Result<management::ApplicationOverview> overview) {
    if (overview) overview.value().accepts_modules = accepts_modules_;
    done(std::move(overview));
  };
  put([this, query, answer] { loading_.controller().show(query, answer); }, done);
}

void ApplicationRequests::history(Callback<management::ApplicationHistory> done) {
  put([this, done] { done(loading_.controller().history()); }, done);
}

void ApplicationRequests::shapes(Callback<management::ShapeCatalogText> done) {
  const auto answer = [done](const Result<deployment::ShapeCatalog>& catalog) {
    catalog ? done(management::ShapeCatalogText{catalog.value().encode()}) : done(catalog.error());
  };
  put(
      [this, answer] {
        const auto history = loading_.controller().history();
        history ? loading_.shapes().read(answer) : answer(history.error());
      },
      done);
}

void ApplicationRequests::upload(management::UploadChunk chunk, Callback<management::Uploaded> done) {
  put([this, chunk = std::move(chunk), done]() mutable { loading_.files().upload(std::move(chunk), done); },
      done);
}

void ApplicationRequests::rehearse(management::RehearseModule request, Callback<management::Rehearsal> done) {
  put([this, request = std::move(request), done] { done(rehearse_(request)); }, done);
}

void ApplicationRequests::command_module(management::ModuleCommand command,
                                         Callback<management::ModuleAnswer> done) {
  auto task = [this, command = std::move(command), done] { loading_.controller().command(command, done); };
  put(std::move(task), std::function<void(Error)>(std::move(done)));
}

void add_applications(HostParts& host, ApplicationRequests& requests) {
  const ModuleLoading& loading = host.loading;
  add_application_routes(host.routes, requests);
  add_module_routes(host.routes, std::bind_front(&ModuleRuntime::list, &loading.runtime()),
                    std::bind_front(&ApplicationRequests::command_module, &requests));
  host.health.add_checks(
      [&loading](HostHealth::Checks& checks) { checks.push_back(loading.status().check()); });
  host.health.add_warnings(std::bind_front(&LoadingStatus::add_warnings, &loading.status()));
  host.health.add_status([&loading](management::Status& status) {
    status.module_metrics = loading.runtime().metrics();
    status.published_metrics = loading.runtime().published_metrics();
    status.deployments = loading.status().deployments();
  });
}

}  // namespace shoal::control
