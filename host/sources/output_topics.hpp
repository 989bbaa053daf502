#pragma once
// Which topics a host writes to, as the configuration says. Pure.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/lanes/messages/dead_letter_routes.hpp"
#include "host/lanes/messages/outbox.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

struct OutputTopics {
  std::vector<std::string> topics;                         // of the sinks, then of dead letters
  std::map<std::string, lanes::OutputIndex> dead_letters;  // where in `topics` they stand
  // The topics from this index on receive only the dead letters of types. Most never receive any, so they are
  // created on first use.
  std::size_t first_lazy = 0;
  lanes::DeadLetterRoutes routes;
};

// bad_config, a line for each problem: Kafka takes no topic of that name, a source would read the dead
// letters of a type, or there are too many topics.
Result<OutputTopics> output_topics(const config::Config& config);

}  // namespace shoal::sources
