#pragma once
// EntityType: a configured entity type of one generation. It is immutable and shared with the lanes. Its
// destructor calls the module's `release`, which must not run on a lane, so the control thread keeps a
// reference until it holds the last one. [any-thread]

#include <memory>
#include <string>

#include "host/modules/behaviour.hpp"
#include "host/modules/event_table.hpp"
#include "host/modules/generation.hpp"
#include "host/modules/known_type.hpp"

namespace shoal::modules {

struct EntityType : KnownType {
  // Runs the type's `configure`. Requires: `type` is one of the generation's validated types.
  static Result<std::shared_ptr<const EntityType>> configure(std::shared_ptr<const Generation> from,
                                                             const shoal_entity_type& type,
                                                             const config::ModuleTable& table);
  // `from` is null for a type that is compiled into the program, as in tests.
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
  // "VERSION+HASH", with a prefix of the file's hash. It identifies in a log which code persisted an event.
  const std::string build;
};

}  // namespace shoal::modules
