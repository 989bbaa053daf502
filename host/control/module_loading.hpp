#pragma once
// ModuleLoading: loads modules into a running host and opens their types, or leaves these to their sources. A
// load is all or nothing: where any of it fails, nothing of that module stays.
//
// Made and owned by the composition root. What is not said to be [any-thread] is for one thread. [control]

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "host/control/module_thread.hpp"
#include "host/lanes/lane_group.hpp"
#include "host/lanes/type_directory.hpp"
#include "host/management/host_api.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/retry.hpp"
#include "host/sources/source_controller.hpp"

namespace shoal::control {

class ModuleLoading {
 public:
  using Clock = std::chrono::steady_clock;
  using Loaded = management::Callback<management::ModuleInfo>;

  struct Options {
    const config::Config* config = nullptr;
    modules::Registry* registry = nullptr;  // used here only
    lanes::LaneGroup* lanes = nullptr;
    lanes::TypeDirectory* types = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    std::function<void()> wake;                    // lets `look` be called soon [any-thread]
    std::chrono::seconds patience{30};             // a module that takes longer to begin is named
    sources::ViewOfSharding sharding = {};
    // Gets all strategies that are loaded, after each load. None: nobody runs them.
    std::function<void(const std::vector<modules::Strategy>&)> on_strategies = {};
  };

  explicit ModuleLoading(Options options);

  // A module of the configuration that cannot be loaded keeps the host from being ready. `then` is called
  // when all are loaded or have failed.
  void load_configured(const std::vector<config::Module>& modules, const std::function<void()>& then = {});
  // The same after the configuration was read again. Before that, each configured module with strategies
  // whose file has changed is replaced; where that fails, it stays.
  void reload(const std::vector<config::Module>& modules, const std::function<void()>& then);
  // A file in a directory of `node.module_directories`.
  void load_file(const std::string& path, const Loaded& done);
  // Goes on with modules that have begun, and tries those again whose copies found no room. To be called
  // again and again.
  void look(Clock::time_point now);
  // Types without a source are opened, now and from now on. A host of a cluster joins it before, and the
  // journal hears of no type until then. A member without a type's role waits for the type's shape.
  void open_types();
  bool opens_types() const { return opens_types_; }  // [any-thread]
  // No module is opened any more.
  void shut_down() { is_shut_down_ = true; }

  // Whether those of the configuration are loaded, or have failed. [any-thread]
  bool has_loaded() const { return loading_configured_ == 0; }
  // Empty where all modules of the configuration are loaded, and no other one is late. [any-thread]
  std::string trouble() const;
  // [any-thread]
  std::vector<management::ModuleInfo> list() const;
  std::vector<management::ModuleMetric> metrics() const;

  // The path of the module that is about to begin; empty: there is no such. [any-thread]
  std::string current() const;

 private:
  void load(const config::Module& module, const Loaded& done, const std::string& unless_sha256 = {});
  Result<management::ModuleInfo> open(modules::Registry::Begun begun, const std::filesystem::path& path);
  void load_failed(const config::Module& module, const Error& why);
  Result<void> check_directory(const std::string& path) const;
  Result<void> admit_types(const modules::Registry::Types& types) const;
  std::uint32_t shard_count_of(const modules::EntityType& type) const;
  Result<void> admit_to_journal(const modules::EntityType& type) const;
  bool waits_for_join() const { return options_.config->cluster.is_on() && !opens_types_; }
  bool lacks_role(const modules::EntityType& type) const;
  bool is_admitted_late(const modules::EntityType& type) const {
    return waits_for_join() || lacks_role(type);
  }
  bool awaits_shape(const modules::EntityType& type) const;
  void open_type(const std::shared_ptr<const modules::EntityType>& type) const;
  Result<void> check_provider(const modules::Generation& generation) const;
  std::string late_module() const;

  Options options_;
  mutable std::mutex mutex_;
  std::vector<management::ModuleInfo> modules_;                          // what the registry listed last
  std::vector<std::shared_ptr<const modules::Generation>> generations_;  // of those with types
  std::map<std::string, std::string> failed_modules_;  // of the configuration: path and reason
  std::vector<std::string> refused_types_;       // why, of those that the journal refused after the join
  std::vector<std::string> awaited_types_;       // why, of those that wait for their shapes
  std::vector<config::Module> waiting_modules_;  // of the failed ones, those to be tried again [control]
  std::map<std::filesystem::path, std::string> strategy_files_;  // the hash of each when it was last loaded
  sources::Retry retry_{{500, 5'000}};
  std::atomic<std::size_t> loading_configured_{0};  // modules
  modules::Registry::Types unopened_;               // until `open_types`, or until their shapes are known
  std::atomic<bool> opens_types_{false};
  bool is_shut_down_ = false;
  std::string named_;    // late, by the log's last line of one [control]
  ModuleThread thread_;  // last: it uses the registry
};

}  // namespace shoal::control
