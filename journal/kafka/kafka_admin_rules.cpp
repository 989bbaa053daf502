// The rules for the settings of a journal topic. Pure.

#include "journal/kafka/kafka_admin.hpp"

#include <fmt/core.h>

#include <optional>
#include <utility>

#include "journal/kafka/kafka_message.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

constexpr std::int64_t topic_message_bytes_min = 1'114'112;
static_assert(kafka_head_bytes + with_headroom(record_bytes_max_default) < topic_message_bytes_min);
constexpr const char* message_bytes = "max.message.bytes";
constexpr const char* unclean_elections = "unclean.leader.election.enable";
// A broker frees only whole segments. Kafka Streams uses the same size for the topics that it truncates.
constexpr std::int64_t topic_segment_bytes = std::int64_t{50} * 1024 * 1024;
constexpr std::int64_t topic_segment_ms = std::int64_t{4} * 3'600'000;

std::string setting_of(const KafkaTopicSettings& settings, const std::string& name) {
  const auto at = settings.find(name);
  return at == settings.end() ? "" : at->second;
}

}  // namespace

KafkaTopicSettings journal_topic_settings() {
  return {{"cleanup.policy", "delete"},
          {"retention.ms", "-1"},
          {"retention.bytes", "-1"},
          {unclean_elections, "false"},
          {message_bytes, "2097152"}};
}

KafkaTopicSettings new_topic_settings() {
  KafkaTopicSettings settings = journal_topic_settings();
  settings["segment.bytes"] = std::to_string(topic_segment_bytes);
  settings["segment.ms"] = std::to_string(topic_segment_ms);
  return settings;
}

NewKafkaTopic new_journal_topic(std::string name, std::uint32_t partitions, std::uint32_t replicas) {
  NewKafkaTopic topic{std::move(name), partitions, replicas, new_topic_settings()};
  for (const char* setting : {unclean_elections, "segment.bytes", "segment.ms"})
    topic.optional_settings.insert(topic.settings.extract(setting));
  if (replicas == 1) topic.optional_settings.emplace(flush_setting, "1");
  return topic;
}

KafkaTopicSettings to_set_back(const KafkaTopicSettings& settings) {
  KafkaTopicSettings wanted = journal_topic_settings();
  std::erase_if(wanted, [&settings](const auto& one) {
    const std::string value = setting_of(settings, one.first);
    if (value.empty()) return one.first == unclean_elections || one.first == message_bytes;
    return one.first == message_bytes
               ? parse_number<std::int64_t>(value).value_or(0) >= topic_message_bytes_min
               : value == one.second;
  });
  return wanted;
}

Result<void> check_topic_settings(const std::string& topic, const KafkaTopicSettings& settings) {
  const KafkaTopicSettings wrong = to_set_back(settings);
  if (wrong.empty()) return success();
  const auto& [name, wanted] = *wrong.begin();
  if (setting_of(settings, name).empty()) {
    return error(ErrorCode::refused,
                 "the brokers do not report {1} of the journal topic {0}, so they might delete its records: "
                 "set it to {2}, or keep the journal in files",
                 topic, name, wanted);
  }
  return error(ErrorCode::refused,
               "the journal topic {0} has {1}={2}, which {3}: set it to {4} (kafka-configs.sh --alter "
               "--topic {0} --add-config {1}={4})",
               topic, name, setting_of(settings, name),
               name == message_bytes ? "is too small for a record" : "would lose records", wanted);
}

std::vector<std::string> warnings_of(const std::string& topic, const KafkaTopicSettings& settings,
                                     std::uint32_t replicas) {
  std::vector<std::string> warnings;
  const std::string in_sync = setting_of(settings, "min.insync.replicas");
  if (replicas < 2) {
    const std::string flush = setting_of(settings, flush_setting);
    warnings.push_back(fmt::format(
        "the journal topic {} has one replica: losing its broker loses the committed state of "
        "durable entities{}",
        topic, flush.empty() || flush == "1" ? "" : ", and so may a power failure: set flush.messages=1"));
  } else if (replicas == 2 && parse_number<std::int64_t>(in_sync).value_or(2) < 2) {
    warnings.push_back(
        fmt::format("the journal topic {} has min.insync.replicas={} of {} replicas: a write that only one "
                    "broker has acknowledged can be lost; add a third replica",
                    topic, in_sync, replicas));
  }
  const std::string bytes = setting_of(settings, "segment.bytes");
  const std::string ms = setting_of(settings, "segment.ms");
  if (parse_number<std::int64_t>(bytes) > topic_segment_bytes ||
      parse_number<std::int64_t>(ms) > topic_segment_ms) {
    warnings.push_back(fmt::format(
        "the journal topic {} has segment.bytes={} and segment.ms={}, so obsolete records and erased "
        "states stay on the brokers' disks for long: set them to {} and {}",
        topic, bytes, ms, topic_segment_bytes, topic_segment_ms));
  }
  const auto is_limited = [&settings](const char* name) {
    return parse_number<std::int64_t>(setting_of(settings, name)) >= 0;
  };
  if (setting_of(settings, "remote.storage.enable") == "true" &&
      (is_limited("local.retention.ms") || is_limited("local.retention.bytes"))) {
    warnings.push_back(fmt::format(
        "the journal topic {} has remote.storage.enable=true, so a recovery may have to read from "
        "tiered storage, which is slow: set local.retention.ms and local.retention.bytes to -2",
        topic));
  }
  return warnings;
}

}  // namespace shoal::journal
