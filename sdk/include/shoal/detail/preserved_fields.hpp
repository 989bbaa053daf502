#pragma once
// PreservedFields holds the fields of a saved state that the struct does not have, because a newer module
// wrote them. Saving writes them back byte for byte, after the known fields.
//
// They are stored next to the entity's object and identified by their paths, so the module's structs remain
// plain aggregates. Elements of containers and variants have no stable path, so their unknown fields cannot
// be preserved.
//
// Their size is bounded by that of the state from which they were read.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/detail/value_kinds.hpp"
#include "shoal/detail/value_writer.hpp"

namespace shoal::detail {

// The unknown fields of one struct, and of the structs nested in it.
struct PreservedFields {
  struct Value {
    std::string name;
    std::string bytes;  // encoded with the state's codec
  };

  bool empty() const { return values.empty() && nested.empty(); }

  std::string_view field;  // this struct's field name in its parent; has static storage duration
  std::vector<Value> values;
  std::vector<PreservedFields> nested;
};

// Returns null if the struct in `field` has no unknown fields.
template <class Preserved>
[[gnu::noinline]] Preserved* find_nested(Preserved& preserved, std::string_view field) {
  for (auto& nested : preserved.nested) {
    if (nested.field == field) return &nested;
  }
  return nullptr;
}

// Discards the unknown fields of optional structs that were reset, so that they do not attach to the next
// value.
template <class T>
[[gnu::noinline]] void discard_orphans(const T& value, PreservedFields& preserved) {
  if constexpr (Optional<T>) {
    if (value) return discard_orphans(*value, preserved);
    preserved.values.clear();
    preserved.nested.clear();
  } else if constexpr (Described<T>) {
    for_each_field(value, [&](std::string_view name, const auto& field) {
      if (PreservedFields* nested = find_nested(preserved, name)) discard_orphans(field, *nested);
    });
  }
}

// Returns the path of one preserved field that a save would write, such as `route.toll`, or an empty string.
template <class T>
std::string first_preserved(const T& value, const PreservedFields& preserved) {
  std::string path;
  if constexpr (Optional<T>) {
    if (value) path = first_preserved(*value, preserved);
  } else if constexpr (Described<T>) {
    if (!preserved.values.empty()) return preserved.values.front().name;
    for_each_field(value, [&](std::string_view name, const auto& field) {
      const PreservedFields* nested = find_nested(preserved, name);
      if (nested == nullptr || !path.empty()) return;
      path = first_preserved(field, *nested);
      if (!path.empty()) path = std::string(name) + '.' + path;
    });
  }
  return path;
}

// Like write_value, but adds the preserved fields to their structs.
template <class T>
[[gnu::noinline]] void write_preserving(const T& value, const PreservedFields* preserved, ValueWriter& writer,
                                        unsigned depth) {
  if constexpr (Optional<T>) {
    if (value) return write_preserving(*value, preserved, writer, depth);
  } else if constexpr (Described<T>) {
    if (preserved != nullptr) {
      const unsigned inside = enter(depth);
      writer.begin_object(field_count<T> + preserved->values.size());
      for_each_field(value, [&](std::string_view name, const auto& field) {
        writer.key(name);
        write_preserving(field, find_nested(*preserved, name), writer, inside);
      });
      for (const auto& [name, bytes] : preserved->values) {
        writer.entry(name);
        writer.encoded(bytes);
      }
      return writer.end_object();
    }
  }
  write_value(value, writer, depth);
}

// Presents a state and its preserved fields to a codec as one value. It borrows both.
template <class T>
struct PreservingView {
  // Valid for the lifetime of this object.
  ValueView view() const {
    return {this, [](const void* self, ValueWriter& writer) {
              const auto& both = *static_cast<const PreservingView*>(self);
              write_preserving(*both.state, both.preserved, writer, 0);
            }};
  }

  const T* state;
  const PreservedFields* preserved;
};

}  // namespace shoal::detail
