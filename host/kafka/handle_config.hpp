#pragma once
// These functions create librdkafka's configuration and client handles. Only this folder uses them.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "host/config/config.hpp"
#include "host/kafka/handles.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

enum class ClientKind { consumer, producer };

struct Setting {
  const char* key;
  std::string value;
};

// The kind of client that a property applies to, according to the linked librdkafka.
enum class KeyScope { both, consumer, producer, unknown };

// Applies `defaults`, then the properties of `[kafka.client]` for this kind of client, then `fixed`. Log
// lines go to the host's log. Fails with bad_config for a rejected, unknown or invalid property.
Result<ConfHandle> make_conf(ClientKind kind, const config::Kafka& kafka, std::span<const Setting> defaults,
                             std::span<const Setting> fixed);

// Creates the client handle and starts its threads. Fails with bad_config if librdkafka rejects the
// combination of properties.
Result<ClientHandle> make_client(ClientKind kind, const config::Kafka& kafka, ConfHandle conf);

// Creates a consumer that reads partitions without a group, and reports their ends. One of its queues takes
// about `queue_bytes`. Its messages must be read with a RecordCursor. `connections` must outlive it.
Result<ClientHandle> make_partition_reader(const config::Kafka& kafka, const std::string& client_id,
                                           std::size_t queue_bytes, journal::KafkaConnections& connections);

// The keys and scopes that the linked librdkafka documents.
class KeyScopes {
 public:
  KeyScopes();
  KeyScope scope_of(const std::string& key) const;

 private:
  std::map<std::string, KeyScope, std::less<>> scopes_;
};

}  // namespace shoal::kafka
