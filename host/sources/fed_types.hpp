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
#include <string>
#include <vector>

#include "host/kafka/partitioner.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/source.hpp"
#include "host/sources/wakeup.hpp"

namespace shoal::sources {

class FedTypes {
 public:
  FedTypes(const SourceContext& ctx, const Sources& sources, Wakeup& wakeup)
      : ctx_(ctx), sources_(sources), wakeup_(wakeup) {}

  // See SourceController::type_loaded. [control]
  std::shared_ptr<const lanes::OpenType> type_loaded(const std::string& name, modules::Rollout rollout);
  // Returns the type's newest generation. Fails if the type is not loaded or has been withdrawn. [any-thread]
  Result<std::shared_ptr<const modules::EntityType>> require_generation(const std::string& type) const;
  bool is_loaded(const std::string& type) const {
    return require_generation(type).has_value();
  }  // [any-thread]

  // Returns null unless a source has opened the type.
  std::shared_ptr<const lanes::OpenType> find_open(const std::string& type) const;
  // Opens the source's type, unless another source has.
  Result<std::shared_ptr<const lanes::OpenType>> require_type(const Source& source,
                                                              std::uint32_t shard_count);
  // Lets entities send messages to the type, once its partitioner is known. Waits for that up to `timeout`.
  void make_addressable(const std::shared_ptr<const lanes::OpenType>& type,
                        std::chrono::milliseconds timeout);
  // Returns a type that the source's entities may address but that is not open yet, or an empty string.
  std::string awaited_type(const Source& source) const;

 private:
  std::shared_ptr<const modules::EntityType> generation_of(const std::string& type) const;
  Result<std::vector<kafka::Partitioner>> choose_partitioners(const Source& source);
  bool is_placement_known(const lanes::OpenType& type) const;

  const SourceContext& ctx_;
  const Sources& sources_;
  Wakeup& wakeup_;
  mutable std::mutex mutex_;  // guards the members below, and may be locked while a Source's mutex is held
  std::map<std::string, std::string> module_of_type_;  // the module id of each loaded entity type
  // Loaded entity types that their sources have not opened yet.
  std::map<std::string, modules::Rollout> unopened_;
  // The entity types that sources have opened. Some of them cannot receive messages from entities yet.
  std::map<std::string, std::shared_ptr<const lanes::OpenType>> opened_;
};

}  // namespace shoal::sources
