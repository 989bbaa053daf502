#pragma once
// The librdkafka settings that all Kafka clients of a host share, so that they all notice a dead connection
// equally soon. The configuration section [kafka.client] can override them.

#include <array>
#include <utility>

namespace shoal::journal {

inline constexpr std::array<std::pair<const char*, const char*>, 4> kafka_connection_defaults{{
    // If a NAT or load balancer drops a connection silently, only this timeout ends the pending request.
    // librdkafka then reconnects and retries. Its own default is 60 s.
    {"socket.timeout.ms", "8000"},
    {"socket.keepalive.enable", "true"},
    {"socket.nagle.disable", "true"},
    {"reconnect.backoff.max.ms", "1000"},
}};

}  // namespace shoal::journal
