// Goal: a shard gets the lane with the least work, and a decision never changes its lane. Method: work that
// the test makes up.
#include "host/engine/group/lane_choice.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

class LaneChoiceTest : public testing::Test {
 protected:
  using Counts = std::array<std::uint32_t, 2>;  // by lane
  static constexpr std::uint32_t shard_count = 16;
  static constexpr ShardId first{0};

  static std::uint32_t any_shard(shoal_bytes, std::uint32_t) { return 0; }

  // Opens the shards from `begin` on.
  Counts open(Placement& type, std::uint32_t begin, std::uint32_t count) {
    Counts opened{};
    for (std::uint32_t shard = begin; shard < begin + count; ++shard)
      ++opened.at(choice_.take(type, ShardId{shard}, 1).value);
    return opened;
  }
  // The first shards of the cars work so many microseconds a second, for five minutes.
  void work(const std::vector<std::uint64_t>& work_us) {
    for (int round = 0; round < 60; ++round) {
      for (std::size_t shard = 0; shard < work_us.size(); ++shard)
        loads_[shard].work_ns += work_us[shard] * 5'000;
      choice_.weigh(cars_, loads_, 5'000);
    }
  }
  // The first shard has been on lane 0 by decision 1, and has closed. Lane 1 is the lighter one.
  void leave_first_lane() {
    open(cars_, 0, 3);
    work({0, 0, 100'000});
    choice_.release(cars_, first);
  }

  Placement cars_{shard_count, any_shard};
  Placement vans_{shard_count, any_shard};
  ShardLoads loads_{shard_count};
  LaneChoice choice_{2};
};

TEST_F(LaneChoiceTest, ShardsThatOpenAtOnceCountAsAverageOnes) {
  open(cars_, 0, 4);
  work({300'000, 10'000, 100'000, 10'000});
  EXPECT_EQ(open(cars_, 4, 4), (Counts{0, 4}));
  EXPECT_EQ(open(cars_, 8, 8), (Counts{4, 4}));
}

TEST_F(LaneChoiceTest, ThoseOfANewTypeCountAsTheHostsAverage) {
  open(cars_, 0, 2);
  work({500'000, 0});
  EXPECT_EQ(open(vans_, 0, 10), (Counts{4, 6}));
}

TEST_F(LaneChoiceTest, WorkThatIsOverAndNoiseDoNotCount) {
  open(cars_, 0, 2);
  work({500'000, 0});
  work({100, 0});
  EXPECT_EQ(open(cars_, 2, 1), (Counts{1, 0}));
  EXPECT_EQ(open(vans_, 0, 3), (Counts{1, 2}));
}

TEST_F(LaneChoiceTest, AShardThatComesBackGetsAnotherLaneAndOlderDecisionsKeepTheirs) {
  leave_first_lane();
  choice_.follow(cars_, first, 5);
  EXPECT_EQ(cars_.lane_by(first, 5).value, 1U);
  EXPECT_EQ(choice_.take(cars_, first, 5).value, 1U);
  EXPECT_EQ(cars_.lane_by(first, 1).value, 0U);
  EXPECT_EQ(cars_.lane_by(first, 6).value, 1U);
}

TEST_F(LaneChoiceTest, ADecisionThatAMessageHasBroughtFirstKeepsTheLane) {
  leave_first_lane();
  EXPECT_EQ(cars_.lane_by(first, 5).value, 0U);
  EXPECT_EQ(choice_.take(cars_, first, 5).value, 0U);
}

TEST_F(LaneChoiceTest, ADecisionThatCameWhileTheShardWasOpenKeepsTheLane) {
  open(cars_, 0, 3);
  work({0, 0, 100'000});
  choice_.follow(cars_, first, 5);
  choice_.release(cars_, first);
  EXPECT_EQ(choice_.take(cars_, first, 5).value, 0U);
}

TEST_F(LaneChoiceTest, AShardWhoseMoveIsTakenBackOpensWhereItsMessagesAre) {
  leave_first_lane();
  choice_.follow(cars_, first, 5);
  EXPECT_EQ(choice_.take(cars_, first, 1).value, 0U);
  EXPECT_EQ(cars_.lane_by(first, 6).value, 0U);
}

TEST_F(LaneChoiceTest, AShardThatWasExpectedInVainCountsNoMore) {
  choice_.expect(cars_, first, 1);
  choice_.follow(cars_, first, std::nullopt);
  EXPECT_EQ(open(cars_, 1, 1), (Counts{1, 0}));
}

TEST_F(LaneChoiceTest, TheLanesOfTheLastStaysAreRetainedAlsoWhereDecisionsWrap) {
  constexpr std::uint32_t stays = Placement::former_lanes_max + 2;
  constexpr DecisionStamp begin = UINT32_MAX - 5;
  for (std::uint32_t stay = 0; stay < stays; ++stay) cars_.give_lane(first, begin + stay, LaneIndex{stay});
  for (std::uint32_t stay = 0; stay < stays; ++stay)
    EXPECT_EQ(cars_.lane_by(first, begin + stay).value, std::max(stay, 1U));
}

}  // namespace
}  // namespace shoal::engine
