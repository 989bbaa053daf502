#include "host/kafka/feed/feed_csv.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <iterator>
#include <optional>

#include "host/kafka/feed/csv_rows.hpp"
#include "host/kafka/feed/feed_acknowledgements.hpp"
#include "host/kafka/feed/feed_progress.hpp"
#include "host/kafka/feed/feed_topic.hpp"
#include "host/kafka/producer.hpp"
#include "host/process/stop_signals.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {
namespace {

using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr const char* client_id = "shoal-feed";
constexpr LaneIndex only_lane{0};
constexpr std::uint32_t queue_records_max = 100'000;
constexpr std::uint32_t queue_kbytes_max = 65'536;
// The number of rows sent at full speed between two polls for signals and delivery reports.
constexpr std::uint64_t poll_interval_rows = 256;
constexpr auto wait_step = 100ms;

Result<void> check_options(const FeedOptions& options) {
  if (options.rate_per_second && !(*options.rate_per_second > 0 && std::isfinite(*options.rate_per_second))) {
    return error(ErrorCode::invalid_argument, "the rate must be greater than 0 records per second");
  }
  if (options.bootstrap_servers.empty()) {
    return error(ErrorCode::invalid_argument, "no broker given: --bootstrap HOST:PORT");
  }
  return success();
}

// The final message of a feed that is stopped while its broker does not respond. `acknowledged` is empty if
// nothing has been sent. On a terminal, the progress line must be terminated first.
process::LastWords interruption_message(const FeedOptions& options,
                                        std::optional<std::uint64_t> acknowledged) {
  const bool is_inside_line = acknowledged && options.progress && isatty(STDERR_FILENO) == 1;
  const std::string begin =
      fmt::format("{}shoal: stopped: {}", is_inside_line ? "\n" : "", options.bootstrap_servers);
  if (!acknowledged) return {fmt::format("{} has not responded, and nothing was sent\n", begin)};
  return {fmt::format("{} has acknowledged {} records; later records may or may not have been written\n",
                      begin, with_thousands(*acknowledged))};
}

// One run of the feed. Members are declared in the order in which they start. [main]
class Feed {
 public:
  Feed(const FeedOptions& options, const process::StopSignals& signals, CsvRows& rows,
       FeedAcknowledgements& acknowledgements)
      : options_(options), signals_(signals), rows_(rows), acknowledgements_(acknowledgements) {}

  Result<FeedTotals> run(const config::Kafka& kafka);

 private:
  Result<void> send_rows();
  Result<void> send(const CsvRecord& record);
  Result<void> deliver();
  Result<void> wait_for_turn();
  Result<void> poll_events(std::chrono::nanoseconds timeout);
  Result<void> check_reports();
  void show_progress(Clock::time_point now);
  std::string progress_text(Clock::time_point now) const;
  std::uint64_t unsettled() const {
    return totals_.records - acknowledgements_.acknowledged() - acknowledgements_.failed();
  }

