// Goal: a member counts as gone only when it can run nothing any more. Method: tables of members by hand.

#include "cluster/sharding/protocol/member_list.hpp"

#include <gtest/gtest.h>

#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

using cluster::MemberState;

class MemberListTest : public testing::Test {
 protected:
  MemberListTest() {
    for (const std::uint64_t uid : {1U, 2U, 3U}) members_.set(uid, MemberState::up);
    member_list_.follow(members_.view(), 0);
  }

  Presence after(MemberState state, std::int64_t now_ms) {
    members_.set(3, state);
    member_list_.follow(members_.view(), now_ms);
    return member_list_.presence(Uid{3});
  }

  Members members_;
  MemberList member_list_{Uid{1}};
};

TEST_F(MemberListTest, ADownedMemberIsGoneAfterTheMargin) {
  members_.set_unreachable(3);
  member_list_.follow(members_.view(), 0);
  EXPECT_EQ(after(MemberState::down, 11'000), Presence::unreachable);
  EXPECT_EQ(after(MemberState::removed, 15'000), Presence::unreachable);
  EXPECT_EQ(member_list_.wakeup_ms(), 31'000);
  member_list_.tick(31'000);
  EXPECT_EQ(member_list_.presence(Uid{3}), Presence::gone);
  EXPECT_EQ(member_list_.entries().size(), 2U);
}

TEST_F(MemberListTest, AnOperatorDoesNotShortenTheWait) {
  after(MemberState::down, 1'000);
  EXPECT_EQ(member_list_.wakeup_ms(), 31'000);
}

TEST_F(MemberListTest, AMemberThatHasLeftIsGoneAtOnce) {
  EXPECT_EQ(after(MemberState::leaving, 1), Presence::reachable);
  EXPECT_EQ(after(MemberState::exiting, 2), Presence::gone);
  EXPECT_EQ(after(MemberState::removed, 3), Presence::gone);
}

TEST_F(MemberListTest, AMemberIsGoneWhenAnotherHasItsAddress) {
  members_.set(4, MemberState::joining, "host-3");
  EXPECT_EQ(after(MemberState::removed, 1), Presence::gone);
}

TEST_F(MemberListTest, OnlyTheFirstMemberTakesAStrangerForGoneAtOnce) {
  EXPECT_EQ(member_list_.presence(Uid{9}), Presence::gone);
  MemberList later(Uid{2});
  later.follow(members_.view(), 1'000);
  EXPECT_EQ(later.presence(Uid{9}), Presence::unreachable);
  later.tick(31'000);
  EXPECT_EQ(later.presence(Uid{9}), Presence::gone);
}

TEST_F(MemberListTest, OnlyAHostThatStillJoinsMayBeUnknownToOneThatLeaves) {
  after(MemberState::leaving, 1);
  EXPECT_FALSE(member_list_.left_during_join(Uid{3}));
  MemberList later(Uid{2});
  later.follow(members_.view(), 1);
  EXPECT_TRUE(later.left_during_join(Uid{3}));
  EXPECT_FALSE(later.left_during_join(Uid{1}));
}

TEST_F(MemberListTest, ALeaveIsKnownOnceAViewWithItIsAcknowledged) {
  members_.set(1, MemberState::leaving);
  MembersView view = members_.view();
  for (const auto& [is_acknowledged, is_known] : {std::pair(false, false), {true, true}, {false, true}}) {
    view.is_acknowledged = is_acknowledged;
    member_list_.follow(view, 1);
    EXPECT_EQ(member_list_.is_leave_known(), is_known);
  }
}

}  // namespace
}  // namespace shoal::sharding
