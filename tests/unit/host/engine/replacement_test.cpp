// Goal: entities switch between two generations without losing anything, stay where they can't, and let a
// generation end only when nothing needs it. Method: a running lane with a log and a store in memory, and the
// type "tally" in each durability and with blocking turns.
#include <gtest/gtest.h>

#include <thread>

#include "tests/unit/host/engine/replacement_fixture.hpp"

namespace shoal::engine::tally {
namespace {

TEST_P(ReplacementTest, TheShareSaysWhoSwitchesAndTheOldGenerationIsReleased) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .state_version = 2, .has_extra = true});
  start({one.type});
  constexpr int count = 600;
  for (int id = 0; id < count; ++id) ask(std::to_string(id), "+" + std::to_string(id));
  for (const std::uint32_t share : {30U, 100U, 0U, 100U}) {
    const RolloutProgress progress = roll_out({one.type, two.type, share});
    std::uint64_t switched = 0;
    for (int number = 0; number < count; ++number) {
      const std::string id = std::to_string(number);
      const bool is_new = hash_of(id) % 100 < share;
      switched += is_new ? 1 : 0;
      ASSERT_EQ(ask(id), (is_new ? "bb:" : "a:") + id);
    }
    EXPECT_EQ(progress.new_type.entities, switched);
    EXPECT_EQ(progress.old_type.entities, count - switched);
  }
  roll_out({two.type});
  EXPECT_EQ(one.type.use_count(), 1);
  EXPECT_EQ(one.stops + two.stops, 0);
  EXPECT_EQ(ask("7", "+x"), "bb:7x");
}

TEST_P(ReplacementTest, TimersStashAndOpenAsksStay) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .has_extra = true});
  start({one.type});
  ask("x0", "timer");
  ask("x0", "ask");
  auto stashed = start_ask("x0", "stash");
  ask("x0");
  replace(one, two);
  ask("x0", "unstash");
  EXPECT_EQ(durable_test::text_of(stashed), "bb:us");
  ask("echo1", "unstash");
  EXPECT_TRUE(becomes("x0", "bb:usr"));
  pass_hours(2);
  EXPECT_TRUE(becomes("x0", "bb:usrt"));
}

TEST_P(ReplacementTest, ATimerThatTheConstructorSetsAsItWasKeepsItsTime) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb"});
  const Tally& hourly = make({.name = "c", .daily_ms = 3 * hour_ms});
  start({one.type});
  ask("x0");
  pass_hours(23);
  replace(one, two);
  pass_hours(2);
  EXPECT_TRUE(becomes("x0", "bb:d"));
  replace(two, hourly);
  pass_hours(4);
  EXPECT_TRUE(becomes("x0", "c:dd"));
}

TEST_P(ReplacementTest, WhatTheNewGenerationHasNoHandlerForIsCountedAndHarmsNobody) {
  const Tally& one = make({.name = "a", .has_extra = true});
  const Tally& two = make({.name = "bb", .has_handlers = false});
  start({one.type});
  ask("echo1");  // Its shard may open late, and only the first generation sets a daily timer.
  ask("x0", "+x");
  ask("x0", "ask");
  auto stashed = start_ask("x0", "stash", "extra");
  ask("x0");
  replace(one, two);
  ask("x0", "unstash");
  EXPECT_EQ(stashed.get().error().code, ErrorCode::not_found);
  ask("echo1", "unstash");
  EXPECT_TRUE(comes_true([&] { return unknown_messages() == 2; }));
  pass_hours(25);
  EXPECT_TRUE(comes_true([&] { return unknown_messages() == 4; }))
      << "with the daily timers of both, not " << unknown_messages();
  EXPECT_EQ(ask("x0"), "bb:xu");
  EXPECT_EQ(type_->known().type->find_message("extra"), nullptr);
}

