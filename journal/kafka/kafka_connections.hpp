#pragma once
// KafkaConnections: remembers the connection errors that librdkafka reports, to explain why a request timed
// out. Thread-safe; clients with the same purpose share one object. Bounds: the last `brokers_max` brokers.
//
// librdkafka repeats a broker's error only every 30 s, so an error is remembered for longer than that, unless
// the broker responds.

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::journal {

// Whether the code means that no broker answered the request.
bool is_without_answer(rd_kafka_resp_err_t code);

class KafkaConnections {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t brokers_max = 16;
  static constexpr std::chrono::seconds failure_lifetime{40};

  // The addresses that the configuration names.
  explicit KafkaConnections(std::string bootstrap_servers) : bootstrap_(std::move(bootstrap_servers)) {}

  // Subscribes to the errors of the client that is created from `conf`. They arrive when the client is
  // polled. Requires: this object outlives the client.
  void listen(rd_kafka_conf_t* conf);

  // `text` is librdkafka's message, which begins with the broker's name. Other kinds of error are ignored.
  void failed(rd_kafka_resp_err_t code, std::string_view text, Clock::time_point now = Clock::now());
  // Records the event if it is an error.
  void take(rd_kafka_event_t* event);
  // Drains the queue, and records its errors.
  void take_all(rd_kafka_queue_t* queue);
  // `broker` is librdkafka's name for it.
  void answered(std::string_view broker);

  // Returns the last failure with the operator's next step, or an empty string if none is known.
  std::string failure(Clock::time_point now = Clock::now()) const;
  // Explains a request that has just timed out: with `failure`, or else with general advice.
  std::string no_answer(Clock::time_point now = Clock::now()) const;

 private:
  struct Failure {
    std::string broker;
    rd_kafka_resp_err_t code;
    std::string text;
    Clock::time_point at;
  };

  bool is_bootstrap(std::string_view text) const;

  const std::string bootstrap_;
  mutable std::mutex mutex_;
  std::vector<Failure> failures_;  // oldest first
  bool has_answered_ = false;
};

}  // namespace shoal::journal
