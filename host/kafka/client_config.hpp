#pragma once
// These functions validate the properties in the configuration section `[kafka.client]` before the properties
// are passed to librdkafka.

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Only the consumers of sources get this property. The other readers, such as the journal's, rely on having
// reached the end of a partition, and a follower's end may lag behind the leader's.
inline constexpr const char* rack_key = "client.rack";

// Every property that librdkafka knows is accepted, except those that would break the mapping of keys to
// shards, could lose records, or are set by the host itself. The error is bad_config, with one line per
// property. librdkafka validates the values, and secret values never appear in a message. [control]
Result<void> check_client_keys(const std::map<std::string, std::string>& client);

// The size limit of an emit's key, value and headers together. It follows `message.max.bytes`.
std::size_t emit_bytes_max(const std::map<std::string, std::string>& client);

// The version of the librdkafka that this process has loaded, such as "2.16.0".
const char* library_version();

// The properties, split by the kind of client that they apply to.
struct KeysByKind {
  std::vector<std::pair<std::string, std::string>> producer;
  std::vector<std::pair<std::string, std::string>> consumer;
};
KeysByKind keys_by_kind(const std::map<std::string, std::string>& client);

}  // namespace shoal::kafka
