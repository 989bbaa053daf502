#pragma once
// These functions percent-encode (RFC 3986) arbitrary bytes, such as an entity's id, for a URL, and decode
// them again.

#include <optional>
#include <string>
#include <string_view>

namespace shoal::management {

// Every byte that is not allowed in a path segment becomes %XX in upper case. The result is printable ASCII,
// is unique for its input, and can be pasted into a URL.
std::string percent_encode(std::string_view bytes);

// Returns nullopt if a `%` is not followed by two hexadecimal digits. A `+` is not decoded as a space.
std::optional<std::string> percent_decode(std::string_view text);

// Decodes an id that a person may have typed. Text that is not valid percent-encoding, such as "50%", is
// taken literally.
std::string percent_decode_leniently(std::string_view text);

// These encode and decode a value in a query or a form, where `&` ends the value, and `+` is a space.
std::string query_encode(std::string_view bytes);
std::optional<std::string> query_decode(std::string_view text);

}  // namespace shoal::management
