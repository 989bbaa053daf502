// Goal: each destination has its own count, up to a bound. Method: more destinations than there are slots.
#include "host/engine/counters/edge_counters.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

TEST(DestinationCounts, AFullTableKeepsCountingItsDestinations) {
  DestinationCounts counts;
  for (std::uint32_t destination = 0; destination < 100; ++destination) counts.add(destination);
  counts.add(0);
  std::uint32_t visited = 0;
  counts.for_each([&visited](std::uint32_t destination, std::uint64_t count) {
    EXPECT_EQ(destination, visited++);
    EXPECT_EQ(count, destination == 0 ? 2U : 1U);
  });
  EXPECT_EQ(visited, DestinationCounts::destinations_max);
}

}  // namespace
}  // namespace shoal::engine
