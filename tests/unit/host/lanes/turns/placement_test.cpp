// Goal: an id that was placed stays at home, however many ways to place ids were open then. Method: ways
// that agree on some ids.
#include "host/lanes/turns/placement.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string_view>

#include "shoal/base/bytes.hpp"

namespace shoal::lanes {
namespace {

std::uint32_t digit(shoal_bytes id, std::size_t place) {
  return static_cast<std::uint32_t>(id.data[place] - '0');
}

// An id names its shard in each of the ways.
constexpr std::array<PartitionOf, 3> ways{[](shoal_bytes id, std::uint32_t) { return digit(id, 0); },
                                          [](shoal_bytes id, std::uint32_t) { return digit(id, 1); },
                                          [](shoal_bytes id, std::uint32_t) { return digit(id, 2); }};

shoal_bytes id(std::string_view text) { return to_bytes(text); }

TEST(Placement, TakesThePreferredWayAndKeepsWhatWasPlaced) {
  Placement placement(8, ways);
  EXPECT_EQ(placement.place(id("331")), ShardId{3});  // the first two agree
  EXPECT_FALSE(placement.is_settled());
  EXPECT_TRUE(placement.admits(id("741"), ShardId{4}));
  EXPECT_TRUE(placement.is_settled());
  EXPECT_EQ(placement.place(id("741")), ShardId{4});
  EXPECT_EQ(placement.place(id("331")), ShardId{3});
  EXPECT_EQ(placement.home(id("150")), ShardId{5});
}

TEST(Placement, RefusesAnIdThatNoWayLeftHasThere) {
  Placement placement(8, ways);
  EXPECT_FALSE(placement.admits(id("123"), ShardId{7}));
  EXPECT_EQ(placement.home(id("123")), ShardId{1});
  EXPECT_TRUE(placement.admits(id("123"), ShardId{2}));
  EXPECT_FALSE(placement.admits(id("123"), ShardId{1}));
}

TEST(Placement, FindsTheHomeWithoutPlacing) {
  const Placement placement(8, ways);
  EXPECT_EQ(placement.home(id("123")), ShardId{1});
  EXPECT_FALSE(placement.is_settled());
}

}  // namespace
}  // namespace shoal::lanes
