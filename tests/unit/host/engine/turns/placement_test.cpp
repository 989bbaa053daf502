// Goal: an id that was placed stays at home, however many ways to place ids were open then. Method: ways
// that agree on some ids.
#include "host/engine/turns/placement.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <string_view>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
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

TEST(Placement, OnlyThePartBeforeTheFirstSeparatorDeterminesTheShard) {
  for (const std::string partitioner : {"murmur2", "crc32", "fnv1a"}) {
    const auto whole = Placement::of(97, partitioner).value();
    const auto parted = Placement::of(97, partitioner + ":::").value();
    for (const std::string_view text : {"acme", "acme::", "acme::1", "acme::2::3"}) {
      EXPECT_EQ(parted->home(id(text)), whole->home(id("acme"))) << partitioner << " " << text;
      EXPECT_EQ(detail::shard_of(text, 97, partitioner + ":::"), whole->home(id("acme")).value);
    }
    EXPECT_EQ(parted->home(id("acme:1")), whole->home(id("acme:1")));
    EXPECT_EQ(detail::shard_of("::1", 97, partitioner + ":::"), parted->home(id("::2")).value);
  }
  EXPECT_FALSE(Placement::of(97, "later:/"));
}

TEST(Placement, ANumberOfAnyLengthSelectsItsRemainder) {
  const auto placement = Placement::of(10, "number:/").value();
  EXPECT_TRUE(placement->admits(id("7"), ShardId{7}));
  EXPECT_TRUE(placement->admits(id("0023/4"), ShardId{3}));
  EXPECT_TRUE(placement->admits(id("184467440737095516169999/x"), ShardId{9}));
  for (const std::string_view text : {"/1", "-1", "+1", "1x/2", " 1", "x"}) {
    EXPECT_FALSE(placement->admits(id(text), ShardId{0})) << text;
    EXPECT_FALSE(detail::shard_of(text, 10, "number:/")) << text;
  }
  EXPECT_EQ(placement->refusal("order").code, ErrorCode::invalid_argument);
}

TEST(Placement, EachWorkerHasExactlyOneId) {
  const auto placement = Placement::of(12, "worker").value();
  EXPECT_TRUE(placement->admits(id("0"), ShardId{0}));
  EXPECT_TRUE(placement->admits(id("11"), ShardId{11}));
  for (const std::string_view text : {"12", "00", "01", "-0", "1/2", "4294967296", "a"})
    EXPECT_FALSE(placement->accepts(text)) << text;
  EXPECT_EQ(placement->refusal("sweeper").code, ErrorCode::not_found);
  EXPECT_EQ(placement->refusal("sweeper").message,
            "type sweeper has no worker with this id: use an id from 0 to 11");
}

}  // namespace
}  // namespace shoal::engine
