// Goal: input that fails on a generation on trial runs once on the fallback, and counts as evidence. Method:
// a running lane with the type "tally", whose generation "bb" fails in chosen places.
#include <gtest/gtest.h>

#include "tests/unit/host/engine/replacement_fixture.hpp"

namespace shoal::engine::tally {
namespace {

class RerunTest : public ReplacementTest {
 protected:
  // Runs "a" until the entity has the text "1", and makes the release.
  void prepare(Tally::Options release) {
    release.name = "bb";
    release.state_version = 2;
    release.has_extra = true;
    release_ = make(std::move(release)).type;
    start({former_});
    ask(id_, "+1");
  }
  Rollout at_share(std::uint32_t share) const {
    return {.old_type = former_,
            .new_type = release_,
            .share = share,
            .trial = Rollout::Trial::of_new,
            .fallback = former_};
  }
  Rollout completed() const {
    return {.old_type = release_, .trial = Rollout::Trial::of_old, .fallback = former_};
  }
  Rollout going_back(Rollout::Stage stage) const {
    Rollout rollout = completed();
    rollout.new_type = former_;
    rollout.share = modules::full_share;
    rollout.stage = stage;
    return rollout;
  }
  void deploy(Tally::Options release) {
    prepare(std::move(release));
    roll_out(at_share(100));
    roll_out(completed());
  }
  void roll_back() {
    EXPECT_EQ(roll_out(going_back(Rollout::Stage::switching)).finished_shards.size(), shards);
    roll_out({former_});
  }
  Evidence evidence() { return roll_out(*type_->rollout->current()).evidence; }

