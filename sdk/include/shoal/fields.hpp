#pragma once
// SHOAL_FIELDS lists the members of a struct that codecs read and write.
//
//   struct Flight {
//     std::string dest;
//     std::int64_t distance = 0;
//     std::optional<std::int64_t> arr_delay;
//     SHOAL_FIELDS(Flight, dest, distance, (arr_delay, "arrival-delay"))
//   };
//
// A field is encoded under its member's name; `(member, "name")` chooses another name. Put the macro inside
// the struct, where it can list private members, or after it in the same namespace. The struct remains an
// aggregate. It can have up to 256 fields, and an empty struct needs no macro. The supported field types are:
// - bool, integers, float, double, std::string, enums, and structs with SHOAL_FIELDS;
// - std::optional, variant, pair, tuple, array, vector (except of bool), deque, set and unordered_set of
//   supported types;
// - std::map and unordered_map of a supported type, with std::string, integer or enum keys;
// - std::chrono durations, and time points of the system clock (sdk/turns.md has the encodings);
// - std::string_view, for encoding only.
//
// An enum is encoded as a number, or by name if SHOAL_ENUM follows it at namespace scope:
//
//   enum class Phase { boarding, in_flight };
//   SHOAL_ENUM(Phase, boarding, (in_flight, "in-flight"))
//
// SHOAL_ENUM_NUMBERS(Status, ok, not_found) lists the enumerators too, but keeps the numeric encoding. A
// stored enum needs one of the two if it has no enumerators, or large ones (sdk/turns.md).
//
// Three more macros can accompany SHOAL_FIELDS:
//
//   struct Account {
//     std::int64_t balance = 0;
//     std::int64_t limit = 100;
//     std::string cached_statement;
//     SHOAL_FIELDS(Account, balance, limit)
//     SHOAL_DEFAULTED(Account, limit)
//     SHOAL_TRANSIENT(Account, cached_statement)
//     SHOAL_REMOVED(Account, nickname, "fax-number")
//   };
//
// - SHOAL_DEFAULTED lists members that may be missing from the input, and then keep their initial values. Any
//   other missing field is an error, unless it is a std::optional.
// - SHOAL_TRANSIENT lists members that are deliberately not saved. If a member of a state or an event is in
//   neither list, the testkit fails, and a host refuses a durable type (sdk/turns.md has the limits of this).
// - SHOAL_REMOVED lists former fields, which are dropped when a saved state or an event is read. Other
//   unknown fields in stored data are never dropped silently (sdk/durability.md).

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/detail/for_each.hpp"

namespace shoal {

class Context;

// A field's encoded name and its pointer to member.
template <class Struct, class Member>
struct Field {
  using member_type = Member;

  std::string_view name;
  Member Struct::*pointer;
};

// A tag that selects a type's description by argument-dependent lookup.
template <class Struct>
struct FieldsOf {};

// An enumerator's encoded name and its value.
template <class Enum>
struct Enumerator {
  std::string_view name;
  Enum value;
};

namespace detail {

template <class Struct, class Member>
constexpr Field<Struct, Member> make_field(std::string_view name, Member Struct::*pointer) {
  return {name, pointer};
}

template <std::size_t index, class F>
struct FieldAt {
  F field;
};

// Takes the place of a std::tuple, which is slow to compile, and would be instantiated for every struct.
template <class Indexes, class... F>
struct FieldList;
template <std::size_t... index, class... F>
struct FieldList<std::index_sequence<index...>, F...> : FieldAt<index, F>... {
  static constexpr std::size_t size = sizeof...(F);

