#pragma once
// A short cut for decoding a row that is a small struct of numbers, as the flat writer encodes it.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "shoal/detail/flat_writer.hpp"

namespace shoal::detail {

// https://github.com/msgpack/msgpack/blob/master/spec.md
template <class Number>
bool take_flat_number(std::string_view& rest, Number& number) {
  if (rest.empty()) return false;
  const unsigned type = static_cast<unsigned char>(rest.front());
  const bool is_fixed = type < 0x80 || type >= 0xE0;
  if (!is_fixed && (type < 0xCB || type > 0xD3)) return false;
  // 0xCB is a double. The types from 0xCC and from 0xD0 are unsigned and signed integers of 1 to 8 bytes.
  const std::size_t size = is_fixed ? 0 : std::size_t{1} << type % 4;
  if (rest.size() <= size) return false;
  const bool is_negative = type >= 0xD0 && static_cast<signed char>(rest[is_fixed ? 0 : 1]) < 0;
  std::uint64_t bits = is_negative ? UINT64_MAX : 0;
  for (std::size_t at = is_fixed ? 0 : 1; at <= size; ++at)
    bits = bits << 8 | static_cast<unsigned char>(rest[at]);
  rest.remove_prefix(1 + size);
  const auto integer = static_cast<std::int64_t>(bits);
  number = is_negative ? static_cast<Number>(integer) : static_cast<Number>(bits);
  if constexpr (std::same_as<Number, double>) {
    if (type == 0xCB) number = std::bit_cast<double>(bits);
    return true;
  } else {
    return type != 0xCB && (is_negative ? std::cmp_equal(+number, integer) : std::cmp_equal(+number, bits));
  }
}

template <const FlatKey& key, class Value>
bool take_flat_member([[maybe_unused]] std::string_view& rest, [[maybe_unused]] Value& value) {
  if constexpr (Integer<Value> || std::same_as<Value, double>) {
    if (!rest.starts_with({key.bytes, key.size})) return false;
    rest.remove_prefix(key.size);
    return take_flat_number(rest, value);
  } else {
    return false;
  }
}

// Returns false if it leaves the bytes to the codec's reader. It may then have changed fields that the bytes
// have, which that reader assigns again.
template <class T>
bool read_flat([[maybe_unused]] std::string_view bytes, [[maybe_unused]] T& object) {
  if constexpr (Flat<T>) {
    const auto take_all = [&]<std::size_t... index>(std::index_sequence<index...>) {
      using Format = FlatFormat<SHOAL_CODEC_MSGPACK>;
      return (take_flat_member<flat_key<Format, T, index>>(bytes,
                                                           object.*field_at<index>(field_list<T>).pointer) &&
              ...);
    };
    return take_all(std::make_index_sequence<field_count<T>>{}) && bytes.empty();
  } else {
    return false;
  }
}

}  // namespace shoal::detail
