#pragma once
// Shoal's fetches wait only briefly at the broker. Kafka 3.6 and 3.7 cancel a read from tiered storage when
// that wait ends, and respond without records (KAFKA-15776). A consumer whose fetches stall therefore
// lengthens its wait for a while.

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <cstdint>
#include <optional>

#include "shoal/base/ids.hpp"

namespace shoal::journal {

inline constexpr std::chrono::milliseconds fetch_wait_short{10};
// Later brokers give such a read this time by default (remote.fetch.max.wait.ms).
inline constexpr std::chrono::milliseconds fetch_wait_long{500};
inline constexpr std::chrono::milliseconds fetch_stall_time{1'000};

// These access fetch.wait.max.ms of a running consumer.
std::chrono::milliseconds fetch_wait_of(rd_kafka_t* consumer);
void set_fetch_wait(rd_kafka_t* consumer, std::chrono::milliseconds wait);

// FetchStall watches the fetches of one partition. It reads no clock.
class FetchStall {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  enum class State : std::uint8_t {
    at_end,
    supplied,  // fetched records are waiting to be taken
    starved,   // the broker has records at the position, but none have arrived
  };

  // Returns whether the partition needs the long wait. Call it periodically.
  bool check(State state, Offset position, TimePoint now);

 private:
  std::optional<Offset> starved_at_;
  TimePoint starved_since_;
  TimePoint long_until_;
};

}  // namespace shoal::journal
