#include "host/sources/output_topics.hpp"

#include <fmt/core.h>
#include <algorithm>

#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/context/lane_options.hpp"
#include "host/engine/messages/output_tag.hpp"
#include "host/engine/turns/topic_retention.hpp"
#include "host/process/problems.hpp"
#include "journal/ids.hpp"

namespace shoal::sources {

namespace {

constexpr const char* default_suffix = ".dead-letters";

struct WantedOutputs : OutputTopics {
  std::set<std::string> letters{};  // the configuration's dead-letter topics
};

// A sink that returns to a former topic also returns to the former output.
engine::OutputIndex add_sink(OutputTopics& outputs, const config::Sink& sink) {
  for (engine::OutputIndex output = 0; output < outputs.topics.size(); ++output) {
    if (outputs.names[output] == sink.name && outputs.topics[output] == sink.topic) return output;
  }
  outputs.topics.push_back(sink.topic);
  return outputs.names.add(sink.name);
}

// What is known about the topic outlasts a change of the application.
void set_timing(engine::SinkNames& names, engine::OutputIndex output, const config::Sink& sink) {
  engine::SinkTiming timing{.uses_present = sink.timestamp == "now"};
  if (sink.timestamp == "auto") {
    const auto& known = names.timing(output).retention;
    timing.retention = known ? known : std::make_shared<engine::TopicRetention>();
  }
  names.set_timing(output, std::move(timing));
}

std::size_t default_dead_letter_topics(const config::Source& source) {
  return source.dead_letter_topic ? 0 : source.topics.size();
}

std::string too_many(const config::Config& config, std::size_t count) {
  std::string text =
      fmt::format("the host would write to {} topics, but the limit is {}: ", count, engine::outputs_max);
  const auto widest = std::ranges::max_element(config.sources, {}, default_dead_letter_topics);
  if (widest == config.sources.end() || default_dead_letter_topics(*widest) < 2) {
    return text + "use fewer sinks, or let the types and sources share a dead_letter_topic";
  }
  return fmt::format(
      "{}each of the {} topics of source '{}' has its own dead-letter topic; set one dead_letter_topic for "
      "the source",
      text, widest->topics.size(), widest->name);
}

// Returns the output for the dead letters of `type`, and adds it if the topic is new.
engine::OutputIndex add_type_topic(const config::Config& config, const std::string& type,
                                   const std::string& topic, WantedOutputs& wanted,
                                   process::Problems& problems) {
  const bool is_new = wanted.letters.insert(topic).second;
  const engine::OutputIndex output = add_dead_letter_topic(wanted, topic);
  if (!is_new) return output;
  const auto reader = std::ranges::find_if(config.sources, [&](const config::Source& source) {
    return std::ranges::count(source.topics, topic) > 0;
  });
  if (reader != config.sources.end()) {
    problems.add(
        fmt::format("source '{}' would read the dead letters that this host writes to topic {}: set "
                    "types.{}.dead_letter_topic to another topic",
                    reader->name, topic, type));
  }
  return output;
}

// Requires: `wanted` has the dead-letter topics of the sources.
void add_routes(const config::Config& config, WantedOutputs& wanted, process::Problems& problems) {
  for (const config::Source& source : config.sources) {
    if (source.topics.empty()) continue;
    const auto topic = dead_letter_topic(source, source.topics.front());
    wanted.routes.of_sources.try_emplace(
        journal::type_number(log_name_of(config, source.type)),
        topic ? std::optional(wanted.dead_letters.at(*topic)) : std::nullopt);
  }
  for (const config::EntityType& type : config.types) {
    const engine::TypeNumber number = journal::type_number(log_name_of(config, type.name));
    if (type.dead_letter_topic) {
      std::optional<engine::OutputIndex>& route = wanted.routes.configured[number];
      if (!type.dead_letter_topic->empty())
        route = add_type_topic(config, type.name, *type.dead_letter_topic, wanted, problems);
    } else if (type.durability != config::Durability::none && !config.kafka.bootstrap_servers.empty()) {
      wanted.routes.defaults[number] =
          add_type_topic(config, type.name, type.name + default_suffix, wanted, problems);
    }
  }
}

}  // namespace

std::optional<std::string> dead_letter_topic(const config::Source& source, const std::string& topic) {
  if (!source.dead_letter_topic) return topic + default_suffix;
  if (source.dead_letter_topic->empty()) return std::nullopt;
  return source.dead_letter_topic;
}

bool is_default_letter_topic(const config::Config& config, const std::string& topic) {
  const auto is_of_source = [&topic](const config::Source& source) {
    return std::ranges::any_of(source.topics, [&](const auto& one) { return topic == one + default_suffix; });
  };
  const auto is_of_type = [&topic](const auto& type) { return topic == type.name + default_suffix; };
  return std::ranges::any_of(config.sources, is_of_source) || std::ranges::any_of(config.types, is_of_type);
}

// A broker frees only closed segments, so `segment.ms` bounds how long deleted records stay on its disk.
std::map<std::string, std::string> letter_topic_settings() {
  std::map<std::string, std::string> settings = settled_topic_settings();
  settings.emplace("segment.ms", "14400000");
  return settings;
}

// A service may report only the overrides that differ from its defaults.
bool is_own_letter_topic(const std::map<std::string, std::string>& overrides) {
  return std::ranges::all_of(letter_topic_settings(), [&overrides](const auto& setting) {
    const auto found = overrides.find(setting.first);
    if (found != overrides.end()) return found->second == setting.second;
    return setting.first != "retention.ms" && setting.first != "segment.ms";
  });
}

std::string settled_topic(const config::Config& config) {
  return config.journal.kafka_topic_prefix + "_settled";
}

std::map<std::string, std::string> settled_topic_settings() {
  return {{"cleanup.policy", "delete"}, {"retention.bytes", "-1"}, {"retention.ms", "-1"}};
}

engine::OutputIndex add_dead_letter_topic(OutputTopics& outputs, const std::string& topic) {
  if (const auto found = outputs.dead_letters.find(topic); found != outputs.dead_letters.end())
    return found->second;
  const engine::OutputIndex output = outputs.names.add_dead_letters(topic);
  outputs.topics.push_back(topic);
  outputs.lazy.insert(output);
  return outputs.dead_letters[topic] = output;
}

Result<OutputTopics> output_topics(const config::Config& config, OutputTopics earlier) {
  WantedOutputs wanted{std::move(earlier)};
  process::Problems problems;
  std::vector<engine::OutputIndex> sinks;
  sinks.reserve(config.sinks.size());
  for (const config::Sink& sink : config.sinks) {
    sinks.push_back(add_sink(wanted, sink));
    set_timing(wanted.names, sinks.back(), sink);
  }
  wanted.names.set_sinks(std::move(sinks));
  for (const config::Source& source : config.sources) {
    for (const std::string& topic : source.topics) {
      const auto letters = dead_letter_topic(source, topic);
      if (!letters) continue;
      if (wanted.letters.insert(*letters).second && !config::topic_problem(*letters).empty()) {
        problems.add(
            fmt::format("source '{}' would send the dead letters of topic {} to {}, but that name has {} "
                        "characters and Kafka allows 249: set the source's dead_letter_topic",
                        source.name, topic, *letters, letters->size()));
      }
      const engine::OutputIndex output = add_dead_letter_topic(wanted, *letters);
      if (source.offsets != config::OffsetStorage::none) wanted.lazy.erase(output);
    }
  }
  wanted.routes = {};
  add_routes(config, wanted, problems);
  wanted.written = wanted.letters;
  for (const config::Sink& sink : config.sinks) wanted.written.insert(sink.topic);
  wanted.has_exactly_once =
      std::ranges::count(config.types, "exactly_once", &config::EntityType::outputs) > 0;
  if (const std::size_t count = config.sinks.size() + wanted.letters.size(); count > engine::outputs_max) {
    problems.add(too_many(config, count));
  } else if (wanted.topics.size() > engine::output_indexes) {
    problems.add(
        fmt::format("the host would have had {} different sinks and dead-letter topics since it started, but "
                    "the limit is "
                    "{}: restart the host, and try again",
                    wanted.topics.size(), engine::output_indexes));
  }
  SHOAL_TRYV(problems.result());
  return OutputTopics(std::move(wanted));
}

}  // namespace shoal::sources
