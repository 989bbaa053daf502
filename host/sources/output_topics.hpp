#pragma once
// output_topics derives, from the configuration, the Kafka topics that a host writes to. It does no I/O.

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/config/config.hpp"
#include "host/engine/messages/dead_letter_routes.hpp"
#include "host/engine/messages/outbox.hpp"
#include "host/engine/turns/sink_names.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

// Besides the outputs of the current application, this has those of all earlier ones since the host started,
// because records in flight may still refer to them.
struct OutputTopics {
  std::vector<std::string> topics;                          // by OutputIndex
  engine::SinkNames names;                                  // likewise
  std::map<std::string, engine::OutputIndex> dead_letters;  // the output of each dead-letter topic
  // The dead-letter topics that are created on first use. Those of entity types (for failed tells and
  // replies) rarely receive a record, and a source with `offsets = "none"` may only have the right to read.
  std::set<engine::OutputIndex> lazy;

  // The remaining members describe only the current application.
  std::set<std::string> written;  // its topics
  // Selects the dead-letter topic for a failed message, by the entity types of its receiver and sender.
  engine::DeadLetterRoutes routes;
  bool has_exactly_once = false;
};

// Publishes a host's outputs to its other threads. [any-thread]
class CurrentOutputs {
 public:
  // Never null.
  std::shared_ptr<const OutputTopics> get() const {
    const std::lock_guard lock(mutex_);
    return outputs_;
  }
  void set(OutputTopics next) {
    auto shared = std::make_shared<const OutputTopics>(std::move(next));
    const std::lock_guard lock(mutex_);
    outputs_.swap(shared);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const OutputTopics> outputs_ = std::make_shared<const OutputTopics>();
};

// Returns the source's dead-letter topic for Kafka records from `topic`, or nullopt if such dead letters are
// only counted and logged.
std::optional<std::string> dead_letter_topic(const config::Source& source, const std::string& topic);

// Whether `topic` is the default dead-letter topic of a source or a type.
bool is_default_letter_topic(const config::Config& config, const std::string& topic);

// The settings of a dead-letter topic that Shoal creates. They keep a dead letter until a host deletes it.
std::map<std::string, std::string> letter_topic_settings();
// Whether a topic has these overrides, which mark it as Shoal's to maintain.
bool is_own_letter_topic(const std::map<std::string, std::string>& overrides);

// The topic that lists replayed and discarded dead letters without a durable receiver, and its settings.
std::string settled_topic(const config::Config& config);
std::map<std::string, std::string> settled_topic_settings();

// Returns the output of a dead-letter topic, and adds a lazy one if there is none.
engine::OutputIndex add_dead_letter_topic(OutputTopics& outputs, const std::string& topic);

// Adds the configuration's outputs to those of earlier ones, which keep their indexes.
// The error is bad_config, with one line per problem: an invalid topic name, a source that would read a
// type's dead letters, or too many topics.
Result<OutputTopics> output_topics(const config::Config& config, OutputTopics earlier = {});

}  // namespace shoal::sources