  const FeedOptions& options_;
  const process::StopSignals& signals_;
  CsvRows& rows_;
  FeedAcknowledgements& acknowledgements_;
  std::unique_ptr<Producer> producer_;
  SinkTopic topic_;
  ProgressLine progress_line_;
  FeedTotals totals_;
  Clock::time_point started_at_{};
  Clock::time_point settled_at_{};  // when a report last arrived, or nothing was outstanding
  std::uint64_t settled_ = 0;
  bool stopping_ = false;
};

Result<FeedTotals> Feed::run(const config::Kafka& kafka) {
  Producer::Options producer_options;
  producer_options.on_reports = [this](LaneIndex, std::span<const DeliveryReport> reports) {
    acknowledgements_.take(reports);
  };
  producer_options.client_id = client_id;
  producer_options.queue_records_max = queue_records_max;
  producer_options.queue_kbytes_max = queue_kbytes_max;
  SHOAL_TRY(producer, Producer::create(kafka, std::move(producer_options)));
  producer_ = std::move(producer);
  SHOAL_TRY(topic, producer_->resolve(options_.topic));
  topic_ = topic;
  started_at_ = settled_at_ = Clock::now();

  const auto sent = send_rows();
  totals_.stopped = stopping_;
  const auto delivered = deliver();
  const auto now = Clock::now();
  totals_.seconds = std::chrono::duration<double>(now - started_at_).count();
  if (options_.progress) {
    progress_line_.finish(progress_text(now));
  }
  SHOAL_TRYV(delivered);
  if (!sent) {
    return error(sent.error().code, "{} ({} records before it were delivered)", sent.error().message,
                 with_thousands(acknowledgements_.acknowledged()));
  }
  return totals_;
}

// Sends rows until the end of the file, the limit, a stop signal or the first delivery failure.
Result<void> Feed::send_rows() {
  while (!stopping_ && (!options_.limit || totals_.records < *options_.limit)) {
    SHOAL_TRY(record, rows_.next());
    if (!record) {
      return success();
    }
    SHOAL_TRYV(wait_for_turn());
    if (!stopping_) {
      SHOAL_TRYV(send(*record));
    }
    if (acknowledgements_.failed() > 0) {
      return success();  // deliver() reports it
    }
  }
  return success();
}

// Record n is due at start + n / rate, so that a late record does not delay the following ones.
Result<void> Feed::wait_for_turn() {
  if (totals_.records % poll_interval_rows == 0) {
    SHOAL_TRYV(poll_events(0ns));
  }
  if (!options_.rate_per_second) {
    return success();
  }
  const std::chrono::duration<double> after_start{static_cast<double>(totals_.records) /
                                                  *options_.rate_per_second};
  const auto due = started_at_ + std::chrono::duration_cast<Clock::duration>(after_start);
  for (auto now = Clock::now(); now < due && !stopping_; now = Clock::now()) {
    SHOAL_TRYV(poll_events(std::min<std::chrono::nanoseconds>(due - now, wait_step)));
  }
  return success();
}

Result<void> Feed::send(const CsvRecord& record) {
  const auto key = record.key ? to_bytes(*record.key) : null_bytes;
  auto result = producer_->send(only_lane, record.line, topic_, key, to_bytes(record.json), {}, -1);
  while (result.status == SendStatus::queue_full) {
    SHOAL_TRYV(poll_events(wait_step));
    if (stopping_ || acknowledgements_.failed() > 0) {
      return success();
    }
    result = producer_->send(only_lane, record.line, topic_, key, to_bytes(record.json), {}, -1);
  }
  if (result.status == SendStatus::refused) {
    return error(ErrorCode::invalid_argument, "{}:{}: the record cannot be sent: {}", options_.file.string(),
                 record.line, result.reason);
  }
  if (result.status == SendStatus::fatal) {
    return producer_->fatal_error().value_or(error(ErrorCode::failed, std::string(result.reason)));
  }
  ++totals_.records;
  totals_.null_keys += record.key ? 0 : 1;
  totals_.bytes += record.json.size();
  return success();
}

// Waits until every record is acknowledged or has failed. After a stop signal, StopSignals limits the wait.
Result<void> Feed::deliver() {
  while (unsettled() > 0) {
    SHOAL_TRYV(poll_events(wait_step));
  }
  return check_reports();
}

Result<void> Feed::check_reports() {
  if (acknowledgements_.failed() == 0) {
    return success();
  }
  return error(ErrorCode::failed,
               "{} of {} records were not delivered to topic \"{}\" at {}; the first is {}:{}: {}",
               with_thousands(acknowledgements_.failed()), with_thousands(totals_.records), options_.topic,
               options_.bootstrap_servers, options_.file.string(), acknowledgements_.first_failed_line(),
               acknowledgements_.first_failure());
}

// The only function that blocks. It waits for delivery reports, a stop signal or the timeout.
Result<void> Feed::poll_events(std::chrono::nanoseconds timeout) {
  pollfd readable[] = {{acknowledgements_.descriptor(), POLLIN, 0}, {signals_.descriptor(), POLLIN, 0}};
  const auto seconds = std::chrono::floor<std::chrono::seconds>(timeout);
  const timespec wait{seconds.count(), (timeout - seconds).count()};
  ppoll(readable, std::size(readable), &wait, nullptr);
  acknowledgements_.settle();
  stopping_ = signals_.take() || stopping_;

  const auto now = Clock::now();
  const auto settled = acknowledgements_.acknowledged() + acknowledgements_.failed();
  if (settled != settled_ || settled == totals_.records) {
    settled_ = settled;
    settled_at_ = now;
  }
  show_progress(now);
  if (now - settled_at_ > options_.acknowledgement_timeout) {
    const auto waited = std::chrono::duration_cast<std::chrono::seconds>(now - settled_at_);
    return error(
        ErrorCode::unreachable,
        "{} has acknowledged nothing for {} s: {} of {} records were not delivered. Is the broker running?",
        options_.bootstrap_servers, waited.count(), with_thousands(unsettled()),
        with_thousands(totals_.records));
  }
  return success();
}

void Feed::show_progress(Clock::time_point now) {
  if (options_.progress && progress_line_.due(now)) {
    progress_line_.show(progress_text(now), now);
  }
}

std::string Feed::progress_text(Clock::time_point now) const {
  FeedProgress progress{.topic = options_.topic,
                        .records = totals_.records,
                        .elapsed_seconds = std::chrono::duration<double>(now - started_at_).count(),
                        .records_max = options_.limit,
                        .file_fraction = rows_.file_fraction(),
                        .issue = {}};
  constexpr auto unusual = 2s;
  if (const auto waited = now - settled_at_; waited > unusual) {
    progress.issue = fmt::format("no acknowledgement from {} for {} s", options_.bootstrap_servers,
                                 std::chrono::duration_cast<std::chrono::seconds>(waited).count());
  }
  return feed_progress_text(progress);
}

}  // namespace

Result<FeedTotals> feed_csv(const FeedOptions& options) {
  SHOAL_TRYV(check_options(options));
  FeedAcknowledgements acknowledgements;
  std::atomic<bool> sends{false};
  const process::StopSignals signals([&] {
    return interruption_message(options,
                                sends ? std::optional(acknowledgements.acknowledged()) : std::nullopt);
  });
  SHOAL_TRY(rows, CsvRows::open(options.file, options.key_column, options.delimiter));
  config::Kafka kafka;
  kafka.bootstrap_servers = options.bootstrap_servers;
  kafka.client = options.client;
  SHOAL_TRYV(check_feed_topic(kafka, options.topic, options.connect_timeout));
  Feed feed{options, signals, *rows, acknowledgements};
  sends = true;
  return feed.run(kafka);
}

}  // namespace shoal::kafka
