#pragma once
// StoredShapes is the document of the factory `shoal.stored-shapes/1` (sdk/ABI.md): how a module's types
// encode their states, and the keys and values of their collections. The code here does no I/O.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/fields.hpp"

namespace shoal::deployment {

struct StoredShapes {
  // Shapes refer to each other by their indexes in `shapes`.
  struct Member {
    std::string name;
    bool required = false;
    std::optional<std::uint32_t> shape;
    std::optional<std::int64_t> number;  // of an enumerator
    SHOAL_FIELDS(Member, name, required, shape, number)
  };
  struct Shape {
    std::string kind;
    std::int64_t min = 0;
    std::uint64_t max = 0;
    std::optional<std::string> unit;
    std::optional<std::uint32_t> key;
    std::optional<std::uint32_t> element;
    std::vector<Member> members;
    std::vector<std::string> removed;
    SHOAL_FIELDS(Shape, kind, min, max, unit, key, element, members, removed)
  };
  struct Collection {
    std::string type;
    std::string name;  // empty for the state
    std::string kind;
    std::vector<std::uint32_t> key;  // its parts
    std::uint32_t value = 0;
    SHOAL_FIELDS(Collection, type, name, kind, key, value)
  };

  // Returns null if the type has no such collection.
  const Collection* find(std::string_view type, std::string_view name) const;

  std::vector<Collection> collections;
  std::vector<Shape> shapes;
  SHOAL_FIELDS(StoredShapes, collections, shapes)
};

// Returns nullopt for an invalid or empty document, as of a module that declares no shapes.
std::optional<StoredShapes> read_stored_shapes(std::string_view document);

// Says why `after` could miss or misread data that `before` has written for the type, with the remedy.
// Returns an empty string if it reads all of it.
std::string misread_data(const StoredShapes& before, const StoredShapes& after, std::string_view type);

}  // namespace shoal::deployment
