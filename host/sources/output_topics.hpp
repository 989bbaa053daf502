#pragma once
// output_topics derives, from the configuration, the Kafka topics that a host writes to. It does no I/O.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/lanes/messages/dead_letter_routes.hpp"
#include "host/lanes/messages/outbox.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

struct OutputTopics {
  std::vector<std::string> topics;                         // the sinks' topics, then the dead-letter topics
  std::map<std::string, lanes::OutputIndex> dead_letters;  // the index of each dead-letter topic in `topics`
  // The topics from this index on receive only the dead letters of entity types (failed tells and replies).
  // Most of these topics never receive a record, so they are created on first use.
  std::size_t first_lazy = 0;
  // Selects the dead-letter topic for a failed message, by the entity types of its receiver and sender.
  lanes::DeadLetterRoutes routes;
};

// Returns the source's dead-letter topic for Kafka records from `topic`, or nullopt if such dead letters are
// only counted and logged.
std::optional<std::string> dead_letter_topic(const config::Source& source, const std::string& topic);

// The error is bad_config, with one line per problem: an invalid topic name, a source that would read a
// type's dead letters, or too many topics.
Result<OutputTopics> output_topics(const config::Config& config);

}  // namespace shoal::sources
