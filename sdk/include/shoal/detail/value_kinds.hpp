#pragma once
// Classifies the C++ types that codecs can read and write.

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "shoal/detail/any_value.hpp"
#include "shoal/fields.hpp"

namespace shoal::detail {

// The maximum nesting depth of arrays and objects, including the outermost one.
inline constexpr unsigned depth_max = 32;
inline constexpr std::size_t field_count_max = 256;

template <class T>
concept Boolean = std::same_as<T, bool>;

template <class T>
concept Character = std::same_as<T, char> || std::same_as<T, wchar_t> || std::same_as<T, char8_t> ||
                    std::same_as<T, char16_t> || std::same_as<T, char32_t>;

template <class T>
concept Integer = std::integral<T> && !
Boolean<T> && !Character<T> && sizeof(T) <= 8;

template <class T>
concept Real = std::same_as<T, float> || std::same_as<T, double>;

template <class T>
concept Text = std::convertible_to<const T&, std::string_view> && !
Described<T>;

template <class T>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_optional<std::optional<T>> = true;
template <class T>
concept Optional = is_optional<T>;

template <class T>
concept Enum = std::is_enum_v<T>;

// Containers, variants and times are recognized by their members, so that only a module which uses them has
// to include their headers.

// std::vector, except of bool, and std::deque.
template <class T>
concept List = !
Described<T>&& requires(T& list) {
                 { list.emplace_back() } -> std::same_as<typename T::value_type&>;
               };

// std::set and std::unordered_set.
template <class T>
concept Set = !
Described<T>&& requires(T& set, typename T::key_type key) {
                 requires std::same_as<typename T::key_type, typename T::value_type>;
                 set.insert(std::move(key)).second;
               };

// std::map and std::unordered_map.
template <class T>
concept Dictionary = !
Described<T>&& requires(T& map, typename T::key_type key) {
                 requires std::same_as<typename T::key_type, std::string> || Integer<typename T::key_type> ||
                              Enum<typename T::key_type>;
                 map.at(key);
               };

template <class T>
concept Unordered = requires { typename T::hasher; };

template <class T>
inline constexpr bool is_array = false;
template <class T, std::size_t size>
inline constexpr bool is_array<std::array<T, size>> = true;
template <class T>
concept Array = is_array<T>;

template <class T>
concept HoldsBytes = std::same_as<typename T::value_type, std::uint8_t>;

template <class T>
inline constexpr bool is_tuple = false;
template <class... Part>
inline constexpr bool is_tuple<std::tuple<Part...>> = true;
template <class First, class Second>
inline constexpr bool is_tuple<std::pair<First, Second>> = true;
template <class T>
concept Tuple = is_tuple<T>;

// The elements of a Tuple, or the alternatives of a Variant.
template <class T>
struct Parts {};
template <template <class...> class Template, class... Part>
struct Parts<Template<Part...>> {
  static constexpr std::size_t count = sizeof...(Part);

