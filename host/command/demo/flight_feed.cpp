#include "host/command/demo/flight_feed.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::command::demo {
namespace {

// This is far below the capacity of the producer's queue, which therefore never rejects a record.
constexpr std::uint64_t unacknowledged_max = 50'000;

}  // namespace

Result<std::unique_ptr<FlightFeed>> FlightFeed::start(Options options) {
  std::unique_ptr<FlightFeed> feed(new FlightFeed(std::move(options)));
  config::Kafka brokers;
  brokers.bootstrap_servers = feed->options_.bootstrap_servers;
  kafka::Producer::Options producer_options;
  producer_options.client_id = "shoal-demo";
  producer_options.on_reports = [counts = &feed->acknowledgements_](LaneIndex, auto reports) {
    counts->take(reports);
  };
  SHOAL_TRY(producer, kafka::Producer::create(brokers, std::move(producer_options)));
  SHOAL_TRY(topic, producer->resolve(flights_topic));
  feed->producer_ = std::move(producer);
  feed->topic_ = topic;
  return feed;
}

Result<kafka::CsvRecord> FlightFeed::next_record() {
  if (rows_) {
    SHOAL_TRY(record, rows_->next());
    if (record) return *record;
  }
  SHOAL_TRY(rows, kafka::CsvRows::open(options_.file, flight_key_column));
  rows_ = std::move(rows);
  SHOAL_TRY(first, rows_->next());
  if (first) return *first;
  return error(ErrorCode::failed, "{} has no rows: install Shoal again", options_.file.string());
}

Result<void> FlightFeed::send_due(std::uint64_t total_max) {
  const auto undelivered = [this](std::string_view reason) {
    return error(ErrorCode::failed, "a flight was not delivered to {}: {}", options_.bootstrap_servers,
                 reason);
  };
  if (acknowledgements_.failed() > 0) return undelivered(acknowledgements_.first_failure());
  const auto now = std::chrono::steady_clock::now();
  const std::chrono::duration<double> elapsed = now - std::exchange(last_call_, now);
  const double rate = options_.rate_per_second;
  due_records_ = std::min(due_records_ + elapsed.count() * rate, rate + 1);
  total_max = std::min(total_max, acknowledged() + unacknowledged_max);
  for (; due_records_ >= 1 && sent_ < total_max; due_records_ -= 1, ++sent_) {
    SHOAL_TRY(record, next_record());
    const kafka::SendResult result =
        producer_->send(LaneIndex{0}, record.line, topic_, record.key ? to_bytes(*record.key) : null_bytes,
                        to_bytes(record.json), {}, -1);
    if (result.status != kafka::SendStatus::sent) return undelivered(result.reason);
  }
  return success();
}

}  // namespace shoal::command::demo
