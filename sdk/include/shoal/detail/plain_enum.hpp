#pragma once
// Finds the enumerators of an enum without SHOAL_ENUM, whose names show a host if their numbers change.
//
// C++20 cannot list them, so the compiler is asked for the name of each number in a range: all numbers of a
// one-byte enum, and otherwise those from -16 to 255. A wider enum counts as unlisted if it has no enumerator
// there, or has one at a round number elsewhere, where a series would begin.

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/detail/value_kinds.hpp"
#include "shoal/fields.hpp"

namespace shoal::detail {

// Extracts an enumerator's name from a signature that ends in "value = Enum::name]" or "value = name]". For
// a number without an enumerator, compilers write a cast there, and the result is empty.
template <auto value>
constexpr auto enumerator_name() {
  const std::string_view signature = __PRETTY_FUNCTION__;
  std::size_t begin = signature.size() - 1;
  while (signature[begin - 1] != ':' && signature[begin - 1] != ')' && signature[begin - 1] != ' ') --begin;
  const char first = signature[begin];
  return first == '-' || first == '\'' || (first >= '0' && first <= '9')
             ? std::string_view()
             : signature.substr(begin, signature.size() - 1 - begin);
}

// `bits` may be outside the range of an unscoped enum, where a static_cast is undefined, and clang rejects
// it. The result of this bit cast never exists at run time, and a compiler may refuse it without an error.
template <class T, auto bits>
concept Representable = (bits < 2 || !Boolean<std::underlying_type_t<T>>) &&
                        requires { typename std::integral_constant<T, std::bit_cast<T>(bits)>; } &&
                        static_cast<decltype(bits)>(std::bit_cast<T>(bits)) ==
bits;

template <class T, std::int64_t number>
constexpr std::string_view name_of_number() {
  using Bits = typename NumberOf<T>::type;
  if constexpr (std::cmp_equal(static_cast<Bits>(number), number) &&
                Representable<T, static_cast<Bits>(number)>) {
    return enumerator_name<std::bit_cast<T>(static_cast<Bits>(number))>();
  } else {
    return {};
  }
}

template <class T>
inline constexpr std::int64_t probed_number_min = std::is_unsigned_v<typename NumberOf<T>::type> ? 0
                                                  : sizeof(T) == 1                               ? -128
                                                                                                 : -16;
template <class T>
inline constexpr std::int64_t probed_number_end = sizeof(T) == 1 ? probed_number_min<T> + 256 : 256;

template <class T, std::size_t... index>
constexpr auto probe_names(std::index_sequence<index...>) {
  return std::array<std::string_view, sizeof...(index)>{
      name_of_number<T, probed_number_min<T> + static_cast<std::int64_t>(index)>()...};
}

template <class T>
inline constexpr auto probed_names =
    probe_names<T>(std::make_index_sequence<probed_number_end<T> - probed_number_min<T>>{});

template <class T>
inline constexpr std::size_t probed_name_count = [] {
  std::size_t count = 0;
  for (const std::string_view name : probed_names<T>) count += name.empty() ? 0 : 1;
  return count;
}();

inline constexpr auto round_numbers = [] {
  std::array<std::int64_t, 76> numbers{-17, -100, -1'000, 100'000, 1'000'000, 0x1001, 0x8001};
  std::size_t count = 7;
  for (int power = 8; power <= 32; ++power) numbers[count++] = std::int64_t{1} << power;
  for (std::int64_t number = 300; number <= 60'000; number += number < 1'000    ? 100
                                                              : number < 10'000 ? 1'000
                                                                                : 10'000) {
    numbers[count++] = number;
    numbers[count++] = number + 1;
  }
  return numbers;
}();

template <class T, std::size_t... index>
constexpr bool has_round_number(std::index_sequence<index...>) {
  return (!name_of_number<T, round_numbers[index]>().empty() || ...);
}

template <class T>
concept NumberedEnum = Enum<T> && requires { shoal_numbers(FieldsOf<T>{}); };

template <class T>
constexpr bool has_unlisted_enumerator() {
  if constexpr (NumberedEnum<T> || sizeof(T) == 1) {
    return false;
  } else {
    constexpr bool is_unlisted =
        probed_name_count<T> == 0 || has_round_number<T>(std::make_index_sequence<round_numbers.size()>{});
    return is_unlisted;
  }
}

struct NamedNumber {
  std::string_view name;
  std::int64_t number = 0;
};

// Returns the enumerators that SHOAL_ENUM_NUMBERS lists, or else those in the probed range.
template <class T>
constexpr auto named_numbers() {
  if constexpr (NumberedEnum<T>) {
    const auto to_array = [](const auto&... one) {
      return std::array<NamedNumber, sizeof...(one)>{NamedNumber{
          one.name, static_cast<std::int64_t>(static_cast<typename NumberOf<T>::type>(one.value))}...};
    };
    return std::apply(to_array, shoal_numbers(FieldsOf<T>{}));
  } else {
    std::array<NamedNumber, probed_name_count<T>> found{};
    std::size_t count = 0;
    std::int64_t number = probed_number_min<T>;
    for (const std::string_view name : probed_names<T>) {
      if (!name.empty()) found[count++] = {name, number};
      ++number;
    }
    return found;
  }
}

}  // namespace shoal::detail
