#include "host/kafka/newest_keys.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/record_cursor.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "journal/kafka/partition_scans.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

constexpr std::size_t keys_max = 50'000;  // for all partitions together
constexpr std::chrono::milliseconds ends_timeout{
    500};  // librdkafka's own delay before it queries an end offset
// The keys are sampled before their source prefetches anything, so they can use its memory.
constexpr std::size_t sample_queue_bytes = 16 * 1024 * 1024;

}  // namespace

Result<std::vector<PlacedKey>> newest_keys(const config::Kafka& kafka, const std::string& client_id,
                                           const std::map<std::string, std::uint32_t>& topics,
                                           std::chrono::milliseconds timeout) {
  if (topics.empty()) return std::vector<PlacedKey>();
  const journal::KafkaDeadline deadline(timeout);
  journal::KafkaConnections connections(kafka.bootstrap_servers);
  SHOAL_TRY(client, make_partition_reader(kafka, client_id, sample_queue_bytes, connections));
  std::vector<journal::OffsetQuery> partitions;
  for (const auto& [topic, count] : topics) {
    for (std::int32_t index = 0; std::cmp_less(index, count); ++index) partitions.push_back({topic, index});
  }
  const auto ends =
      journal::list_offsets_once(client.get(), partitions, journal::KafkaDeadline(ends_timeout));
  const auto records_max = static_cast<std::int64_t>(
      std::clamp<std::size_t>(keys_max / std::max<std::size_t>(partitions.size(), 1), 1, newest_keys_max));
  journal::PartitionScans scans(client.get());
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const std::optional<Offset> end = ends ? ends.value()[i].offset : std::nullopt;
    const std::int64_t from =
        end ? std::max<std::int64_t>(end->value - records_max, 0) : RD_KAFKA_OFFSET_TAIL(records_max);
    if (const auto started = scans.start(partitions[i].topic, partitions[i].partition, from); !started)
      return broker_error(started.error().code, fmt::format("topic {}", partitions[i].topic));
  }
  std::vector<PlacedKey> keys;
  std::vector<std::int64_t> record_counts(partitions.size());
  bool has_answer = false;
  while (!scans.is_done() && !deadline.passed()) {
    const auto fetched = scans.next(deadline);
    if (!fetched) break;
    has_answer = true;
    rd_kafka_message_t& message = *fetched->message;
    // This is the end of the partition, or an error that the source will report.
    if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    std::int64_t& count = record_counts[fetched->index];
    shoal_record record{};
    for (RecordCursor cursor(&message); !cursor.is_at_end() && count < records_max; ++count) {
      cursor.read(record);
      if (record.key.size == 0) continue;
      keys.push_back({std::string(to_view(record.key)), static_cast<std::uint32_t>(message.partition),
                      topics.at(partitions[fetched->index].topic)});
    }
    if (count == records_max) scans.stop(message);
  }
  if (!has_answer && !scans.is_done()) {
    static_cast<void>(rd_kafka_poll(client.get(), 0));
    return error(ErrorCode::unreachable, "topic {}: cannot sample records from any partition: {}",
                 topics.begin()->first, connections.no_answer());
  }
  return keys;
}

}  // namespace shoal::kafka
