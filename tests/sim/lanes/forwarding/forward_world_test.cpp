// Forwarded records take effect once and in order: a topic grows under a backlog while hosts die.
#include "tests/sim/lanes/forwarding/forward_world.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "host/engine/turns/turn_identity.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim::forwarding {
namespace {

using testing::HasSubstr;
enum class Timestamps : std::uint8_t { ascending, random };
// For each key, its notes and the sequence within which each must stay in order.
using Produced = std::map<std::string, std::map<int, std::int32_t>>;

std::string check(ForwardWorld& world, const Produced& produced) {
  if (world.lane().counters().waiting.tells > 0) return "deadlock";
  for (auto [key, left] : produced) {
    std::istringstream notes(world.notes_of(key));
    std::map<std::int32_t, int> last;
    for (int note = 0; notes >> note; left.erase(note)) {
      if (!left.contains(note)) return fmt::format("doubled: {} of key {}", note, key);
      if (std::exchange(last[left[note]], note) > note)
        return fmt::format("reordered: {} of key {}", note, key);
    }
    if (!left.empty()) return fmt::format("lost: {} of key {}", left.begin()->first, key);
  }
  return "";
}

// Each key has its own producer. The producers and the host notice the growth at different times.
std::string run_seed(std::uint64_t seed, Timestamps timestamps, ForwardBug bug = ForwardBug::none) {
  ForwardWorld world({seed, bug, seed % 5 == 0 ? SIZE_MAX : seed % 5 * 100, seed % 4 < 2});
  const auto below = [&world](int bound) {
    return static_cast<int>(world.chance().below(static_cast<std::uint64_t>(bound)));
  };
  const int grown = 4 + below(5);
  const int host_notices = 40 + below(80);
  std::vector<int> notices(20);
  std::ranges::generate(notices, [&] { return 40 + below(40); });
  world.is_flaky = seed % 3 == 0;
  const auto disturb = [&] {
    world.partition(below(grown)).is_stalled = below(3) == 0;
    if (below(10) == 0) world.inject_fault();
    world.run_rounds(world.chance().below(5));
  };
  const bool ascends = timestamps == Timestamps::ascending;
  Produced produced;
  for (int note = 1; note <= 200; ++note) {
    if (note == host_notices) world.grow(grown);
    const int key = below(20);
    const int partition = key % (note < notices[static_cast<std::size_t>(key)] ? int{book_shards} : grown);
    world.partition(partition).records.push_back(
        {std::to_string(key), std::to_string(note), ascends ? note : below(100) - 1});
    produced[std::to_string(key)][note] = ascends ? 0 : partition;
    if (below(16) == 0) disturb();
  }
  for (int step = 0; step < 50; ++step) disturb();
  for (int partition = 0; partition < grown; ++partition) world.partition(partition).is_stalled = false;
  world.settle();
  return check(world, produced);
}

TEST(ForwardWorld, KeysStayInOrderAcrossAGrowth) {
  for (const std::uint64_t seed : seed_batch(seed_count({150, 10})))
    EXPECT_EQ(run_seed(seed, Timestamps::ascending), "") << "seed " << seed;
}

TEST(ForwardWorld, RandomTimestampsKeepPartitionsInOrderAndCauseNoDeadlock) {
  for (const std::uint64_t seed : seed_batch(seed_count({150, 10})))
    EXPECT_EQ(run_seed(seed, Timestamps::random), "") << "seed " << seed;
}

TEST(ForwardWorld, FindsThePlantedBugs) {
  const auto finds = [](ForwardBug bug, Timestamps timestamps, std::string_view breach) {
    return std::ranges::any_of(
        seed_batch(300), [&](auto seed) { return run_seed(seed, timestamps, bug).starts_with(breach); });
  };
  EXPECT_TRUE(finds(ForwardBug::position_without_tell, Timestamps::ascending, "lost"));
  EXPECT_TRUE(finds(ForwardBug::no_merge, Timestamps::ascending, "reordered"));
  EXPECT_TRUE(finds(ForwardBug::gate_on_next_timestamp, Timestamps::random, "deadlock"));
  EXPECT_TRUE(finds(ForwardBug::stream_time_forgotten, Timestamps::random, "deadlock"));
}

TEST(ForwardWorld, FullWindowsBetweenAllShardsNeedNoRetransmission) {
  ForwardWorld world({2, ForwardBug::none, 500});
  Produced produced;
  for (int note = 0; note < 900; ++note) {
    const std::string key = std::to_string(note % 3 + 1 + note % 2);
    world.partition(note % 3).records.push_back({key, std::to_string(note), note / 100});
    produced[key][note] = note % 3;
  }
  world.settle();
  EXPECT_EQ(check(world, produced), "");
  EXPECT_EQ(world.counters(0).forwarded, 300U);
  EXPECT_EQ(world.lane().counters().tells_resent, 0U);
}

TEST(ForwardWorld, APartitionThatIsFullOfStashedRecordsDoesNotCloseTheGate) {
  ForwardWorld world({2, ForwardBug::none, 500});
  world.partition(1).records.assign(20, {"1", "stash", 1});
  world.settle();
  ASSERT_EQ(world.counters(1).blocker, engine::Blocker::retained_full);
  world.is_broken = false;
  world.partition(0).records.push_back({"1", "unstash", 2});
  world.settle();
  EXPECT_EQ(world.counters(1).done, 20U);
}

// The parameter is the seed. Entity 1 gets its records through partition 0.
class ForwardStory : public testing::TestWithParam<std::uint64_t> {
 protected:
  void forward(const std::string& value, std::int64_t timestamp_ms = 7) {
    world_.partition(0).records.push_back({"1", value, timestamp_ms});
  }
  void close_gate() {
    world_.partition(1).is_stalled = true;
    world_.partition(1).records.push_back({"1", "own", 7});
  }
  void open_gate() { world_.partition(1).is_stalled = false; }
  std::string notes() {
    world_.settle();
    return world_.notes_of("1");
  }
  std::size_t retained_letters() {
    return world_.lane()
        .find_shard(journal::type_number("book"), ShardId{1})
        ->journal()
        ->emits()
        .retained_letters()
        .size();
  }

