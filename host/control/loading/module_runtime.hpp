#pragma once
// ModuleRuntime: the copies and generations of a host's modules. It loads the files that a deployment names,
// turns each plan into the rollouts of the module's types, and ends a generation when nothing uses it any
// more. Files are read, and modules called, on the module thread.
//
// What is not said to be [any-thread] is for one thread. [control]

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
  // What a new generation is configured with.
  struct Settings {
    config::ModuleTable of_module;
    modules::Registry::TypeConfig of_type;
  };
  // What these point to outlives this; the thread's jobs end before it does.
  struct Options {
    const config::Config* config = nullptr;
    modules::Registry* registry = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    TypeRollouts* types = nullptr;
    ModuleThread* thread = nullptr;
    std::function<Result<TriedModule>(const Trial&)> trial;  // [any-thread]
    std::function<Settings(const std::string& module)> settings_of;
    std::function<bool()> is_starting;
    // Gets all strategies that run, after each plan. None: nobody runs them.
    std::function<void(const std::vector<modules::Strategy>&)> on_strategies;
  };
  struct Inspected {
    std::string module;
    deployment::File file;
  };

  explicit ModuleRuntime(Options options);

  // Copies a file that an operator names, and finds out in a trial which module it is.
  void inspect(const std::filesystem::path& path, management::Callback<Inspected> done);
  // Takes a generation that has begun. It runs nothing until a plan names it.
  Result<void> add(modules::Registry::Begun begun);
  // Ends the generations that are no longer used. To be called repeatedly.
  void poll();
  // Removes the copies of other files than these and those that are loaded. Requires: the thread has no job.
  void keep_copies(const std::set<std::string>& hashes);

  const std::filesystem::path& copies_directory() const { return copies_; }  // [any-thread]
  // The generations of the plans. [any-thread]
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
    Begun old_one{};  // without a generation where the plan has no such file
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
  std::map<std::string, Running> running_;  // by module
  std::vector<Begun> retired_;              // until nothing else holds them
  std::set<std::string> mapped_modules_;
  std::string inspected_sha256_;  // of the last file that was inspected, until it is loaded
  std::filesystem::path inspected_path_;
  std::set<std::filesystem::path> kept_copies_;
  mutable std::mutex mutex_;  // of what follows
  std::vector<management::ModuleInfo> listed_;
  std::vector<std::shared_ptr<const modules::Generation>> measured_;  // those with types
};

}  // namespace shoal::control
