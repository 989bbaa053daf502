#include "host/kafka/consumer_settings.hpp"

#include <algorithm>

#include "journal/kafka/fetch_queue.hpp"

namespace shoal::kafka {

namespace {

// A queue is not refilled while a fetch waits for idle partitions, so a shorter queue needs a shorter wait.
constexpr std::size_t short_queue_bytes = 32 * 1024 * 1024;

}  // namespace

std::vector<Setting> consumer_defaults(const LaneConsumer::Options& options) {
  const std::size_t queue_bytes =
      std::min(options.prefetch_bytes_max / options.partition_count, options.queue_bytes_max);
  std::vector<Setting> settings{
      {"client.id", options.client_id},
      {"fetch.wait.max.ms", queue_bytes < short_queue_bytes ? "10" : "50"},
      {"fetch.error.backoff.ms", "100"},
      // From 2.3 on, librdkafka reports a missing partition only after this time.
      {"topic.metadata.propagation.max.ms", "5000"},
  };
  for (const auto& [key, value] : journal::fetch_queue_settings(queue_bytes, journal::FetchedRecords::any))
    settings.push_back({key, value});
  return settings;
}

std::vector<Setting> consumer_fixed(const std::string& group) {
  return {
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

}  // namespace shoal::kafka
