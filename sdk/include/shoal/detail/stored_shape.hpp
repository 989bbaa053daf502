#pragma once
// A StoredShape says how an entity type stores its state, or the rows of one of its collections. The factory
// `shoal.stored-shapes/1` lists them (sdk/ABI.md).

#include <span>
#include <string_view>
#include <vector>

#include "shoal/detail/value_shape.hpp"

namespace shoal::detail {

struct StoredShape {
  std::string_view type;
  std::string_view name;  // empty for the state
  std::string_view kind;
  std::span<const Shape* const> key;
  const Shape* value;
};

// Shapes are passed one by one, because a container of them would slow down every module's compilation.
class StoredShapeSink {
 public:
  virtual void add(const StoredShape& shape) = 0;

 protected:
  ~StoredShapeSink() = default;
};

// In a key, a time point is stored as its ticks.
template <class Part>
void add_key_shapes(const Part*, std::vector<const Shape*>& shapes) {
  if constexpr (Tuple<Part>) {
    Parts<Part>::apply(
        [&]<class... Inner>() { (add_key_shapes(static_cast<const Inner*>(nullptr), shapes), ...); });
  } else if constexpr (requires { typename Part::clock; }) {
    shapes.push_back(&shape_of<typename Part::duration>());
  } else {
    shapes.push_back(&shape_of<Part>());
  }
}

template <class Collection>
void add_stored_shape(std::string_view type, const Collection& collection, StoredShapeSink& sink) {
  std::vector<const Shape*> key;
  add_key_shapes(static_cast<const typename Collection::stored_key*>(nullptr), key);
  sink.add({type, collection.name(), collection.stored_kind(), key,
            &shape_of<typename Collection::stored_type>()});
}

}  // namespace shoal::detail
