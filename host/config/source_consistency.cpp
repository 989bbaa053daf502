#include "host/config/source_consistency.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "host/config/source_keys.hpp"
#include "host/config/topic_pattern.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

// Collects the configuration problems of one source.
class SourceChecker {
 public:
  SourceChecker(const Config& config, const Source& source, Origin place, std::vector<Problem>& problems)
      : config_(config), source_(source), place_(std::move(place)), problems_(problems) {}

  void check() {
    check_topics();
    check_offsets();
    check_start_offsets();
    check_ids();
    source_.joins_group() ? check_group() : check_keys_of_groups();
    if (has_twice(source_.partitions)) report("lists a partition twice");
    if (const std::string why = why_cannot_forward(config_, source_);
        source_.misplaced_records == MisplacedRecords::forward && !why.empty())
      report("has misplaced_records = \"forward\", but " + why);
    if (source_.format.empty() && source_.message_header.empty() && !source_.messages.empty())
      report("has messages, but nothing that names the types of its records: set message_header or format");
    if (!source_.message_header.empty() && source_.messages.empty())
      report(R"(has message_header, but no message for its values: set messages = { "VALUE" = "MESSAGE" })");
  }

 private:
  void report(const std::string& text) {
    problems_.push_back({place_, fmt::format("source '{}' {}", source_.name, text)});
  }

  template <class T>
  static bool has_twice(const std::vector<T>& all) {
    return std::set<T>(all.begin(), all.end()).size() != all.size();
  }

  void check_topics() {
    if (source_.topics.empty()) report("needs at least one topic");
    if (has_twice(source_.topics)) report("lists a topic twice");
    if (source_.dead_letter_topic && std::ranges::count(source_.topics, *source_.dead_letter_topic) > 0) {
      report("would read its own dead letters: set a dead_letter_topic that is not one of its topics");
    }
    if (!source_.dead_letter_topic && std::ranges::any_of(source_.topics, is_topic_pattern)) {
      report(
          "selects topics by a pattern: set one dead_letter_topic for all of them, or \"\" to only count and "
          "log dead letters");
    }
  }

  void check_offsets() {
    if (source_.offsets == OffsetStorage::group || source_.start != Start::committed) return;
    const std::string storage =
        source_.offsets == OffsetStorage::none
            ? "\"none\", so there are no committed offsets to start from"
            : fmt::format("\"module:{}\", so there are no committed offsets to start from",
                          source_.offsets_module);
    report(fmt::format(
        "has offsets = {}: set start to \"earliest\", \"latest\" or a time, or offsets to \"group\"",
        storage));
  }

  void check_start_offsets() {
    if (source_.offsets == OffsetStorage::module && !source_.start_offsets.empty()) {
      report(fmt::format(
          "has start_offsets, but module '{}' provides its start offsets: remove one of the two settings",
          source_.offsets_module));
    }
    const bool any_topic = std::ranges::any_of(source_.topics, is_topic_pattern);
    std::set<std::pair<std::string, std::uint32_t>> seen;
    for (const StartOffset& start : source_.start_offsets) {
      const std::string name = start.topic + "/" + std::to_string(start.partition);
      if (!seen.emplace(start.topic, start.partition).second)
        report(fmt::format("has two start_offsets for {}", name));
      if (!any_topic && std::ranges::count(source_.topics, start.topic) == 0) {
        report(fmt::format("has a start offset for {}, but does not read that topic: add it to its topics",
                           name));
      }
      if (!source_.partitions.empty() && std::ranges::count(source_.partitions, start.partition) == 0) {
        report(fmt::format(
            "has a start offset for {}, but does not read that partition: add it to its partitions", name));
      }
    }
  }

  void check_ids() {
    if (!source_.offsets_name.empty() && source_.offsets != OffsetStorage::group)
      report("has an offsets_name, and needs a group to identify its dead letters: set offsets to \"group\"");
    const EntityType& type = settings_of(config_, source_.type);
    if (type.has_workers() && (source_.has_id_in_message() || source_.key_format != "string")) {
      return report(fmt::format(
          "feeds type '{}', whose workers take records by their partition: remove `id` and `key_format`",
          source_.type));
    }
    const std::string cause = why_keys_scatter(config_, source_);
    if (cause.empty() || misplaced_records_of(config_, source_) == MisplacedRecords::forward) return;
    const auto refuse = [&](const std::string& step) {
      report(fmt::format("has {}, so it must forward records to other shards{}", cause, step));
    };
    if (type.durability == Durability::none) {
      refuse(fmt::format(
          ", but type '{0}' is not durable: set types.{0}.durability, or feed a flow that tells the entities",
          source_.type));
    } else if (source_.joins_group()) {
      refuse(": remove assignment = \"group\"");
    } else {
      refuse(": set misplaced_records = \"forward\"");
    }
  }

  void check_keys_of_groups() {
    for (const auto& [key, is_set] : {std::pair{"an assignor", source_.is_cooperative()},
                                      {"an instance_id", !source_.instance_id.empty()},
                                      {"a listener", !source_.listener.empty()}}) {
      if (is_set) report(fmt::format("has {}, but does not join its group: set assignment = \"group\"", key));
    }
  }

