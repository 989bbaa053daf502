#pragma once
// Outputs owns what a host writes to Kafka with: the producer, the transactions' thread, and the table of
// sinks and dead-letter topics. It makes them and the lanes follow the application.
//
// The producer and the thread exist from the start, so that the lanes can keep pointers to them, but neither
// contacts Kafka until an application needs it. Destroy this object after the lanes have been joined, and
// before they are destroyed. [control]

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "host/config/config.hpp"
#include "host/config/memory_budget.hpp"
#include "host/engine/context/lane_options.hpp"
#include "host/kafka/producer.hpp"
#include "host/loading/sink_writers.hpp"
#include "host/sources/output_topics.hpp"
#include "host/transactions/transaction_thread.hpp"

namespace shoal::engine {
class Lane;
}

namespace shoal::control {

class Outputs {
 public:
  struct Options {
    std::uint64_t host_number = 0;
    std::uint64_t memory_limit_bytes = 0;
    // Returns a lane, on any thread. It is first called after the lanes have been created.
    std::function<engine::Lane&(LaneIndex)> lane;
  };

  // Uses only the host's settings. There are no outputs until `follow` is called.
  static Result<std::unique_ptr<Outputs>> create(const config::Config& config, Options options);

  // Connects a lane that is about to be created.
  void give(engine::LaneOptions& lane);
  // Fails with bad_config if this host cannot follow `next`, because of its topics or the memory limit.
  Result<void> check(const config::Config& next) const;
  // Any command that a lane gets afterwards finds the new outputs. If the topics are refused, or the Kafka
  // client cannot be created, nothing changes.
  Result<void> follow(const config::Config& next, const SinkWriters& writers);
  // Call it periodically.
  void poll(std::chrono::steady_clock::time_point now);
  // These two functions end the threads. Requires: the lanes have been joined.
  void end_producer() { producer_.reset(); }
  void end_transactions() { transactions_.reset(); }

  // Null without Kafka.
  kafka::Producer* producer() const { return producer_.get(); }
  const sources::CurrentOutputs& current() const { return *current_; }
  const engine::SinkFormats& formats() const { return formats_; }

 private:
  Outputs(Options options, std::uint32_t lane_count)
      : options_(std::move(options)), lane_count_(lane_count) {}
  void make_transactions(const config::Config& config, const config::MemoryBudget& budget);
  Result<sources::OutputTopics> topics_of(const config::Config& next) const;
  Result<void> publish(sources::OutputTopics next, engine::SinkFormats formats);
  void add_logged_topics();

  const Options options_;
  const std::uint32_t lane_count_;
  // An abandoned thread of the transactions may use it after this object is destroyed.
  const std::shared_ptr<sources::CurrentOutputs> current_ = std::make_shared<sources::CurrentOutputs>();
  std::mutex mutex_;                     // guards `logged_topics_`
  std::set<std::string> logged_topics_;  // that the lanes have asked for since the last poll
  engine::SinkFormats formats_;
  std::unique_ptr<kafka::Producer> producer_;
  std::optional<transactions::TransactionThread> transactions_;  // empty without Kafka or a journal
};

}  // namespace shoal::control
