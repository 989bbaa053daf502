#pragma once
// Finds structs with a data member that is in neither SHOAL_FIELDS nor SHOAL_TRANSIENT, and so is not saved.
//
// C++20 cannot enumerate members, so the tests are indirect. An aggregate without base classes must not
// accept more initializers than it has listed members. For any other class, GCC can count the bits that are
// not padding, and Clang can count the members if all are public. Failing that, a class must not be larger
// than its listed members plus padding, and must end with its last field. A host refuses what these tests
// find, so each one is skipped where the layout could have another explanation. They assume the Itanium C++
// ABI.

#include <bit>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <initializer_list>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/fields.hpp"

namespace shoal::detail {

// These convert to any member, to any base class of `Derived`, and to the tag of any proper base class. The
// conversions are never called.
template <std::size_t>
struct AnyMember {
  template <class T>
  operator T() const&& {
    std::abort();
  }
};
template <class Derived>
struct AnyBase {
  template <class T>
    requires std::is_base_of_v<T, Derived>
  operator T() const&& {
    std::abort();
  }
};
template <class Derived>
struct FieldsOfBase {
  template <class T>
    requires(std::is_base_of_v<T, Derived> && !std::is_same_v<T, Derived>)
  operator FieldsOf<T>() const {
    std::abort();
  }
};

template <class T, std::size_t... index>
constexpr bool accepts_initializers(std::index_sequence<index...>) {
  return requires { T{AnyMember<index>{}...}; };
}

// An aggregate whose base class has a protected destructor accepts no initializers at all.
template <class T>
concept CountsInitializers = requires { T{AnyMember<0>{}}; } && !requires { T{AnyBase<T>{}}; };

// With brace elision, an array takes one initializer per element.
template <class Member>
inline constexpr std::size_t initializer_count = 1;
template <class Element, std::size_t size>
inline constexpr std::size_t initializer_count<Element[size]> = size * initializer_count<Element>;

template <class T>
concept Derivable = std::is_class_v<T> && (!std::is_final_v<T>);

// A derived class reuses the tail padding of T, unless T is a POD.
template <class T>
struct WithByte : T {
  char shoal_byte;
};
template <class T>
struct WithVtable : T {  // NOLINT(cppcoreguidelines-virtual-class-destructor): it is never constructed
  virtual void shoal_function() {}
};

// A class with virtual functions or virtual bases has an unknown number of hidden pointers.
template <class T>
concept HasVtable = std::is_polymorphic_v<T> || (Derivable<T> && sizeof(WithVtable<T>) == sizeof(T));

template <class T, class... Owners>
concept InheritsTransients =
    requires { T::shoal_transient(FieldsOfBase<T>{}); } || requires { shoal_transient(FieldsOfBase<T>{}); } ||
    ((!std::is_same_v<Owners, T> && (TransientInside<Owners> || TransientBeside<Owners>)) || ...);

// The offset within the class that declares the member.
template <class Owner, class Member>
std::size_t offset_of(Member Owner::*pointer) {
  return std::bit_cast<std::size_t>(pointer);
}

// Requires: T has no transient members of its own.
template <class T, class... Owners, class... Members>
bool has_member_at_end([[maybe_unused]] const Field<Owners, Members>&... fields) {
  if constexpr (Derivable<T> && !std::is_trivially_default_constructible_v<T> &&
                (std::is_same_v<Owners, T> || ...) && !(std::is_empty_v<Members> || ...)) {
    const std::size_t end = offset_of(&WithByte<T>::shoal_byte);
    return ((!std::is_same_v<Owners, T> || offset_of(fields.pointer) + sizeof(Members) < end) && ...);
  } else {
    return false;
  }
}

template <class T, class... Transients, class... Owners, class... Members>
bool has_other_layout(const std::tuple<Transient<Transients>...>&,
                      [[maybe_unused]] const Field<Owners, Members>&... fields) {
  if constexpr (!HasVtable<T> && !InheritsTransients<T, Owners...>) {
    std::size_t units = 0;
    for (const std::size_t size : {std::size_t{0}, sizeof(Members)..., sizeof(Transients)...})
      units += (size + alignof(T) - 1) / alignof(T);
    // A first member cannot share its address with an empty base class that it also has.
    const bool may_be_shifted = ((Described<Members> || ...) || (std::is_class_v<Transients> || ...)) &&
                                !((std::is_same_v<Owners, T> && offset_of(fields.pointer) == 0) || ...);
    if (sizeof(T) > (units + (may_be_shifted ? 1 : 0)) * alignof(T)) return true;
  }
  return sizeof...(Transients) == 0 && has_member_at_end<T>(fields...);
}

#if defined(__clang__)

// Only Clang accepts a structured binding in a signature, where a wrong number of names is no error.
#define SHOAL_DETAIL_BINDER(first, ...)                                 \
  [](auto& object) -> decltype(__extension__({                          \
    [[maybe_unused]] auto& [first __VA_OPT__(, ) __VA_ARGS__] = object; \
  })) {} __VA_OPT__(, SHOAL_DETAIL_NEXT_BINDER SHOAL_DETAIL_PARENTHESES(__VA_ARGS__))
#define SHOAL_DETAIL_NEXT_BINDER() SHOAL_DETAIL_BINDER

inline auto binders() {
  return std::tuple{SHOAL_DETAIL_EXPAND(SHOAL_DETAIL_BINDER(
      a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, aa, bb, cc, dd, ee, ff))};
}

// Returns 0 if T has over 32 members, an inaccessible one, or members in more than one class.
template <class T, class... Binders>
constexpr std::size_t member_count(const std::tuple<Binders...>*) {
  std::size_t count = sizeof...(Binders);
  (void)((std::is_invocable_v<Binders, T&> || --count == 0) || ...);
  return count;
}

template <class T, class... Transients, class... Owners, class... Members>
bool has_other_data(const std::tuple<Transient<Transients>...>& transients,
                    const Field<Owners, Members>&... fields) {
  if constexpr (!InheritsTransients<T, Owners...> && !requires { std::tuple_size<T>::value; }) {
    constexpr std::size_t count = member_count<T>(static_cast<decltype(binders())*>(nullptr));
    if (count > sizeof...(Members) + sizeof...(Transients)) return true;
  }
  return has_other_layout<T>(transients, fields...);
}

#else

// The bits of T that are not padding. The builtin takes a class with constructors only as a variable, and the
// union keeps them from running.
template <class T>
[[gnu::cold]] std::size_t data_bits() {
  if constexpr (std::is_reference_v<T>) {
    return 8 * sizeof(void*);
  } else {
    union Storage {
      Storage() {}
      ~Storage() {}
      std::remove_cv_t<T> value;
    } storage;
    std::memset(static_cast<void*>(&storage), 0xFF, sizeof(T));
    __builtin_clear_padding(&storage);
    std::size_t bits = 0;
    for (std::size_t i = 0; i < sizeof(T); ++i)
      bits += static_cast<std::size_t>(std::popcount(reinterpret_cast<const unsigned char*>(&storage)[i]));
    return bits;
  }
}

template <class... Bases>
struct BaseList {};
template <class T>
struct DirectBases {
  using type = BaseList<__direct_bases(T)...>;
};

// A class shares the pointer of a non-virtual base. Virtual and private bases make this an upper bound.
template <class T, class... Bases>
constexpr std::size_t vtable_pointers(BaseList<Bases...>) {
  const bool shares = ((HasVtable<Bases> && requires(Bases * base) { static_cast<T*>(base); }) || ...);
  return (vtable_pointers<Bases>(typename DirectBases<Bases>::type{}) + ... +
          (HasVtable<T> && !shares ? 1U : 0U));
}

// Includes the transient members of the bases. A SHOAL_TRANSIENT without members stands for a whole base.
template <class T, class... Transients, class... Bases>
std::size_t transient_bits(const std::tuple<Transient<Transients>...>&, BaseList<Bases...>) {
  [[maybe_unused]] const auto of_base = []<class Base>(FieldsOf<Base>) {
    const auto transients = transient_members<Base>();
    if ((TransientInside<Base> || TransientBeside<Base>)&&std::tuple_size_v<decltype(transients)> == 0)
      return 8 * sizeof(Base);
    return transient_bits<Base>(transients, typename DirectBases<Base>::type{});
  };
  return (data_bits<Transients>() + ... + 0) + (of_base(FieldsOf<Bases>{}) + ... + 0);
}

template <class T, class Transients, class... Owners, class... Members>
bool has_other_data(const Transients& transients, [[maybe_unused]] const Field<Owners, Members>&... fields) {
  if constexpr (sizeof(T) > 16 * 1024) {  // the builtin's code and its variable grow with the class
    return has_other_layout<T>(transients, fields...);
  } else {
    constexpr typename DirectBases<T>::type bases;
    return data_bits<T>() > (data_bits<Members>() + ... + 0) + transient_bits<T>(transients, bases) +
                                8 * sizeof(void*) * vtable_pointers<T>(bases);
  }
}

#endif

template <class T, class... Transients, class... Owners, class... Members>
bool has_other_members([[maybe_unused]] const std::tuple<Transient<Transients>...>& transients,
                       [[maybe_unused]] const Field<Owners, Members>&... fields) {
  constexpr std::size_t count =
      (initializer_count<Members> + ... + 0) + (initializer_count<Transients> + ... + 0);
  if constexpr (std::is_empty_v<T>) {
    return false;
  } else if constexpr (std::is_aggregate_v<T> && count <= 256 && CountsInitializers<T>) {
    return accepts_initializers<T>(std::make_index_sequence<count + 1>{});
  } else {
    return has_other_data<T>(transients, fields...);
  }
}

// Does not look into the structs that T contains.
template <Described T>
[[gnu::cold]] bool has_unlisted_member() {
  return listed_fields<T>().apply(
      [](const auto&... field) { return has_other_members<T>(transient_members<T>(), field...); });
}

}  // namespace shoal::detail