  void check_group() {
    const auto refuse = [this](const std::string& why) { report("has assignment = \"group\", " + why); };
    if (source_.is_cooperative() &&
        (source_.topics.size() > 1 || std::ranges::any_of(source_.topics, is_topic_pattern))) {
      report(
          "reads several topics with the assignor cooperative-sticky, which would give the partitions of one "
          "shard "
          "to different hosts: use \"range\"");
    }
    if (source_.offsets == OffsetStorage::none)
      refuse("so each rebalance resumes at stored offsets: set offsets to \"group\" or \"module:ID\"");
    if (!source_.partitions.empty()) refuse("so the group chooses its partitions: remove `partitions`");
    if (!source_.start_offsets.empty())
      refuse("so its start_offsets would apply after each rebalance: remove them, and seek in a listener");
    if (!source_.listener.empty() && source_.offsets == OffsetStorage::module) {
      report(
          fmt::format("stores its offsets in module '{}', which therefore is its listener: remove `listener`",
                      source_.offsets_module));
    }
    const EntityType& type = settings_of(config_, source_.type);
    if (type.replicated)
      refuse(fmt::format("but type '{}' is replicated, and so needs all partitions: remove the key",
                         source_.type));
    for (const Source& other : config_.sources) {
      if (&other == &source_) continue;
      if (other.joins_group() && other.type == source_.type && &other < &source_) {
        refuse(fmt::format(
            "as source '{}' does, but the shards of type '{}' can follow only one assignment: merge "
            "the two sources",
            other.name, source_.type));
      } else if (!other.joins_group() && other.offsets == OffsetStorage::group &&
                 other.group == source_.group) {
        refuse(fmt::format("so source '{}' could not commit to group '{}': give one of them its own group",
                           other.name, other.group));
      }
      if (!other.joins_group() && other.type == source_.type && type.source_order == "timestamp") {
        refuse(
            fmt::format("so it cannot be joined with source '{}' in timestamp order: merge the two sources, "
                        "or set types.{}.source_order = \"arrival\"",
                        other.name, source_.type));
      }
    }
  }

  const Config& config_;
  const Source& source_;
  Origin place_;
  std::vector<Problem>& problems_;
};

// An overlap between two different patterns is detected only at run time, when the topics are known.
bool share_a_topic(const std::string& one, const std::string& other) {
  if (one == other) return true;
  if (is_topic_pattern(one) == is_topic_pattern(other)) return false;
  return is_topic_pattern(one) ? TopicPattern(one).matches(other) : TopicPattern(other).matches(one);
}

bool share_a_partition(const Source& one, const Source& other) {
  if (one.partitions.empty() || other.partitions.empty()) return true;
  return std::ranges::find_first_of(one.partitions, other.partitions) != one.partitions.end();
}

void check_pair(const Source& source, const Source& earlier, const std::vector<EntityType>& types,
                const Origin& place, std::vector<Problem>& problems) {
  const Conflict conflict = conflict_of(source, earlier, types);
  if (conflict == Conflict::none) return;
  const std::string as_earlier = fmt::format(", as source '{}' does: ", earlier.name);
  const std::string how = conflict == Conflict::group
                              ? fmt::format("as group '{}'{}give it its own group", source.group, as_earlier)
                              : fmt::format(
                                    "into type '{}'{}merge the two sources or, to process each record twice, "
                                    "give the new one an offsets_name",
                                    source.type, as_earlier);
  for (const std::string& topic : source.topics) {
    if (std::ranges::any_of(earlier.topics,
                            [&topic](const std::string& other) { return share_a_topic(topic, other); })) {
      problems.push_back({place, fmt::format("source '{}' reads topic '{}' {}", source.name, topic, how)});
    }
  }
}

}  // namespace

Conflict conflict_of(const Source& one, const Source& other, const std::vector<EntityType>& types) {
  if (!share_a_partition(one, other)) return Conflict::none;
  const bool is_durable = std::ranges::any_of(types, [&](const EntityType& type) {
    return type.name == one.type && type.durability != Durability::none;
  });
  if (is_durable && one.type == other.type && one.offsets_name == other.offsets_name) return Conflict::type;
  const bool both_commit = one.offsets == OffsetStorage::group && other.offsets == OffsetStorage::group;
  const bool both_join = one.joins_group() && other.joins_group();
  return (both_commit || both_join) && one.group == other.group ? Conflict::group : Conflict::none;
}

void check_sources(const Config& config, const Places& places, std::vector<Problem>& problems) {
  const std::vector<Source>& sources = config.sources;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const Origin place = place_of(places, "sources", i);
    SourceChecker(config, sources[i], place, problems).check();
    for (std::size_t earlier = 0; earlier < i; ++earlier) {
      check_pair(sources[i], sources[earlier], config.types, place, problems);
    }
  }
}

}  // namespace shoal::config
