// Goal: a host commits only for the partitions that it has, no record is skipped, and none is read twice
// unless a partition was lost. Method: a simulated lane shares a topic with another member of a simulated
// group.
#include "tests/sim/lanes/groups/group_world.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "tests/sim/seeds.hpp"

namespace shoal::sim::groups {
namespace {

TEST(GroupWorld, HoldsItsInvariants) {
  std::uint64_t revoked = 0;
  std::uint64_t lost = 0;
  for (const std::uint64_t seed : seed_batch(seed_count({.regular = 120, .sampled = 8}))) {
    const GroupWorld::Options options{
        .seed = seed, .is_durable = seed % 2 == 0, .loses_partitions = seed % 4 > 1};
    GroupWorld world(options);
    ASSERT_EQ(world.run(), "") << "seed " << seed;
    ASSERT_TRUE(options.loses_partitions || world.lost() == 0) << "seed " << seed;
    revoked += world.revoked();
    lost += world.lost();
  }
  EXPECT_GT(revoked, 0U);
  EXPECT_GT(lost, 0U);
}

bool is_caught(GroupWorld::Options options, const std::string& breach) {
  for (options.seed = 1; options.seed <= 50; ++options.seed) {
    if (GroupWorld(options).run() == breach) return true;
  }
  return false;
}

TEST(GroupWorld, CatchesACommitForALostPartition) {
  for (const bool is_durable : {false, true}) {
    EXPECT_TRUE(is_caught({.is_durable = is_durable, .loses_partitions = true, .bug = Bug::commits_when_lost},
                          "a commit for a lost partition"));
  }
}

TEST(GroupWorld, CatchesARevokeThatDoesNotWaitForTheCommit) {
  EXPECT_TRUE(is_caught({.bug = Bug::answers_revoke_early},
                        "a record was read twice although no partition was lost"));
}

TEST(GroupWorld, CatchesADurableShardThatIgnoresTheGroupsOffset) {
  EXPECT_TRUE(is_caught({.is_durable = true, .bug = Bug::ignores_group_offset},
                        "a commit has moved the group's offset back"));
}

}  // namespace
}  // namespace shoal::sim::groups
