#pragma once
// Classifies the C++ types that codecs can read and write.

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "shoal/fields.hpp"

namespace shoal::detail {

// The maximum nesting depth of arrays and objects, including the outermost one.
inline constexpr unsigned depth_max = 32;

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
inline constexpr bool is_list = false;
template <class T, class Allocator>
inline constexpr bool is_list<std::vector<T, Allocator>> = !std::is_same_v<T, bool>;
template <class T>
concept List = is_list<T>;

template <class T>
inline constexpr bool is_set = false;
template <class T, class Compare, class Allocator>
inline constexpr bool is_set<std::set<T, Compare, Allocator>> = true;
template <class T>
concept Set = is_set<T>;

template <class T>
concept Enum = std::is_enum_v<T>;

// The integer type that encodes an integer or an enum, even one that is based on char or bool.
template <class T>
struct NumberOf {
  using type = T;
};
template <Enum T>
struct NumberOf<T> {
  using Base =
      std::conditional_t<Boolean<std::underlying_type_t<T>>, std::uint8_t, std::underlying_type_t<T>>;
  using type =
      std::conditional_t<std::is_signed_v<Base>, std::make_signed_t<Base>, std::make_unsigned_t<Base>>;
};

template <class T>
inline constexpr bool is_dictionary = false;
template <class Key, class T, class Compare, class Allocator>
inline constexpr bool is_dictionary<std::map<Key, T, Compare, Allocator>> =
    std::same_as<Key, std::string> || Integer<Key> || Enum<Key>;
template <class T>
concept Dictionary = is_dictionary<T>;

template <class T>
inline constexpr bool always_false = false;

// Checks a struct's macros once, whether it is read, written or both.
template <class T>
struct ValidFields {
  static_assert(field_count<T> <= 64, "SHOAL_FIELDS takes at most 64 fields");
  static_assert(!has_duplicate_name<T>(), "two fields in SHOAL_FIELDS have the same name");
  static_assert(!has_removed_field<T>(), "a field is listed in both SHOAL_FIELDS and SHOAL_REMOVED");
};

// The reader and the writer share this class, so the compiler reports each unsupported type only once.
template <class T>
struct UnsupportedFieldType {
  static_assert(always_false<T>,
                "unsupported field type: use bool, an integer, float, double, std::string, an enum, a struct "
                "with SHOAL_FIELDS, or a std::optional, std::vector, std::set or std::map of these "
                "(std::string_view can only be encoded)");
};

}  // namespace shoal::detail
