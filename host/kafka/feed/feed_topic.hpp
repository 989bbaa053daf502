#pragma once
// check_feed_topic checks that a Kafka topic exists, before the first record is sent to it.

#include <chrono>
#include <string>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Searches the list of all topics, because requesting the topic by name would create it on a broker with
// auto-creation. Waits up to `timeout`.
// Errors: not_found (with the command that creates the topic), unreachable, bad_config (a property of
// `kafka.client` is rejected), failed (with the broker's message).
Result<void> check_feed_topic(const config::Kafka& kafka, const std::string& topic,
                              std::chrono::milliseconds timeout);

}  // namespace shoal::kafka
