#pragma once
// ModuleLoading makes a running host follow its cluster's application. It is the Environment of the code that
// manages revisions (see host/application), and owns and polls the parts that load modules and open their
// types. A load is atomic: if any step fails, nothing of that module remains.
//
// The host's composition root owns this object. Any thread may get a part, whose header says which of its
// functions that thread may call. [control]

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/application/disk_revisions.hpp"
#include "host/config/document_text.hpp"
#include "host/deployment/solo_peers.hpp"
#include "host/loading/loading_status.hpp"
#include "host/loading/revision_check.hpp"
#include "host/loading/shape_guard.hpp"

namespace shoal::control {

class ModuleLoading final : private application::Environment {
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
    application::ShapeStore* shapes = nullptr;        // likewise
    decltype(ShapeGuard::Options::known_logs) known_logs{};
    decltype(application::Keeper::Options::admit_revision) admit_revision{};
    decltype(application::Keeper::Options::stored_version) stored_version{};
    decltype(application::Controller::Options::has_claim) has_claim{};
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
  deployment::Deployer& deployer() { return deployer_; }
  const deployment::Deployer& deployer() const { return deployer_; }
  ModuleRuntime& runtime() { return runtime_; }
  const ModuleRuntime& runtime() const { return runtime_; }
  TypeRollouts& types() { return types_; }
  const TypeRollouts& types() const { return types_; }
  LoadingStatus& status() { return status_; }
  const LoadingStatus& status() const { return status_; }
  ShapeGuard& shapes() { return shapes_; }
  ModuleFiles& files() { return files_; }
  const modules::Registry& registry() const { return *options_.registry; }

 private:
  void read_own_file(std::function<void(application::OwnFile)> done) override {
    files_.read_own_file(std::move(done));
  }
  void identify(const config::Document::Element& module,
                std::function<void(Result<application::Identity>)> done) override {
    files_.identify(module, std::move(done));
  }
  void discover(const config::Document& next, const std::set<std::string>& modules,
                std::function<void(application::Discovery)> done) override;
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

  Options options_;
  const config::CurrentConfig& config_ = *options_.types.config;
  const config::Node node_ = config_.get()->node;
  std::optional<application::Wanted> wanted_;
  std::vector<std::string> unresolved_;  // why parts of `wanted_` do not run on this host
  std::set<std::string> other_roles_;    // the modules whose role this host lacks
  bool has_former_sinks_ = false;        // the configuration has sinks that `wanted_` lacks
  std::uint64_t writers_revision_ = 0;   // the newest one that `writers_` knows
  Clock::time_point cleanup_due_{};

  deployment::PeerService peer_service_{std::bind_front(&LoadingStatus::report, &status_),
                                        std::bind_front(&application::Controller::serve, &controller_),
                                        std::bind_front(&ModuleFiles::find_copy, &files_)};
  TypeRollouts types_{options_.types};
  std::optional<deployment::SoloPeers> solo_;
  deployment::Peers& peers_;
  ModuleFiles files_;
  SinkWriters& writers_ = *options_.writers;
  ModuleRuntime runtime_;
  RevisionCheck checks_{{&config_, &files_, &runtime_, &file_thread_, options_.check_host}};
  deployment::Deployer deployer_;
  application::Controller controller_;
  ShapeGuard shapes_{{&config_, options_.own_file, options_.shapes, options_.saved_revisions,
                      options_.known_logs, &runtime_, &deployer_, &controller_}};
  LoadingStatus status_{{config_, *options_.types.lanes, types_, *options_.registry, files_, writers_,
                         runtime_, deployer_, controller_, shapes_, unresolved_, &thread_},
                        peers_};
  const std::chrono::milliseconds overtake_after_{std::min(5'000U, node_.module_load_timeout_ms / 4)};
  // Declared last, because their jobs use the other fields.
  base::Worker thread_{{"modules", options_.wake, overtake_after_}};
  base::Worker file_thread_{{"modules", options_.wake, overtake_after_}};
};

}  // namespace shoal::control
