#pragma once
// Base64 with the standard alphabet and padding (RFC 4648), which represents binary data in JSON.

#include <string>
#include <string_view>

#include "shoal/buffer.hpp"

namespace shoal::registry::codecs {

void append_base64(std::string_view bytes, Buffer& out);
// Replaces the content of `bytes`. Returns false if `text` is not base64.
bool parse_base64(std::string_view text, std::string& bytes);

}  // namespace shoal::registry::codecs
