#pragma once
// StoredShapes is the document of the factory `shoal.stored-shapes/1` (sdk/ABI.md): how a module's types
// encode their states, rows, events and reminders. The code here does no I/O.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/fields.hpp"

namespace shoal::modules {

// Shapes refer to each other by their indexes in the list that holds them.
struct Shape {
  struct Member {
    std::string name;
    bool required = false;
    std::optional<std::uint32_t> shape;
    std::optional<std::int64_t> number;  // of an enumerator
    bool operator==(const Member&) const = default;
    SHOAL_FIELDS(Member, name, required, shape, number)
  };

  std::string kind;
  std::int64_t min = 0;
  // In a list, how often an element may occur: 1 in a set, and 0 if the SDK of 0.3.0 has described it. Hosts
  // of that release preserve this field in the catalog, but would drop a new one.
  std::uint64_t max = 0;
  std::optional<std::string> unit;
  std::optional<std::uint32_t> key;
  std::optional<std::uint32_t> element;
  std::vector<Member> members;
  std::vector<std::string> removed;
  bool operator==(const Shape&) const = default;
  SHOAL_FIELDS(Shape, kind, min, max, unit, key, element, members, removed)
};

// A type's state, the rows of one of its collections, one of its events, or one kind of its reminders.
struct StoredValue {
  enum class Role : std::uint8_t { state, rows, event, reminder };
  struct Version {
    std::uint32_t number = 1;
    std::string codec;  // may be empty in a stored catalog, and then matches any codec
    std::uint32_t shape = 0;
    bool is_written = true;
    bool operator==(const Version&) const = default;
    SHOAL_FIELDS(Version, number, codec, shape, is_written)
  };

  const Version& current() const { return versions.front(); }
  // Returns null if there is no such version.
  const Version* find(std::uint32_t number) const;
  // Returns this value with only the versions that each write stores.
  StoredValue written() const;
  // Whether it has a version, and all indexes are in range.
  bool is_valid() const;

  Role role = Role::state;
  std::string name;                // empty for the state
  std::string kind;                // of a collection
  std::vector<std::uint32_t> key;  // the parts of a collection's key
  std::vector<Version> versions;   // in descending order
  std::vector<Shape> shapes;
  bool operator==(const StoredValue&) const = default;
  SHOAL_FIELDS(StoredValue, role, name, kind, key, versions, shapes)
};

// What the code of one type reads.
struct TypeShapes {
  // Returns the value with the role and the name of `stored`, or null.
  const StoredValue* find(const StoredValue& stored) const;
  // Returns the values as the SDKs of 0.3.0 describe them: without sets, and in C++ without the enumerators
  // outside 0 to 31.
  std::vector<StoredValue> coarse_values() const;

  std::string type;
  std::vector<StoredValue> values;
  bool is_python = false;
  bool operator==(const TypeShapes&) const = default;
};

struct StoredShapes {
  struct Collection {
    std::string type;
    std::string name;  // empty for the state
    std::string kind;
    std::vector<std::uint32_t> key;
    std::uint32_t value = 0;
    SHOAL_FIELDS(Collection, type, name, kind, key, value)
  };
  struct Value {
    std::string type;
    std::string role;
    std::string name;
    std::uint32_t version = 1;
    std::string codec;
    std::uint32_t value = 0;
    bool writes = true;
    std::optional<std::string> fault{};  // why the value is unsafe to store, with the remedy
    SHOAL_FIELDS(Value, type, role, name, version, codec, value, writes, fault)
  };

  // Returns null if the type has no such collection.
  const Collection* find(std::string_view type, std::string_view name) const;
  // The result does not depend on the module's other types.
  TypeShapes of(std::string_view type) const;

  std::vector<Collection> collections;
  std::vector<Value> values;
  std::optional<std::string> language;
  std::vector<Shape> shapes;
  SHOAL_FIELDS(StoredShapes, collections, values, language, shapes)
};

// Returns nullopt for an invalid or empty document, as of a module that declares no shapes.
std::optional<StoredShapes> read_stored_shapes(std::string_view document);

// Whether both documents are valid, and declare the same for this type. Other types may differ, unless
// this one declares nothing.
bool have_same_shapes(std::string_view type, std::string_view document, std::string_view other_document);

}  // namespace shoal::modules