  const std::string padding_ = std::string(90'000, ' ');
  ForwardWorld world_{{GetParam()}};
};
INSTANTIATE_TEST_SUITE_P(EventsAndState, ForwardStory, testing::Values(1, 2));

TEST_P(ForwardStory, RunsAsARecordAlsoFromAMailbox) {
  const std::string trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  forward("retry");
  world_.partition(0).records.push_back({"1", "show", 8, trace});
  world_.settle();
  world_.is_broken = false;
  world_.settle();
  world_.partition(0).records.push_back({"1", "show", 9, trace});
  world_.partition(0).records.push_back({"1", "", 9, "", true});
  EXPECT_EQ(notes(), "retry in/0/1@8:traceparent in/0/2@9:traceparent null ");
  ASSERT_EQ(world_.emitted.size(), 2U);
  EXPECT_THAT(world_.emitted[1].headers, testing::Contains(testing::Pair("traceparent", trace)));
}

TEST_P(ForwardStory, ItsDeadLetterIsARecordsAndIsReplayedOnce) {
  forward("fail" + padding_);
  forward("refuse");
  EXPECT_EQ(notes(), "");
  ASSERT_EQ(world_.letters.size(), 2U);
  EXPECT_EQ(world_.letters[1].kind, engine::LetterKind::record);
  EXPECT_EQ(world_.letters[1].number(engine::letter_header::source_offset), 1);
  world_.is_broken = false;
  world_.replay_letters();
  world_.replay_letters();
  EXPECT_EQ(notes(), "fail refuse ");
}

TEST_P(ForwardStory, WithoutADeadLetterTopicItIsOnlyCounted) {
  world_.has_letter_topic = false;
  world_.restart();
  for (const char* note : {"fail", "refuse", "next"}) forward(note);
  EXPECT_EQ(notes(), "next ");
  EXPECT_EQ(retained_letters() + world_.counters(0).forwards_pending, 0U);
}

TEST_P(ForwardStory, ReachesAShardWithoutAPartition) {
  world_.partition_count = 1;
  world_.restart();
  forward("fail");
  forward("next");
  EXPECT_EQ(notes(), "next ");
  EXPECT_EQ(world_.letters.size(), 1U);
}

TEST_P(ForwardStory, OutlivesItsSource) {
  close_gate();
  forward("fail");
  forward("next");
  EXPECT_EQ(notes(), "");
  world_.has_source = world_.has_letter_topic = false;
  world_.restart();
  EXPECT_EQ(notes(), "next ");
  EXPECT_EQ(retained_letters(), 1U);
}

TEST_P(ForwardStory, WaitsForAModuleWithItsMessageUntilItIsSkipped) {
  close_gate();
  forward("first");
  world_.settle();
  world_.message_name = "other";
  world_.restart();
  open_gate();
  forward("second");
  EXPECT_EQ(notes(), "") << "the undeliverable record may be the oldest";
  world_.skip_blockages();
  EXPECT_EQ(notes(), "own second ");
  world_.message_name = "do";
  world_.restart();
  world_.replay_letters();
  EXPECT_EQ(notes(), "own second first ");
}

TEST_P(ForwardStory, AClosedGateIsReportedAndSurvivesABackup) {
  close_gate();
  forward("untimed", -1);
  forward("tied");
  forward("future", INT64_MAX);
  EXPECT_EQ(notes(), "untimed ");
  EXPECT_EQ(world_.lane().counters().tells_resent, 0U);
  const ForwardWorld::Logs backup = world_.logs();
  world_.restart(backup);
  world_.settle();
  EXPECT_EQ(world_.counters(0).forwards_pending, 2U);
  EXPECT_EQ(world_.counters(0).forwards_gated, 2U);
  EXPECT_EQ(world_.counters(0).oldest_forward, 1);
  EXPECT_EQ(world_.counters(1).gated_timestamp, INT64_MAX);
  open_gate();
  EXPECT_EQ(notes(), "untimed own tied future ");
  EXPECT_EQ(world_.counters(0).forwards_pending, 0U);
  world_.restart(backup);
  EXPECT_EQ(notes(), "untimed own tied future ");
}

TEST_P(ForwardStory, WaitsUntilAProbeConfirmsThatThereIsNoLag) {
  const auto probe = [this](std::int64_t at_ms, std::int64_t end) {
    world_.counters(1).probed_ms = at_ms;
    world_.counters(1).probed_end = end;
  };
  probe(5, 0);
  forward("later");
  forward("future", INT64_MAX);
  EXPECT_EQ(notes(), "");
  probe(8, 1);
  EXPECT_EQ(notes(), "") << "the consumer has not seen that record yet";
  world_.partition(1).records.push_back({"1", "own", 6});
  EXPECT_EQ(notes(), "own later future ");
}

TEST_P(ForwardStory, APauseDoesNotOpenTheGate) {
  close_gate();
  forward("later");
  world_.settle();
  world_.pause({"in"});
  open_gate();
  EXPECT_EQ(notes(), "");
  world_.lane().with_source(
      {}, [](engine::SourceReader& reader) { reader.seek(*reader.find("in", Partition{1}), Offset{1}); });
  EXPECT_EQ(notes(), "later ");
}

TEST_P(ForwardStory, WaitsForAnOlderRecordThatARecoveryReadsAgain) {
  world_.partition(1).records = {{"1", "retry", 1}, {"4", "logged", 9}};
  world_.settle();
  forward("later");
  world_.settle();
  world_.restart();
  world_.is_broken = false;
  world_.lane().with_source({}, [](engine::SourceReader& reader) { reader.hold(); });
  EXPECT_EQ(notes(), "");
  world_.lane().with_source({}, [](engine::SourceReader& reader) { reader.resume(); });
  EXPECT_EQ(notes(), "retry later ");
}

// The two senders' windows together overflow the receiver's queues.
TEST_P(ForwardStory, TellsAndAsksPassAClosedGateWithFullWindows) {
  close_gate();
  std::string expected = "told told own ";
  for (int i = 0; i < 60; ++i) {
    forward("x" + padding_);
    world_.partition(2).records.push_back({"1", "x" + padding_, 7});
    expected += "x x ";
  }
  world_.settle();
  world_.send("0", "tell");
  EXPECT_EQ(notes(), "told told ");
  EXPECT_EQ(world_.counters(0).blocker, engine::Blocker::tell_window_full);
  EXPECT_EQ(world_.notes_of("0"), "");
  open_gate();
  EXPECT_EQ(notes(), expected);
  EXPECT_GT(world_.lane().counters().tells_resent, 0U);
}

TEST_P(ForwardStory, AFullStashHoldsBackTheSender) {
  for (int i = 0; i < 60; ++i) forward("stash" + padding_);
  EXPECT_EQ(notes(), "");
  EXPECT_EQ(world_.counters(0).blocker, engine::Blocker::tell_window_full);
  world_.is_broken = false;
  world_.partition(2).records.push_back({"1", "unstash", 8});
  EXPECT_EQ(std::ranges::count(notes(), ' '), 60);
  EXPECT_TRUE(world_.letters.empty());
}

TEST_P(ForwardStory, ABatchIsRewoundAtSixteenMebibytes) {
  close_gate();
  world_.partition(0).fills_batches = true;
  std::string expected = "own ";
  for (int i = 0; i < 200; ++i) {
    forward(std::to_string(i) + padding_);
    expected += std::to_string(i) + " ";
  }
  world_.partition(0).records.push_back({"0", "behind", 7});
  EXPECT_EQ(notes() + world_.notes_of("0"), "");
  EXPECT_EQ(world_.counters(0).forwards_pending, std::size_t{16} * 1024 * 1024 / padding_.size() + 1);
  open_gate();
  EXPECT_EQ(notes(), expected);
  EXPECT_EQ(world_.notes_of("0"), "behind ");
  EXPECT_EQ(world_.counters(0).in, 201U);
}

TEST_P(ForwardStory, WaitsWhileTheStashesOfItsTypeAreFull) {
  constexpr std::size_t others = 100;  // in the same shard
  const auto other = [](std::size_t index) { return std::to_string(4 + 3 * (index % others)); };
  for (std::size_t i = 0; i < engine::type_retained_bytes_max / padding_.size() - 10; ++i)
    world_.send(other(i), "stash" + padding_);
  world_.settle();
  world_.stashes = 0;
  for (int i = 0; i < 20; ++i) forward("stash" + padding_);
  world_.settle();
  EXPECT_THAT(world_.stashes, testing::AllOf(testing::Gt(0U), testing::Lt(12U)));
  EXPECT_EQ(world_.counters(0).forwards_pending, 20U);
  EXPECT_EQ(world_.notes_of("1"), "") << "the entity still answers";
  world_.partition(2).records.push_back({"1", "unstash", 8});
  EXPECT_EQ(std::ranges::count(notes(), ' '), 20);
  EXPECT_EQ(world_.counters(0).forwards_pending, 0U);
  EXPECT_TRUE(world_.letters.empty());
}

TEST_P(ForwardStory, IsTracedAfterItsShardHasLostTwoHosts) {
  close_gate();
  std::string expected = "own ";
  for (int i = 0; i < 200; ++i) {
    forward(std::to_string(i));
    expected += std::to_string(i) + " ";
  }
  world_.settle();
  for (int kills = 0; kills < 2; ++kills) {
    world_.kill();
    world_.run_rounds(100);
  }
  open_gate();
  EXPECT_EQ(notes(), expected);
  EXPECT_TRUE(world_.lane().find_shard(journal::type_number("book"), ShardId{1})->guard().is_traced());
}

TEST_P(ForwardStory, ATimeoutDoesNotRepeatWhatTheReceiverHas) {
  for (int i = 0; i < 50; ++i) forward("stash");
  world_.settle();
  EXPECT_THAT(world_.lane().counters().tells_resent.load(),
              testing::AllOf(testing::Gt(0U), testing::Lt(10U)));
}

TEST_P(ForwardStory, AStashedOrRetriedRecordCanBeSkipped) {
  for (const char* note : {"stash", "retry"}) {
    forward(note);
    world_.settle();
    world_.skip_blockages();
  }
  EXPECT_EQ(world_.counters(0).forwards_pending, 0U);
  world_.is_broken = false;
  world_.replay_letters();
  EXPECT_EQ(notes(), "stash retry ");
}

TEST_P(ForwardStory, ItAndItsDeadLetterMayBeAsLargeAsALogRecord) {
  const std::string padding(log_record_bytes, ' ');
  close_gate();
  forward("skipped" + padding);
  world_.settle();
  world_.message_name = "other";
  world_.restart();
  open_gate();
  world_.settle();
  world_.skip_blockages();
  world_.settle();
  world_.message_name = "do";
  world_.restart();
  for (const char* note : {"fail", "refuse", "stash", "large"}) {
    forward("small");
    forward(note + padding);
  }
  world_.settle();
  world_.is_broken = false;
  world_.restart();
  EXPECT_EQ(notes(), "own small small small small large stash ");
  ASSERT_EQ(world_.letters.size(), 3U);
  for (const engine::Letter& letter : world_.letters)
    EXPECT_TRUE(letter.record.value.value_or("").ends_with(padding));
  for (const auto& [shard, log] : world_.logs()) {
    for (const std::string& record : log.records)
      EXPECT_LE(record.size(), journal::with_headroom(log_record_bytes));
  }
}

TEST_P(ForwardStory, AnOversizedRecordHoldsItsPartitionUntilItIsSkipped) {
  forward("large" + padding_ + padding_);
  forward("next");
  EXPECT_EQ(notes(), "");
  EXPECT_THAT(world_.issue, HasSubstr("shoal skip book"));
  world_.skip_blockages();
  world_.replay_letters();
  EXPECT_EQ(notes(), "next large ");
}

TEST_P(ForwardStory, ATurnThatIsTooLargeDiscardsNoForwardedRecord) {
  for (int i = 0; i < 8; ++i) {
    forward(std::to_string(i));
    world_.partition(0).records.push_back({std::to_string(3 * i), "huge", 7});
  }
  EXPECT_EQ(notes(), "0 1 2 3 4 5 6 7 ");
}

TEST_P(ForwardStory, ARecordThatHasCrashedAHostIsRefused) {
  forward("poison");
  forward("next");
  world_.crashes->merge({.process = 1,
                         .unix_ms = 3'600'000,
                         .type = journal::type_number("book"),
                         .shard = ShardId{1},
                         .entity = "1",
                         .turn = engine::identify(record_of("in", 0, 0, world_.partition(0).records.front())),
                         .verdict = engine::CrashVerdict::counted});
  EXPECT_EQ(notes(), "next ");
  ASSERT_EQ(world_.letters.size(), 1U);
  EXPECT_EQ(world_.letters[0].header(engine::letter_header::reason), "crashed");
}

}  // namespace
}  // namespace shoal::sim::forwarding
