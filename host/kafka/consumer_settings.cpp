#include "host/kafka/consumer_settings.hpp"

#include <algorithm>
#include <utility>

#include "host/kafka/client_config.hpp"
#include "host/kafka/read_ahead.hpp"
#include "journal/kafka/fetch_queue.hpp"
#include "journal/kafka/fetch_wait.hpp"

namespace shoal::kafka {

namespace {

constexpr const char* fetch_wait_key = "fetch.wait.max.ms";
constexpr const char* fetch_bytes_key = "fetch.min.bytes";

std::size_t queue_bytes_of(const LaneConsumer::Options& options) {
  return std::min(options.prefetch_bytes_max / options.partition_count, options.queue_bytes_max);
}

}  // namespace

std::vector<Setting> consumer_defaults(const LaneConsumer::Options& options) {
  const std::size_t queue_bytes = queue_bytes_of(options);
  std::vector<Setting> settings{
      {"client.id", options.client_id},
      {fetch_wait_key, "10"},  // until FetchPacer changes it
      {"fetch.error.backoff.ms", "100"},
      // From 2.3 on, librdkafka reports a missing partition only after this time.
      {"topic.metadata.propagation.max.ms", "5000"},
  };
  const auto kind = has_whole_batches() ? journal::FetchedRecords::batches : journal::FetchedRecords::any;
  for (const auto& [key, value] : journal::fetch_queue_settings(queue_bytes, kind))
    settings.push_back({key, value});
  return settings;
}

std::vector<Setting> consumer_fixed(const config::Kafka& kafka, const std::string& group) {
  return {
      {rack_key, kafka.client.contains(rack_key) ? kafka.client.at(rack_key) : ""},
      {"group.id", group},
      {"enable.auto.commit", "false"},
      {"enable.auto.offset.store", "false"},
      {"auto.offset.reset", "error"},
      // The last offset of a log may hold no record, but a transaction marker, for example.
      {"enable.partition.eof", "true"},
      {"allow.auto.create.topics", "false"},
      {"check.crcs", "true"},
      // Without group membership, this only limits how long a commit or a close waits for a coordinator.
      {"session.timeout.ms", "3000"},
  };
}

void PacedFetches::start(rd_kafka_t* client, const config::Kafka& kafka,
                         const LaneConsumer::Options& options) {
  client_ = client;
  if (!kafka.client.contains(fetch_wait_key) && !kafka.client.contains(fetch_bytes_key))
    pacer_.emplace(options.latency, queue_bytes_of(options));
}

void PacedFetches::assigned() {
  if (pacer_) pacer_->assigned(std::chrono::steady_clock::now());
  update();
}

void PacedFetches::taken(PartitionSlot slot, std::span<const shoal_record> records,
                         std::size_t message_count) {
  if (records.empty() || !pacer_) return;
  std::size_t bytes = message_count * journal::kafka_record_overhead_bytes;
  for (const shoal_record& record : records) bytes += record.key.size + record.value.size;
  pacer_->taken(slot, bytes, std::chrono::steady_clock::now());
  update();
}

// librdkafka reads the minimum size for each request, as it does the wait.
void PacedFetches::update() {
  if (!pacer_) return;
  const FetchWait wait =
      is_stalled_ ? FetchWait{journal::fetch_wait_long} : pacer_->wait(std::chrono::steady_clock::now());
  if (std::exchange(wait_, wait) == wait) return;
  journal::set_fetch_wait(client_, wait.time);
  auto* const conf = const_cast<rd_kafka_conf_t*>(rd_kafka_conf(client_));
  char why[128];
  rd_kafka_conf_set(conf, fetch_bytes_key, std::to_string(wait.bytes_min).c_str(), why, sizeof(why));
}

}  // namespace shoal::kafka