TEST_P(ReplacementTest, AMessageOfTheNewGenerationSwitchesItsEntityIfTheShareAllows) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .has_extra = true, .refused = '!'});
  start({one.type});
  const std::string below = id_below_half();
  const std::string above = id_above_half();
  ask(below, "+1");
  ask(above, "+2");
  roll_out({one.type, two.type, 50, Rollout::Stage::loaded});
  EXPECT_EQ(ask(below), "a:1");
  EXPECT_EQ(ask(below, "+x", "extra"), "bb:1x");
  EXPECT_EQ(start_ask(above, "+x", "extra").get().error().code, ErrorCode::not_found);
  ask(above, "+!");
  roll_out({one.type, two.type, 100, Rollout::Stage::loaded});
  EXPECT_EQ(start_ask(above, "+x", "extra").get().error().code, ErrorCode::not_found) << "it is stuck";
  EXPECT_EQ(ask(above), "a:2!");
  EXPECT_EQ(ask("new0", "+x", "extra"), "bb:x");
  EXPECT_EQ(unknown_messages(), 2U);
}

TEST_P(ReplacementTest, AStuckEntityKeepsWorkingUntilItIsReset) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .refused = '!'});
  start({one.type});
  ask("x0", "+!");
  ask("y1", "+y");
  const RolloutProgress stuck = roll_out({one.type, two.type, 100});
  ASSERT_EQ(stuck.stuck_count, 1U);
  EXPECT_EQ(stuck.stuck.at(0).id, "x0");
  EXPECT_NE(stuck.stuck.at(0).reason.find("could not be read"), std::string::npos);
  EXPECT_EQ(stuck.finished_shards, std::vector{ShardId{1}});
  EXPECT_EQ(ask("x0", "+1"), "a:!1");
  const Rollout reset{one.type, two.type, 100, Rollout::Stage::switching, Rollout::OnStuck::reset};
  EXPECT_EQ(roll_out(reset).finished_shards.size(), shards);
  roll_out({two.type});
  EXPECT_EQ(ask("y1"), "bb:y");
  if (!is_durable()) {
    EXPECT_EQ(ask("x0"), "bb:");
    return;
  }
  EXPECT_TRUE(ask("x0").starts_with("unreadable")) << ask("x0");
  replace(two, one);
  EXPECT_EQ(ask("x0"), "a:!1");
}

TEST_P(ReplacementTest, ARollbackWithoutRevertIsStuck) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .state_version = 2, .reverts = false});
  start({one.type});
  ask("x0", "+x");
  roll_out({one.type, two.type, 100});
  const RolloutProgress back = roll_out({one.type, two.type, 0});
  EXPECT_NE(back.stuck.at(0).reason.find("revert"), std::string::npos);
  EXPECT_EQ(ask("x0"), "bb:x");
}

TEST_P(ReplacementTest, AGenerationThatEndsTooEarlyHandsItsEntitiesOverFirst) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb"});
  const Tally& three = make({.name = "ccc"});
  start({one.type});
  ask("x0", "+x");
  roll_out({one.type, two.type, 0});
  roll_out({two.type, three.type, 0});
  EXPECT_EQ(ask("x0"), "bb:x");
  EXPECT_EQ(one.type.use_count(), 1);
}

TEST_P(ReplacementTest, NothingIsLostOrReorderedInTwoHundredReplacementsUnderLoad) {
  const std::array<const Tally*, 2> both = {&make({.name = "a"}),
                                            &make({.name = "bb", .state_version = 2, .has_extra = true})};
  start({both[0]->type});
  std::atomic<bool> is_over{false};
  // The client creates entities, and each entity makes a replacement slower. Without a limit on the client's
  // rounds per replacement, the duration would grow exponentially on a slow machine.
  constexpr std::size_t rounds_per_replacement = 10;
  std::atomic<std::size_t> rounds_max{0};
  std::thread client([&] {
    std::vector<std::string> texts(8);
    for (std::size_t round = 0; !is_over; ++round) {
      while (round >= rounds_max && !is_over) std::this_thread::yield();
      std::vector<std::pair<std::future<Result<Reply>>, std::string>> asks;
      for (std::size_t at = 0; at < 3 * texts.size(); ++at) {
        const std::size_t entity = at % texts.size();
        const std::string id = std::to_string(round / 50) + "-" + std::to_string(entity);
        if (round % 50 == 0 && at == entity) texts[entity].clear();
        const std::string more = std::to_string(at / texts.size());
        const bool leaves = is_durable() && (round + at) % 7 == 0;
        asks.emplace_back(start_ask(id, leaves ? "passivate" : "+" + more),
                          leaves ? texts[entity] : texts[entity] += more);
      }
      for (auto& [reply, expected] : asks) {
        const std::string text = durable_test::text_of(reply);
        ASSERT_EQ(text.substr(text.find(':') + 1), expected) << text;
      }
    }
  });
  for (std::size_t round = 0; round < 200 && !HasFailure(); ++round) {
    rounds_max += rounds_per_replacement;
    EXPECT_EQ(roll_out({both[round % 2]->type, both[1 - round % 2]->type, 100}).stuck_count, 0U);
    roll_out({both[1 - round % 2]->type});
  }
  is_over = true;
  client.join();
}

