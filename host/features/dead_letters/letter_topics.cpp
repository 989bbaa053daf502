#include "host/features/dead_letters/letter_topics.hpp"

#include <algorithm>
#include <functional>
#include <future>
#include <utility>

#include "host/kafka/producer.hpp"
#include "host/sources/output_topics.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::control {
namespace {

// These bound one read, including the letters that it passes over.
constexpr std::int64_t offsets_per_read_max = 250'000;
constexpr std::size_t bytes_per_read_max = 128 * 1024 * 1024;

kafka::RecordCopy copy_of_letter(const shoal_record& record, std::vector<shoal_header>& headers) {
  headers.clear();
  shoal_header header{};
  for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK; ++i)
    headers.push_back(header);
  return kafka::copy_of(record.key, record.value, headers, record.timestamp_ms);
}

}  // namespace

LetterTopics::LetterTopics(const config::Config& config)
    : kafka_(config.kafka),
      client_id_("shoal-" + config.node.name + "-dead-letters"),
      settled_topic_(sources::settled_topic(config)),
      replication_factor_(config.journal.kafka_replication_factor) {
  kafka_.client["isolation.level"] = "read_committed";
}

Result<std::uint32_t> LetterTopics::partition_count(const std::string& topic) {
  if (!client_) {
    SHOAL_TRY(client, kafka::TopicClient::create(kafka_, client_id_));
    SHOAL_TRY(counts, client->topics(letter_kafka_timeout));
    client_ = std::move(client);
    partition_counts_ = std::move(counts);
  }
  return partition_counts_[topic];
}

Result<void> LetterTopics::scan(std::span<const kafka::ScanStart> starts,
                                const kafka::ScanVisitor& visit) const {
  return kafka::scan_records(kafka_, client_id_, starts, visit, letter_kafka_timeout);
}

Result<std::optional<std::chrono::milliseconds>> LetterTopics::retention(const std::string& topic) {
  SHOAL_TRY(count, partition_count(topic));
  if (count > 0) {
    if (const auto found = client_->retention(topic, letter_kafka_timeout)) return found.value().age_max;
  }
  return std::optional<std::chrono::milliseconds>(std::chrono::days(7));
}

Result<LetterRanges> LetterTopics::extent(const std::string& topic) {
  SHOAL_TRY(count, partition_count(topic));
  std::vector<kafka::TopicPartition> partitions;
  for (std::int32_t index = 0; std::cmp_less(index, count); ++index)
    partitions.push_back({topic, Partition{index}});
  SHOAL_TRY(starts, client_->start_offsets({std::nullopt, partitions, config::Start::earliest},
                                           letter_kafka_timeout));
  SHOAL_TRY(ends, client_->ends(partitions, letter_kafka_timeout));
  LetterRanges found{topic};
  for (std::size_t i = 0; i < ends.size(); ++i) {
    if (starts[i].start < ends[i])
      found.ranges.push_back({partitions[i].partition.value, starts[i].start.value, ends[i].value});
  }
  return found;
}

Result<std::vector<LetterTopics::Marks>> LetterTopics::read_marks(const LetterRanges& ranges) {
  SHOAL_TRY(count, partition_count(settled_topic_));
  std::vector<kafka::ScanStart> starts;
  for (std::int32_t index = 0; std::cmp_less(index, count); ++index)
    starts.push_back({{settled_topic_, Partition{index}}, Offset{0}});
  std::vector<Marks> marks(ranges.ranges.size());
  const auto take = [&](std::size_t, const kafka::ScannedRecord& record) {
    const auto marked = LetterRanges::parse(record.value);
    if (!marked || marked.value().store != ranges.store) return kafka::ScanStep::next;
    const std::int64_t newest_ms = parse_number<std::int64_t>(record.key).value_or(0);
    for (const auto& [partition, begin, end] : marked.value().ranges) {
      const auto range = std::ranges::find(ranges.ranges, partition, &LetterRanges::Range::partition);
      if (range != ranges.ranges.end() && begin < range->end && end > range->begin)
        marks[static_cast<std::size_t>(range - ranges.ranges.begin())].push_back({begin, end, newest_ms});
    }
    return kafka::ScanStep::next;
  };
  SHOAL_TRYV(scan(starts, take));
  for (Marks& of_range : marks) std::ranges::sort(of_range, std::greater(), &Mark::begin);
  return marks;
}

