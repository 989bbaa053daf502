#include "journal/kafka/fetch_queue.hpp"

#include <algorithm>

namespace shoal::journal {
namespace {

constexpr std::size_t kibibyte = 1024;

}  // namespace

std::size_t partition_fetch_bytes(std::size_t queue_bytes, FetchedRecords kind) {
  const std::size_t response_expansion = kind == FetchedRecords::journal   ? 8
                                         : kind == FetchedRecords::batches ? 16
                                                                           : 32;
  return std::clamp(queue_bytes / 2 / response_expansion, 16 * kibibyte, 2048 * kibibyte);
}

// A quarter of the memory is for the queued values, a quarter for librdkafka's overhead, and half for the
// response that arrives when the queue is almost full.
std::vector<std::pair<const char*, std::string>> fetch_queue_settings(std::size_t queue_bytes,
                                                                      FetchedRecords kind) {
  const auto kbytes = std::clamp<std::size_t>(queue_bytes / 4 / kibibyte, 64, 65'536);
  const auto records = std::clamp<std::size_t>(queue_bytes / 4 / kafka_record_overhead_bytes, 128, 1'000'000);
  return {{"queued.max.messages.kbytes", std::to_string(kbytes)},
          {"queued.min.messages", std::to_string(records)},
          {"fetch.message.max.bytes", std::to_string(partition_fetch_bytes(queue_bytes, kind))},
          // In a consumer, this limits no record. It is the minimum for the size limit of a whole response,
          // and for the buffer of each LZ4 batch.
          {"message.max.bytes", "65536"},
          // How soon fetching resumes after the queue was full. The default is a second.
          {"fetch.queue.backoff.ms", "5"}};
}

}  // namespace shoal::journal
