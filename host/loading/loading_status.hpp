#pragma once
// LoadingStatus tells other threads and members how far this host is with its application and its modules.
// The control thread calls `publish` and `set_step`. The other functions read what it has published.
// [any-thread]

#include <cstdint>

#include "host/application/controller.hpp"
#include "host/application/lifecycle.hpp"
#include "host/deployment/library_watch.hpp"
#include "host/loading/module_runtime.hpp"
#include "host/loading/shape_guard.hpp"
#include "host/process/memory_limit.hpp"

namespace shoal::control {

class LoadingStatus {
 public:
  using Clock = std::chrono::steady_clock;

  // ModuleLoading owns this object, and these parts or references to them.
  struct Parts {
    const config::CurrentConfig& config;
    const engine::LaneGroup& lanes;
    const TypeRollouts& types;
    const modules::Registry& registry;
    const ModuleFiles& files;
    const SinkWriters& writers;
    const ModuleRuntime& runtime;
    const deployment::Deployer& deployer;
    const application::Controller& controller;
    const ShapeGuard& shapes;
    const std::vector<std::string>& unresolved;  // why parts of the application do not run on this host
    const base::Worker* thread;                  // the module thread
  };

  LoadingStatus(const Parts& parts, deployment::Peers& peers) : parts_(parts), libraries_(peers) {}

  void publish(Clock::time_point now);
  // Publishes the host's phase. From `leaving` on, no module is loaded and the application does not change.
  void set_step(const application::HostStep& step);

  application::HostPhase phase() const;
  bool is_shut_down() const { return phase() >= application::HostPhase::leaving; }
  // What a caller is told about a type that is not open on this host.
  application::TypeState state_of(const std::string& type) const;
  // Passes if the host has its application, and all of its modules are running and ready.
  management::Check check() const;
  void add_warnings(std::vector<management::HealthIssue>& issues) const;
  std::vector<management::DeploymentStatus> deployments() const;
  // The module's encoded deployment::Report.
  std::string report(const std::string& module) const;
  // The path of the module that is initializing, or an empty string.
  std::string current() const { return parts_.thread->current(); }

 private:
  struct Published {
    management::Check issues;
    std::vector<management::HealthIssue> warnings;
    std::map<std::string, deployment::Report> reports;
    std::vector<management::DeploymentStatus> deployments;
    std::set<std::string> deployed_types;
    bool is_loading = true;
    bool has_failure = false;
  };

  void add_issues(Published& published, Clock::time_point now);

  const Parts parts_;
  deployment::LibraryWatch libraries_;
  std::set<std::string> logged_failures_;
  std::optional<Clock::time_point> converging_since_;
  const std::uint64_t memory_limit_bytes_ = memory_limit(parts_.config.get()->node);
  modules::Footprint replaced_;
  std::string restart_cause_;  // see why_restart
  std::string outdated_modules_;
  Clock::time_point census_due_;
  mutable std::mutex mutex_;  // guards the members below
  Published published_;
  application::HostStep step_{application::HostPhase::joining, application::WaitReason::cluster};
};

}  // namespace shoal::control
