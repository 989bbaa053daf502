// Goal: the planner sends shards to their readers by its rules. Method: members and reports by hand, and no
// log. tests/sim/sharding/reader_stories.cpp has the longer scenarios.

#include <gmock/gmock.h>

#include "cluster/sharding/coordinator/planner.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

using testing::ElementsAre;

// One shard runs on host 2, and has the standbys 3 and 4. Host 1 is cold.
class StandbysTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const std::uint64_t uid : {1U, 2U, 3U, 4U}) {
      members_.set(uid, cluster::MemberState::up);
      report(uid).offers = {{.number = cars, .spec = cars_spec(1), .role = "", .standbys = 2}};
      report(uid).allows_warm_up = true;
    }
    Update update = next_of(known_.table);
    update.types = {{cars, cars_spec(1)}};
    update.homes = {{key_, home_at(2, update.version)}};
    update.homes.front().home.standbys = {Uid{3}, Uid{4}};
    update.policies = {{cars, {.choice = {"least-shards", {{"threshold", "9"}}}}}};
    known_.table.apply(update);
    report(2).shards = {{key_, update.version, Phase::open, 0, {}, {}}};
    review();
  }

  Report& report(std::uint64_t uid) { return known_.reports[Uid{uid}]; }
  void reads(std::uint64_t uid, ReaderState state, std::uint64_t lag_bytes = 0) {
    report(uid).version = known_.table.version();
    report(uid).readers = {{key_, state, lag_bytes, 0}};
  }
  void review(std::optional<MoveCommand> command = {}) {
    member_list_.follow(members_.view(), now_ms_);
    while (true) {
      const Update update =
          planner_.review(next_of(known_.table).version, {now_ms_, 77}, std::exchange(command, std::nullopt));
      if (update.is_empty()) return;
      ASSERT_EQ(known_.table.apply(update), HomeTable::Applied::changed);
    }
  }
  void pin_to(const std::string& host) {
    Update update = next_of(known_.table);
    update.pins = {{key_, host}};
    known_.table.apply(update);
    review();
  }
  std::uint64_t heir() {
    members_.set_unreachable(2);
    review();
    return home().owner.member.value;
  }
  const Home& home() const { return *known_.table.find(key_); }

  const ShardKey key_ = car_shard(0);
  Config config_;
  Members members_;
  MemberList member_list_{Uid{1}};
  CoordinatorState known_{config_, member_list_};
  Asks asks_{known_, Attempt{1}};
  Targets targets_{known_, asks_};
  Planner planner_{known_, targets_};
  std::int64_t now_ms_ = 0;
};

TEST_F(StandbysTest, ACaughtUpReaderTakesOverFirst) {
  reads(3, ReaderState::catching_up, 1);
  reads(4, ReaderState::caught_up, 2);
  EXPECT_EQ(heir(), 4U);
  EXPECT_THAT(home().standbys, ElementsAre(Uid{3}, Uid{1}));
}

TEST_F(StandbysTest, ANewStandbyIsAppointedOnlyAfterTheFailover) {
  reads(4, ReaderState::caught_up);
  known_.unsettle(now_ms_);
  EXPECT_EQ(heir(), 4U);
  EXPECT_THAT(home().standbys, ElementsAre(Uid{3}));
  EXPECT_LE(planner_.wakeup_ms(), config_.quiet_ms);
  now_ms_ = config_.quiet_ms;
  review();
  EXPECT_THAT(home().standbys, ElementsAre(Uid{3}, Uid{1}));
}

TEST_F(StandbysTest, OtherwiseTheLeastBehindTakesOver) {
  reads(3, ReaderState::catching_up, 2);
  reads(4, ReaderState::catching_up, 1);
  EXPECT_EQ(heir(), 4U);
}

TEST_F(StandbysTest, ABlockedOrIneligibleReaderIsNoStandby) {
  reads(3, ReaderState::blocked);
  reads(4, ReaderState::caught_up);
  report(4).has_broken_journal = true;
  EXPECT_EQ(heir(), 1U);
}

TEST_F(StandbysTest, APinBeatsAStandbyAndAFailoverDoesNotWaitForIt) {
  reads(3, ReaderState::caught_up);
  pin_to("host-1");
  EXPECT_EQ(home().warm_up.member, Uid{1});
  EXPECT_EQ(heir(), 1U);
  EXPECT_FALSE(home().warm_up.exists());
}

TEST_F(StandbysTest, AMoveToAStandbyWaitsForItsNextReportAndTheFormerHomeReplacesIt) {
  reads(3, ReaderState::caught_up);
  review(MoveCommand{key_, Uid{3}});
  EXPECT_EQ(home().owner.member, Uid{2});
  reads(3, ReaderState::caught_up);
  review();
  EXPECT_EQ(home().owner.member, Uid{3});
  EXPECT_EQ(home().cause, Cause::manual);
  EXPECT_THAT(home().standbys, ElementsAre(Uid{4}, Uid{2}));
}

TEST_F(StandbysTest, ALeavingHostPrefersAStandby) {
  reads(4, ReaderState::caught_up);
  members_.set(2, cluster::MemberState::leaving);
  review();
  reads(4, ReaderState::caught_up);
  review();
  EXPECT_EQ(home().owner.member, Uid{4});
  EXPECT_EQ(home().cause, Cause::leaving);
}

