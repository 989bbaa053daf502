// Goal: a paused source drains, and a seek runs records again, also after the shard has recovered from its
// log. Method: fakes, driven by hand.
#include "host/features/repair/lane/source_commands.hpp"

#include "host/engine/shards/closing_shards.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class SourceCommandsPart : public LanePartTest {
 protected:
  void work() {
    for (int round = 0; round < 4; ++round) {
      records_.run();
      outflow_.release();
      poll_log();
      messages_.run();
      closing_.run();
      sources_.readers().front()->tick(ctx_.options.clock.now());
    }
  }
  void pause() { sources_.set_paused({""}); }
  PartitionState inspect() {
    commands_.inspect({});  // starts the offset commit
    return commands_.inspect({}).at(0);
  }
  std::string seek(std::int64_t to) {
    std::string outcome = "no answer";
    commands_.seek({}, "in", Partition{0}, Offset{to},
                   [&outcome](const Result<void>& done) { outcome = done ? "done" : done.error().message; });
    work();
    return outcome;
  }

  SourceCommands commands_{ctx_, outflow_, sources_};
  ClosingShards closing_{ctx_, outflow_, sources_, records_, messages_.replies(), durable_};
};

TEST_F(SourceCommandsPart, ASeekWaitsForTheDrainAndMovesTheGroupsOffsetBack) {
  add_shards();
  feed({"first", "emit"});
  work();
  EXPECT_EQ(seek(1), "it is not paused");
  pause();
  topic_.values.emplace_back("last");
  EXPECT_EQ(seek(1), "1 records are in flight");
  acknowledge();
  EXPECT_EQ(inspect().undrained, "");
  EXPECT_EQ(topic_.committed, 2);
  EXPECT_EQ(seek(1), "done");
  EXPECT_EQ(inspect().undrained, "");
  EXPECT_EQ(topic_.committed, 1);
  sources_.set_paused({});
  work();
  EXPECT_EQ(turns_, (Lines{"a0 first", "a0 emit", "a0 emit", "a0 last"}));
}

TEST_F(SourceCommandsPart, ADurableShardKeepsASeekInItsLogAndItsTellsRunAgain) {
  open_durable();
  feed({"first", "tell"});
  work();
  pause();
  ASSERT_EQ(inspect().unseekable, "");
  EXPECT_EQ(seek(1), "done");
  bool is_closed = false;
  closing_.close(shard(), std::chrono::milliseconds(0),
                 [&is_closed](const ClosedShard&) { is_closed = true; });
  while (!is_closed) work();
  durable_.add(*ctx_.shards.find(type_), ShardId{0}, std::nullopt);
  ASSERT_TRUE(sources_.open(source_plan()));
  work();
  ASSERT_TRUE(shard().is_open());
  sources_.set_paused({});
  work();
  EXPECT_EQ(turns_, (Lines{"a0 first", "a0 tell", "b1 told", "a0 on_stop", "a0 tell", "b1 told"}));
}

TEST_F(SourceCommandsPart, ASeekRestartsAFailedPartition) {
  add_shards();
  feed({"bad", "good"});
  sources_.readers().front()->fail(partition(), "told to");
  pause();
  EXPECT_EQ(seek(1), "done");
  sources_.set_paused({});
  work();
  EXPECT_EQ(turns_, Lines{"a0 good"});
}

TEST_F(SourceCommandsPart, AFailureAloneLosesNoPosition) {
  open_durable();
  feed({"first", "tell"});
  work();
  sources_.readers().front()->fail(partition(), "the next record is damaged");
  EXPECT_FALSE(inspect().has_lost_position);
}

TEST_F(SourceCommandsPart, ARecreatedTopicLosesItsPositionUntilASeek) {
  open_durable();
  feed({"first", "tell"});
  work();
  const RecordMark of_old_topic{Offset{1}, 12'345, 0};
  sources_.readers().front()->read_from(partition(), Offset{2}, of_old_topic, partition().origin());
  work();
  pause();
  EXPECT_TRUE(inspect().has_lost_position);
  EXPECT_EQ(seek(0), "done");
  EXPECT_FALSE(inspect().has_lost_position);
}

TEST_F(SourceCommandsPart, RequestIdsAreDeduplicatedForAWindowAfterTheDrain) {
  TypePolicy policy;
  policy.requests.longest_window_ms = 60'000;
  add_shards(policy);
  feed({"first"});
  work();
  EXPECT_EQ(inspect().deduplicated_for.count(), 0);
  topic_.values.emplace_back("request 1");
  work();
  pause();
  pass_ms(20'000);
  EXPECT_EQ(inspect().deduplicated_for.count(), 40);
  pass_ms(41'000);
  EXPECT_EQ(inspect().deduplicated_for.count(), 0);
}

TEST_F(SourceCommandsPart, AResetNeedsADrainedShard) {
  add_shards();
  feed({"first"});
  work();
  EXPECT_FALSE(commands_.begin_reset(type_, ShardId{0}));
  EXPECT_EQ(shard().entity_count(), 1U);
  pause();
  inspect();
  EXPECT_TRUE(commands_.begin_reset(type_, ShardId{0}));
  EXPECT_EQ(shard().entity_count(), 0U);
}

}  // namespace
}  // namespace shoal::engine
