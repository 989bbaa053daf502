// Goal: a lane keeps a bounded number of interests in its entities, and drops those that nobody renews.
// Method: FollowedEntities alone, with given times.
#include "host/engine/entities/monitoring/followed_entities.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

TEST(FollowedEntities, AFullLaneRenewsItsInterestsAndTakesNewOnesOnceOthersHaveEnded) {
  constexpr std::uint64_t full = FollowedEntities::interests_max;
  constexpr std::int64_t lease_ns = FollowedEntities::lease_ns;
  constexpr TypeNumber type{1};
  FollowedEntities followed;
  int notified = 0;
  const auto add = [&](std::uint64_t hash, std::int64_t now_ns) {
    return followed.add(hash, {type, ShardId{0}, 0, now_ns, [&notified] { ++notified; }});
  };
  for (std::uint64_t hash = 0; hash < full; ++hash) ASSERT_TRUE(add(hash, 0));
  EXPECT_FALSE(add(full, 0));
  EXPECT_TRUE(add(0, lease_ns));
  followed.notify(type, 1);
  followed.notify(type, 1);
  EXPECT_EQ(notified, 1);
  EXPECT_TRUE(add(full, 0));

  followed.expire(lease_ns, [](TypeNumber, ShardId) { return true; });
  EXPECT_TRUE(followed.may_have(0));
  EXPECT_FALSE(followed.may_have(2));
  followed.expire(lease_ns + lease_ns / 2, [](TypeNumber, ShardId) { return false; });
  EXPECT_EQ(notified, 2) << "the shard has left";
  EXPECT_FALSE(followed.may_have(0));
}

}  // namespace
}  // namespace shoal::engine
