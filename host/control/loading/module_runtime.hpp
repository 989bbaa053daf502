#pragma once
// ModuleRuntime manages the file copies and generations (loaded files) of a host's modules. It loads the
// files that a deployment::Plan names, translates each plan into a Rollout for each of the module's entity
// types, and destroys a generation once the generation is unused. File access and calls into modules happen
// on the module thread.
//
// Functions that are not marked [any-thread] run on the control thread. [control]

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "host/control/loading/module_thread.hpp"
#include "host/control/loading/module_trial.hpp"
#include "host/control/loading/type_rollouts.hpp"
#include "host/deployment/runtime.hpp"
#include "host/management/api/host_api.hpp"

namespace shoal::control {

class ModuleRuntime : public deployment::Runtime {
 public:
  // The configuration of a new generation.
  struct Settings {
    config::ModuleTable of_module;
    modules::Registry::TypeConfig of_type;
  };
  // The referenced objects must outlive the ModuleRuntime, and the thread's jobs must end before the
  // ModuleRuntime is destroyed.
  struct Options {
    const config::Config* config = nullptr;
    modules::Registry* registry = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    TypeRollouts* types = nullptr;
    ModuleThread* thread = nullptr;
    std::function<Result<TriedModule>(const Trial&)> trial;  // [any-thread]
    std::function<Settings(const std::string& module)> settings_of;
    std::function<bool()> is_starting;
    // Receives all active shard allocation strategies after each plan. The function may be empty.
    std::function<void(const std::vector<modules::Strategy>&)> on_strategies;
  };
  struct Inspected {
    std::string module;
    deployment::File file;
  };

  explicit ModuleRuntime(Options options);

  // Copies a file that an operator has specified, and identifies its module in a child process (see
  // module_trial.hpp).
  void inspect(const std::filesystem::path& path, management::Callback<Inspected> done);
  // Adds an initialized generation, which stays idle until a plan refers to it.
  Result<void> add(modules::Registry::Begun begun);
  // Destroys unused generations. Call it periodically.
  void poll();
  // Deletes every copy that is not loaded and whose hash is not in `hashes`. Requires: the module thread is
  // idle.
  void retain_copies(const std::set<std::string>& hashes);

  const std::filesystem::path& copies_directory() const { return copies_; }  // [any-thread]
  // Lists the generations that the current plans refer to. [any-thread]
  std::vector<management::ModuleInfo> list() const;
  std::vector<management::ModuleMetric> metrics() const;

  bool allows_loading() const override { return !options_.config->node.module_directories.empty(); }
  bool is_starting() const override { return options_.is_starting(); }
  bool has_copy(const deployment::File& file) const override;
  void store_copy(const deployment::File& file, std::vector<std::byte> bytes, Done done) override;
  void load(const std::string& module, const deployment::File& file, Done done) override;
  bool is_loaded(const deployment::File& file) const override;
  deployment::Signature signature_of(const deployment::File& file) const override;
  void run(const deployment::Plan& plan) override;
  deployment::Progress progress(const std::string& module) const override;

 private:
  using Begun = modules::Registry::Begun;
  struct Running {
    deployment::Plan plan;
    Begun old_one{};  // has no generation if the plan has no such file
    Begun new_one{};
  };

  Trial trial_of(const std::filesystem::path& source) const;
  Result<Begun> begin(const std::string& module, const deployment::File& file, Trial trial,
                      const Settings& settings, const std::string& tried) const;
  Result<void> check_sources(const Begun& begun) const;
  TypeRollouts::Rollouts rollouts_of(const Running& running) const;
  void publish();

  const Options options_;
  const std::filesystem::path copies_;
  std::map<std::string, Running> running_;  // keyed by module id
  std::vector<Begun> retired_;              // kept until their last reference is released
  std::set<std::string> mapped_modules_;
  std::string inspected_sha256_;  // the hash of the last inspected file, until it is loaded
  std::filesystem::path inspected_path_;
  std::set<std::filesystem::path> retained_copies_;
  mutable std::mutex mutex_;  // guards the members below
  std::vector<management::ModuleInfo> listed_;
  // The generations that have entity types.
  std::vector<std::shared_ptr<const modules::Generation>> measured_;
};

}  // namespace shoal::control