using DurableReplacementTest = ReplacementTest;

TEST_P(DurableReplacementTest, TheEndWaitsForACheckpointThatTheFormerGenerationCanReadAlone) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .state_version = 2});
  start({one.type, two.type, 100});
  ask("active0", "+x");
  ask("asleep0", "+y");
  ask("asleep0", "passivate");
  settled();
  journal_.holds = true;
  group_->roll_out(*type_, {one.type, two.type, 0});
  EXPECT_TRUE(comes_true([&] { return two.objects == 0; }));
  pass_hours(0);
  EXPECT_TRUE(type_->rollout->progress().finished_shards.empty());
  journal_.let_count();
  EXPECT_EQ(settled().finished_shards.size(), shards);
  roll_out({one.type});
  EXPECT_EQ(ask("asleep0"), "a:y");
  stop();
  EXPECT_TRUE(journal_.forget_before_last_end({one.type->number, ShardId{0}}));
  start({one.type});
  EXPECT_EQ(ask("active0"), "a:x");
  EXPECT_EQ(ask("asleep0"), "a:y");
}

TEST_P(DurableReplacementTest, AStoredStateThatTheNewGenerationCannotLoadIsStuckAndRunsOnTheOldOne) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .refused = '!'});
  start({one.type});
  ask("x0", "+!");
  ask("x0", "passivate");
  const RolloutProgress progress = roll_out({one.type, two.type, 100});
  ASSERT_EQ(progress.stuck_count, 1U);
  EXPECT_EQ(progress.stuck.at(0).id, "x0");
  EXPECT_EQ(ask("x0", "+1"), "a:!1");
  EXPECT_EQ(roll_out({one.type, two.type, 0}).finished_shards.size(), shards);
}

