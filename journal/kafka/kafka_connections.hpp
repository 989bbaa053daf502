#pragma once
// KafkaConnections remembers the connection errors that librdkafka reports, in order to explain why a request
// timed out. It keeps the errors of the last `brokers_max` brokers. The class is thread-safe, and clients
// with the same purpose share one object.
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

  // `bootstrap_servers` has the addresses that the configuration names.
  explicit KafkaConnections(std::string bootstrap_servers) : bootstrap_(std::move(bootstrap_servers)) {}

  // Subscribes to the errors of the client that is created from `conf`. The errors arrive when the client is
  // polled. Requires: this object outlives the client.
  void listen(rd_kafka_conf_t* conf);

  // Notes a connection error, and ignores other kinds of error. `text` is librdkafka's message, which begins
  // with the broker's name.
  void failed(rd_kafka_resp_err_t code, std::string_view text, Clock::time_point now = Clock::now());
  // Notes a timeout or a broken connection, which librdkafka reports only in its log. The arguments are those
  // of the log callback. Returns whether the line reports any failure of a connection.
  bool logged(int level, std::string_view facility, std::string_view text);
  // Notes the event if it is an error.
  void take(rd_kafka_event_t* event);
  // Drains the queue, and notes the errors in it.
  void take_all(rd_kafka_queue_t* queue);
  // Notes that a broker has responded. `broker` is librdkafka's name for the broker.
  void answered(std::string_view broker);

  // Returns the last failure with advice for the operator, or an empty string if no failure is known.
  std::string failure(Clock::time_point now = Clock::now()) const;
  // Whether the last connection to some broker has failed in the TLS handshake or in authentication.
  bool is_login_rejected() const;
  // Explains a request that has just timed out. Returns `failure()` if a failure is known, and otherwise
  // general advice.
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
  // librdkafka reports a failing OIDC endpoint only once, possibly long before the former token expires.
  std::string token_failure_;
  bool lacks_token_ = false;  // no broker has answered since that failure
};

}  // namespace shoal::journal
