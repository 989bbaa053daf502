#pragma once
// Validates topic names. Private to this folder.

#include <string>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Fails with invalid_argument if a broker would reject the name; librdkafka itself accepts any.
Result<void> check_topic_name(const std::string& topic);

}  // namespace shoal::kafka
