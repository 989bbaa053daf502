#pragma once
// ModuleLoading: the modules of a running host. It loads those of the configuration, takes the operators'
// commands, and joins the deployments (host/deployment) with the host's generations, types and peers. A load
// is all or nothing: where any of it fails, nothing of that module stays.
//
// Made and owned by the composition root. What is not said to be [any-thread] is for one thread. [control]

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

#include "host/control/module_runtime.hpp"
#include "host/deployment/commands.hpp"
#include "host/deployment/solo_peers.hpp"
#include "host/sources/retry.hpp"

namespace shoal::control {

class ModuleLoading : public deployment::PeerService {
 public:
  using Clock = std::chrono::steady_clock;

  struct Options {
    TypeRollouts::Options types;
    modules::Registry* registry = nullptr;  // changed here only
    deployment::Store* store = nullptr;
    // None: the host runs alone. The peers call no callback after this has been destroyed.
    std::function<deployment::Peers&(deployment::PeerService&)> make_peers = {};
    std::function<void()> wake;         // lets `look` be called soon [any-thread]
    std::chrono::seconds patience{30};  // a module that takes longer to begin is named
    std::function<Result<TriedModule>(const Trial&)> trial = try_module;
    // Gets all strategies that run, after each change. None: nobody runs them.
    std::function<void(const std::vector<modules::Strategy>&)> on_strategies = {};
  };

  explicit ModuleLoading(Options options);

  // A module of the configuration that cannot be loaded keeps the host from being ready. A file that a
  // deployment knows is only copied. `then` is called when all are loaded or have failed.
  void load_configured(const std::vector<config::Module>& modules, const std::function<void()>& then = {});
  // The same after the configuration was read again as `next`, whose settings new generations get from now
  // on. Before that, each configured module with strategies whose file has changed is replaced; where that
  // fails, it stays.
  void reload(const config::Config& next, const std::vector<config::Module>& modules,
              const std::function<void()>& then);
  // As HostApi::command_module.
  void command(const management::ModuleCommand& command, const deployment::Commands::Done& done);
  // Goes on with all of that, and tries modules again whose copies found no space. To be called repeatedly.
  void look(Clock::time_point now);
  // As in TypeRollouts.
  void open_types() { types_.open_types(); }
  bool opens_types() const { return types_.opens_types(); }  // [any-thread]
  // No module is opened any more.
  void shut_down() { is_shut_down_ = true; }

  // Whether those of the configuration are loaded, or have failed. [any-thread]
  bool has_loaded() const { return loading_configured_ == 0; }
  // Whether a deployment's file is being loaded for a module that does not run yet.
  bool awaits_deployed_file() const { return deployer_.is_loading_first_file(); }
  // Whether a type that nobody runs is expected to run later: a deployment has it, or the configured modules
  // are still being loaded. [any-thread]
  bool expects_type(const std::string& type) const;
  // Empty where all modules of the configuration and the deployments run, and no other one is late.
  // [any-thread]
  std::string trouble() const;
  // [any-thread]
  std::vector<management::ModuleInfo> list() const { return runtime_.list(); }
  std::vector<management::ModuleMetric> metrics() const { return runtime_.metrics(); }
  std::vector<management::DeploymentStatus> deployments() const;

  // The path of the module that is about to begin; empty: there is no such. [any-thread]
  std::string current() const;

  std::string report(const std::string& module) const override;
  std::optional<std::filesystem::path> file(const std::string& sha256) const override;

 private:
  // What is known of a path of the configuration.
  struct Configured {
    std::string sha256{};  // when it was last read
    std::string module{};
    bool has_strategies = false;
    std::string failure{};
  };
  // The outcome of reading one.
  struct Read {
    std::string sha256{};
    std::optional<Result<modules::Registry::Begun>> begun{};  // none: it was not to be loaded
  };

  void load(const config::Module& module, std::function<void(Result<void>)> done);
  Result<void> take(const std::filesystem::path& path, const Read& read);
  void configure(Configured& configured, const std::string& module, const std::string& version);
  void load_failed(const config::Module& module, const Error& why);
  void adopt_known_files();
  void retry_configured(Clock::time_point now);
  void follow(Clock::time_point now);
  std::set<std::string> deployed_types() const;
  ModuleRuntime::Settings settings_of_module(const std::string& module) const;
  Result<void> check_directory(const std::string& path) const;
  std::string late_module() const;

  Options options_;
  const config::Config& config_ = *options_.types.config;
  std::shared_ptr<const config::Config> last_read_;  // null: it is the running configuration
  std::map<std::filesystem::path, Configured> configured_;
  std::vector<config::Module> waiting_modules_;  // of the failed ones, those to be tried again
  sources::Retry retry_{{500, 5'000}};
  std::atomic<std::size_t> loading_configured_{0};  // modules
  std::size_t unread_ = 0;                          // of these, those that have not completed
  std::vector<std::function<void()>> after_follow_;
  bool is_shut_down_ = false;
  std::string named_;  // late, by the log's last line of one

  mutable std::mutex mutex_;  // of the next four, which are as of the last `look`
  std::vector<std::string> issues_;
  std::map<std::string, deployment::Report> reports_;
  std::vector<management::DeploymentStatus> deployments_;
  std::set<std::string> deployed_types_;

  TypeRollouts types_{options_.types};
  ModuleRuntime runtime_;
  std::optional<deployment::SoloPeers> solo_;
  deployment::Peers& peers_;
  deployment::Deployer deployer_;
  deployment::Commands commands_{deployer_, peers_};
  ModuleThread thread_{options_.wake};  // last: its jobs use the others
};

}  // namespace shoal::control
