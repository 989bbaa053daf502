#pragma once
// WireCursor reads the primitives that Avro and Protobuf have in common. Its errors are DecodeErrors with the
// path of the field.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "decimal.hpp"
#include "shoal/detail/read_cursor.hpp"
#include "shoal/detail/words.hpp"

namespace shoal::registry::codecs {

static_assert(std::endian::native == std::endian::little, "fixed-width numbers are copied as they are");

constexpr std::uint64_t to_zigzag(std::int64_t value) {
  return static_cast<std::uint64_t>(value) << 1 ^ static_cast<std::uint64_t>(value >> 63);
}
constexpr std::int64_t from_zigzag(std::uint64_t bits) {
  return static_cast<std::int64_t>(bits >> 1 ^ (0 - (bits & 1)));
}

// Like format_decimal, but returns `text`, or fails at the position of `in`.
inline std::string_view checked_decimal(const detail::ReadCursor& in, std::string_view unscaled,
                                        std::int32_t scale, std::string& text) {
  if (!format_decimal(unscaled, scale, text)) in.fail("the decimal has more than 2,000 digits");
  return text;
}

class WireCursor : public detail::ReadCursor {
 public:
  explicit WireCursor(std::string_view input) : ReadCursor(input), limit_(end_) {}

  std::size_t bytes_left() const { return static_cast<std::size_t>(limit_ - at_); }
  std::string_view rest() const { return {at_, limit_}; }
  // Continues with `part` as the remaining input. Requires: it lies within the input.
  void seek(std::string_view part) {
    at_ = part.data();
    limit_ = at_ + part.size();
  }

  [[gnu::always_inline]] std::uint64_t varint() {
    if (bytes_left() < 2) [[unlikely]]
      return long_varint();
    const std::uint64_t first = static_cast<unsigned char>(at_[0]);
    if (first < 0x80) {
      ++at_;
      return first;
    }
    const std::uint64_t second = static_cast<unsigned char>(at_[1]);
    if (second >= 0x80) return long_varint();
    at_ += 2;
    return (first & 0x7F) | second << 7;
  }
  [[gnu::always_inline]] std::int64_t zigzag() { return from_zigzag(varint()); }

  [[gnu::always_inline]] std::string_view take(std::uint64_t size) {
    if (size > bytes_left()) fail("the value is truncated");
    const std::string_view taken(at_, size);
    at_ += size;
    return taken;
  }

  template <class Number>
  [[gnu::always_inline]] Number fixed() {
    return detail::load_bytes<Number>(take(sizeof(Number)).data());
  }

  std::string_view decimal(std::string_view unscaled, std::int32_t scale, std::string& text) const {
    return checked_decimal(*this, unscaled, scale, text);
  }

 private:
  [[gnu::noinline]] std::uint64_t long_varint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const std::uint64_t byte = fixed<std::uint8_t>();
      value |= (byte & 0x7F) << shift;
      if (byte < 0x80) return value;
    }
    fail("a variable-length integer is longer than 10 bytes");
  }

  const char* limit_;
};

}  // namespace shoal::registry::codecs
