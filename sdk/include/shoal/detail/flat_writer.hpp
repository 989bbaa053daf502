#pragma once
// A short cut for encoding a small struct of booleans, numbers, strings and optionals of these. Its keys are
// constants, the buffer is checked once, and no call is virtual. The bytes are those of the codec's writer.

#include <bit>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/abi/base.h"
#include "shoal/buffer.hpp"
#include "shoal/detail/value_kinds.hpp"
#include "shoal/detail/words.hpp"

namespace shoal::detail {

template <class T>
inline constexpr bool is_flat_field =
    Boolean<T> || Integer<T> || std::same_as<T, double> || std::same_as<T, std::string>;
template <class T>
inline constexpr bool is_flat_field<std::optional<T>> = is_flat_field<T>;

// Such a name needs no escape in JSON, and is a fixstr in MessagePack.
constexpr bool is_flat_name(std::string_view name) {
  for (const char letter : name) {
    if (letter < ' ' || letter > '~' || letter == '"' || letter == '\\') return false;
  }
  return name.size() < 32;
}

// The fields fit into a fixmap.
template <class Indexes, class... F>
constexpr bool are_flat(const FieldList<Indexes, F...>& all) {
  return sizeof...(F) > 0 && sizeof...(F) < 16 && (is_flat_field<typename F::member_type> && ...) &&
         all.apply([](const F&... field) { return (is_flat_name(field.name) && ...); });
}

template <class T>
concept Flat = Described<T> && are_flat(field_list<T>);

// The shortest round-trip form of a double has at most 24 characters.
inline constexpr std::size_t number_bytes_max = 32;

// True if the value can be written as a std::int64_t.
inline bool is_integral(double value) {
  constexpr double integer_end = 9223372036854775808.0;  // 2^63
  return value > -integer_end && value < integer_end &&
         static_cast<double>(static_cast<std::int64_t>(value)) == value;
}

// Like std::to_chars with the format `general`, but faster for the few decimals of a price or a measurement.
// Two decimals of up to 15 digits never round to the same double, so one that rounds to the value is its
// shortest form. The test uses integers, which -ffast-math cannot affect. Requires: the value is finite, and
// not integral.
inline char* put_fraction(double value, char* to) {
  constexpr std::uint64_t scale = 100'000'000;
  const double magnitude = value < 0 ? -value : value;
  if (magnitude >= 1e-4 && magnitude < 1e6) {  // the range that has no exponent
    // The magnitude is `scaled` / 2^shift / scale, and its last binary digit is worth `scale` in `scaled`.
    const auto bits = std::bit_cast<std::uint64_t>(magnitude);
    const std::uint64_t shift = 1075 - (bits >> 52);
    const __uint128_t scaled = __uint128_t{(bits & ((1ULL << 52) - 1)) | 1ULL << 52} * scale;
    const auto digits = static_cast<std::uint64_t>((scaled + scale / 2) >> shift);
    if ((__uint128_t{digits} << shift) > scaled - scale / 2) {
      *to = '-';
      to = std::to_chars(to + (value < 0 ? 1 : 0), to + number_bytes_max,
                         static_cast<std::uint32_t>(digits / scale))
               .ptr;
      *to++ = '.';
      for (std::uint64_t rest = digits % scale; rest != 0; rest = rest * 10 % scale)
        *to++ = static_cast<char>('0' + rest * 10 / scale);
      return to;
    }
  }
  return std::to_chars(to, to + number_bytes_max, value, std::chars_format::general).ptr;
}

// Each `put` returns the end of what it has written, or null if it leaves the value to the codec's writer.
template <shoal_codec codec>
struct FlatFormat;

template <>
struct FlatFormat<SHOAL_CODEC_JSON> {
  static char* put_null(char* to) { return to + std::string_view("null").copy(to, 4); }
  static char* put(bool value, char* to) {
    return to + std::string_view(value ? "true" : "false").copy(to, 5);
  }
  template <Integer Number>
  static char* put(Number value, char* to) {
    return std::to_chars(to, to + number_bytes_max, value).ptr;
  }
  static char* put(double value, char* to) {
    if (is_integral(value)) return put(static_cast<std::int64_t>(value), to);
    return __builtin_isfinite(value) ? put_fraction(value, to) : nullptr;
  }
  static char* put(std::string_view value, char* to) {
    if (!copy_text(value, to + 1)) return nullptr;
    to[0] = to[value.size() + 1] = '"';
    return to + value.size() + 2;
  }
  // Includes what precedes the key.
  static constexpr char* put_key(std::string_view name, std::size_t index, std::size_t /*count*/, char* to) {
    *to++ = index == 0 ? '{' : ',';
    *to++ = '"';
    to += name.copy(to, name.size());
    *to++ = '"';
    *to++ = ':';
    return to;
  }
  static char* put_end(char* to) {
    *to = '}';
    return to + 1;
  }
};

// https://github.com/msgpack/msgpack/blob/master/spec.md
template <>
struct FlatFormat<SHOAL_CODEC_MSGPACK> {
  static char* put_null(char* to) { return put_byte(0xC0, to); }
  static char* put(bool value, char* to) { return put_byte(value ? 0xC3 : 0xC2, to); }
  template <Integer Number>
  static char* put(Number value, char* to) {
    const auto bits = static_cast<std::uint64_t>(+value);
    const bool is_negative = std::cmp_less(value, 0);
    if (is_negative ? ~bits < 32 : bits < 128) return put_byte(bits, to);
    const std::uint64_t magnitude = is_negative ? ~bits * 2 : bits;
    const unsigned power = magnitude >> 8 == 0 ? 0 : magnitude >> 16 == 0 ? 1 : magnitude >> 32 == 0 ? 2 : 3;
    return put_big_endian(bits, 1U << power, put_byte((is_negative ? 0xD0 : 0xCC) + power, to));
  }
  static char* put(double value, char* to) {
    if (is_integral(value)) return put(static_cast<std::int64_t>(value), to);
    return put_big_endian(std::bit_cast<std::uint64_t>(value), 8, put_byte(0xCB, to));
  }
  static char* put(std::string_view value, char* to) {
    if (value.size() > UINT8_MAX) return nullptr;
    to = value.size() < 32 ? put_byte(0xA0 + value.size(), to) : put_byte(value.size(), put_byte(0xD9, to));
    copy_text(value, to);
    return to + value.size();
  }
  static constexpr char* put_key(std::string_view name, std::size_t index, std::size_t count, char* to) {
    to = put_byte(0xA0 + name.size(), index == 0 ? put_byte(0x80 + count, to) : to);
    return to + name.copy(to, name.size());
  }
  static char* put_end(char* to) { return to; }