  const std::string id_ = id_below_half();
  const std::shared_ptr<const modules::EntityType> former_ = make({.name = "a"}).type;
  std::shared_ptr<const modules::EntityType> release_;
};

TEST_P(RerunTest, FailedInputRunsOnceAndInOrderInEveryPhase) {
  prepare({.fails_after = "!"});
  std::string text = "1";
  for (const Rollout& phase :
       {at_share(50), at_share(100), completed(), going_back(Rollout::Stage::loaded)}) {
    roll_out(phase);
    if (phase.share == 50) ask(id_above_half());
    for (const char* command : {"+!", "+x", "+!", "+y"}) tell(id_, command);
    text += "!x!y!";
    EXPECT_EQ(ask(id_, "+!"), "a:" + text);
    EXPECT_EQ(ask(id_), "bb:" + text);
  }
  const Evidence found = evidence();
  EXPECT_EQ(found.turns, 24U);
  EXPECT_EQ(found.regressions, 12U);
  EXPECT_EQ(found.unverified, 0U);
  EXPECT_EQ(found.old_turns, 1U);
  EXPECT_EQ(found.example, "type tally, entity " + id_ + ", message do: ");
  roll_back();
  EXPECT_EQ(ask(id_), "a:" + text);
  EXPECT_EQ(evidence().turns, 0U);
}

TEST_P(RerunTest, TimersRepliesAndRemindersRunAgain) {
  deploy({.fails_after = "trm"});
  ask(id_, "timer");
  pass_hours(2);
  EXPECT_TRUE(becomes(id_, "bb:1t"));
  ask(id_, "ask");
  ask("echo1", "unstash");
  EXPECT_TRUE(becomes(id_, "bb:1tr"));
  if (!is_durable()) return;
  ask(id_, "remind");
  EXPECT_TRUE(becomes(id_, "bb:1trm"));
  stop();
  start(completed());
  ask(id_);
  pass_hours(11);
  EXPECT_EQ(ask(id_), "bb:1trm") << "the log has the end of the reminder and of the ask";
}

TEST_P(RerunTest, ADecoderOrAConstructorThatFailsIsARegression) {
  deploy({.undecodable = '%', .unconstructed = 'z'});
  EXPECT_EQ(ask(id_, "+%"), "a:1%");
  EXPECT_EQ(ask("new0", "+%"), "a:%");
  EXPECT_EQ(ask("z0", "+x"), "a:x");
  EXPECT_EQ(ask("z0", "+y"), "a:xy");
  EXPECT_EQ(evidence().regressions, 3U);
  roll_back();
  EXPECT_EQ(ask("z0"), "a:xy");
}

TEST_P(RerunTest, AnEntityThatIsOnlyReadIsNotStoredInEitherFormat) {
  if (GetParam() != Kind::state) return;
  const auto revision = [this] {
    std::promise<std::uint64_t> found;
    std::future<std::uint64_t> result = found.get_future();
    group_->lane(LaneIndex{0}).put([&](Lane& lane) {
      const Shard& shard = *lane.find_shard(type_->number, ShardId{0});
      found.set_value(ShardEntities::durable(*shard.entities().find("new0", hash_of("new0"))).revision);
    });
    return result.get();
  };
  prepare({.undecodable = '%'});
  EXPECT_EQ(ask("new0"), "a:");
  roll_out(at_share(100));
  for (const char* command : {"?", "?%", "garbage"}) {
    ask("new0", command);
    EXPECT_EQ(ask("new0"), "bb:");
    EXPECT_EQ(revision(), 0U) << command;
  }
  EXPECT_EQ(ask("new0", "+%"), "a:%");
  EXPECT_EQ(revision(), 1U);
}

TEST_P(RerunTest, ACanaryLeavesNoIndexInWhichErasedValuesWouldStay) {
  if (!is_durable()) return;
  indexes_ = {"text"};
  const auto former = make({.name = "a", .describes = true}).type;
  const auto release = make({.name = "bb", .describes = true}).type;
  const auto has_rows = [&](std::size_t count) {
    return comes_true([&] { return states_.rows({former->number, ShardId{0}}).size() == count; });
  };
  start({former});
  ask("a0", "+1");
  EXPECT_TRUE(has_rows(2));
  roll_out({former, release, 50});
  EXPECT_TRUE(has_rows(0));
  roll_out({former, release, 100});
  roll_out({release});
  EXPECT_TRUE(has_rows(2));
}

TEST_P(RerunTest, GrowthIsCountedAfterAWarmUpOnEachGeneration) {
  if (GetParam() != Kind::state) return;
  prepare({});
  for (int turn = 0; turn < 9; ++turn) ask(id_, "+x");
  roll_out(at_share(100));
  for (int turn = 0; turn < 13; ++turn) ask(id_, "+y");
  ask(id_);
  const base::Growths found = evidence().growths;
  EXPECT_EQ(found.former, (base::Growth{1, 2, 2}));
  EXPECT_EQ(found.concurrent, base::Growth{});
  EXPECT_EQ(found.own, (base::Growth{1, 5, 5}));
}

TEST_P(RerunTest, InputThatFailsOnBothIsNoEvidence) {
  deploy({});
  EXPECT_FALSE(start_ask(id_, "garbage").get());
  EXPECT_EQ(ask(id_), "bb:1");
  EXPECT_FALSE(start_ask(id_, "fail").get());
  EXPECT_EQ(ask(id_), is_durable() ? "bb:1" : "bb:");
  const Evidence found = evidence();
  EXPECT_EQ(found.turns, 4U);
  EXPECT_EQ(found.regressions + found.unverified + found.old_failures, 0U);
}

TEST_P(RerunTest, AFailureThatCannotRunAgainIsUnverified) {
  deploy({.fails_after = "!"});
  EXPECT_FALSE(start_ask(id_, "+!", "extra").get());
  roll_out({.old_type = release_, .trial = Rollout::Trial::of_old});
  EXPECT_EQ(former_.use_count(), 2) << "the lane has released the fallback";
  EXPECT_FALSE(start_ask(id_, "+!").get());
  EXPECT_EQ(evidence().unverified, 2U);
}

TEST_P(RerunTest, AnEntityDoesNotSwitchToAReleaseThatCannotSaveIt) {
  prepare({.unsaved = '1'});
  EXPECT_EQ(roll_out(at_share(100)).stuck_count, 1U);
  EXPECT_EQ(ask(id_, "+x"), "a:1x");
}

using StateRerunTest = RerunTest;

TEST_P(StateRerunTest, AStateThatTheReleaseCannotSaveStaysOnTheFallback) {
  deploy({.unsaved = '!'});
  EXPECT_EQ(ask(id_, "+!"), "a:1!");
  EXPECT_EQ(ask(id_, "passivate"), "a:1!");
  EXPECT_EQ(ask(id_, "+x"), "a:1!x");
  roll_back();
  EXPECT_EQ(ask(id_), "a:1!x");
}

using EventsRerunTest = RerunTest;

TEST_P(EventsRerunTest, TheLogDoesNotNeedTheFallback) {
  deploy({.refused_event = '!'});
  ask(id_, "+x");
  EXPECT_EQ(ask(id_, "+!"), "a:1x!");
  ask(id_, "+y");
  roll_out({release_});
  ask(id_, "fail");  // which replays the log
  EXPECT_EQ(ask(id_), "bb:1x!y");
  stop();
  start({release_});
  EXPECT_EQ(ask(id_), "bb:1x!y");
}

INSTANTIATE_TEST_SUITE_P(Kinds, RerunTest, testing::Values(Kind::plain, Kind::state, Kind::events),
                         name_of_kind);
INSTANTIATE_TEST_SUITE_P(Kinds, StateRerunTest, testing::Values(Kind::state), name_of_kind);
INSTANTIATE_TEST_SUITE_P(Kinds, EventsRerunTest, testing::Values(Kind::events), name_of_kind);

}  // namespace
}  // namespace shoal::engine::tally
