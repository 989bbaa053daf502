#pragma once
// TypeRollouts: makes each entity type of a host follow the rollout that is wanted for it. It opens a new
// type or leaves that to the type's sources, gives the lanes each change, and closes the shards of a type
// that has lost its generations.
//
// What is not said to be [any-thread] is for one thread. [control]

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "host/deployment/report.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/source_controller.hpp"

namespace shoal::control {

class TypeRollouts {
 public:
  struct Options {
    const config::Config* config = nullptr;
    lanes::LaneGroup* lanes = nullptr;
    lanes::TypeDirectory* types = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    sources::ViewOfSharding sharding = {};
  };
  using Rollouts = std::map<std::string, modules::Rollout>;  // by type

  explicit TypeRollouts(Options options) : options_(std::move(options)) {}

  // All that may be wrong with the types of a generation, before any of them runs.
  Result<void> admit(const modules::Registry::Types& types);
  // The module's other types close.
  void set(const std::string& module, Rollouts rollouts, std::uint64_t deployment);
  bool has(const std::string& type) const;
  // To be called repeatedly.
  void poll();

  // Types without a source are opened, now and from now on. A host of a cluster joins it before, and the
  // journal hears of no type until then. A member without a type's role waits for the type's shape.
  void open_types();
  bool opens_types() const { return opens_types_; }  // [any-thread]
  // Why types are not open. [any-thread]
  std::vector<std::string> health_issues() const;

  // Adds the module's types, and their counts to the generations that `progress` lists.
  void add_progress(const std::string& module, deployment::Progress& progress) const;

 private:
  struct Type {
    std::string module;
    modules::Rollout wanted;
    std::shared_ptr<const lanes::OpenType> open{};
    bool is_given = true;   // the lanes have `wanted`, or the type will open with it
    std::string refusal{};  // of the journal, after the join
  };

  std::shared_ptr<const lanes::OpenType> find_open(const std::string& name) const;
  void open(const std::string& name, Type& type, std::vector<std::string>& issues);
  Result<void> admit_to_journal(const modules::EntityType& type);
  void give(Type& type) const;
  std::uint32_t shard_count_of(const modules::EntityType& type) const;
  bool lacks_role(const modules::EntityType& type) const;
  bool is_admitted_late(const modules::EntityType& type) const;
  bool awaits_spec(const modules::EntityType& type) const;
  std::vector<std::uint32_t> shards_here(const lanes::OpenType& type) const;
  void add_open_type(const Type& type, deployment::Progress& progress) const;

  Options options_;
  std::map<std::string, Type> types_;
  std::set<std::string> admitted_;  // by the journal
  std::atomic<bool> opens_types_{false};
  mutable std::mutex mutex_;
  std::vector<std::string> issues_;
};

}  // namespace shoal::control
