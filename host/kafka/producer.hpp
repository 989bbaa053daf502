#pragma once
// Producer is the single idempotent Kafka producer of a host. All lanes share it.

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

// Sends records with acks=all and without a delivery timeout; retries cause no duplicates. The host owns the
// producer. Each function states its thread, and delivery reports arrive on the producer's own thread. All
// output topics share one queue, which is limited by `queue_records_max` and `queue_kbytes_max`. When the
// queue is full, `send` returns SendStatus::queue_full.
class Producer final : public RecordSender {
 public:
  // Receives a batch of one lane's delivery reports on the producer's thread. The callback must not block,
  // and may call only send(). An empty span tells a lane that got queue_full to retry. Such a lane gets a
  // call within 50 ms, even if other lanes have filled the queue.
  using OnReports = std::function<void(LaneIndex, std::span<const DeliveryReport>)>;

  struct Options {
    OnReports on_reports;
    std::uint32_t lane_count = 1;  // LaneIndex 0..lane_count - 1 may send
    std::string client_id;
    std::uint32_t linger_ms = 5;
    std::uint32_t queue_records_max = 500'000;
    std::uint32_t queue_kbytes_max = 262'144;
    // Lowers both limits so that the queue, including librdkafka's overhead, fits into this memory.
    std::size_t memory_bytes_max = SIZE_MAX;
    // If true, there is no Kafka client, and no thread, until `connect` is called.
    bool is_idle = false;
  };

  // Does not wait for a broker. Fails with bad_config if a property of `[kafka.client]` is rejected.
  static Result<std::unique_ptr<Producer>> create(const config::Kafka& kafka, Options options);
  // Stops the delivery reports. Unacknowledged records may or may not arrive, so call flush() first.
  ~Producer() override;
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  // Creates the Kafka client, unless it exists. It waits and fails like `create`. [control]
  Result<void> connect();

  struct TopicOptions {
    bool always_compresses = false;
    // If true, librdkafka learns of the topic only with the topic's first record. Otherwise librdkafka
    // requests the topic's metadata at once, which can make a broker create the topic automatically, and
    // repeats the request every second while the topic does not exist.
    bool is_lazy = false;
  };
  // Returns a handle for sending to the topic. This takes a lock, so call it once per topic, not per record.
  // It does not check that the topic exists. The first call for a topic decides the topic's compression.
  // Fails with invalid_argument for an invalid name. Requires: the client exists. [any-thread]
  Result<SinkTopic> resolve(const std::string& topic, TopicOptions options);
  Result<SinkTopic> resolve(const std::string& topic) { return resolve(topic, {}); }

  SendResult send(LaneIndex lane, std::uint64_t tag, SinkTopic topic, shoal_bytes key, shoal_bytes value,
                  std::span<const shoal_header> headers, std::int64_t timestamp_ms) override;

  // Sends all queued records and waits for their reports. On a timeout, the error `deadline` says how many
  // records remain. [control]
  Result<void> flush(std::chrono::milliseconds timeout);

  // The number of records that have no report yet. It may include a few of librdkafka's own events.
  // [control]
  std::size_t queue_depth() const;

  // Returns why brokers are unreachable, with advice, or an empty string if no failure is known. [any-thread]
  std::string connection_failure() const;

  // The fatal error that has disabled the producer, if any. [any-thread]
  std::optional<Error> fatal_error() const;

 private:
  struct State;
  explicit Producer(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::kafka