  template <class Visit>
  constexpr auto apply(const Visit& visit) const {
    return visit(FieldAt<index, F>::field...);
  }
};

template <class... F>
constexpr FieldList<std::index_sequence_for<F...>, F...> list_fields(F... field) {
  return {{field}...};
}

template <std::size_t index, class F>
constexpr F field_at(const FieldAt<index, F>& listed) {
  return listed.field;
}

// A struct whose SHOAL_FIELDS does not compile counts as having no fields, so that no further errors follow.
template <class T>
concept HasFieldsMacro =
    requires { T::shoal_described(FieldsOf<T>{}); } || requires { shoal_described(FieldsOf<T>{}); };
template <class... Fields>
void is_field_list(const FieldList<Fields...>&);
template <class T>
concept FieldsInside = requires { is_field_list(T::shoal_fields(FieldsOf<T>{})); };
template <class T>
concept FieldsBeside = requires { is_field_list(shoal_fields(FieldsOf<T>{})); };
template <class T>
concept DefaultsInside = requires { T::shoal_defaulted(FieldsOf<T>{}); };
template <class T>
concept DefaultsBeside = requires { shoal_defaulted(FieldsOf<T>{}); };
template <class T>
concept RemovedInside = requires { T::shoal_removed(FieldsOf<T>{}); };
template <class T>
concept RemovedBeside = requires { shoal_removed(FieldsOf<T>{}); };

template <class T>
concept TransientInside = requires { T::shoal_transient(FieldsOf<T>{}); };
template <class T>
concept TransientBeside = requires { shoal_transient(FieldsOf<T>{}); };

// Holds the type of a transient member, which may be a reference, an array or a bit-field.
template <class Member>
struct Transient {
  using member_type = Member;
};

// SHOAL_REMOVED takes identifiers and string literals, and stringizes both.
constexpr std::string_view unquoted(std::string_view name) {
  return name.starts_with('"') ? name.substr(1, name.size() - 2) : name;
}

// A struct without data members, such as a query without parameters, or a behaviour without state.
template <class T>
concept Empty = std::is_class_v<T> && std::is_empty_v<T> &&
                (std::is_aggregate_v<T> || std::is_constructible_v<T, Context&>);

}  // namespace detail

// A struct that has SHOAL_FIELDS or is empty.
template <class T>
concept Described = detail::HasFieldsMacro<T> || detail::Empty<T>;

namespace detail {

// True for the collections of shoal/rows.hpp, which SHOAL_FIELDS lists but codecs never see.
template <class T>
inline constexpr bool is_collection = false;

template <Described T>
constexpr auto listed_fields() {
  if constexpr (FieldsInside<T>) {
    return T::shoal_fields(FieldsOf<T>{});
  } else if constexpr (FieldsBeside<T>) {
    return shoal_fields(FieldsOf<T>{});
  } else {
    return list_fields();
  }
}

template <class Indexes, class... Fields>
constexpr auto without_collections(const FieldList<Indexes, Fields...>& listed) {
  if constexpr ((is_collection<std::remove_cv_t<typename Fields::member_type>> || ...)) {
    const auto kept = []<class F>([[maybe_unused]] const F& field) {
      if constexpr (is_collection<std::remove_cv_t<typename F::member_type>>) {
        return std::tuple<>{};
      } else {
        return std::tuple<F>{field};
      }
    };
    return std::apply([](const auto&... field) { return detail::list_fields(field...); },
                      listed.apply([&](const auto&... field) { return std::tuple_cat(kept(field)...); }));
  } else {
    return listed;
  }
}

template <class T>
inline constexpr auto field_list = without_collections(listed_fields<T>());

template <class T>
inline constexpr auto field_names = field_list<T>.apply(
    [](const auto&... field) { return std::array<std::string_view, sizeof...(field)>{field.name...}; });

}  // namespace detail

// Returns the struct's encoded fields as a std::tuple of Field.
template <Described T>
constexpr auto fields() {
  return detail::field_list<T>.apply([](const auto&... field) { return std::tuple{field...}; });
}

template <Described T>
inline constexpr std::size_t field_count = detail::field_list<T>.size;

// An enum that has SHOAL_ENUM.
template <class T>
concept NamedEnum = std::is_enum_v<T> && requires { shoal_enumerators(FieldsOf<T>{}); };

// Returns the enumerators that SHOAL_ENUM lists, as a std::array of Enumerator.
template <NamedEnum T>
constexpr auto enumerators() {
  return shoal_enumerators(FieldsOf<T>{});
}

// Calls visit(name, value) for each field, in the order of SHOAL_FIELDS.
template <class T, class Visit>
  requires Described<std::remove_const_t<T>>
constexpr void for_each_field(T& object, Visit&& visit) {
  detail::field_list<std::remove_const_t<T>>.apply(
      [&](const auto&... field) { (visit(field.name, object.*field.pointer), ...); });
}

namespace detail {

template <class T, class Field>
constexpr bool is_defaulted(const Field& field) {
  constexpr auto same = [](const auto& one, const auto& other) {
    if constexpr (std::is_same_v<decltype(one.pointer), decltype(other.pointer)>) {
      return one.pointer == other.pointer;
    } else {
      return false;
    }
  };
  const auto among = [&](const auto&... defaulted) { return (same(defaulted, field) || ...); };
  if constexpr (DefaultsInside<T>) {
    return T::shoal_defaulted(FieldsOf<T>{}).apply(among);
  } else if constexpr (DefaultsBeside<T>) {
    return shoal_defaulted(FieldsOf<T>{}).apply(among);
  } else {
    return false;
  }
}

template <class T>
constexpr auto list_removed() {
  [[maybe_unused]] const auto to_array = [](const auto&... name) { return std::array{name...}; };
  if constexpr (RemovedInside<T>) {
    return std::apply(to_array, T::shoal_removed(FieldsOf<T>{}));
  } else if constexpr (RemovedBeside<T>) {
    return std::apply(to_array, shoal_removed(FieldsOf<T>{}));
  } else {
    return std::array<std::string_view, 0>{};
  }
}

template <class T>
inline constexpr auto removed_names = list_removed<T>();

template <class T>
constexpr bool is_removed(std::string_view name) {
  bool is_listed = false;
  for (const std::string_view removed : removed_names<T>) is_listed = is_listed || removed == name;
  return is_listed;
}

template <class T>
constexpr auto transient_members() {
  if constexpr (TransientInside<T>) {
    return T::shoal_transient(FieldsOf<T>{});
  } else if constexpr (TransientBeside<T>) {
    return shoal_transient(FieldsOf<T>{});
  } else {
    return std::tuple<>{};
  }
}

template <std::size_t count>
constexpr bool has_duplicate_name(const std::array<std::string_view, count>& all) {
  const std::string_view* const names = all.data();
  // Comparing all pairs of names would exceed the compiler's limit on constant evaluation.
  std::size_t hashes[count + 1] = {};
  for (std::size_t i = 0; i != count; ++i) {
    for (const char letter : names[i]) hashes[i] = hashes[i] * 31 + static_cast<unsigned char>(letter);
    for (std::size_t j = 0; j < i; ++j) {
      if (hashes[i] == hashes[j] && names[i] == names[j]) return true;
    }
  }
  return false;
}

template <class T>
constexpr bool has_removed_field() {
  return field_list<T>.apply([](const auto&... field) { return (is_removed<T>(field.name) || ...); });
}

}  // namespace detail
}  // namespace shoal

