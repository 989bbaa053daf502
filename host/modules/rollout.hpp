#pragma once
// Rollout: the generations that run one entity type on a host, and which ids belong to which. Immutable once
// it is shared; any thread reads it.
//
// Whoever makes it keeps a reference to each EntityType until no other is left, since the last one calls the
// module.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "host/modules/entity_type.hpp"

namespace shoal::modules {

inline constexpr std::uint32_t full_share = 100;

struct Rollout {
  enum class Stage : std::uint8_t {
    loaded,  // other hosts may still be loading: an entity switches only for a message of the new generation
    switching  // every entity switches to the generation of its id
  };
  // What becomes of an entity that can't switch, at share 0 or 100.
  enum class OnStuck : std::uint8_t {
    stay,  // it keeps running on its generation
    reset  // without a log it starts empty; a durable one is parked with its state
  };

  // The generation that describes the type, where one has to be named; null where there is none.
  const EntityType* newest() const { return new_type ? new_type.get() : old_type.get(); }
  // "1.0.0", or "1.0.0 or 1.1.0" while a turn may run on either generation. Requires: there is a generation.
  std::string versions_text() const {
    return old_type->module_version + (new_type ? " or " + new_type->module_version : "");
  }
  // The highest state version that this host can read.
  std::uint32_t state_version_max() const {
    const std::uint32_t of_old = old_type ? old_type->behaviour.state_version() : 0;
    const std::uint32_t of_new = new_type ? new_type->behaviour.state_version() : 0;
    return of_old > of_new ? of_old : of_new;
  }

  // The only generation, or the one that is being replaced. Null: the type's module is unloaded.
  std::shared_ptr<const EntityType> old_type{};
  // Null where one generation runs. Requires: it agrees with `old_type` in name, blocking, and the codecs of
  // the messages that both have.
  std::shared_ptr<const EntityType> new_type{};
  std::uint32_t share = 0;  // an id belongs to `new_type` where hash_of(id) % 100 is below it
  Stage stage = Stage::switching;
  OnStuck on_stuck = OnStuck::stay;
  // Messages that earlier generations had. One that arrives is a dead letter; its sender does not retry it.
  std::vector<std::string> removed_messages{};
  std::uint64_t deployment = 0;  // the number of the deployment that this follows; 0: none
};

}  // namespace shoal::modules
