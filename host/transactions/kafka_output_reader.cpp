#include "host/transactions/kafka_output_reader.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

#include "host/engine/turns/durable_turn.hpp"
#include "host/kafka/record_scan.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::transactions {

namespace {

// No transaction begins during a request, so a topic without a leader must not block the others for long.
constexpr std::chrono::seconds offsets_timeout{2};
constexpr std::chrono::seconds scan_timeout{5};

}  // namespace

KafkaOutputReader::KafkaOutputReader(config::Kafka kafka, std::string client_id)
    : kafka_(std::move(kafka)), client_id_(std::move(client_id)) {
  kafka_.client["isolation.level"] = "read_committed";
}

Result<std::vector<kafka::TopicPartition>> KafkaOutputReader::partitions_of(const std::string& topic) {
  if (!client_) {
    SHOAL_TRY(client, kafka::TopicClient::create(kafka_, client_id_));
    client_ = std::move(client);
  }
  std::uint32_t& count = partition_counts_[topic];
  if (count == 0) {
    const Result<std::uint32_t> found = client_->partition_count(topic, offsets_timeout);
    if (!found && found.error().code != ErrorCode::not_found) return found.error();
    if (found) count = found.value();
  }
  std::vector<kafka::TopicPartition> partitions;
  for (std::int32_t at = 0; std::cmp_less(at, count); ++at) partitions.push_back({topic, Partition{at}});
  return partitions;
}

void KafkaOutputReader::expect_partitions(const std::string& topic, std::size_t count) {
  std::uint32_t& known = partition_counts_[topic];
  if (known < count) known = 0;
}

// Only the frequent request for the stable offsets uses a cached partition count.
Result<std::vector<Offset>> KafkaOutputReader::offsets(const std::string& topic, Bound bound) {
  if (bound == Bound::end) partition_counts_.erase(topic);
  SHOAL_TRY(partitions, partitions_of(topic));
  std::vector<Offset> offsets;
  if (partitions.empty()) return offsets;
  if (bound == Bound::end) return client_->uncommitted_ends(partitions, offsets_timeout);
  if (bound == Bound::stable) {
    Result<std::vector<Offset>> stable = client_->ends(partitions, offsets_timeout);
    if (!stable) partition_counts_.erase(topic);
    return stable;
  }
  SHOAL_TRY(starts, client_->start_offsets({{}, partitions, config::Start::earliest}, offsets_timeout));
  for (const kafka::StartOffset& start : starts) offsets.push_back(start.start);
  return offsets;
}

Result<void> KafkaOutputReader::scan(const std::string& topic, std::span<const Range> ranges,
                                     Isolation isolation, const Visit& visit) {
  config::Kafka kafka = kafka_;
  if (isolation == Isolation::uncommitted) kafka.client["isolation.level"] = "read_uncommitted";
  std::vector<kafka::ScanStart> starts;
  for (const Range& range : ranges) starts.push_back({{topic, range.partition}, range.first});
  const auto take = [&](std::size_t index, const kafka::ScannedRecord& record) {
    shoal_header last{};
    for (std::uint32_t at = 0; record.whole.header(&record.whole, at, &last) == SHOAL_STATUS_OK;) ++at;
    if (to_view(last.name) == engine::emit_id_header)
      visit(ranges[index].partition, record.offset, to_view(last.value));
    return record.offset < ranges[index].last ? kafka::ScanStep::next : kafka::ScanStep::stop;
  };
  Result<void> scanned = kafka::scan_records(kafka, client_id_, starts, take, scan_timeout);
  if (!scanned && scanned.error().code == ErrorCode::refused && unreadable_.insert(topic).second) {
    spdlog::warn("outputs that Kafka has aborted after their commit cannot be found and sent again: {}",
                 scanned.error().message);
  }
  return scanned;
}

// The group's partition follows from Java's hash of its name.
std::string KafkaOutputReader::describe_held_offsets(const std::string& group) {
  const std::string topic = "__consumer_offsets";
  const auto partitions = partitions_of(topic);
  if (!partitions || partitions.value().empty()) return "";
  std::uint32_t hash = 0;
  for (const char one : group) hash = 31 * hash + static_cast<unsigned char>(one);
  const std::size_t at = ((hash >> 31 == 0 ? hash : 0 - hash) & INT32_MAX) % partitions.value().size();
  const auto partition = std::span(partitions.value()).subspan(at, 1);
  const auto end = client_->uncommitted_ends(partition, offsets_timeout);
  if (!end) return "";
  const auto stable = client_->ends(partition, offsets_timeout);
  if (!stable || stable.value() >= end.value()) return "";
  const Offset held_at = stable.value().front();
  if (std::exchange(held_at_.try_emplace(group, -1).first->second, held_at) != held_at) return "";
  return describe_hang(kafka_.bootstrap_servers, topic, at, held_at);
}

}  // namespace shoal::transactions
