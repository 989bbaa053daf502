#include "host/kafka/record_scan.hpp"

#include <fmt/core.h>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/consumed_record.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/record_cursor.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/partition_scans.hpp"

namespace shoal::kafka {

namespace {

constexpr std::size_t scan_queue_bytes = 16 * 1024 * 1024;
constexpr std::size_t scans_at_once = 64;

ScanStep visit_message(rd_kafka_message_t& message, std::size_t index, const ScanVisitor& visit) {
  shoal_record record = shared_fields_of(&message, null_bytes);
  for (RecordCursor cursor(&message); !cursor.is_at_end();) {
    cursor.read(record);
    const ScannedRecord scanned{Offset{record.offset}, record.timestamp_ms, to_view(record.key),
                                to_view(record.value), record};
    if (visit(index, scanned) == ScanStep::stop) return ScanStep::stop;
  }
  return ScanStep::next;
}

}  // namespace

Result<void> scan_records(const config::Kafka& kafka, const std::string& client_id,
                          std::span<const ScanStart> starts, const ScanVisitor& visit,
                          std::chrono::milliseconds timeout) {
  if (starts.empty()) return success();
  journal::KafkaConnections connections(kafka.bootstrap_servers);
  SHOAL_TRY(client, make_partition_reader(kafka, client_id, scan_queue_bytes, connections));
  for (std::size_t next = 0; next < starts.size();) {
    journal::PartitionScans scans(client.get());
    const std::size_t first = next;
    for (; next < starts.size() && next - first < scans_at_once; ++next) {
      const auto& [topic, partition] = starts[next].partition;
      if (scans.is_open(topic, partition.value)) break;
      if (const auto started = scans.start(topic, partition.value, starts[next].offset.value); !started)
        return broker_error(started.error().code, fmt::format("topic {}", topic));
    }
    while (!scans.is_done()) {
      const auto fetched = scans.next(journal::KafkaDeadline(timeout));
      if (!fetched) {
        static_cast<void>(rd_kafka_poll(client.get(), 0));
        return error(ErrorCode::unreachable, "topic {}: cannot read its records: {}",
                     starts[next - 1].partition.topic, connections.no_answer());
      }
      rd_kafka_message_t& message = *fetched->message;
      const std::size_t index = first + fetched->index;
      const std::string& topic = starts[index].partition.topic;
      if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) continue;
      if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR)
        return broker_error(message.err, fmt::format("topic {} partition {}", topic, message.partition));
      if (visit_message(message, index, visit) == ScanStep::stop) scans.stop(message);
    }
  }
  return success();
}

}  // namespace shoal::kafka
