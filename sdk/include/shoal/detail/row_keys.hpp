#pragma once
// The encoding of row keys, which memcmp orders like the keys themselves. A row's key is its collection's
// name, a NUL, and the key's parts, each of which starts with a tag:
//
//   0x02                a string that ends with a NUL; the bytes 0 and 1 are written as 1 1 and 1 2
//   0x1F - n            a negative integer: its n low bytes, big-endian, without leading 0xFF bytes
//   0x20 + n            any other integer: its n low bytes, big-endian, without leading zeros
//
// No part is a prefix of another, so the keys that share their first parts are adjacent. An integer's
// encoding does not depend on its type, so a later module may widen it.

#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/buffer.hpp"
#include "shoal/detail/value_kinds.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

inline constexpr unsigned key_tag_text = 0x02;
inline constexpr unsigned key_tag_minus_one = 0x1F;
inline constexpr unsigned key_tag_zero = 0x20;

// Converts between a part of a key and the integer that represents it.
template <class T>
struct KeyNumber {
  static_assert(Integer<T> || Enum<T>,
                "unsupported key type: use an integer, an enum, std::string, a std::chrono duration or time "
                "point with integer ticks, or a std::tuple of these");
  using Number = typename NumberOf<T>::type;
  static Number of(T part) { return static_cast<Number>(part); }
  static T part(Number number) { return static_cast<T>(number); }
};
template <Integer Ticks, class Period>
struct KeyNumber<std::chrono::duration<Ticks, Period>> {
  using Number = Ticks;
  static Number of(std::chrono::duration<Ticks, Period> part) { return part.count(); }
  static auto part(Number number) { return std::chrono::duration<Ticks, Period>(number); }
};
template <class Clock, class Length>
struct KeyNumber<std::chrono::time_point<Clock, Length>> {
  using Number = typename KeyNumber<Length>::Number;
  static Number of(std::chrono::time_point<Clock, Length> part) { return part.time_since_epoch().count(); }
  static auto part(Number number) { return std::chrono::time_point<Clock, Length>(Length(number)); }
};

// `View` is the key as an argument, which borrows its strings. `Parts` is always a tuple.
template <class Key>
struct KeyTraits {
  using View = std::conditional_t<std::is_same_v<Key, std::string>, std::string_view, Key>;
  using Parts = std::tuple<View>;
};
template <class... Part>
struct KeyTraits<std::tuple<Part...>> {
  using View = std::tuple<typename KeyTraits<Part>::View...>;
  using Parts = View;
};

template <class T>
inline constexpr bool is_composite_key = false;
template <class... Part>
inline constexpr bool is_composite_key<std::tuple<Part...>> = true;

// `bits` is in two's complement.
struct KeyInteger {
  std::uint64_t bits = 0;
  bool is_negative = false;

  unsigned size() const {
    return (71U - static_cast<unsigned>(std::countl_zero(is_negative ? ~bits : bits))) / 8;
  }
};

inline void append_key_integer(KeyInteger integer, Buffer& out) {
  const unsigned size = integer.size();
  const std::uint64_t bits = size == 0 ? 0 : integer.bits << (64 - 8 * size);
  const std::uint64_t big_endian = std::endian::native == std::endian::big ? bits : __builtin_bswap64(bits);
  char* const to = out.prepare(1 + sizeof(big_endian));
  *to = static_cast<char>(integer.is_negative ? key_tag_minus_one - size : key_tag_zero + size);
  std::memcpy(to + 1, &big_endian, sizeof(big_endian));
  out.commit(to + 1 + size);
}

inline void append_key_text(std::string_view text, Buffer& out) {
  out.append(static_cast<char>(key_tag_text));
  std::size_t done = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (static_cast<unsigned char>(text[i]) > 1) continue;
    out.append(text.substr(done, i - done));
    out.append('\1');
    out.append(static_cast<char>(text[i] + 1));
    done = i + 1;
  }
  out.append(text.substr(done));
  out.append('\0');
}

template <class Key>
void append_key(const Key& key, Buffer& out) {
  if constexpr (is_composite_key<Key>) {
    std::apply([&](const auto&... part) { (append_key(part, out), ...); }, key);
  } else if constexpr (Text<Key>) {
    append_key_text(key, out);
  } else {
    const auto number = KeyNumber<Key>::of(key);
    using Wide = std::conditional_t<std::is_signed_v<decltype(number)>, std::int64_t, std::uint64_t>;
    append_key_integer({static_cast<std::uint64_t>(Wide{number}), std::cmp_less(number, 0)}, out);
  }
}

// Appends the least byte string that is greater than all that start with `prefix`.
// Requires: `prefix` has a byte other than 0xFF.
inline void append_key_successor(std::string_view prefix, Buffer& out) {
  const std::size_t last = prefix.find_last_not_of('\xFF');
  out.append(prefix.substr(0, last));
  out.append(static_cast<char>(static_cast<unsigned char>(prefix[last]) + 1));
}

// Decodes the parts of a key, and accepts only what `append_key` writes. Throws DecodeError.
class KeyParser {
 public:
  explicit KeyParser(std::string_view parts) : rest_(parts) {}

  bool at_end() const { return rest_.empty(); }
  bool at_text() const { return rest_.starts_with(static_cast<char>(key_tag_text)); }

  std::string text() {
    if (take() != key_tag_text) fail();
    std::string text;
    for (unsigned byte = take(); byte != 0; byte = take()) {
      if (byte == 1) {
        byte = take() - 1;
        if (byte > 1) fail();
      }
      text += static_cast<char>(byte);
    }
    return text;
  }

  KeyInteger integer() {
    const unsigned tag = take();
    const bool is_negative = tag < key_tag_zero;
    const unsigned size = is_negative ? key_tag_minus_one - tag : tag - key_tag_zero;
    if (size > 8) fail();
    KeyInteger integer{is_negative ? UINT64_MAX : 0, is_negative};
    for (unsigned i = 0; i < size; ++i) integer.bits = integer.bits << 8 | take();
    if (integer.size() != size || (is_negative && integer.bits <= INT64_MAX)) fail();
    return integer;
  }

  template <class Key>
  Key whole() {
    Key key{};
    read(key);
    if (!at_end()) fail();
    return key;
  }

 private:
  template <class Key>
  void read(Key& key) {
    if constexpr (is_composite_key<Key>) {
      std::apply([this](auto&... part) { (this->read(part), ...); }, key);
    } else if constexpr (Text<Key>) {
      static_assert(std::is_same_v<Key, std::string>, "a key must own its text: use std::string");
      key = text();
    } else {
      using Number = typename KeyNumber<Key>::Number;
      const auto [bits, is_negative] = integer();
      if (!(is_negative ? std::in_range<Number>(static_cast<std::int64_t>(bits))
                        : std::in_range<Number>(bits)))
        fail();
      key = KeyNumber<Key>::part(static_cast<Number>(bits));
    }
  }

  unsigned take() {
    if (rest_.empty()) fail();
    const auto byte = static_cast<unsigned char>(rest_.front());
    rest_.remove_prefix(1);
    return byte;
  }

  [[noreturn]] static void fail() { throw DecodeError("the key does not match the collection's key type"); }

  std::string_view rest_;
};

}  // namespace shoal::detail