 private:
  static constexpr char* put_byte(std::uint64_t byte, char* to) {
    *to = static_cast<char>(byte);
    return to + 1;
  }
  static char* put_big_endian(std::uint64_t bits, unsigned size, char* to) {
    bits <<= 64 - 8 * size;
    if (std::endian::native == std::endian::little) bits = __builtin_bswap64(bits);
    std::memcpy(to, &bits, sizeof(bits));
    return to + size;
  }
};

template <class Format, class Value>
char* put_flat(const Value& value, char* to) {
  if constexpr (Optional<Value>) {
    return value ? put_flat<Format>(*value, to) : Format::put_null(to);
  } else {
    return Format::put(value, to);
  }
}

struct FlatKey {
  char bytes[36] = {};
  std::size_t size = 0;
};

template <class Format, class T, std::size_t index>
inline constexpr FlatKey flat_key = [] {
  FlatKey key;
  const char* const end = Format::put_key(field_names<T>[index], index, field_count<T>, key.bytes);
  key.size = static_cast<std::size_t>(end - key.bytes);
  return key;
}();

template <class Value>
std::size_t flat_bytes_max(const Value& value) {
  if constexpr (Optional<Value>) {
    return value ? flat_bytes_max(*value) : number_bytes_max;
  } else if constexpr (std::same_as<Value, std::string>) {
    return value.size() + 2;
  } else {
    return number_bytes_max;
  }
}

// Returns false if it leaves the value to the codec's writer.
template <class Format, const FlatKey& key, class Value>
bool put_member(const Value& value, char*& to) {
  std::memcpy(to, key.bytes, key.size);
  to = put_flat<Format>(value, to + key.size);
  return to != nullptr;
}

template <class Format, class T, std::size_t... index>
bool write_flat_fields(const T& object, Buffer& out, std::index_sequence<index...>) {
  constexpr const auto& all = field_list<T>;
  char* to = out.prepare(
      ((flat_key<Format, T, index>.size + flat_bytes_max(object.*field_at<index>(all).pointer)) + ... + 1));
  if (!(put_member<Format, flat_key<Format, T, index>>(object.*field_at<index>(all).pointer, to) && ...))
    return false;
  out.commit(Format::put_end(to));
  return true;
}

// Appends the encoded value, or returns false and appends nothing.
template <shoal_codec codec, class T>
bool write_flat([[maybe_unused]] const T& value, [[maybe_unused]] Buffer& out) {
  if constexpr ((codec == SHOAL_CODEC_JSON || codec == SHOAL_CODEC_MSGPACK) && Flat<T>) {
    return write_flat_fields<FlatFormat<codec>>(value, out, std::make_index_sequence<field_count<T>>{});
  } else {
    return false;
  }
}

}  // namespace shoal::detail
