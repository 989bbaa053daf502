// Goal: a lane never runs out of numbers for its outputs, however often it loses shards and partitions.
// Method: more of them than there are numbers, one after the other, beside one that stays.

#include "host/engine/shard_log/origins.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

class OriginsTest : public testing::Test {
 protected:
  // No more than its address is looked at.
  Shard* shard() { return reinterpret_cast<Shard*>(&place_); }

  char place_ = 0;
  Origins origins_;
};

TEST_F(OriginsTest, ANumberIsUsedAgainWhenAllOthersHaveBeen) {
  const std::uint64_t stays = origins_.add({nullptr, nullptr, shard()});
  std::uint64_t before = stays;
  for (std::uint64_t i = 0; i < 3 * origins_max; ++i) {
    const std::uint64_t number = origins_.add({nullptr, nullptr, shard()});
    const std::uint64_t next = before + 1 == origins_max ? stays + 1 : before + 1;
    ASSERT_EQ(number, next);
    origins_.forget(number);
    EXPECT_FALSE(origins_[number].is_set());
    before = number;
  }
  EXPECT_TRUE(origins_[stays].is_set());
  EXPECT_FALSE(origins_[0].is_set());
}

TEST_F(OriginsTest, ThereIsCapacityForAsManyAsThereAreNumbers) {
  EXPECT_TRUE(origins_.has_capacity(origins_max - 1));
  EXPECT_FALSE(origins_.has_capacity(origins_max));
  for (std::uint64_t i = 1; i < origins_max; ++i) origins_.add({nullptr, nullptr, shard()});
  EXPECT_FALSE(origins_.has_capacity(1));
  origins_.forget(7);
  origins_.forget(7);
  EXPECT_TRUE(origins_.has_capacity(1));
  EXPECT_EQ(origins_.add({nullptr, nullptr, shard()}), 7U);
}

}  // namespace
}  // namespace shoal::engine
