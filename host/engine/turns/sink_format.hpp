#pragma once
// A SinkFormat says how the emits to one sink become the bytes of Kafka records. It is a plain value, and its
// default changes nothing.

#include <algorithm>
#include <map>
#include <memory>

#include "host/engine/messages/outbox.hpp"
#include "host/kafka/key_format.hpp"

namespace shoal::modules {
class FormatWriter;
}

namespace shoal::engine {

struct SinkFormat {
  bool operator==(const SinkFormat&) const = default;

  bool is_open = true;  // false until the writers exist
  kafka::KeyFormat built_in_key = kafka::KeyFormat::string;
  std::shared_ptr<const modules::FormatWriter> key{};  // null unless a module's format writes that part
  std::shared_ptr<const modules::FormatWriter> value{};
  bool only_validates =
      false;  // an emit that fits stays as it is, so that a rehearsal can compare its fields
};

// Has only the sinks that convert something.
using SinkFormats = std::map<OutputIndex, SinkFormat>;

inline bool are_open(const SinkFormats& formats) {
  return std::ranges::all_of(formats, [](const auto& entry) { return entry.second.is_open; });
}

}  // namespace shoal::engine
