#include "host/modules/type_state.hpp"

#include "host/modules/stored_shapes.hpp"

namespace shoal::modules {

bool has_state(const EntityType& type) {
  const Behaviour& behaviour = type.behaviour;
  if (behaviour.has_rows() || behaviour.event_count() > 0) return true;
  if (!behaviour.keeps_state()) return behaviour.slot_bytes() > 1;
  const auto declared = read_stored_shapes(type.generation ? type.generation->stored_shapes() : "");
  const StoredShapes::Collection* const state = declared ? declared->find(type.name, "") : nullptr;
  if (!declared || state == nullptr) return true;
  const Shape& shape = declared->shapes[state->value];
  return shape.kind != "object" || !shape.members.empty();
}

}  // namespace shoal::modules
