// Goal: the planner decides by its rules. Method: members and reports by hand, and no log.

#include "cluster/sharding/coordinator/planner.hpp"

#include <gmock/gmock.h>

#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

class PlannerTest : public testing::Test {
 protected:
  void join(std::uint64_t uid, const TypeSpec& spec) {
    set_state(uid, cluster::MemberState::up);
    reports_[Uid{uid}].offers = {{cars, spec, "", 1}};
    known_.unsettle(now_ms_);
  }
  void set_state(std::uint64_t uid, cluster::MemberState state) {
    members_.set(uid, state);
    member_list_.follow(members_.view(), now_ms_);
  }
  // Until nothing is left to decide.
  void review() {
    while (true) {
      const Update update = planner_.review(next_of(table_).version, {now_ms_, 77});
      if (update.is_empty()) return;
      ASSERT_EQ(table_.apply(update), HomeTable::Applied::changed);
    }
  }
  // The member has done all that the table says.
  void comply(std::uint64_t uid) {
    Report& report = reports_[Uid{uid}];
    report.version = table_.version();
    report.shards.clear();
    for (std::uint32_t shard = 0; shard < table_.shard_count(); ++shard) {
      const Home& home = home_of(shard);
      if (home.owner.member != Uid{uid} || home.former.exists()) continue;
      report.shards.push_back({car_shard(shard), home.owner.decision, Phase::open, 1, {}, {}});
    }
    review();
  }
  const Home& home_of(std::uint32_t shard) const { return *table_.find(car_shard(shard)); }
  std::int64_t shards_at(std::uint64_t uid) const {
    return std::ranges::count(table_.find(cars)->homes, Uid{uid},
                              [](const Home& home) { return home.owner.member; });
  }

  Config config_{.coordinator_role = {}, .warm_up_ms = 0};
  Members members_;
  MemberList member_list_{Uid{1}};
  CoordinatorState known_{config_, member_list_};
  std::map<Uid, Report>& reports_ = known_.reports;
  HomeTable& table_ = known_.table;
  Asks asks_{known_, Attempt{1}};
  Targets targets_{known_, asks_};
  Planner planner_{known_, targets_};
  std::int64_t now_ms_ = 0;
};

