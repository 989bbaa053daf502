#pragma once
// Checks that a topic exists before the first record is sent.

#include <chrono>
#include <string>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Searches the list of all topics, because requesting one by name would create it on a broker with
// auto-creation. Waits up to `timeout`. Errors: not_found (with the command that creates the topic),
// unreachable, bad_config (a key of `kafka.client`), failed (with the broker's message).
Result<void> check_feed_topic(const config::Kafka& kafka, const std::string& topic,
                              std::chrono::milliseconds timeout);

}  // namespace shoal::kafka
