#pragma once
// A Shape describes the encoded form of a C++ type, as value_slots.hpp reads it and value_writer.hpp writes
// it. Shapes are constant data, so the code that walks them is compiled once rather than once per type.

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "shoal/codec.hpp"
#include "shoal/detail/unlisted_members.hpp"
#include "shoal/detail/value_kinds.hpp"

namespace shoal::detail {

struct Shape;
// Shapes refer to each other through functions, because a struct may contain itself.
using ShapeOf = const Shape& (*)();

// A field of a struct, an alternative of a variant, an element of a tuple, or an enumerator.
struct ShapeMember {
  std::string_view name;
  ShapeOf shape = nullptr;
  bool is_required = false;
};

struct Shape {
  enum class Kind : std::uint8_t {
    any,
    none,
    boolean,
    integer,
    real32,
    real64,
    text,
    enumeration,
    optional,
    list,
    array,
    tuple,
    variant,
    time,
    dictionary,
    object
  };

  Kind kind = Kind::any;
  std::int64_t min = 0;       // the range of an integer or of a time's ticks
  std::uint64_t max = 0;      // also the length of an array
  ShapeOf element = nullptr;  // of an optional, a list, an array or a dictionary
  ShapeOf key = nullptr;
  std::string_view name = {};  // the C++ name of an enumeration or an object
  std::span<const ShapeMember> members = {};
};

// Raw stands for any value, and void for none. The result's address identifies T.
template <class T>
const Shape& shape_of();

template <class T>
constexpr auto make_shape_members() {
  if constexpr (NamedEnum<T>) {
    constexpr auto known = enumerators<T>();
    std::array<ShapeMember, known.size()> members{};
    for (std::size_t i = 0; i < known.size(); ++i) members[i].name = known[i].name;
    return members;
  } else if constexpr (Tuple<T> || Variant<T>) {
    auto members = Parts<T>::apply([]<class... Part>() {
      return std::array<ShapeMember, sizeof...(Part)>{ShapeMember{{}, &shape_of<std::remove_cv_t<Part>>}...};
    });
    if constexpr (Variant<T>) {
      for (std::size_t i = 0; i < members.size(); ++i) members[i].name = alternative_names<T>[i];
    }
    return members;
  } else {
    const auto members = []<class... F>(const F&... field) {
      return std::array<ShapeMember, sizeof...(F)>{
          ShapeMember{field.name, &shape_of<std::remove_cv_t<typename F::member_type>>,
                      !is_optional<typename F::member_type> && !is_defaulted<T>(field)}...};
    };
    return std::apply(members, fields<T>());
  }
}

template <class T>
inline constexpr auto shape_members = make_shape_members<T>();

template <class T>
constexpr Shape make_shape() {
  using Kind = Shape::Kind;
  if constexpr (std::is_same_v<T, Raw> || MsgpackDefined<T>) {
    return {.kind = Kind::any};
  } else if constexpr (std::is_void_v<T>) {
    return {.kind = Kind::none};
  } else if constexpr (Boolean<T>) {
    return {.kind = Kind::boolean};
  } else if constexpr (Real<T>) {
    return {.kind = std::is_same_v<T, float> ? Kind::real32 : Kind::real64};
  } else if constexpr (NamedEnum<T>) {
    return {.kind = Kind::enumeration, .name = type_name<T>(), .members = shape_members<T>};
  } else if constexpr (Integer<T> || Enum<T> || TimePoint<T>) {
    using Limits = std::numeric_limits<typename NumberOf<T>::type>;
    return {.kind = TimePoint<T> ? Kind::time : Kind::integer, .min = Limits::min(), .max = Limits::max()};
  } else if constexpr (Text<T>) {
    return {.kind = Kind::text};
  } else if constexpr (Optional<T>) {
    return {.kind = Kind::optional, .element = &shape_of<typename T::value_type>};
  } else if constexpr (List<T> || Set<T>) {
    return {.kind = Kind::list, .element = &shape_of<typename T::value_type>};
  } else if constexpr (Array<T>) {
    return {.kind = Kind::array, .max = std::tuple_size_v<T>, .element = &shape_of<typename T::value_type>};
  } else if constexpr (Tuple<T> || Variant<T>) {
    return {.kind = Tuple<T> ? Kind::tuple : Kind::variant, .members = shape_members<T>};
  } else if constexpr (Duration<T>) {
    return make_shape<typename T::rep>();
  } else if constexpr (Dictionary<T>) {
    return {.kind = Kind::dictionary,
            .element = &shape_of<typename T::mapped_type>,
            .key = &shape_of<typename T::key_type>};
  } else if constexpr (Described<T>) {
    return {.kind = Kind::object, .name = type_name<T>(), .members = shape_members<T>};
  } else {
    [[maybe_unused]] const UnsupportedFieldType<T> unsupported;
    return {};
  }
}

template <class T>
const Shape& shape_of() {
  static constexpr Shape shape = make_shape<T>();
  return shape;
}

}  // namespace shoal::detail
