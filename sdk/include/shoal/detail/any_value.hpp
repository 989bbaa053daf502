#pragma once
// AnyValue is the content of a shoal::Any: one value, in the encoding in which it was read.

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>

namespace shoal::detail {

// NOLINTNEXTLINE(cppcoreguidelines-virtual-class-destructor): the check misses that the class is final
class JsonWriter;

struct AnyValue {
  std::string bytes;  // empty stands for null
  // Null if `bytes` is JSON. Otherwise they are MessagePack, which a module need not link to write JSON.
  void (*write_as_json)(std::string_view bytes, JsonWriter& json) = nullptr;
  unsigned levels = 0;  // how deeply its arrays and objects nest
};

// A MessagePack value of a description, with its text there. That text alone may not restore the value.
struct ShownAny {
  std::string json;
  AnyValue value;
};

template <class T>
concept Opaque = std::is_base_of_v<AnyValue, T>;

// The type of the MessagePack extension that holds a JSON scalar which MessagePack cannot represent.
inline constexpr char json_extension = 'J';

// Drops the white space between the tokens, so that the value fits on a line. Requires: `json` is valid.
inline AnyValue any_of_json(std::string_view json) {
  AnyValue any;
  any.bytes.reserve(json.size());
  unsigned depth = 0;
  bool is_in_string = false;
  for (std::size_t at = 0; at < json.size(); ++at) {
    const char byte = json[at];
    if (!is_in_string && static_cast<unsigned char>(byte) <= ' ') continue;
    any.bytes += byte;
    if (byte == '\\') any.bytes += json[++at];
    if (byte == '"') is_in_string = !is_in_string;
    if (is_in_string) continue;
    if (byte == '[' || byte == '{') any.levels = std::max(any.levels, ++depth);
    if (byte == ']' || byte == '}') --depth;
  }
  return any;
}

}  // namespace shoal::detail