TEST_F(PlannerTest, MovesForBalanceWaitForQuietAndForEachOther) {
  join(1, cars_spec(40));
  review();
  comply(1);
  join(2, cars_spec(40));
  review();
  EXPECT_EQ(shards_at(2), 0);
  ASSERT_EQ(now_ms_ = planner_.wakeup_ms(), 2'000);
  review();
  for (const int moved : {8, 16, 20, 20}) {
    EXPECT_EQ(shards_at(2), moved);
    comply(1);
    EXPECT_EQ(shards_at(2), moved);
    comply(2);
  }
  EXPECT_EQ(home_of(39).cause, Cause::balance);
  EXPECT_EQ(home_of(39).decided_at_ms, 77U);
  EXPECT_EQ(home_of(39).text, "host-1 had more shards per lane");
}

TEST_F(PlannerTest, ShardsOfAHostThatLeavesWaitForNeither) {
  join(1, cars_spec(40));
  join(2, cars_spec(40));
  review();
  set_state(2, cluster::MemberState::leaving);
  review();
  EXPECT_EQ(shards_at(1), 40);
}

TEST_F(PlannerTest, AMemberThatAwaitsAReplicaGetsNoShardsButKeepsThoseThatItHas) {
  for (const std::uint64_t uid : {1U, 2U}) join(uid, cars_spec(4));
  reports_[Uid{1}].offers.front().is_preparing = true;
  review();
  for (std::uint32_t shard = 0; shard < 4; ++shard) EXPECT_EQ(home_of(shard).owner.member, Uid{2});
  comply(2);
  reports_[Uid{1}].offers.front().is_preparing = false;
  reports_[Uid{2}].offers.front().is_preparing = true;
  EXPECT_EQ(Candidates(known_, cars, {}).members().size(), 2U);
}

TEST_F(PlannerTest, AMemberWithABrokenJournalKeepsItsShardsOnlyWhileNoSoundOneCanRunThem) {
  join(1, cars_spec(4));
  review();
  comply(1);
  const Owner first = home_of(0).owner;
  reports_[Uid{1}].has_broken_journal = true;
  join(2, cars_spec(4));
  reports_[Uid{2}].has_broken_journal = true;
  join(3, cars_spec(4));
  reports_[Uid{3}].offers.front().state_version = 0;
  review();
  EXPECT_EQ(home_of(0).owner, first);
  EXPECT_THAT(home_of(0).text, testing::HasSubstr("host-1 cannot write its journal, and no other member"));
  reports_[Uid{3}].offers.front().state_version = 1;
  review();
  comply(1);
  EXPECT_EQ(shards_at(3), 4);
  EXPECT_EQ(home_of(0).text, "host-1 cannot write its journal");
}

TEST_F(PlannerTest, ALogThatNobodyReadsGoesToTheNewestModuleUntilAMemberReadsIt) {
  const auto join_reading = [this](std::uint64_t uid, std::uint32_t version) {
    join(uid, cars_spec(1));
    reports_[Uid{uid}].offers.front().state_version = version;
    review();
  };
  join_reading(1, 1);
  comply(1);
  reports_[Uid{1}].shards.front().state_version = 3;
  review();
  EXPECT_EQ(home_of(0).owner.member, Uid{1});
  EXPECT_EQ(home_of(0).state_version, 3U);
  EXPECT_THAT(home_of(0).text, testing::HasSubstr("state version 3, which no member can read"));
  join_reading(2, 2);
  EXPECT_EQ(home_of(0).owner.member, Uid{2});
  join_reading(3, 3);
  EXPECT_EQ(home_of(0).owner.member, Uid{3});
  EXPECT_EQ(home_of(0).text, "host-2 is no longer eligible to run it");
}

TEST_F(PlannerTest, OnlyTheOwnerThatHasAShardOpenLowersItsStateVersion) {
  join(1, cars_spec(1));
  reports_[Uid{1}].offers.front().state_version = 2;
  review();
  comply(1);
  LocalShard& reported = reports_[Uid{1}].shards.front();
  reported.state_version = 2;
  review();
  reported.state_version = 1;
  for (const Phase phase : {Phase::opening, Phase::closing, Phase::closed, Phase::waiting}) {
    reported.phase = phase;
    review();
    EXPECT_EQ(home_of(0).state_version, 2U);
  }
  reported.phase = Phase::open;
  --reported.decision.number;
  review();
  EXPECT_EQ(home_of(0).state_version, 2U);
  ++reported.decision.number;
  review();
  EXPECT_EQ(home_of(0).state_version, 1U);
}

TEST_F(PlannerTest, ANewerLogWaitsForAnUnreachableMemberThatReadsItUntilThatIsDown) {
  join(2, cars_spec(1));
  reports_[Uid{2}].offers.front().state_version = 2;
  review();
  comply(2);
  reports_[Uid{2}].shards.front().state_version = 2;
  join(1, cars_spec(1));
  members_.set_unreachable(2);
  member_list_.follow(members_.view(), now_ms_);
  review();
  EXPECT_EQ(home_of(0).owner.member, Uid{2});
  set_state(2, cluster::MemberState::down);
  review();
  EXPECT_EQ(home_of(0).owner.member, Uid{1});
}

TEST_F(PlannerTest, ABrokenJournalMovesNoShardWithoutALog) {
  join(1, cars_spec(4, Durability::none));
  join(2, cars_spec(4, Durability::none));
  reports_[Uid{1}].has_broken_journal = true;
  review();
  EXPECT_EQ(shards_at(1), 2);
}

TEST_F(PlannerTest, AReportFromBeforeTheDecisionReleasesNothing) {
  join(2, cars_spec(1, Durability::none));
  review();
  reports_[Uid{2}].version = table_.version();
  join(1, cars_spec(1, Durability::none));
  set_state(2, cluster::MemberState::leaving);
  review();
  EXPECT_EQ(home_of(0).former.member, Uid{2});
  comply(2);
  EXPECT_FALSE(home_of(0).former.exists());
}

TEST_F(PlannerTest, AnotherSpecGetsNoHomeUntilNobodyHasTheFirst) {
  join(1, cars_spec(4));
  join(2, cars_spec(6));
  review();
  EXPECT_EQ(shards_at(1), 4);
  reports_[Uid{1}].offers.clear();
  review();
  EXPECT_EQ(home_of(0).text, "no member can run type cars: load a module that provides it on a member");
  EXPECT_EQ(table_.shard_count(), 4U);
  comply(1);
  EXPECT_EQ(shards_at(2), 6);
}

TEST_F(PlannerTest, ADurableTypeOfTheConfigurationLeavesOnlyForAnotherSpec) {
  config_.durable_types = {"cars"};
  join(1, cars_spec(4));
  review();
  reports_[Uid{1}].offers.clear();
  review();
  comply(1);
  EXPECT_EQ(table_.shard_count(), 4U);
  join(2, cars_spec(6));
  review();
  EXPECT_EQ(shards_at(2), 6);
  config_.durable_types.clear();
  reports_[Uid{2}].offers.clear();
  review();
  comply(2);
  EXPECT_EQ(table_.shard_count(), 0U);
}

TEST_F(PlannerTest, ANewTypeWaitsForTheMembersThatFollowAnOlderRevision) {
  join(1, cars_spec(4));
  reports_[Uid{1}].settled_revision = reports_[Uid{1}].revision = 2;
  set_state(2, cluster::MemberState::up);
  reports_[Uid{2}].settled_revision = reports_[Uid{2}].revision = 1;
  review();
  EXPECT_EQ(shards_at(1), 0);
  join(2, cars_spec(4));
  reports_[Uid{2}].settled_revision = 2;
  review();
  EXPECT_EQ(shards_at(1), 2);
}

// Members 1 to 3 have settled, as `members_min` demands, but only 1 and 2 offer the type.
class FirstPlacementTest : public PlannerTest {
 protected:
  FirstPlacementTest() {
    config_.members_min = 3;
    for (const std::uint64_t uid : {1U, 2U, 3U}) join(uid, cars_spec(6));
    reports_[Uid{3}].offers.clear();
    review();
  }
  std::int64_t placed_at(std::int64_t now_ms) {
    now_ms_ = now_ms;
    review();
    return shards_at(1) + shards_at(2) + shards_at(3);
  }
};

TEST_F(FirstPlacementTest, WaitsUntilTheMinimumOffersTheType) {
  EXPECT_EQ(placed_at(4'000), 0);
  join(3, cars_spec(6));
  EXPECT_EQ(placed_at(4'001), 6);
  EXPECT_EQ(shards_at(3), 2);
}

TEST_F(FirstPlacementTest, GivesUpOnAMemberThatLacksTheModule) {
  EXPECT_EQ(placed_at(first_placement_timeout_ms - 1), 0);
  EXPECT_EQ(planner_.wakeup_ms(), first_placement_timeout_ms);
  EXPECT_EQ(placed_at(first_placement_timeout_ms), 6);
}

TEST_F(FirstPlacementTest, WaitsLongerForAMemberThatIsStillOpeningOrPreparing) {
  reports_[Uid{3}].settled_revision.reset();
  EXPECT_EQ(placed_at(10'000), 0);
  join(3, cars_spec(6));
  reports_[Uid{3}].settled_revision = 0;
  reports_[Uid{3}].offers.front().is_preparing = true;
  EXPECT_EQ(placed_at(members_min_timeout_ms - 1), 0);
  EXPECT_EQ(placed_at(members_min_timeout_ms), 6);
}

TEST_F(FirstPlacementTest, DoesNotWaitForAMemberThatLeaves) {
  set_state(3, cluster::MemberState::leaving);
  EXPECT_EQ(placed_at(1), 6);
}

TEST_F(PlannerTest, AReopenThatNobodyCompletesIsOverdueAndATypeThatHasOutgrownTheTableLeavesIt) {
  join(1, cars_spec(4, Durability::none));
  std::vector<Offer>& offers = reports_[Uid{1}].offers;
  offers.push_back({TypeNumber{8}, {"other", 1, Durability::none, "murmur2"}, "", 1});
  review();
  offers.front().wanted_definition = 3;
  review();
  reports_[Uid{1}].version = table_.version();
  review();
  now_ms_ += config_.handover_timeout_ms;
  review();
  EXPECT_TRUE(table_.find(cars)->barrier.is_overdue);
  offers.front().spec = {"cars", shards_max, Durability::none, "murmur2", 3};
  review();
  EXPECT_EQ(table_.find(cars), nullptr);
}

// Host 1 has closed the shard for host 2, which then leaves it to host 3.
class HandoverChainTest : public PlannerTest {
 protected:
  HandoverChainTest() {
    join(1, cars_spec(1, Durability::none));
    review();
    comply(1);
    forward(1);
    close(1, "of 1");
    forward(2);
  }
  void forward(std::uint64_t uid) {
    join(uid + 1, cars_spec(1, Durability::none));
    set_state(uid, cluster::MemberState::leaving);
    review();
  }
  void close(std::uint64_t uid, const std::string& handover) {
    reports_[Uid{uid}].version = table_.version();
    reports_[Uid{uid}].shards = {{car_shard(0), home_of(0).former.decision, Phase::closed, 1, {}, handover}};
    review();
  }
};

TEST_F(HandoverChainTest, AHandoverOutlastsAnOwnerThatNeverOpened) {
  comply(2);
  EXPECT_FALSE(home_of(0).former.exists());
  EXPECT_EQ(home_of(0).handover, "of 1");
}

TEST_F(HandoverChainTest, AHandoverEndsWithAnOwnerThatHasOpened) {
  close(2, "");
  EXPECT_EQ(home_of(0).handover, "");
}

TEST_F(HandoverChainTest, AHandoverEndsWithAnOwnerThatMayHaveOpened) {
  members_.set(4, cluster::MemberState::joining, "host-2");
  set_state(2, cluster::MemberState::removed);
  reports_.erase(Uid{2});
  review();
  EXPECT_FALSE(home_of(0).former.exists());
  EXPECT_EQ(home_of(0).handover, "");
}

TEST_F(HandoverChainTest, AHandoverOutlastsThatOfAnEarlierStay) {
  reports_[Uid{2}].version = table_.version();
  reports_[Uid{2}].shards = {{car_shard(0), {1, 1}, Phase::closed, 1, {}, "old"}};
  review();
  EXPECT_FALSE(home_of(0).former.exists());
  EXPECT_EQ(home_of(0).handover, "of 1");
}

// The second shard was to go from host 1 to host 2, which has left before host 1 has reported anything.
class GivenBackTest : public PlannerTest {
 protected:
  GivenBackTest() {
    config_.quiet_ms = 0;
    join(1, cars_spec(2, Durability::none));
    review();
    comply(1);
    first_ = home_of(1).owner.decision;
    join(2, cars_spec(2, Durability::none));
    review();
    set_state(2, cluster::MemberState::leaving);
    review();
  }
  void report(Decision decision, Phase phase, const std::string& handover) {
    reports_[Uid{1}].version = table_.version();
    reports_[Uid{1}].shards.back() = {car_shard(1), decision, phase, 1, {}, handover};
    review();
  }

  Decision first_;
};

TEST_F(GivenBackTest, ItOpensWithItsOwnHandover) {
  report(first_, Phase::closing, "");
  EXPECT_EQ(home_of(1).former.member, Uid{1});
  report(first_, Phase::closed, "of 1");
  EXPECT_FALSE(home_of(1).former.exists());
  EXPECT_EQ(home_of(1).owner.member, Uid{1});
  EXPECT_EQ(home_of(1).handover, "of 1");
}

TEST_F(GivenBackTest, OneThatHasStayedOpenIsNotWaitedFor) {
  EXPECT_GT(home_of(1).owner.decision, first_);
  report(home_of(1).owner.decision, Phase::open, "");
  EXPECT_FALSE(home_of(1).former.exists());
}

TEST_F(GivenBackTest, ItsHandoverGoesOnToAThirdHost) {
  join(3, cars_spec(2, Durability::none));
  set_state(1, cluster::MemberState::leaving);
  review();
  report(first_, Phase::closed, "of 1");
  EXPECT_EQ(home_of(1).owner.member, Uid{3});
  EXPECT_EQ(home_of(1).handover, "of 1");
}

TEST_F(PlannerTest, TheLastHostKeepsItsShardsForOneThatJoins) {
  join(1, cars_spec(4));
  review();
  set_state(2, cluster::MemberState::joining);
  set_state(1, cluster::MemberState::leaving);
  review();
  set_state(2, cluster::MemberState::up);
  review();
  EXPECT_EQ(shards_at(1), 4);
  reports_[Uid{2}].offers.clear();
  review();
  EXPECT_EQ(shards_at(1), 0) << "it has reported, and cannot run them";
}

TEST_F(PlannerTest, ALargeChangeIsCutIntoUpdates) {
  join(1, cars_spec(shards_max));
  table_.apply(planner_.review({1, 1}, {}));
  EXPECT_LT(planner_.review({1, 2}, {}).homes.size(), shards_max / 2);
  review();
  EXPECT_EQ(shards_at(1), static_cast<std::int64_t>(shards_max));
}

TEST_F(PlannerTest, AllShardsOfAStuckHostAreTakenAfterOneTimeLimit) {
  join(2, cars_spec(6'000));
  review();
  comply(2);
  join(1, cars_spec(6'000));
  set_state(2, cluster::MemberState::leaving);
  review();
  now_ms_ += config_.handover_timeout_ms;
  review();
  EXPECT_FALSE(table_.names(Uid{2}));
}

TEST_F(PlannerTest, ARebuildWithoutShardsDoesNotWaitForTheMinimumAgain) {
  join(1, cars_spec(1, Durability::none));
  review();
  config_.members_min = 3;
  Planner next(known_, targets_);
  table_.apply(next.rebuild(table_, {2, 1}, {}));
  EXPECT_EQ(next.review({2, 2}, {}).types.size(), 1U);
}

// orleans#11030
TEST_F(PlannerTest, OfThreeReportedHomesTwoAreStoppedFirst) {
  for (const std::uint64_t uid : {1U, 2U, 3U}) {
    join(uid, cars_spec(1, Durability::none));
    reports_[Uid{uid}].shards = {{car_shard(0), {1, uid == 2 ? 9 : uid}, Phase::open, 0, {}, {}}};
  }
  table_.apply(planner_.rebuild(HomeTable{}, {1, 10}, {}));
  for (const std::uint64_t loser : {1U, 3U}) {
    EXPECT_EQ(home_of(0).owner.member, Uid{2});
    EXPECT_EQ(home_of(0).former.member, Uid{loser});
    comply(loser);
  }
  EXPECT_FALSE(home_of(0).former.exists());
}

}  // namespace
}  // namespace shoal::sharding
