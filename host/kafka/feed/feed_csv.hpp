#pragma once
// feed_csv replays a CSV file (plain or gzip) into a Kafka topic, as one JSON object per row, keyed by one
// column. csv_reader.hpp and csv_json.hpp describe the formats. Memory is bounded by one row, the read
// buffers and librdkafka's producer queue; a full queue pauses reading.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

struct FeedOptions {
  std::filesystem::path file;
  std::string topic;
  std::string key_column;
  char delimiter = ',';
  std::string bootstrap_servers;
  std::optional<double> rate_per_second;  // must be above 0; if empty, the rate is not limited
  // The most rows to send; 0 only checks the file, broker and topic.
  std::optional<std::uint64_t> limit;
  bool progress = true;                       // whether to show a progress line on stderr
  std::map<std::string, std::string> client;  // librdkafka properties; see client_config.hpp
  std::chrono::milliseconds connect_timeout{10'000};
  // The feed fails after this long without any acknowledgement.
  std::chrono::milliseconds acknowledgement_timeout{120'000};
};

struct FeedTotals {
  std::uint64_t records = 0;    // the records that the broker acknowledged
  std::uint64_t null_keys = 0;  // how many of these records have a null key
  std::uint64_t bytes = 0;      // the size of these records' JSON values
  double seconds = 0;
  // SIGINT or SIGTERM arrived before the end of the file. The records sent until then are delivered.
  bool stopped = false;
};

// Runs the feed on the main thread. Blocks, and handles SIGINT and SIGTERM meanwhile. The first signal stops
// reading and flushes the producer. If the flush takes more than 1.5 s, or on a second signal, the process
// prints its progress and exits.
// Errors: a malformed file (with file:line), an unknown key column, a missing topic (before anything is
// sent), an unreachable broker, undelivered records. [main]
Result<FeedTotals> feed_csv(const FeedOptions& options);

}  // namespace shoal::kafka
