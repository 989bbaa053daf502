#include "journal/kafka/fetch_queue.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

constexpr std::size_t kibibyte = 1024;

// From 2.2 on, librdkafka checks a full queue at a configurable interval, and ignores wake-ups until then.
bool has_queue_backoff() {
  constexpr int version_2_2 = 0x020200ff;
  return rd_kafka_version() >= version_2_2;
}

// Returns an empty string if the property is not set.
std::string property_of(rd_kafka_t* client, const char* name) {
  std::size_t size = 0;
  if (rd_kafka_conf_get(rd_kafka_conf(client), name, nullptr, &size) != RD_KAFKA_CONF_OK) return {};
  std::vector<char> value(size + 1);
  rd_kafka_conf_get(rd_kafka_conf(client), name, value.data(), &size);
  return value.data();
}

}  // namespace

// A quarter of the memory is for the queued values, a quarter for librdkafka's overhead, and half for the
// response that arrives when the queue is almost full.
std::vector<std::pair<const char*, std::string>> fetch_queue_settings(std::size_t queue_bytes,
                                                                      FetchedRecords kind) {
  const std::size_t response_expansion = kind == FetchedRecords::journal ? 4 : 32;
  const auto kbytes = std::clamp<std::size_t>(queue_bytes / 4 / kibibyte, 64, 65'536);
  const auto records = std::clamp<std::size_t>(queue_bytes / 4 / kafka_record_overhead_bytes, 128, 1'000'000);
  const auto fetched = std::clamp(queue_bytes / 2 / response_expansion, 16 * kibibyte, 1024 * kibibyte);
  std::vector<std::pair<const char*, std::string>> settings{
      {"queued.max.messages.kbytes", std::to_string(kbytes)},
      {"queued.min.messages", std::to_string(records)},
      {"fetch.message.max.bytes", std::to_string(fetched)},
      // In a consumer, this limits no record. It is the minimum for the size limit of a whole response, and
      // for the buffer of each LZ4 batch.
      {"message.max.bytes", "65536"}};
  if (has_queue_backoff()) settings.emplace_back("fetch.queue.backoff.ms", "5");
  return settings;
}

FetchWaker::FetchWaker(rd_kafka_t* consumer)
    : consumer_(consumer),
      records_max_(std::stoul(property_of(consumer, "queued.min.messages")) / 4),
      bytes_max_(std::stoul(property_of(consumer, "queued.max.messages.kbytes")) * kibibyte / 4) {}

void FetchWaker::wake() {
  records_ = 0;
  bytes_ = 0;
  wake_fetchers(consumer_);
}

// Setting the unchanged credentials is the only call that wakes a consumer's broker threads without
// discarding records or sending a request. It also works without SASL, and does not affect connections.
void wake_fetchers(rd_kafka_t* consumer) {
  if (has_queue_backoff()) return;
  const rd_kafka_error_t* failure =
      rd_kafka_sasl_set_credentials(consumer, property_of(consumer, "sasl.username").c_str(),
                                    property_of(consumer, "sasl.password").c_str());
  SHOAL_ASSERT(failure == nullptr);  // it fails only for null arguments
}

}  // namespace shoal::journal
