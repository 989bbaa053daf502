#pragma once
// Finds structs with a data member that is in neither SHOAL_FIELDS nor SHOAL_TRANSIENT, and so is not saved.
//
// C++20 cannot enumerate members, so the tests are indirect. An aggregate without base classes must not
// accept more initializers than it has listed members. Any other class must not be larger than its listed
// members plus padding, and must end with its last field. A host refuses what these tests find, so each one
// is skipped where the layout could have another explanation. They assume the Itanium C++ ABI.

#include <bit>
#include <cstddef>
#include <cstdlib>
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
bool has_other_members(const std::tuple<Transient<Transients>...>&,
                       [[maybe_unused]] const Field<Owners, Members>&... fields) {
  constexpr std::size_t count =
      (initializer_count<Members> + ... + 0) + (initializer_count<Transients> + ... + 0);
  if constexpr (std::is_empty_v<T>) {
    return false;
  } else if constexpr (std::is_aggregate_v<T> && count <= 256 && !requires { T{AnyBase<T>{}}; }) {
    return accepts_initializers<T>(std::make_index_sequence<count + 1>{});
  } else {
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
}

// Does not look into the structs that T contains.
template <Described T>
[[gnu::cold]] bool has_unlisted_member() {
  return listed_fields<T>().apply(
      [](const auto&... field) { return has_other_members<T>(transient_members<T>(), field...); });
}

}  // namespace shoal::detail
