#pragma once
// TypeRollouts reconciles each entity type of a host with its desired rollout, which specifies the
// generations (loaded module versions) that run the type. It opens a new type, which means that it creates
// the type's shards so that they can take messages. (A type that is fed from Kafka is opened by the source
// controller instead, once its partition count is known.) It passes each change to the lanes, and closes the
// shards of a type that has no generation left. It reopens a type whose definition has changed in the current
// configuration.
//
// Functions that are not marked [any-thread] run on the control thread. [control]

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/api/check.hpp"
#include "host/config/current_config.hpp"
#include "host/deployment/report.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/source_controller.hpp"

namespace shoal::control {

// A host identifies a type by its name and by its log, and keeps both until it restarts. Fails with `refused`
// if `config` would give either to another type.
Result<void> check_not_renamed(const engine::LaneGroup& lanes, const config::Config& config,
                               const std::string& type);

class TypeRollouts {
 public:
  struct Options {
    const config::CurrentConfig* config = nullptr;
    engine::LaneGroup* lanes = nullptr;
    engine::TypeDirectory* types = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    sources::ViewOfSharding sharding = {};
  };
  using Rollouts = std::map<std::string, modules::Rollout>;  // keyed by type

  explicit TypeRollouts(Options options) : options_(std::move(options)) {}

  // Validates the types of a generation before any of these types runs. `config` is that of the generation's
  // revision. The journal is consulted only if this host runs that revision.
  Result<void> admit(const modules::Registry::Types& types, const config::Config& config);
  // Sets the module's rollouts, and closes the module's types that are not listed.
  // `deployment` is the number of the deployment::Deployment that the rollouts implement.
  void set(const std::string& module, Rollouts rollouts, std::uint64_t deployment);
  bool has(const std::string& type) const;
  bool has_local_workers(const std::string& type) const;
  // Applies pending changes. Call it periodically.
  void poll();
  // Replaces `poll` during the shutdown, which waits for the types whose shards were closed for a reopen.
  void finish_reopens();

  // Enables opening the types that have no Kafka source. A cluster host calls this after it has joined; until
  // then, no type touches the journal. If a type is restricted to a cluster role that this host lacks, the
  // host opens the type only when it has learnt the type's shard count and partitioner from the cluster.
  void open_types();
  bool opens_types() const { return opens_types_; }  // [any-thread]
  // Returns an empty string once each type with a generation runs its current definition, and each source has
  // started. Otherwise it returns a phrase such as "type order is reopening".
  std::string waits_for() const;
  // Whether shards still run a former definition, or a generation that the module no longer has.
  bool runs_former_types() const;
  // Whether each type with a generation is open or knows why not, for the current configuration.
  bool has_tried() const;
  // Explains why types are not open, or do not run their current definition. [any-thread]
  management::Check check() const;

  // Appends the module's types to `progress`, and sums their entity and turn counts per generation.
  // `newer` is the second of `progress.generations`, or null.
  void add_progress(const std::string& module, const modules::Generation* newer,
                    deployment::Progress& progress) const;

 private:
  using Snapshot = std::shared_ptr<const config::Config>;
  // A definition with which a type can be reopened.
  struct Definition {
    Snapshot config;
    engine::TypePolicy policy;
    engine::TypeLayout layout;
  };
  // The settings for which a type's last generation was loaded.
  struct Purpose {
    std::weak_ptr<const modules::EntityType> generation;
    std::uint64_t revision = 0;
    config::Durability durability = config::Durability::none;
  };
  struct Type {
    std::string module;
    modules::Rollout wanted;
    std::shared_ptr<const engine::OpenType> open{};
    Snapshot config{};     // the last configuration with the definition that the type runs, or will open with
    bool is_given = true;  // false until the rollout `wanted` has been passed on
    bool is_outdated = false;  // the type has to be reopened
    bool has_issue = false;
    std::optional<Definition> next{};  // set while the shards close
    std::string refusal{};             // the error, if the type contradicts its settings or the journal
  };

  void follow_config();
  void drop_incompatible_fallback(Type& type) const;
  void follow(const std::string& name, Type& type);
  void give_to_sources(const std::string& name, Type& type);
  static void refuse(Type& type, const Error& why);
  void open(const std::string& name, Type& type, management::Check& issues);
  Result<void> admit_to_journal(const modules::EntityType& type);
  bool may_switch(const Type& type, const config::Config& running) const;
  void give(Type& type) const;
  void prepare_reopen(const std::string& name, Type& type, management::Check& issues);
  std::optional<Result<engine::TypeLayout>> next_layout(const Type& type) const;
  void reopen(Type& type);
  std::uint32_t shard_count_of(const modules::EntityType& type) const;
  bool is_needed(const Type& type) const;
  bool lacks_role(const modules::EntityType& type) const;
  bool is_admitted_late(const modules::EntityType& type) const;
  bool awaits_spec(const modules::EntityType& type) const;
  std::vector<std::uint32_t> shards_here(const engine::OpenType& type) const;
  void add_open_type(const Type& type, const modules::Generation* newer, deployment::Progress& progress,
                     engine::Evidence& evidence) const;

  Options options_;
  Snapshot config_ = options_.config->get();  // the configuration that the types follow
  std::map<std::string, Type> types_;
  std::map<std::string, Purpose> purposes_;
  std::set<std::string> admitted_;  // the types that the journal has accepted under `config_`
  bool holds_workers_ = false;      // `poll` is opening types
  bool may_open_ = false;
  // Set only after the first types have opened, because other threads then report a missing type as unknown.
  std::atomic<bool> opens_types_{false};
  mutable std::mutex mutex_;
  management::Check issues_;
};

}  // namespace shoal::control
