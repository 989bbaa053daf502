#pragma once
// FedTypes opens the entity types that sources feed, and knows which of them are loaded. Each entity id of
// such a type maps to the shard of the partition that the producers choose for that key.
//
// A type's rollout (the module versions that run it) is kept here only until the type is open, so that a
// replaced version can be unloaded. Functions without a thread tag are [sources].

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/base/alarm.hpp"
#include "host/kafka/partitioner_choice.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/source.hpp"

namespace shoal::sources {

// A loaded entity type that is not open.
struct LoadedType {
  modules::Rollout rollout;  // without a generation if the type has been unloaded
  // Set if a source may open the type: it has one, and it fits its settings.
  std::optional<engine::TypePolicy> policy{};
};

// Returns the newest keys of the type's topics, as far as its partitioner would see them. `topics` has their
// partition counts. It blocks, and fails like kafka::newest_keys.
Result<std::vector<kafka::PlacedKey>> sample_keys(const config::Config& config, const std::string& type,
                                                  const std::map<std::string, std::uint32_t>& topics);

// Asks for the partitioner of a new durable type, because the topic's keys do not settle it. `suffix` is that
// of config::fitting_suffix.
std::string partitioner_demand(const std::string& type, const std::string& topic, std::string_view suffix);

class FedTypes {
 public:
  FedTypes(const SourceContext& ctx, const Sources& sources, base::Alarm& alarm)
      : ctx_(ctx), sources_(sources), alarm_(alarm) {}

  // See SourceController::type_loaded. [control]
  std::shared_ptr<const engine::OpenType> type_loaded(const std::string& name, LoadedType type);
  // Returns the type's newest generation. Fails if the type is not loaded or has been withdrawn. [any-thread]
  Result<std::shared_ptr<const modules::EntityType>> require_generation(const std::string& type) const;
  bool is_loaded(const std::string& type) const {
    return require_generation(type).has_value();
  }  // [any-thread]

  // Returns the source's message. Fails unless each generation that may run the type has it.
  Result<modules::MessageNumber> require_message(const Source& source) const;
  // Returns a layout that matches the keys in the topics of the type's sources. The cluster's partitioner
  // takes precedence, unless `sharding` is empty. Fails with `refused` for a new durable type until the keys
  // settle its partitioner.
  Result<engine::TypeLayout> choose_layout(const Source& source, std::uint32_t shard_count,
                                           const ViewOfSharding& sharding);
  // Opens the source's type, unless it is open.
  Result<std::shared_ptr<const engine::OpenType>> require_type(const Source& source,
                                                               std::uint32_t shard_count);
  // Lets entities send messages to the type, once its partitioner is known. Waits for that up to `timeout`.
  void make_addressable(const std::shared_ptr<const engine::OpenType>& type,
                        std::chrono::milliseconds timeout);
  // Returns a type that the source's entities may address but that is not open yet, or an empty string.
  std::string awaited_type(const Source& source) const;

 private:
  modules::Rollout rollout_of(const std::string& type) const;
  Result<std::vector<kafka::Partitioner>> choose_partitioners(const Source& source, std::uint32_t shard_count,
                                                              const ViewOfSharding& sharding);
  bool is_placement_known(const engine::OpenType& type) const;

  const SourceContext& ctx_;
  const Sources& sources_;
  base::Alarm& alarm_;
  mutable std::mutex mutex_;  // guards the members below, and may be locked while a Source's mutex is held
  std::map<std::string, std::string> module_of_type_;  // the module id of each loaded entity type
  std::map<std::string, LoadedType> unopened_;         // the types that sources may open
};

}  // namespace shoal::sources
