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
#include <utility>

#include "shoal/codec.hpp"
#include "shoal/detail/plain_enum.hpp"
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
  std::int64_t number = 0;  // of an enumerator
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
  std::uint64_t max = 0;      // also the length of an array, and how often a list may hold an element
  ShapeOf element = nullptr;  // of an optional, a list, an array or a dictionary
  ShapeOf key = nullptr;
  std::string_view name = {};  // the C++ name of an enum or an object
  std::span<const ShapeMember> members = {};
  std::span<const std::string_view> removed = {};  // the former fields of an object
  TickLength unit = {0, 1};                        // of a duration; otherwise 0
  // Whether an object has a member, or an enum an enumerator, that `members` lacks. May be null.
  bool (*is_incomplete)() = nullptr;
};

// Raw stands for any value, and void for none. The result's address identifies T.
template <class T>
const Shape& shape_of();

template <class T>
constexpr auto make_shape_members() {
  if constexpr (NamedEnum<T>) {
    constexpr auto known = enumerators<T>();
    std::array<ShapeMember, known.size()> members{};
    for (std::size_t i = 0; i < known.size(); ++i)
      members[i] = {.name = known[i].name, .number = static_cast<std::int64_t>(known[i].value)};
    return members;
  } else if constexpr (Enum<T>) {
    constexpr auto known = named_numbers<T>();
    std::array<ShapeMember, known.size()> members{};
    std::size_t count = 0;
    for (const NamedNumber& one : known) members[count++] = {.name = one.name, .number = one.number};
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
    return field_list<T>.apply(members);
  }
}

template <class T>
inline constexpr auto shape_members = make_shape_members<T>();

template <class T>
constexpr Shape make_shape() {
  using Kind = Shape::Kind;
  if constexpr (std::is_same_v<T, Raw> || Opaque<T> || MsgpackDefined<T>) {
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
    Shape number{
        .kind = TimePoint<T> ? Kind::time : Kind::integer, .min = Limits::min(), .max = Limits::max()};
    if constexpr (Enum<T>) {
      number.name = type_name<T>();
      number.members = shape_members<T>;
      number.is_incomplete = &has_unlisted_enumerator<T>;
    }
    return number;
  } else if constexpr (Text<T>) {
    return {.kind = Kind::text};
  } else if constexpr (Optional<T>) {
    return {.kind = Kind::optional, .element = &shape_of<typename T::value_type>};
  } else if constexpr (List<T> || Set<T>) {
    return {.kind = Kind::list, .max = Set<T> ? 1 : UINT64_MAX, .element = &shape_of<typename T::value_type>};
  } else if constexpr (Array<T>) {
    return {.kind = Kind::array, .max = std::tuple_size_v<T>, .element = &shape_of<typename T::value_type>};
  } else if constexpr (Tuple<T> || Variant<T>) {
    return {.kind = Tuple<T> ? Kind::tuple : Kind::variant, .members = shape_members<T>};
  } else if constexpr (Duration<T>) {
    Shape ticks = make_shape<typename T::rep>();
    ticks.unit = {T::period::num, T::period::den};
    return ticks;
  } else if constexpr (Dictionary<T>) {
    return {.kind = Kind::dictionary,
            .element = &shape_of<typename T::mapped_type>,
            .key = &shape_of<typename T::key_type>};
  } else if constexpr (Described<T>) {
    return {.kind = Kind::object,
            .name = type_name<T>(),
            .members = shape_members<T>,
            .removed = removed_names<T>,
            .is_incomplete = &has_unlisted_member<T>};
  } else {
    return {};  // the code that encodes or decodes the value reports the unsupported type
  }
}

template <class T>
const Shape& shape_of() {
  static constexpr Shape shape = make_shape<T>();
  return shape;
}

}  // namespace shoal::detail
