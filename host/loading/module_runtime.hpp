#pragma once
// ModuleRuntime manages the generations (loaded files) of a host's modules. It loads the files that a
// deployment::Plan names, translates each plan into a Rollout for each of the module's entity types, and
// destroys a generation once the generation is unused. Calls into modules happen on the module thread.
//
// Functions that are not marked [any-thread] run on the control thread. [control]

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/modules_api.hpp"
#include "host/api/status.hpp"
#include "host/base/worker.hpp"
#include "host/deployment/runtime.hpp"
#include "host/loading/ended_generations.hpp"
#include "host/loading/growing_lags.hpp"
#include "host/loading/module_files.hpp"
#include "host/loading/sink_writers.hpp"
#include "host/loading/type_rollouts.hpp"
#include "host/modules/stored_shapes.hpp"

namespace shoal::control {

class ModuleRuntime : public deployment::Runtime {
 public:
  // What a generation is made from.
  struct Source {
    ModuleFiles::Place place;
    config::ModuleTable of_module;
    std::shared_ptr<const config::Config> config;  // of the last revision in which the file is the target
    std::map<std::string, std::string> unresolved_types;  // why this host cannot run each of them
    std::function<Result<void>(const modules::Registry::Begun&)> check{};  // may be empty [any-thread]
  };
  // The referenced objects must outlive the ModuleRuntime, and the thread's jobs must end before the
  // ModuleRuntime is destroyed.
  struct Options {
    modules::Registry* registry = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    TypeRollouts* types = nullptr;
    base::Worker* thread = nullptr;
    ModuleFiles* files = nullptr;
    const SinkWriters* writers = nullptr;  // a new generation waits for them
    std::function<Result<Source>(const std::string& module, const deployment::File& file)> source_of;
    std::function<bool(const std::string& module)> is_wanted;
    // Receives all active shard allocation strategies after each plan. The function may be empty.
    std::function<void(const std::vector<modules::Strategy>&)> on_strategies;
    // How long the input of a module that starts on trial waits for the fallback to get ready.
    std::int64_t fallback_timeout_ms = 0;
    engine::LaneGroup* lanes = nullptr;
    using Check = std::function<void(const deployment::File&, std::shared_ptr<const modules::Generation>,
                                     std::shared_ptr<const config::Config>, Done)>;
    Check check_renames;  // the first check of a load (see ShapeGuard)
    Check admit_shapes;   // the last one
  };

  explicit ModuleRuntime(Options options) : options_(std::move(options)) {}

  // Follows the readiness of fallbacks, and destroys unused generations. Call it periodically.
  void poll();
  // Replaces each module with strategies that is named by path, if its file has changed. If a replacement
  // fails, the old version keeps running. `then` is called afterwards.
  void reload_strategies(const std::function<void()>& then);
  // Notes that a file has passed a trial, which its load then need not repeat.
  void passed_trial(std::string sha256) { tried_sha256_ = std::move(sha256); }
  // Call it periodically. See deployment::Progress::growing_lag.
  void set_growing_lags(const GrowingLags::Partitions& partitions);
  // Returns null if the file is not loaded.
  const modules::Registry::Begun* find(const deployment::File& file) const;
  // Whether the type has state in any loaded generation.
  bool has_state(const std::string& type) const {
    return std::ranges::any_of(loaded_, [&](const Loaded& one) {
      return one.signature.types.contains(type) && one.signature.types.at(type).has_state;
    });
  }
  // Names each generation that entities are waiting for, because it is not ready.
  void add_issues(management::Check& issues) const;
  // Names each sink that a loaded generation declares, and `config` lacks.
  void add_warnings(const config::Config& config, std::vector<management::HealthIssue>& warnings) const;
  // The names of the copies that the loaded generations use, or that are kept for a rollback.
  std::set<std::filesystem::path> mapped_copies() const;

  // Lists the generations that the current plans refer to. [any-thread]
  std::vector<management::ModuleInfo> list() const;
  std::vector<management::ModuleMetric> metrics() const;
  std::vector<management::PublishedMetrics> published_metrics() const;

  bool is_wanted(const std::string& module) const override { return options_.is_wanted(module); }
  bool lacks_copy(const std::string& module, const deployment::File& file) const override;
  void fetch(const std::string& sha256, Done done) override {
    options_.files->obtain(sha256, std::move(done));
  }
  void load(const std::string& module, const deployment::File& file, Done done) override;
  bool is_loaded(const deployment::File& file) const override;
  deployment::Signature signature_of(const deployment::File& file) const override;
  void run(const deployment::Plan& plan) override;
  deployment::Progress progress(const std::string& module) const override;

 private:
  using Begun = modules::Registry::Begun;
  // Lanes hold input back for a fallback that is not ready, so it is withheld from them unless it is awaited.
  enum class FallbackUse : std::uint8_t { ready, awaited, withheld };
  struct Running {
    FallbackUse due_fallback_use() const;

    deployment::Plan plan;
    Begun old_one{};  // has no generation if the plan has no such file
    Begun new_one{};
    Begun fallback{};
    std::int64_t fallback_deadline_ms = 0;          // steady time
    FallbackUse fallback_use = FallbackUse::ready;  // in the current rollouts
  };

  struct Loaded {
    std::string module;
    deployment::File file;
    Begun begun;
    bool is_standby = false;  // it is only a fallback, so the registry does not list its types
    deployment::Signature signature{};
    modules::StoredShapes shapes{};
  };

  // A load that waits for the file's last generation to end, whose mapping it may need.
  struct Postponed {
    std::string module;
    deployment::File file;
    Done done;
    std::int64_t deadline_ms = 0;  // steady time
  };

  void start_load(const std::string& module, const deployment::File& file, Done done);
  Result<Begun> begin(const std::string& module, const Source& source, const std::optional<Trial>& trial,
                      const std::string& tried, const std::optional<EndedGenerations::Ended>& reserve) const;
  void admit(const Loaded& loaded, const std::shared_ptr<const config::Config>& config, const Done& done);
  void admit_contents(const Loaded& loaded, const std::shared_ptr<const config::Config>& config,
                      const Done& done);
  void add(Loaded loaded, const config::Config& config);
  bool is_former(const std::string& module, const deployment::File& file) const;
  bool awaits_reserve(const std::string& sha256) const;
  void resume_loads();
  void retire(const std::function<bool(const Loaded&)>& is_over);
  TypeRollouts::Rollouts rollouts_of(const Running& running) const;
  void follow_fallbacks();
  void update_standby(const deployment::Plan& plan);
  void publish();

  const Options options_;
  std::vector<Loaded> loaded_;
  std::map<std::string, Running> running_;  // keyed by module id
  std::vector<Begun> retired_;              // kept until their last reference is released
  std::multiset<std::string> ending_;       // the hashes of those that the module thread is destroying
  std::vector<Postponed> postponed_;
  EndedGenerations ended_{*options_.registry, *options_.lanes, *options_.thread};
  std::string tried_sha256_;
  std::map<std::string, GrowingLags> lags_;  // keyed by module id
  mutable std::mutex mutex_;                 // guards the members below
  std::vector<management::ModuleInfo> listed_;
  // The generations that have entity types or formats.
  std::vector<std::shared_ptr<const modules::Generation>> measured_;
};

}  // namespace shoal::control
