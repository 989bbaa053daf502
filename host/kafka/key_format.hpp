#pragma once
// These functions convert between entity ids and the keys that Kafka's Java serializers write.
// IntegerSerializer and LongSerializer write 4 and 8 big-endian bytes, whose id is the decimal number.
// UUIDSerializer writes 36 characters, whose id is the same text in lowercase. [any-thread]

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace shoal::kafka {

enum class KeyFormat : std::uint8_t { string, int32, int64, uuid };

using KeyBuffer = std::array<char, 36>;

// Parses a value of `key_format`. Returns nullopt if it names the format of a module.
std::optional<KeyFormat> built_in_key_format(std::string_view name);

// Both conversions return a view of their input or of `buffer`, or nullopt if the input does not fit the
// format. A UUID is also read from its 16 bytes. A number must have no plus sign and no leading zeros.
std::optional<std::string_view> decode_key(KeyFormat format, std::string_view key, KeyBuffer& buffer);
std::optional<std::string_view> encode_key(KeyFormat format, std::string_view id, KeyBuffer& buffer);

// Names the format in an error message, such as "a 32-bit integer".
std::string_view describe(KeyFormat format);

}  // namespace shoal::kafka
