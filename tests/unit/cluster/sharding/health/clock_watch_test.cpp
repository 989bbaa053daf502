// Goal: delays and noise are not mistaken for a change of a clock. Method: replies with chosen times.

#include "cluster/sharding/health/clock_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

TEST(ClockWatchTest, IgnoresSlowRepliesAndNoiseNearTheLimit) {
  Members members;
  members.set(1, cluster::MemberState::up);
  members.set(2, cluster::MemberState::up);
  MemberList member_list(Uid{1});
  member_list.follow(members.view(), 0);
  ClockWatch clocks(member_list);
  const auto is_skewed_after = [&clocks](ClockReply reply) {
    Outputs outputs;
    clocks.take(Uid{2}, reply);
    clocks.step(Uid{1}, {60'000, 60'000}, outputs);
    return clocks.skewed().contains(Uid{2});
  };
  EXPECT_FALSE(is_skewed_after({30'000, 30'000}));
  EXPECT_FALSE(is_skewed_after({60'000, 55'000}));
  EXPECT_TRUE(is_skewed_after({60'000, 54'900}));
  EXPECT_TRUE(is_skewed_after({60'000, 55'100}));
  EXPECT_FALSE(is_skewed_after({60'000, 57'000}));
}

}  // namespace
}  // namespace shoal::sharding
