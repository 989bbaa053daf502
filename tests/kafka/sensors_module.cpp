// The module of test_msgpack_clients.py. The type `summarizer` has messages with SHOAL_FIELDS, and the type
// `doubler` has the client's own message with MSGPACK_DEFINE.
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sensor_messages.hpp"
#include "shoal/msgpack_define.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Reading {
  std::string sensor;
  std::chrono::sys_time<std::chrono::milliseconds> at;
  std::vector<std::uint8_t> frame;
  std::map<int, double> channels;
  SHOAL_FIELDS(Reading, sensor, at, frame, channels)
};

struct Summary {
  std::string sensor;
  std::int64_t at_ms = 0;
  std::uint64_t frame_sum = 0;
  double weighted_sum = 0;
  SHOAL_FIELDS(Summary, sensor, at_ms, frame_sum, weighted_sum)
};

struct Summarizer {
  static void on(shoal::Context& ctx, const Reading& reading) {
    Summary summary{.sensor = reading.sensor, .at_ms = reading.at.time_since_epoch().count()};
    for (const std::uint8_t byte : reading.frame) summary.frame_sum += byte;
    for (const auto& [channel, value] : reading.channels) summary.weighted_sum += channel * value;
    ctx.emit("summaries", ctx.id(), summary);
  }
};

struct Doubler {
  static void on(shoal::Context& ctx, const sensors::Reading& reading) {
    sensors::Reading doubled = reading;
    for (auto& [channel, value] : doubled.channels) value *= 2;
    ctx.emit("doubled", ctx.id(), doubled);
  }
};

}  // namespace

SHOAL_MODULE("sensors", "1.0.0",
             shoal::entity<Summarizer>("summarizer").on<Reading>("reading", shoal::msgpack),
             shoal::entity<Doubler>("doubler").on<sensors::Reading>("reading", shoal::msgpack))
