#include "journal/kafka/fetch_wait.hpp"

#include <string>

#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

constexpr const char* fetch_wait_property = "fetch.wait.max.ms";
// An outage looks like a stall too, and the long wait slows a backlog down, so it must end.
constexpr std::chrono::seconds long_wait_lifetime{10};

}  // namespace

std::chrono::milliseconds fetch_wait_of(rd_kafka_t* consumer) {
  char text[16] = "";
  std::size_t size = sizeof(text);
  rd_kafka_conf_get(rd_kafka_conf(consumer), fetch_wait_property, text, &size);
  return std::chrono::milliseconds(parse_number<std::int64_t>(text).value_or(0));
}

// librdkafka has no function for this, but reads the integer from the client's configuration for each
// request. The test kafka.pacing counts the fetches, and so fails if a later version copies it.
void set_fetch_wait(rd_kafka_t* consumer, std::chrono::milliseconds wait) {
  char why[128];
  rd_kafka_conf_set(const_cast<rd_kafka_conf_t*>(rd_kafka_conf(consumer)), fetch_wait_property,
                    std::to_string(wait.count()).c_str(), why, sizeof(why));
}

bool FetchStall::check(State state, Offset position, TimePoint now) {
  if (state == State::at_end) long_until_ = now;
  if (state != State::starved) {
    starved_at_.reset();
  } else if (starved_at_ != position) {
    starved_at_ = position;
    starved_since_ = now;
  } else if (now - starved_since_ >= fetch_stall_time) {
    long_until_ = now + long_wait_lifetime;
  }
  return now < long_until_;
}

}  // namespace shoal::journal
