#pragma once
// These declarations keep a librdkafka fetch queue within a given amount of memory, without starving its
// reader. All Kafka consumers of a host use them.

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace shoal::journal {

// The memory that librdkafka needs for a queued record, in addition to the record's key and value.
inline constexpr std::size_t kafka_record_overhead_bytes = 480;

// How much more memory the records may take than space in a response. Any topic may have small, compressed
// records, but they have no overhead of their own if librdkafka delivers whole batches.
enum class FetchedRecords { any, batches, journal };

// Returns how many bytes a response may have for one partition whose queue has `queue_bytes` of memory.
std::size_t partition_fetch_bytes(std::size_t queue_bytes, FetchedRecords kind);

// Returns the consumer properties with which one queue takes about `queue_bytes` of memory. A broker never
// splits a producer's batch, so a larger batch exceeds that amount.
std::vector<std::pair<const char*, std::string>> fetch_queue_settings(std::size_t queue_bytes,
                                                                      FetchedRecords kind);

}  // namespace shoal::journal
