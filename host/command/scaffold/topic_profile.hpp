#pragma once
// profile_values and profile_keys recognize how a topic's sampled records are serialized. The majority
// decides, and the other records cause a warning.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/command/scaffold/shape.hpp"
#include "host/kafka/topic_sample.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

enum class FormatRequest : std::uint8_t { key, value, value_schema };

struct FormatReply {
  std::string json;
  std::string type_name{};
};

// Converts a key or a value with a module's format. Fails with invalid_argument if they cannot be converted,
// and with another code if the module or the registry is at fault.
using FormatCall = std::function<Result<FormatReply>(FormatRequest, const kafka::SampledRecord&)>;

struct FormatCalls {
  // Requires: the format is one of the two.
  const FormatCall& of(std::string_view format) const { return format == "connect" ? connect : registry; }

  FormatCall registry;  // empty if the user has named no registry
  FormatCall connect;
};

struct ValueProfile {
  std::string format;                                         // a value of `format`; empty for plain JSON
  std::map<std::string, Shape> shapes;                        // by the record type's name, which may be empty
  std::vector<std::shared_ptr<const OrderedJson>> documents;  // what the shapes point into
  std::size_t tombstone_count = 0;
  std::string warning;
};

struct KeyProfile {
  std::string format;                // a value of `key_format`
  std::size_t without_id_count = 0;  // keys that are null, empty, too long, or in another format
};

// Fails unless at least half of the values are objects in one format.
Result<ValueProfile> profile_values(const kafka::TopicSample& sample, const FormatCalls& formats);
Result<KeyProfile> profile_keys(const kafka::TopicSample& sample, const FormatCalls& formats);

}  // namespace shoal::command
