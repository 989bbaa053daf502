#pragma once
// AnyValue is the content of a shoal::Any: one value, in the encoding in which it was read.

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>

#include "shoal/detail/words.hpp"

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
  const char* const end = json.data() + json.size();
  const char* done = json.data();
  for (const char* at = done; at != end; ++at) {
    if (*at == '"') {
      for (at = find_special(at + 1, end); *at != '"';) at = find_special(at + (*at == '\\' ? 2 : 1), end);
    } else if (static_cast<unsigned char>(*at) <= ' ') {
      any.bytes.append(done, at);
      done = at + 1;
    }
    if (*at == '[' || *at == '{') any.levels = std::max(any.levels, ++depth);
    if (*at == ']' || *at == '}') --depth;
  }
  any.bytes.append(done, end);
  return any;
}

}  // namespace shoal::detail
