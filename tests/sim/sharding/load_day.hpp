#pragma once
// A simulated day of 10 hosts with 2 lanes each, and 1,000 shards. A million keys keep half of all lanes
// busy. The key of rank n has 1/n of the work of the first: Zipf's law with exponent 1. So the first has 6.9
// % of all work, where a host's share is 10 %. The coordinator, the meters and the strategies are the
// production ones, with their default settings.

#include <cstdint>

namespace shoal::sim::shards {

enum class Day : std::uint8_t {
  drifting,               // the keys get other ranks every four hours
  drifting_least_shards,  // the same without `least-load`
  steady,  // the ranks stay, and each minute each shard has 70 to 130 % of its work; after an hour to settle
};

struct DayFigures {
  double balance = 0;  // the busiest host's work by the mean; 95th percentile of the minutes
  double moves = 0;    // an hour, in percent of the shards
};

DayFigures run_day(Day day, std::uint64_t seed);

}  // namespace shoal::sim::shards
