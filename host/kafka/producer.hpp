#pragma once
// Producer: the single idempotent Kafka producer of a host.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "host/config/config.hpp"
#include "host/kafka/record_sender.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Sends records with acks=all and without a delivery timeout; retries cause no duplicates. The host owns it.
// Each function states its thread, and delivery reports arrive on the producer's own thread. All sinks share
// a queue of `queue_records_max` and `queue_kbytes_max`; when it is full, `send` returns
// SendStatus::queue_full.
class Producer final : public RecordSender {
 public:
  // Receives a batch of one lane's delivery reports on the producer's thread. It must not block, and may call
  // only send(). An empty span tells a lane that got queue_full to retry. That happens within 50 ms, even if
  // other lanes have filled the queue.
  using OnReports = std::function<void(LaneIndex, std::span<const DeliveryReport>)>;

  struct Options {
    OnReports on_reports;
    std::uint32_t lane_count = 1;  // LaneIndex 0..lane_count - 1 may send
    std::string client_id;
    std::uint32_t queue_records_max = 500'000;
    std::uint32_t queue_kbytes_max = 262'144;
  };

  // Does not wait for a broker. Fails with bad_config if a property of `[kafka.client]` is rejected.
  static Result<std::unique_ptr<Producer>> create(const config::Kafka& kafka, Options options);
  // Stops the delivery reports. Unacknowledged records may or may not arrive, so call flush() first.
  ~Producer() override;
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  struct TopicOptions {
    bool always_compresses = false;
    // librdkafka learns of the topic with its first record. Otherwise it requests the topic's metadata at
    // once, which makes a broker create it automatically, and repeats that every second while it does not
    // exist.
    bool is_lazy = false;
  };
  // Takes a lock, so call it once per sink, not per record. It does not check that the topic exists. The
  // first call for a topic decides its compression. Fails with invalid_argument for an invalid name.
  // [any-thread]
  Result<SinkTopic> resolve(const std::string& topic, TopicOptions options);
  Result<SinkTopic> resolve(const std::string& topic) { return resolve(topic, {}); }

  SendResult send(LaneIndex lane, std::uint64_t tag, SinkTopic topic, shoal_bytes key, shoal_bytes value,
                  std::span<const shoal_header> headers, std::int64_t timestamp_ms) override;

  // Sends all queued records and waits for their reports. The error deadline says how many remain. [control]
  Result<void> flush(std::chrono::milliseconds timeout);

  // The number of records without a report yet; it may include a few of librdkafka's own events. [any-thread]
  std::size_t queue_depth() const;

  // Why brokers are unreachable, with advice; empty if no failure is known. [any-thread]
  std::string connection_failure() const;

  // The fatal error that has disabled the producer, if any. [any-thread]
  std::optional<Error> fatal_error() const;

 private:
  struct State;
  explicit Producer(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::kafka
