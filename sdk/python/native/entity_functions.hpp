#pragma once
// The ABI functions of a Python entity type, which call a `shoal._entity_type.EntityType`. An entity's slot
// holds its state as JSON, in memory from the host's allocator, so that saving it needs no GIL.

#include <cstddef>

#include "interpreter.hpp"
#include "shoal/abi/entity.h"
#include "shoal/abi/module.h"

namespace shoal::python {

inline constexpr std::size_t types_max = 64;

// The result of the module's `init`.
struct Instance {
  const shoal_host& host;
  Object capsule;     // its context is `host`, until `deinit`
  Object generation;  // a `shoal._host.Generation`
  const shoal_entity_factory* factory = nullptr;
};

// Returns a table with all functions of the type at `index`, but without its name, versions and messages.
// Requires: index < types_max.
shoal_entity_type entity_functions(std::size_t index);
void add_start_hook(shoal_entity_type& type);

// Writes a call's result, which is `bytes`. If the call has failed, its exception goes to `error`, or to the
// host's log if that is null. Requires: the GIL.
shoal_status write_result(const Object& result, const shoal_writer& writer, const shoal_host& host,
                          const shoal_writer* error = nullptr);

}  // namespace shoal::python
