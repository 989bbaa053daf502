#pragma once
// FlightFeed replays the file of flights into a Kafka topic at a fixed rate, and starts over at the end of
// the file. It has no thread of its own, so its owner calls `send_due` frequently. [main]

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "host/kafka/feed/csv_rows.hpp"
#include "host/kafka/feed/feed_acknowledgements.hpp"
#include "host/kafka/producer.hpp"

namespace shoal::command::demo {

inline constexpr const char* flights_topic = "flights";
inline constexpr const char* flight_key_column = "tailnum";

class FlightFeed {
 public:
  struct Options {
    std::filesystem::path file;
    std::string bootstrap_servers;
    double rate_per_second = 0;
  };

  static Result<std::unique_ptr<FlightFeed>> start(Options options);

  // Sends the records that are due, but stops when `total_max` records have been sent since the start. The
  // feed makes up for at most one second of delay. Fails if the file is damaged or a record is not delivered.
  Result<void> send_due(std::uint64_t total_max);

  std::uint64_t acknowledged() const { return acknowledgements_.acknowledged(); }

 private:
  explicit FlightFeed(Options options) : options_(std::move(options)) {}

  Result<kafka::CsvRecord> next_record();

  const Options options_;
  std::unique_ptr<kafka::CsvRows> rows_;
  kafka::FeedAcknowledgements acknowledgements_;
  std::unique_ptr<kafka::Producer> producer_;
  kafka::SinkTopic topic_;
  std::uint64_t sent_ = 0;
  double due_records_ = 0;
  std::chrono::steady_clock::time_point last_call_ = std::chrono::steady_clock::now();
};

}  // namespace shoal::command::demo
