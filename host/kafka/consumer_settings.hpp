#pragma once
// These functions return the librdkafka properties of a LaneConsumer. Only this folder uses them.

#include <string>
#include <vector>

#include "host/kafka/handle_config.hpp"
#include "host/kafka/lane_consumer.hpp"

namespace shoal::kafka {

// The properties that `[kafka.client]` can override, and those that it cannot.
std::vector<Setting> consumer_defaults(const LaneConsumer::Options& options);
std::vector<Setting> consumer_fixed(const std::string& group);

}  // namespace shoal::kafka
