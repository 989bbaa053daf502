#pragma once
// Replays a CSV file (plain or gzip) into a Kafka topic, as one JSON object per row, keyed by one column.
// csv_reader.hpp and csv_json.hpp describe the formats. Memory is bounded by one row, the read buffers and
// librdkafka's producer queue; a full queue pauses reading.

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
  std::string bootstrap_servers;
  std::optional<double> rate_per_second;      // above 0; empty: unthrottled
  std::optional<std::uint64_t> limit;         // rows; 0 checks file, broker and topic and sends nothing
  bool progress = true;                       // a progress line on stderr
  std::map<std::string, std::string> client;  // librdkafka properties; see client_config.hpp
  std::chrono::milliseconds connect_timeout{10'000};
  std::chrono::milliseconds acknowledgement_timeout{120'000};  // fail after this long without any
};

struct FeedTotals {
  std::uint64_t records = 0;    // acknowledged by the broker
  std::uint64_t null_keys = 0;  // of these: with a null Kafka key
  std::uint64_t bytes = 0;      // of these: JSON bytes
  double seconds = 0;
  bool stopped = false;  // SIGINT or SIGTERM arrived before the end of the file; what was sent is delivered
};

// [main] Blocks, and handles SIGINT and SIGTERM meanwhile. The first signal stops reading and flushes the
// producer. If that takes more than 1.5 s, or on a second signal, the process prints its progress and exits.
// Errors: a malformed file (with file:line), an unknown key column, a missing topic (before anything is
// sent), an unreachable broker, undelivered records.
Result<FeedTotals> feed_csv(const FeedOptions& options);

}  // namespace shoal::kafka
