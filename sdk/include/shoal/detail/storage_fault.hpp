#pragma once
// Finds what makes a value unsafe to store: a member that would not be saved, or an enum whose numbers could
// change unnoticed. A host refuses a durable type with such a value, and the testkit refuses any type.

#include <string>
#include <vector>

#include "shoal/detail/value_shape.hpp"

namespace shoal::detail {

[[gnu::cold]] inline std::string describe_fault(const Shape& shape) {
  const std::string name(shape.name);
  if (shape.kind == Shape::Kind::object) {
    return name + " has a member that is not saved: add it to SHOAL_FIELDS(" + name +
           ", ...), or add SHOAL_TRANSIENT(" + name + ", MEMBER) if that is intended";
  }
  return "the enumerators of " + name +
         " cannot be listed, so a change of their numbers would go unnoticed: " + "add SHOAL_ENUM(" + name +
         ", ...) to store their names, or SHOAL_ENUM_NUMBERS(" + name +
         ", ...) to keep storing their numbers";
}

// Returns the first fault in `root` or in its parts, with the remedy; or an empty string.
[[gnu::cold]] inline std::string storage_fault(const Shape& root) {
  std::vector<const Shape*> found{&root};
  const auto add = [&found](ShapeOf part) {
    if (part == nullptr) return;
    for (const Shape* known : found) {
      if (known == &part()) return;
    }
    found.push_back(&part());
  };
  for (std::size_t next = 0; next < found.size();) {
    const Shape& shape = *found[next++];
    if (shape.is_incomplete != nullptr && shape.is_incomplete()) return describe_fault(shape);
    add(shape.key);
    add(shape.element);
    for (const ShapeMember& member : shape.members) add(member.shape);
  }
  return {};
}

}  // namespace shoal::detail
