// Goal: a shard answers only within its own lease and after that of the former owner. Method: made-up
// times.

#include "host/engine/shard_log/log_ownership.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class LogOwnershipTest : public testing::Test {
 protected:
  void open(std::uint32_t earlier_lease_ms) {
    journal::Claimed outcome = claim_at(5);
    outcome.earlier_lease_ms = earlier_lease_ms;
    ownership_.claim();
    ownership_.claimed(outcome, 0);
    ownership_.recovered();
  }
  void commit_one(std::int64_t now_ns) {
    ownership_.advance();
    ownership_.handed_over(clocks_at(now_ns));
  }

  LogOwnership ownership_{{.first_number = 40, .lease_ns = 1600}};
};

TEST_F(LogOwnershipTest, ARecoverysProgressCountsFromItsFirstRecord) {
  ownership_.read(journal::Sequence{1});  // of a read-ahead
  ownership_.claim();
  ownership_.claimed(claim_at(105), 0);
  EXPECT_EQ(ownership_.unread_share(), 1);
  ownership_.read(journal::Sequence{101});
  EXPECT_EQ(ownership_.unread_share(), 0.75);
  ownership_.read(journal::Sequence{104});
  EXPECT_EQ(ownership_.unread_share(), 0);
}

TEST_F(LogOwnershipTest, TheLeaseRunsFromTheLastHandOverThatCommitsLessASixteenth) {
  open(0);
  commit_one(100);
  commit_one(200);
  EXPECT_FALSE(ownership_.has_lease(clocks_at(200)));
  ownership_.count_through(journal::Sequence{5});
  EXPECT_TRUE(ownership_.has_lease(clocks_at(1599)));
  EXPECT_FALSE(ownership_.has_lease(clocks_at(1600)));
  ownership_.handed_over(clocks_at(900));  // without a record
  ownership_.count_through(journal::Sequence{6});
  EXPECT_TRUE(ownership_.has_lease(clocks_at(1699)));
  EXPECT_FALSE(ownership_.has_lease(clocks_at(1700)));
}

TEST_F(LogOwnershipTest, AnyClockEndsTheLease) {
  open(0);
  ownership_.advance();
  ownership_.handed_over({.steady_ns = 100, .boot_ns = 5'000, .wall_ns = 90'000});
  ownership_.count_through(journal::Sequence{5});
  EXPECT_TRUE(ownership_.has_lease({1'599, 6'499, 91'499}));
  EXPECT_FALSE(ownership_.has_lease({1'600, 5'001, 90'001}));
  EXPECT_FALSE(ownership_.has_lease({101, 6'500, 90'001})) << "the machine was suspended";
  EXPECT_FALSE(ownership_.has_lease({101, 5'001, 91'500})) << "a virtual machine was, and its clock was set";
  EXPECT_FALSE(ownership_.has_lease({101, 5'001, 89'999})) << "the wall clock was set back";
}

TEST_F(LogOwnershipTest, ACommitOfARevokedOwnershipGivesNoLease) {
  open(0);
  commit_one(100);
  ownership_.revoke();
  EXPECT_EQ(ownership_.number(), 41U);
  open(0);
  ownership_.count_through(journal::Sequence{5});
  EXPECT_FALSE(ownership_.has_lease(clocks_at(100)));
}

TEST_F(LogOwnershipTest, TheFormerOwnersLeaseOutlastsLeavingAndClaimingAgain) {
  open(2);
  ownership_.leave();
  EXPECT_TRUE(ownership_.is_leaving());
  ownership_.revoke();
  open(0);
  EXPECT_FALSE(ownership_.may_reply(1'999'999));
  EXPECT_TRUE(ownership_.may_reply(2'000'000));
}

TEST_F(LogOwnershipTest, ALogThatWasOnlyClosedIsEmpty) {
  ownership_.replayed(journal::RecordKind::closed);
  EXPECT_TRUE(ownership_.was_empty());
  ownership_.replayed(journal::RecordKind::renew);
  EXPECT_FALSE(ownership_.was_empty());
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