// `static` declares a member function inside a struct and a file-local function outside it, so the same macro
// works in both places.
#define SHOAL_FIELDS(Struct, ...)                                                                        \
  [[maybe_unused]] static constexpr void shoal_described(::shoal::FieldsOf<Struct>) {}                   \
  [[maybe_unused]] static constexpr auto shoal_fields(::shoal::FieldsOf<Struct>) {                       \
    return ::shoal::detail::list_fields(SHOAL_DETAIL_FOR_EACH(SHOAL_DETAIL_FIELD, Struct, __VA_ARGS__)); \
  }
#define SHOAL_DEFAULTED(Struct, ...)                                                                     \
  [[maybe_unused]] static constexpr auto shoal_defaulted(::shoal::FieldsOf<Struct>) {                    \
    return ::shoal::detail::list_fields(SHOAL_DETAIL_FOR_EACH(SHOAL_DETAIL_FIELD, Struct, __VA_ARGS__)); \
  }
#define SHOAL_REMOVED(Struct, ...)                                                         \
  [[maybe_unused]] static constexpr auto shoal_removed(::shoal::FieldsOf<Struct>) {        \
    return ::std::tuple{SHOAL_DETAIL_FOR_EACH(SHOAL_DETAIL_REMOVED, Struct, __VA_ARGS__)}; \
  }
#define SHOAL_TRANSIENT(Struct, ...)                                                         \
  [[maybe_unused]] static constexpr auto shoal_transient(::shoal::FieldsOf<Struct>) {        \
    return ::std::tuple{SHOAL_DETAIL_FOR_EACH(SHOAL_DETAIL_TRANSIENT, Struct, __VA_ARGS__)}; \
  }

// The namespace makes these macros a compile error inside a class, where lookup would not find the function.
#define SHOAL_ENUM(Enum, ...)                                                               \
  namespace shoal_enum_belongs_at_namespace_scope {}                                        \
  [[maybe_unused]] constexpr auto shoal_enumerators(::shoal::FieldsOf<Enum>) {              \
    return ::std::array{SHOAL_DETAIL_FOR_EACH(SHOAL_DETAIL_ENUMERATOR, Enum, __VA_ARGS__)}; \
  }
#define SHOAL_ENUM_NUMBERS(Enum, ...)                                                       \
  namespace shoal_enum_belongs_at_namespace_scope {}                                        \
  [[maybe_unused]] constexpr auto shoal_numbers(::shoal::FieldsOf<Enum>) {                  \
    return ::std::tuple{SHOAL_DETAIL_FOR_EACH(SHOAL_DETAIL_ENUMERATOR, Enum, __VA_ARGS__)}; \
  }

#define SHOAL_DETAIL_FIELD(Struct, item) \
  ::shoal::detail::make_field(SHOAL_DETAIL_NAME_OF(item), &Struct::SHOAL_DETAIL_MEMBER_OF(item))
#define SHOAL_DETAIL_ENUMERATOR(Enum, item) \
  ::shoal::Enumerator<Enum> { SHOAL_DETAIL_NAME_OF(item), Enum::SHOAL_DETAIL_MEMBER_OF(item) }
#define SHOAL_DETAIL_REMOVED(Struct, name) ::shoal::detail::unquoted(#name)
#define SHOAL_DETAIL_TRANSIENT(Struct, member) \
  ::shoal::detail::Transient<decltype(Struct::member)> {}