TEST_P(DurableReplacementTest, AConvertedStateDoesNotOverwriteANewerOneInTheStore) {
  const Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb", .state_version = 2});
  const auto is_stored_as = [&](std::string_view bytes) {
    return comes_true([&] {
      const auto state = states_.state({two.type->number, ShardId{0}}, "last0");
      return state && state->bytes == bytes;
    });
  };
  start({two.type});
  for (const std::string id : {"first0", "last0"}) {
    ask(id, id == "first0" ? "+" + std::string(10'000, 'x') : "+x");
    ask(id, "passivate");
  }
  ASSERT_TRUE(is_stored_as("2x"));
  states_.stalls_walks = true;
  group_->roll_out(*type_, {one.type, two.type, 0});
  ASSERT_TRUE(comes_true([&] { return states_.has_stalled.load(); }));
  ask("last0", "+y");
  ask("last0", "passivate");
  ASSERT_TRUE(is_stored_as("1xy"));
  pass_hours(0);
  states_.stalls_walks = false;
  EXPECT_EQ(settled().finished_shards.size(), shards);
  EXPECT_EQ(ask("last0"), "a:xy");
}

TEST_P(DurableReplacementTest, ALargeShardIsRewrittenOnlyForEventsOrOtherShapes) {
  const tests::TestDirectory directory;
  tests::LogLines log;
  modules::Registry registry{modules::Registry::Options{directory / "copies", log.function(), "0.1.0"}};
  const auto shapes = registry.load(tests::test_module("durable"), {}, {}).value();
  const Tally& one = make({.name = "a", .generation = shapes});
  const Tally& alike = make({.name = "bb", .generation = shapes});
  const Tally& other =
      make({.name = "c", .generation = registry.load(tests::test_module("reminded"), {}, {}).value()});
  const journal::LogShard shard{one.type->number, ShardId{0}};
  checkpoint_bytes_ = 1'000;
  start({one.type});
  ask("a0", "+" + std::string(20'000, 'x'));
  EXPECT_TRUE(comes_true([&] { return journal_.checkpoints_of(shard) > 0; }));
  replace(one, alike);
  const std::size_t checkpoints = journal_.checkpoints_of(shard);
  EXPECT_EQ(checkpoints > 1, GetParam() == Kind::events);
  replace(alike, other);
  EXPECT_GT(journal_.checkpoints_of(shard), checkpoints);
  stop();
  generations_.clear();  // before their registry
}

using EventsReplacementTest = ReplacementTest;

TEST_P(EventsReplacementTest, AnEntityWithAnUnreadableEventIsTriedAgainByTheNextGeneration) {
  const Tally& one = make({.name = "a"});
  const Tally& broken = make({.name = "bb", .refused_event = '!'});
  start({one.type});
  for (const char* more : {"+x", "+!", "+z"}) ask("x0", more);
  ask("y0", "+y");
  stop();
  start({broken.type});
  EXPECT_TRUE(ask("x0").starts_with("unreadable"));
  const Tally& also_broken = make({.name = "ccc", .refused_event = '!'});
  EXPECT_EQ(roll_out({broken.type, also_broken.type, 100}).stuck_count, 1U)
      << "its shard writes no checkpoint";
  roll_out({broken.type});
  tell("x0", "+w");
  replace(broken, one);
  EXPECT_EQ(ask("x0"), "a:x!zw") << "the tell has waited";
  EXPECT_EQ(ask("y0"), "a:y");
}

using VolatileReplacementTest = ReplacementTest;

TEST_P(VolatileReplacementTest, ATypeThatCannotSaveSwitchesOnlyByAReset) {
  const Tally& one = make({.name = "a", .saves = false});
  const Tally& two = make({.name = "bb", .saves = false});
  start({one.type});
  ask("x0", "+x");
  EXPECT_EQ(roll_out({one.type, two.type, 100}).stuck_count, 1U);
  roll_out({one.type, two.type, 100, Rollout::Stage::switching, Rollout::OnStuck::reset});
  EXPECT_EQ(ask("x0"), "bb:");
}

using BlockingReplacementTest = ReplacementTest;

TEST_P(BlockingReplacementTest, AnEntitySwitchesWhenItsTurnIsBack) {
  Tally& one = make({.name = "a"});
  const Tally& two = make({.name = "bb"});
  start({one.type});
  ask("y0", "+y");
  auto blocked = start_ask("x0", "block");
  EXPECT_TRUE(comes_true([&] { return one.blocked == 1; }));
  group_->roll_out(*type_, {one.type, two.type, 100});
  EXPECT_TRUE(becomes("y0", "bb:y"));
  pass_hours(0);
  EXPECT_EQ(type_->rollout->progress().switching_shards, 1U);
  one.unblock.release();
  EXPECT_EQ(durable_test::text_of(blocked), "a:b");
  EXPECT_EQ(settled().finished_shards.size(), shards);
  EXPECT_EQ(ask("x0"), "bb:b");
}

INSTANTIATE_TEST_SUITE_P(Kinds, ReplacementTest,
                         testing::Values(Kind::plain, Kind::blocking, Kind::state, Kind::events),
                         name_of_kind);
INSTANTIATE_TEST_SUITE_P(Kinds, DurableReplacementTest, testing::Values(Kind::state, Kind::events),
                         name_of_kind);
INSTANTIATE_TEST_SUITE_P(Kinds, EventsReplacementTest, testing::Values(Kind::events), name_of_kind);
INSTANTIATE_TEST_SUITE_P(Kinds, VolatileReplacementTest, testing::Values(Kind::plain, Kind::blocking),
                         name_of_kind);
INSTANTIATE_TEST_SUITE_P(Kinds, BlockingReplacementTest, testing::Values(Kind::blocking), name_of_kind);

}  // namespace
}  // namespace shoal::engine::tally
