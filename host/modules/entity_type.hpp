#pragma once
// An EntityType is a configured entity type as one generation (loaded version of a module) defines it. The
// object is immutable and shared with the lanes. Its destructor calls the module's `release`, which must not
// run on a lane. The control thread therefore keeps a reference until no other reference is left.
// [any-thread]

#include <memory>
#include <mutex>
#include <string>

#include "host/modules/behaviour.hpp"
#include "host/modules/decoded_objects.hpp"
#include "host/modules/event_table.hpp"
#include "host/modules/generation.hpp"
#include "host/modules/known_type.hpp"

namespace shoal::modules {

struct StoredValue;

struct EntityType : KnownType {
  // Runs the type's `configure`. Requires: `type` is one of the generation's validated types. `of_log` is
  // the `log_name`; an empty one selects the type's own name.
  static Result<std::shared_ptr<const EntityType>> configure(std::shared_ptr<const Generation> from,
                                                             const shoal_entity_type& type,
                                                             const config::ModuleTable& table,
                                                             const std::string& of_log = {});
  // `from` is null for a type that is compiled into the program, as in tests.
  EntityType(std::shared_ptr<const Generation> from, const shoal_entity_type& type, void* type_state,
             const std::string& of_log = {});
  ~EntityType();
  EntityType(const EntityType&) = delete;
  EntityType& operator=(const EntityType&) = delete;

  // See Readiness.
  bool is_ready() const { return !generation || generation->readiness().is_ready(); }
  bool declares_readiness() const { return generation && generation->readiness().is_declared(); }

  // The fields of the state, or null if the module does not declare them. The first call parses them.
  const StoredValue* state_shape() const;

  const std::shared_ptr<const Generation> generation;
  const Behaviour behaviour;
  const EventTable events;
  // These two strings are empty if `generation` is null.
  const std::string module_id;
  const std::string module_version;
  // "VERSION+HASH", where HASH is a prefix of the module file's hash. In a shard's log, this string
  // identifies the code that persisted an event.
  const std::string build;
  // The objects that the type's turns have decoded from replicas.
  const std::shared_ptr<DecodedObjects> decoded = std::make_shared<DecodedObjects>();

 private:
  mutable std::once_flag has_state_shape_;
  mutable std::shared_ptr<const StoredValue> state_shape_;
};

}  // namespace shoal::modules
