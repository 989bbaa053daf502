#include "host/kafka/topic_sample.hpp"

#include <algorithm>
#include <array>

#include "host/kafka/record_scan.hpp"
#include "host/kafka/topics.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {
namespace {

constexpr const char* sampler_client_id = "shoal-new";
constexpr std::int64_t sample_records = 20'000;
constexpr std::size_t sample_bytes = 16 * 1024 * 1024;
// A stretch has at least one record, so many partitions with large records exceed `sample_bytes`.
constexpr std::size_t sample_bytes_max = 4 * sample_bytes;
constexpr std::size_t stretches_per_partition = 5;
constexpr std::int64_t stretch_records_min = 4;

struct SampledStretch {
  std::int64_t end = 0;
  std::int64_t record_count = 0;
  std::size_t bytes = 0;
};

// The last stretch is short, so that it reaches the newest records even if they are large.
std::array<std::int64_t, stretches_per_partition + 1> stretch_bounds(Watermarks marks, std::int64_t length) {
  const std::int64_t low = marks.low.value;
  const std::int64_t newest = std::max(low, marks.high.value - stretch_records_min);
  const std::int64_t recent = std::max(low, newest - length);
  const std::int64_t third = (recent - low) / 3;
  return {low, low + third, low + 2 * third, recent, newest, marks.high.value};
}

Result<std::vector<Watermarks>> all_watermarks(const config::Kafka& kafka, const std::string& topic,
                                               std::chrono::milliseconds timeout) {
  SHOAL_TRY(client, TopicClient::create(kafka, sampler_client_id));
  SHOAL_TRY(count, client->partition_count(topic, timeout));
  StartQuestion question;
  for (std::uint32_t index = 0; index < count; ++index)
    question.partitions.push_back({topic, Partition{static_cast<std::int32_t>(index)}});
  question.start = config::Start::earliest;
  SHOAL_TRY(lows, client->start_offsets(question, timeout));
  question.start = config::Start::latest;
  SHOAL_TRY(highs, client->start_offsets(question, timeout));
  std::vector<Watermarks> marks;
  for (std::uint32_t index = 0; index < count; ++index)
    marks.push_back({lows[index].start, highs[index].start});
  return marks;
}

// Returns their size.
std::size_t take_schema_ids(const shoal_record& record, SampledRecord& sampled) {
  shoal_header header{};
  for (std::uint32_t index = 0; record.header(&record, index, &header) == SHOAL_STATUS_OK; ++index) {
    if (to_view(header.name) == key_schema_header) sampled.key_schema_id = to_view(header.value);
    if (to_view(header.name) == value_schema_header) sampled.value_schema_id = to_view(header.value);
  }
  return sampled.key_schema_id.size() + sampled.value_schema_id.size();
}

}  // namespace

Result<TopicSample> sample_topic(const config::Kafka& kafka, const std::string& topic,
                                 std::chrono::milliseconds timeout) {
  SHOAL_TRY(marks, all_watermarks(kafka, topic, timeout));
  const auto long_stretches = static_cast<std::int64_t>(marks.size() * (stretches_per_partition - 1));
  const std::int64_t length =
      std::max(sample_records / std::max<std::int64_t>(long_stretches, 1), stretch_records_min);
  std::vector<ScanStart> starts;
  std::vector<SampledStretch> stretches;
  // The newest records come first, so their fields take precedence wherever a limit applies.
  for (std::size_t number = stretches_per_partition; number-- > 0;) {
    for (std::size_t index = 0; index < marks.size(); ++index) {
      const auto bounds = stretch_bounds(marks[index], length);
      if (bounds[number] >= bounds[number + 1]) continue;
      starts.push_back({{topic, Partition{static_cast<std::int32_t>(index)}}, Offset{bounds[number]}});
      stretches.push_back({bounds[number + 1]});
    }
  }
  TopicSample sample{topic, static_cast<std::uint32_t>(marks.size())};
  std::size_t total_bytes = 0;
  const auto visit = [&](std::size_t index, const ScannedRecord& record) {
    SampledStretch& stretch = stretches[index];
    if (record.offset.value >= stretch.end || total_bytes >= sample_bytes_max) return ScanStep::stop;
    sample.records.push_back({starts[index].partition.partition, record.offset, std::string(record.key), {}});
    if (record.whole.value.data != nullptr) sample.records.back().value = record.value;
    const std::size_t bytes =
        record.key.size() + record.value.size() + take_schema_ids(record.whole, sample.records.back());
    stretch.bytes += bytes;
    total_bytes += bytes;
    const bool is_full = ++stretch.record_count == length || stretch.bytes >= sample_bytes / stretches.size();
    return is_full ? ScanStep::stop : ScanStep::next;
  };
  SHOAL_TRYV(scan_records(kafka, sampler_client_id, starts, visit, timeout));
  return sample;
}

}  // namespace shoal::kafka
