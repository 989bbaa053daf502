#include "host/kafka/key_format.hpp"

#include <charconv>

#include "shoal/detail/partitioners.hpp"

namespace shoal::kafka {

namespace {

constexpr std::string_view uuid_digits = "0123456789abcdef";
constexpr std::size_t uuid_bytes = 16;

bool is_uuid_hyphen(std::size_t index) { return index == 8 || index == 13 || index == 18 || index == 23; }

std::optional<std::string_view> lowercase_uuid(std::string_view text, KeyBuffer& buffer) {
  if (text.size() != buffer.size()) return std::nullopt;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char lower = text[i] >= 'A' && text[i] <= 'F' ? static_cast<char>(text[i] - 'A' + 'a') : text[i];
    const bool is_digit = (lower >= '0' && lower <= '9') || (lower >= 'a' && lower <= 'f');
    if (is_uuid_hyphen(i) ? lower != '-' : !is_digit) return std::nullopt;
    buffer[i] = lower;
  }
  return std::string_view(buffer.data(), buffer.size());
}

std::string_view uuid_of_bytes(std::string_view bytes, KeyBuffer& buffer) {
  std::size_t size = 0;
  for (const char byte : bytes) {
    if (is_uuid_hyphen(size)) buffer[size++] = '-';
    buffer[size++] = uuid_digits[static_cast<unsigned char>(byte) >> 4U];
    buffer[size++] = uuid_digits[static_cast<unsigned char>(byte) & 15U];
  }
  return {buffer.data(), size};
}

template <class Integer>
std::optional<std::string_view> decimal_of_key(std::string_view key, KeyBuffer& buffer) {
  if (key.size() != sizeof(Integer)) return std::nullopt;
  std::uint64_t bits = 0;
  for (const char byte : key) bits = (bits << 8U) | static_cast<unsigned char>(byte);
  char* const first = buffer.data();
  return std::string_view(first, std::to_chars(first, first + buffer.size(), static_cast<Integer>(bits)).ptr);
}

}  // namespace

std::optional<KeyFormat> built_in_key_format(std::string_view name) {
  if (name == "string") return KeyFormat::string;
  if (name == "int") return KeyFormat::int32;
  if (name == "long") return KeyFormat::int64;
  if (name == "uuid") return KeyFormat::uuid;
  return std::nullopt;
}

std::optional<std::string_view> decode_key(KeyFormat format, std::string_view key, KeyBuffer& buffer) {
  if (format == KeyFormat::int32) return decimal_of_key<std::int32_t>(key, buffer);
  if (format == KeyFormat::int64) return decimal_of_key<std::int64_t>(key, buffer);
  if (format == KeyFormat::string) return key;
  return key.size() == uuid_bytes ? uuid_of_bytes(key, buffer) : lowercase_uuid(key, buffer);
}

std::optional<std::string_view> encode_key(KeyFormat format, std::string_view id, KeyBuffer& buffer) {
  if (format == KeyFormat::int32) return detail::integer_key<std::int32_t>(id, buffer);
  if (format == KeyFormat::int64) return detail::integer_key<std::int64_t>(id, buffer);
  return format == KeyFormat::string ? id : lowercase_uuid(id, buffer);
}

std::string_view describe(KeyFormat format) {
  if (format == KeyFormat::int32) return "a 32-bit integer";
  if (format == KeyFormat::int64) return "a 64-bit integer";
  return format == KeyFormat::string ? "a string" : "a UUID";
}

}  // namespace shoal::kafka
