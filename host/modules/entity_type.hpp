#pragma once
// EntityType: an entity type of a generation, configured. Shared with the lanes, which only read it; any
// thread. Its end calls the module's `release`, so the last reference must not go on a lane: the control side
// keeps one until no other is left.

#include <memory>
#include <string>

#include "host/modules/behaviour.hpp"
#include "host/modules/event_table.hpp"
#include "host/modules/generation.hpp"
#include "host/modules/known_type.hpp"

namespace shoal::modules {

struct EntityType : KnownType {
  // Runs the type's `configure`. Requires: `type` is one of the generation's checked types.
  static Result<std::shared_ptr<const EntityType>> configure(std::shared_ptr<const Generation> from,
                                                             const shoal_entity_type& type,
                                                             const config::ModuleTable& table);
  // A type whose table is part of the program, as in a test, has no generation: `from` is null.
  EntityType(std::shared_ptr<const Generation> from, const shoal_entity_type& type, void* type_state);
  ~EntityType();
  EntityType(const EntityType&) = delete;
  EntityType& operator=(const EntityType&) = delete;

  const std::shared_ptr<const Generation> generation;
  const Behaviour behaviour;
  const EventTable events;
  // Both are empty without a generation.
  const std::string module_id;
  const std::string module_version;
  // "VERSION+HASH", with the start of the file's hash: by this a log names the code that has recorded an
  // event.
  const std::string build;
};

}  // namespace shoal::modules
