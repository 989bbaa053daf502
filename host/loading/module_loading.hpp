#pragma once
// ModuleLoading makes a running host follow its cluster's application. It connects the code that manages
// revisions and deployments (see host/application and host/deployment) to the host's module files,
// generations, entity types and peers. A load is atomic: if any step fails, nothing of that module remains.
//
// The host's composition root owns this object. Functions that are not marked [any-thread] run on the control
// thread. [control]

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/api/status.hpp"
#include "host/application/controller.hpp"
#include "host/application/disk_revisions.hpp"
#include "host/application/lifecycle.hpp"
#include "host/base/worker.hpp"
#include "host/config/document_text.hpp"
#include "host/deployment/library_watch.hpp"
#include "host/deployment/solo_peers.hpp"
#include "host/loading/revision_check.hpp"
#include "host/process/memory_limit.hpp"

namespace shoal::control {

class ModuleLoading final : public deployment::PeerService, private application::Environment {
 public:
  using Clock = std::chrono::steady_clock;

  struct Options {
    TypeRollouts::Options types;
    const config::Loaded* own_file = nullptr;  // as last read
    modules::Registry* registry = nullptr;     // only this class modifies the registry
    SinkWriters* writers = nullptr;
    deployment::Store* store = nullptr;
    application::DiskRevisions* saved_revisions = nullptr;
    application::RevisionStore* revisions = nullptr;  // null without a journal
    decltype(application::Keeper::Options::admit_revision) admit_revision{};
    decltype(application::Keeper::Options::stored_version) stored_version{};
    // This function is empty if the host is standalone. The peers must not invoke callbacks after the
    // ModuleLoading is destroyed.
    std::function<deployment::Peers&(deployment::PeerService&)> make_peers = {};
    std::function<void()> wake;  // schedules a call of `poll` [any-thread]
    // Publishes a configuration, and updates the host's other parts. After a failure, nothing has changed.
    std::function<Result<void>(config::Config)> follow;
    decltype(RevisionCheck::Options::check_host) check_host;
    std::function<Result<TriedModule>(const Trial&)> trial = try_module;
    // Receives all active shard allocation strategies after each change. The function may be empty.
    std::function<void(const std::vector<modules::Strategy>&)> on_strategies = {};
  };

  explicit ModuleLoading(Options options);

  // Call it periodically.
  void poll(Clock::time_point now);
  // Must be called after the host's file has been read again, and its host keys have been published. `done`
  // is called once the file's application has been dealt with.
  void reload(application::HostFile::Done done);
  application::Controller& controller() { return controller_; }
  const application::Controller& controller() const { return controller_; }
  // See Registry::find_type. [any-thread]
  auto find_type(std::string_view name) const { return options_.registry->find_type(name); }
  // See ModuleRuntime::set_growing_lags.
  void set_growing_lags(std::map<std::string, std::string> partitions) {
    runtime_.set_growing_lags(std::move(partitions));
  }
  ModuleFiles& files() { return files_; }
  // See Deployer::roll_back_after.
  deployment::Deployer::Rollback roll_back_after(const deployment::Crash& crash, const std::string& member) {
    return deployer_.roll_back_after(crash, member);
  }
  // See TypeRollouts::open_types.
  void open_types() { types_.open_types(); }
  bool opens_types() const { return types_.opens_types(); }  // [any-thread]
  // Publishes the host's phase. From `leaving` on, no module is loaded and the application does not change.
  void set_step(const application::HostStep& step);
  application::HostPhase phase() const;  // [any-thread]
  bool is_shut_down() const { return phase() >= application::HostPhase::leaving; }

