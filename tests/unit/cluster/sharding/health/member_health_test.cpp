// Goal: a member counts as a better home only if it is known to be free of a problem. Method: pairs of
// reports, and a coordinator's log that is slow for a while.

#include "cluster/sharding/health/member_health.hpp"

#include <gtest/gtest.h>

namespace shoal::sharding {
namespace {

Fitness stalled_by(std::initializer_list<Stall> stalls) {
  Fitness fitness;
  for (const Stall stall : stalls) fitness.stalled.add(stall);
  return fitness;
}

TEST(MemberHealthTest, ACommonProblemDoesNotHideAMembersOwn) {
  const MemberHealth health(Config{});
  EXPECT_FALSE(health.is_fitter(stalled_by({Stall::source}), stalled_by({Stall::source})));
  EXPECT_FALSE(health.is_fitter(stalled_by({Stall::source}), stalled_by({Stall::lane})));
  EXPECT_TRUE(health.is_fitter(stalled_by({Stall::source}), stalled_by({Stall::source, Stall::lane})));
}

TEST(MemberHealthTest, AMemberOnProbationIsBetterThanAStalledOne) {
  const MemberHealth health(Config{});
  EXPECT_TRUE(health.is_fitter({.is_on_probation = true}, stalled_by({Stall::lane})));
  EXPECT_FALSE(health.is_fitter(stalled_by({Stall::lane}), {.is_on_probation = true}));
}

TEST(MemberHealthTest, AfterASlowAppendOfTheCoordinatorNobodyIsBlamedForTheJournal) {
  MemberHealth health(Config{});
  health.follow_log(MemberHealth::Log::idle, 0);
  health.follow_log(MemberHealth::Log::busy, 3'000);
  for (std::int64_t now_ms = 6'000; now_ms < 16'000; now_ms += 1'000) {
    health.follow_log(MemberHealth::Log::idle, now_ms);
    EXPECT_FALSE(health.is_fitter({}, stalled_by({Stall::journal})));
    EXPECT_TRUE(health.is_fitter({}, stalled_by({Stall::lane})));
  }
  EXPECT_TRUE(health.follow_log(MemberHealth::Log::idle, 16'000));
  EXPECT_TRUE(health.is_fitter({}, stalled_by({Stall::journal})));
}

}  // namespace
}  // namespace shoal::sharding