bool LetterTopics::is_marked(Marks& marks, Offset offset, std::int64_t timestamp_ms) {
  while (!marks.empty() && marks.back().end <= offset.value) marks.pop_back();
  for (auto mark = marks.rbegin(); mark != marks.rend() && mark->begin <= offset.value; ++mark) {
    if (offset.value < mark->end && timestamp_ms <= mark->newest_ms) return true;
  }
  return false;
}

Result<void> LetterTopics::read(LetterRanges& ranges, const LetterVisitor& visit) {
  return read_all(ranges, [&visit](LetterPlace place, kafka::RecordCopy record, Marked marked) {
    return visit(std::move(place), marked == Marked::yes ? std::nullopt : std::optional(std::move(record)));
  });
}

Result<void> LetterTopics::read_all(LetterRanges& ranges, const RecordVisitor& visit) {
  SHOAL_TRY(marks, read_marks(ranges));
  std::vector<kafka::ScanStart> starts;
  // A range counts as read unless the scan stops inside it, because its last offsets may have no records.
  for (LetterRanges::Range& range : ranges.ranges)
    starts.push_back(
        {{ranges.store, Partition{range.partition}}, Offset{std::exchange(range.begin, range.end)}});
  std::int64_t records = 0;
  std::size_t bytes = 0;
  std::vector<shoal_header> headers;
  const auto take = [&](std::size_t index, const kafka::ScannedRecord& record) {
    LetterRanges::Range& range = ranges.ranges[index];
    const std::int64_t offset = record.offset.value;
    // The scan restarts at the partition's beginning if the range lies beyond its end.
    if (offset >= range.end || record.offset < starts[index].offset) return kafka::ScanStep::stop;
    const Marked marked =
        is_marked(marks[index], record.offset, record.timestamp_ms) ? Marked::yes : Marked::no;
    const bool is_read =
        ++records <= offsets_per_read_max && bytes < bytes_per_read_max &&
        visit({ranges.store, range.partition, offset}, copy_of_letter(record.whole, headers), marked);
    bytes += record.value.size();
    if (!is_read) range.begin = offset;
    return is_read && offset + 1 < range.end ? kafka::ScanStep::next : kafka::ScanStep::stop;
  };
  return scan(starts, take);
}

Result<void> LetterTopics::prepare_marks() {
  SHOAL_TRY(count, partition_count(settled_topic_));
  if (count > 0) return success();
  SHOAL_TRYV(client_->create_topic(
      {settled_topic_, 1, replication_factor_, sources::settled_topic_settings()}, letter_kafka_timeout));
  partition_counts_[settled_topic_] = 1;
  return success();
}

Result<void> LetterTopics::mark_settled(std::vector<LetterPlace> places, std::int64_t newest_ms) {
  for (const LetterRanges& ranges : ranges_of(std::move(places), Gaps::exclude)) {
    SHOAL_TRYV(prepare_marks());
    std::promise<kafka::DeliveryReport> delivery;
    std::future<kafka::DeliveryReport> delivered = delivery.get_future();
    kafka::Producer::Options options;
    options.client_id = client_id_;
    options.on_reports = [&delivery](LaneIndex, std::span<const kafka::DeliveryReport> reports) {
      if (!reports.empty()) delivery.set_value(reports.front());
    };
    SHOAL_TRY(producer, kafka::Producer::create(kafka_, std::move(options)));
    SHOAL_TRY(topic, producer->resolve(settled_topic_, {.always_compresses = true}));
    const std::string key = std::to_string(newest_ms);
    const std::string value = ranges.text();
    const auto sent = producer->send(LaneIndex{0}, 0, topic, to_bytes(key), to_bytes(value), {}, -1);
    kafka::DeliveryReport report{.reason = sent.reason};
    if (sent.status == kafka::SendStatus::sent) {
      report.reason = "Kafka has not answered";
      if (delivered.wait_for(letter_kafka_timeout) == std::future_status::ready) report = delivered.get();
    }
    // This code is not retried automatically, because each attempt would deliver the letters again.
    if (!report.ok) {
      return error(ErrorCode::failed,
                   "dead letters without a durable receiver stay pending, even if they have just been "
                   "replayed, because topic {} cannot be written: {}",
                   settled_topic_, report.reason);
    }
  }
  return success();
}

}  // namespace shoal::control
