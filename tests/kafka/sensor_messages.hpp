#pragma once
// The messages of sensor_client.cpp, which knows only msgpack-cxx. sensors_module.cpp shares them.

#include <chrono>
#include <cstdint>
#include <map>
#include <msgpack.hpp>
#include <string>
#include <vector>

namespace sensors {

// It has each form that the SDK does not write: an array, a timestamp, binary data and integer keys.
struct Reading {
  std::string sensor;
  std::chrono::system_clock::time_point at;
  std::vector<std::uint8_t> frame;
  std::map<int, double> channels;
  MSGPACK_DEFINE(sensor, at, frame, channels)
};

struct Summary {
  std::string sensor;
  std::int64_t at_ms = 0;
  std::uint64_t frame_sum = 0;
  double weighted_sum = 0;
  MSGPACK_DEFINE_MAP(sensor, at_ms, frame_sum, weighted_sum)
};

}  // namespace sensors