  // True while a file is being loaded for a module that is not running yet.
  bool is_loading() const { return deployer_.is_loading_first_file(); }
  // Whether all modules have loaded or failed, and each type is open or knows why it is not.
  bool has_tried_types() const { return !is_loading() && types_.has_tried(); }
  // What a caller is told about a type that is not open on this host. [any-thread]
  application::TypeState state_of(const std::string& type) const;
  // Passes if the host has its application, all of its modules are running and ready.
  // [any-thread]
  management::Check check() const;
  // [any-thread]
  void add_warnings(std::vector<management::HealthIssue>& issues) const;
  std::vector<management::ModuleInfo> list() const { return runtime_.list(); }
  std::vector<management::ModuleMetric> metrics() const { return runtime_.metrics(); }
  std::vector<management::DeploymentStatus> deployments() const;

  // The path of the module that is initializing, or an empty string. [any-thread]
  std::string current() const { return thread_.current(); }

  std::string report(const std::string& module) const override;
  void serve(const std::string& request, deployment::Answered done) override;
  std::optional<std::filesystem::path> file(const std::string& sha256) const override;

 private:
  // What other threads read.
  struct Published {
    management::Check issues;
    std::vector<management::HealthIssue> warnings;
    std::map<std::string, deployment::Report> reports;
    std::vector<management::DeploymentStatus> deployments;
    std::set<std::string> deployed_types;
    bool is_loading = true;
    bool has_failure = false;
  };

  void read_own_file(std::function<void(application::OwnFile)> done) override {
    files_.read_own_file(std::move(done));
  }
  void identify(const config::Document::Element& module,
                std::function<void(Result<application::Identity>)> done) override {
    files_.identify(module, std::move(done));
  }
  void obtain_file(const std::string& sha256, std::function<void(Result<void>)> done) override {
    files_.obtain(sha256, std::move(done));
  }
  void check(application::Candidate candidate,
             std::function<void(Result<application::Verdict>)> done) override;
  void run(const application::Wanted& wanted) override;
  std::string waits_for() const override;
  application::RunningTypes running_types() const override;

  Result<ModuleRuntime::Source> source_of(const std::string& module, const deployment::File& file) const;
  bool is_wanted(const std::string& module) const;
  enum class FormerSinks : std::uint8_t { keep, drop };
  void follow_wanted(FormerSinks former_sinks);
  void want_writers(const SinkWriters::Sinks& current);
  void add_issues(Published& published, Clock::time_point now);
  void publish(Clock::time_point now);

  Options options_;
  const config::CurrentConfig& config_ = *options_.types.config;
  const config::Node node_ = config_.get()->node;
  std::optional<application::Wanted> wanted_;
  std::vector<std::string> unresolved_;  // why parts of `wanted_` do not run on this host
  std::set<std::string> other_roles_;    // the modules whose role this host lacks
  bool has_former_sinks_ = false;        // the configuration has sinks that `wanted_` lacks
  std::set<std::string> logged_failures_;
  std::uint64_t writers_revision_ = 0;  // the newest one that `writers_` knows
  std::optional<Clock::time_point> converging_since_;
  const std::uint64_t memory_limit_bytes_ = memory_limit(node_);
  std::string restart_cause_;  // see why_restart
  Clock::time_point census_due_;
  Clock::time_point cleanup_due_{};

  mutable std::mutex mutex_;  // guards the next two members
  Published published_;
  application::HostStep step_{application::HostPhase::joining, application::WaitReason::cluster};

  TypeRollouts types_{options_.types};
  std::optional<deployment::SoloPeers> solo_;
  deployment::Peers& peers_;
  ModuleFiles files_;
  SinkWriters& writers_ = *options_.writers;
  ModuleRuntime runtime_;
  RevisionCheck checks_{{&config_, &files_, &runtime_, &file_thread_, options_.check_host}};
  deployment::Deployer deployer_;
  deployment::LibraryWatch libraries_{peers_};
  application::Controller controller_;
  const std::chrono::milliseconds overtake_after_{std::min(5'000U, node_.module_load_timeout_ms / 4)};
  // Declared last, because their jobs use the other fields.
  base::Worker thread_{{"modules", options_.wake, overtake_after_}};
  base::Worker file_thread_{{"modules", options_.wake, overtake_after_}};
};

}  // namespace shoal::control
