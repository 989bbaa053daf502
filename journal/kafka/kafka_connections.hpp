#pragma once
// KafkaConnections: what librdkafka has told of the brokers that it does not reach. A request that had no
// answer says no more than that: this says why. Any thread; one object for the clients of one purpose.
// Bounds: the last `brokers_max` brokers.
//
// librdkafka tells the same failure of a broker again after 30 s only, so what it has told counts for longer
// than that, unless the broker answers meanwhile.

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::journal {

// Of a request that no broker has answered.
bool is_without_answer(rd_kafka_resp_err_t code);

class KafkaConnections {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t brokers_max = 16;
  static constexpr std::chrono::seconds failure_lifetime{40};

  // The addresses that the configuration names.
  explicit KafkaConnections(std::string bootstrap_servers) : bootstrap_(std::move(bootstrap_servers)) {}

  // Hears the errors of the client that is made of `conf`, whenever that is polled. Requires: it outlives it.
  void listen(rd_kafka_conf_t* conf);

  // In librdkafka's words, which begin with the broker's name. Errors of other kinds are passed over.
  void failed(rd_kafka_resp_err_t code, std::string_view text, Clock::time_point now = Clock::now());
  // Of an event, if it is an error.
  void take(rd_kafka_event_t* event);
  // Of all events that wait; they are dropped.
  void take_all(rd_kafka_queue_t* queue);
  // By librdkafka's name of the broker.
  void answered(std::string_view broker);

  // The last failure, with the operator's next step; empty where nothing is known.
  std::string failure(Clock::time_point now = Clock::now()) const;
  // Why a request has just had no answer: `failure`, or what else to look at.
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
  std::vector<Failure> failures_;  // the last one at the end
  bool has_answered_ = false;
};

}  // namespace shoal::journal
