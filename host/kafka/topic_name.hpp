#pragma once
// check_topic_name validates the name of a Kafka topic. Only this folder uses it.

#include <string>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Fails with invalid_argument if a broker would reject the name. librdkafka itself accepts any name.
Result<void> check_topic_name(const std::string& topic);

}  // namespace shoal::kafka
