#pragma once
// has_state tells whether the entities of a type have anything to lose. [any-thread]

#include "host/modules/entity_type.hpp"

namespace shoal::modules {

// True if the type has fields, rows or events. A type that declares no shape has state unless it saves
// nothing and its slot has the size of an empty struct.
bool has_state(const EntityType& type);

}  // namespace shoal::modules