TEST_F(StandbysTest, AWarmUpIsCalledOffByRemovingThePinOrMovingTheShardToItsHome) {
  pin_to("host-1");
  pin_to("");
  EXPECT_FALSE(home().warm_up.exists());
  review(MoveCommand{key_, Uid{1}});
  EXPECT_TRUE(home().warm_up.exists());
  review(MoveCommand{key_, Uid{2}});
  EXPECT_EQ(home().destination(), Uid{2});
}

TEST_F(StandbysTest, ALogThatNoMemberCanReadMovesWithoutAWarmUp) {
  report(2).shards.front().state_version = report(1).offers.front().state_version + 1;
  review(MoveCommand{key_, Uid{1}});
  EXPECT_FALSE(home().warm_up.exists());
  EXPECT_EQ(home().owner.member, Uid{1});
}

TEST_F(StandbysTest, ASilentDestinationDoesNotGetTheShardWhenTheTimeIsUp) {
  config_.warm_up_ms = 2'000;
  review(MoveCommand{key_, Uid{1}});
  for (const std::uint64_t lag_bytes : {9U, 8U}) {
    reads(1, ReaderState::catching_up, lag_bytes);
    review();
  }
  while (home().warm_up.exists()) {
    now_ms_ = planner_.wakeup_ms();
    review();
  }
  EXPECT_EQ(now_ms_, config_.stall_timeout_ms());
  EXPECT_EQ(home().destination(), Uid{2});
  EXPECT_THAT(home().text, testing::HasSubstr("cancelled, because host-1 has made no progress"));
}

TEST_F(StandbysTest, AWarmUpTimesOutOnlyIfItsReaderDoesNotGainOnTheLog) {
  config_.warm_up_ms = 2'000;
  review(MoveCommand{key_, Uid{1}});
  std::uint64_t lag_bytes = 1'000;
  for (; now_ms_ <= 10'000; now_ms_ += 500) {
    reads(1, ReaderState::catching_up, --lag_bytes);
    review();
  }
  for (; now_ms_ <= 12'000; now_ms_ += 500) {
    ASSERT_TRUE(home().warm_up.exists());
    reads(1, ReaderState::catching_up, ++lag_bytes);
    review();
  }
  EXPECT_EQ(home().owner.member, Uid{1});
}

TEST_F(StandbysTest, AMemberThatJoinsDuringAWarmUpEndsTheCooldownOfThatMove) {
  const TypeNumber boats{cars.value + 1};
  TypeSpec spec = cars_spec(3);
  spec.name = "boat";
  Update update = next_of(known_.table);
  update.types = {{boats, spec}};
  update.policies = {{boats, {.choice = {"least-shards", {}}}}};
  const auto offer = [&](std::uint64_t uid) {
    report(uid).offers.push_back({.number = boats, .spec = spec, .role = ""});
  };
  for (const std::uint32_t shard : {0U, 1U, 2U}) {
    update.homes.push_back({{boats, ShardId{shard}}, home_at(2, update.version)});
    report(2).shards.push_back({update.homes.back().key, update.version, Phase::open, 0, {}, {}});
  }
  ASSERT_EQ(known_.table.apply(update), HomeTable::Applied::changed);
  offer(1);
  offer(2);
  review();
  const std::vector<Home>& homes = known_.table.find(boats)->homes;
  const auto moving = std::ranges::find(homes, Uid{1}, &Home::destination);
  ASSERT_TRUE(moving != homes.end() && moving->warm_up.exists());
  const ShardKey key{boats, ShardId{static_cast<std::uint32_t>(moving - homes.begin())}};
  offer(3);
  report(1).version = known_.table.version();
  report(1).readers = {{key, ReaderState::caught_up, 0, 0}};
  review();
  ASSERT_EQ(known_.table.find(key)->owner.member, Uid{1});
  EXPECT_GT(known_.table.find(key)->cooldown_until_ms, 77U);
  EXPECT_FALSE(is_in_cooldown(*known_.table.find(key), Candidates(known_, boats, {}), {now_ms_, 77}));
}

TEST_F(StandbysTest, WithoutWarmUpsAMoveBeginsAtOnce) {
  config_.warm_up_ms = 0;
  review(MoveCommand{key_, Uid{1}});
  EXPECT_EQ(home().owner.member, Uid{1});
}

TEST_F(StandbysTest, AShardFollowsItsConsumerGroupAtOnce) {
  report(1).offers.front().group = "group";
  report(1).offers.front().assign(ShardId{0});
  review();
  EXPECT_EQ(home().owner.member, Uid{1});
}

TEST_F(StandbysTest, AnUnreachableStandbyIsReplacedOnlyAfterAWhile) {
  members_.set_unreachable(3);
  review();
  EXPECT_THAT(home().standbys, ElementsAre(Uid{3}, Uid{4}));
  now_ms_ += Standbys::replace_after_ms;
  review();
  EXPECT_THAT(home().standbys, ElementsAre(Uid{4}, Uid{1}));
}

TEST_F(StandbysTest, StandbysEndWhenNoMemberAsksForThem) {
  for (auto& [uid, each] : known_.reports) each.offers.front().standbys = 0;
  review();
  EXPECT_THAT(home().standbys, testing::IsEmpty());
}

TEST_F(StandbysTest, AStrategySeesTheCaughtUpReaders) {
  reads(3, ReaderState::catching_up);
  reads(4, ReaderState::caught_up);
  EXPECT_THAT(TypeSnapshot(known_, cars, {}).view().shards.at(0).warm, ElementsAre(3));
}

}  // namespace
}  // namespace shoal::sharding