  // Returns visit.operator()<Part...>().
  template <class Visit>
  static constexpr auto apply(Visit visit) {
    return visit.template operator()<Part...>();
  }
};

template <class T>
concept Variant = !
Described<T>&& requires(const T& variant) {
                 variant.valueless_by_exception();
                 Parts<T>::count;
               };

template <class T>
concept Duration = !
Described<T>&& requires(const T& duration) {
                 T::period::den;
                 { duration.count() } -> std::same_as<typename T::rep>;
                 requires Integer<typename T::rep> || Real<typename T::rep>;
               };

// A time point of std::chrono::system_clock. The epochs of other clocks do not survive a restart.
template <class T>
concept TimePoint = !
Described<T>&& requires(const T& time) {
                 time.time_since_epoch();
                 &T::clock::to_time_t;
                 requires Integer<typename T::rep> && std::is_signed_v<typename T::rep>;
                 requires T::period::den == 1 || (T::period::num == 1 && 1'000'000'000 % T::period::den == 0);
               };

// A type that only msgpack-cxx can convert: see shoal/msgpack_define.hpp.
template <class T>
concept MsgpackDefined = (!Described<T>) && requires { &T::msgpack_unpack; };

// The type of the number that represents T, even for an enum that is based on char or bool.
template <class T>
struct NumberOf {
  using type = T;
};
template <Enum T>
struct NumberOf<T> {
  using Base =
      std::conditional_t<Boolean<std::underlying_type_t<T>>, std::uint8_t, std::underlying_type_t<T>>;
  // `char` and `wchar_t` are unsigned on arm64, but stored data must not depend on the architecture.
  static constexpr bool is_signed =
      std::is_signed_v<Base> || std::same_as<Base, char> || std::same_as<Base, wchar_t>;
  using type = std::conditional_t<is_signed, std::make_signed_t<Base>, std::make_unsigned_t<Base>>;
};
template <class T>
  requires Duration<T> || TimePoint<T>
struct NumberOf<T> {
  using type = typename T::rep;
};

// Extracts T's name from a signature that ends in "[with T = name]" (g++) or "[T = name]" (clang).
template <class T>
constexpr auto type_name() {
  std::string_view name = __PRETTY_FUNCTION__;
  name.remove_prefix(name.find("T = ") + 4);
  name.remove_suffix(1);
  const std::size_t scope = name.rfind("::", name.find('<'));
  return scope == std::string_view::npos ? name : name.substr(scope + 2);
}

// Drops qualifiers and template arguments, which compilers spell differently.
constexpr std::string_view bare_name(std::string_view name) {
  for (int depth = 0; depth > 0 || name.ends_with('>'); name.remove_suffix(1))
    depth += name.back() == '>' ? 1 : name.back() == '<' ? -1 : 0;
  return name.substr(name.rfind(':') + 1);
}

// The name under which a variant encodes an alternative. It does not depend on the alternative's position, so
// stored data survives adding and reordering alternatives.
template <class T>
constexpr std::string_view alternative_name() {
  if constexpr (Described<T> || Enum<T>) {
    return bare_name(type_name<T>());
  } else if constexpr (Optional<T>) {
    return alternative_name<typename T::value_type>();
  } else {
    return Boolean<T>                    ? "boolean"
           : Integer<T>                  ? "integer"
           : Real<T>                     ? "number"
           : Text<T>                     ? "string"
           : Opaque<T>                   ? "any"
           : Duration<T>                 ? "duration"
           : TimePoint<T>                ? "time"
           : Dictionary<T> || Variant<T> ? "object"
                                         : "array";
  }
}

template <class T>
inline constexpr auto alternative_names =
    Parts<T>::apply([]<class... Part>() { return std::array{alternative_name<Part>()...}; });

template <class T>
constexpr bool has_duplicate_alternative() {
  for (std::size_t i = 0; i < alternative_names<T>.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (alternative_names<T>[i] == alternative_names<T>[j]) return true;
    }
  }
  return false;
}

template <class T>
struct ValidAlternatives {
  static_assert(!has_duplicate_alternative<T>(),
                "two alternatives of a std::variant are encoded alike: wrap one of them in a struct");
};

template <class T>
inline constexpr bool always_false = false;

// Checks a struct's macros once, whether it is read, written or both.
template <class T>
struct ValidFields {
  static_assert(field_count<T> <= field_count_max, "SHOAL_FIELDS takes at most 256 fields");
  static_assert(!has_duplicate_name(field_names<T>), "two fields in SHOAL_FIELDS have the same name");
  static_assert(!has_removed_field<T>(), "a field is listed in both SHOAL_FIELDS and SHOAL_REMOVED");
};

// The reader and the writer share this class, so the compiler reports each unsupported type only once.
template <class T>
struct UnsupportedFieldType {
  static_assert(!MsgpackDefined<T>,
                "a type with MSGPACK_DEFINE can only be a whole message, reply or emit: add SHOAL_FIELDS to "
                "use it as a state, an event, a row or a field");
  static_assert(
      MsgpackDefined<T>,
      "unsupported field type: use bool, an integer, float, double, std::string, an enum, a struct "
      "with SHOAL_FIELDS, shoal::Any, a std::chrono duration or system_clock time point, or a std::optional, "
      "variant, pair, tuple, array, vector, deque, set, map, unordered_set or unordered_map of these "
      "(std::string_view can only be encoded)");
};

}  // namespace shoal::detail
