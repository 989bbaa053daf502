#pragma once
// Checks that a callback which is meant to change a value takes that value by reference.

#include <type_traits>
#include <utility>

namespace shoal::detail {

// These overloads are only named in `decltype`. They yield a callable's only parameter.
template <class Result, class Parameter>
std::type_identity<Parameter> parameter_of(Result (*)(Parameter));
template <class Result, class Class, class Parameter>
std::type_identity<Parameter> parameter_of(Result (Class::*)(Parameter));
template <class Result, class Class, class Parameter>
std::type_identity<Parameter> parameter_of(Result (Class::*)(Parameter) const);

// A callable whose parameter is unknown, such as an overloaded one, is trusted.
template <class Change, class Value>
constexpr auto changed_parameter() {
  if constexpr (requires(Change change) { parameter_of(change); }) {
    return decltype(parameter_of(std::declval<Change>())){};
  } else if constexpr (requires { parameter_of(&Change::operator()); }) {
    return decltype(parameter_of(&Change::operator())){};
  } else if constexpr (requires { parameter_of(&Change::template operator()<Value>); }) {
    return decltype(parameter_of(&Change::template operator()<Value>)){};
  } else {
    return std::type_identity<Value&>{};
  }
}

template <class Change, class Value>
constexpr void check_changes() {
  using Parameter = typename decltype(changed_parameter<std::decay_t<Change>, Value>())::type;
  static_assert(
      std::is_reference_v<Parameter> && !std::is_const_v<std::remove_reference_t<Parameter>>,
      "the callback would change only a copy: take its parameter by reference, as in [&](Value& value)");
}

}  // namespace shoal::detail
