#include "host/sources/declared_types.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "host/config/topic_pattern.hpp"
#include "host/kafka/connect_envelope.hpp"
#include "host/kafka/record_scan.hpp"

namespace shoal::sources {
namespace {

constexpr std::chrono::seconds declared_types_timeout{2};
constexpr std::size_t sampled_partitions_per_topic = 4;
constexpr std::size_t sampled_partitions_max = 256;
// The last offsets may belong to tombstones and transaction markers.
constexpr std::int64_t sampled_offsets_per_partition = 8;

Result<std::vector<kafka::ScanStart>> newest_stretches(const config::Source& source,
                                                       kafka::TopicClient& client) {
  SHOAL_TRY(topics, client.topics(declared_types_timeout));
  kafka::StartQuestion question;
  question.start = config::Start::latest;
  for (const auto& [topic, count] : topics) {
    if (!config::selects_topic(source.topics, topic)) continue;
    for (std::uint32_t index = 0; index < count; ++index)
      question.partitions.push_back({topic, Partition{static_cast<std::int32_t>(index)}});
  }
  std::vector<kafka::ScanStart> starts;
  if (question.partitions.empty()) return starts;
  SHOAL_TRY(ends, client.start_offsets(question, declared_types_timeout));
  std::map<std::string, std::size_t> counts;
  for (std::size_t i = 0; i < ends.size() && starts.size() < sampled_partitions_max; ++i) {
    const std::int64_t end = ends[i].start.value;
    if (end <= 0 || ++counts[question.partitions[i].topic] > sampled_partitions_per_topic) continue;
    starts.push_back(
        {question.partitions[i], Offset{std::max<std::int64_t>(end - sampled_offsets_per_partition, 0)}});
  }
  return starts;
}

}  // namespace

std::vector<std::string> unapplied_types(const config::Config& config, const config::Source& source,
                                         EntityIds ids, kafka::TopicClient& client) {
  const bool checks_values = source.format.empty();
  const bool has_id_in_key = ids == EntityIds::free && !source.has_id_in_message();
  const bool checks_keys = has_id_in_key && source.key_format == "json";
  const bool uses_raw_keys = has_id_in_key && source.key_format == config::Source{}.key_format;
  if (!checks_values && !checks_keys && !uses_raw_keys) return {};
  const auto starts = newest_stretches(source, client);
  if (!starts) return {};
  std::map<std::string_view, std::string> problems;  // by the key that the source lacks
  std::vector<std::int64_t> counts(starts.value().size());
  const auto visit = [&](std::size_t index, const kafka::ScannedRecord& record) {
    const auto check = [&](std::string_view bytes, std::string_view parts, std::string_view key) {
      const std::string_view type = kafka::encoded_type_of(kafka::connect_schema_of(bytes));
      if (type.empty()) return;
      problems.try_emplace(
          key,
          fmt::format("source '{}': the {} of topic {} declare the type {}, which would be misread: give "
                      "the source {} = \"connect\", and add Shoal's module connect.so to [[modules]] "
                      "(docs/guide/kafka-connect.md)",
                      source.name, parts, starts.value()[index].partition.topic, type, key));
    };
    if (checks_values) check(record.value, "values", "format");
    if (uses_raw_keys && !kafka::connect_schema_of(record.key).empty()) {
      problems.try_emplace(
          "key_format",
          fmt::format("source '{}': each key of topic {} includes its schema, which would become part of the "
                      "entity's id: give the source key_format = \"connect\", and add Shoal's module "
                      "connect.so to [[modules]] (docs/guide/kafka-connect.md)",
                      source.name, starts.value()[index].partition.topic));
    }
    if (checks_keys) check(record.key, "keys", "key_format");
    return ++counts[index] < sampled_offsets_per_partition ? kafka::ScanStep::next : kafka::ScanStep::stop;
  };
  static_cast<void>(kafka::scan_records(config.kafka, "shoal-" + config.node.name + "-check", starts.value(),
                                        visit, declared_types_timeout));
  std::vector<std::string> texts;
  for (const auto& [key, text] : problems) texts.push_back(text);
  return texts;
}

}  // namespace shoal::sources
