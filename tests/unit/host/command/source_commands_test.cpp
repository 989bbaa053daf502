// Goal: what the commands of sources ask, print and end with. Method: runs the built program against a real
// management server over a fake host.
#include "tests/unit/host/command/client_commands.hpp"

namespace shoal::command {
namespace {

using SourceCommands = ClientCommands;
using testing::HasSubstr;

TEST_F(SourceCommands, ASeekWithoutYesOnlyShowsWhatItWouldDo) {
  const Outcome outcome =
      run({"source", "seek", "flights", "--to", "0=4", "--to", "flights/1=5", "--reset-state"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_EQ(outcome.out, R"(PARTITION  HOST  FROM  TO  EFFECT
flights/0  a     10    4   reprocess 6
flights/1  a     3     5   skip 2
All entities of type aircraft in these shards are erased.
)");
  EXPECT_THAT(outcome.err, HasSubstr("add --yes"));
  stopped_host();
  ASSERT_EQ(host_.fake_sources.seeks.size(), 1U);
  const management::Seek& seek = host_.fake_sources.seeks.front();
  EXPECT_FALSE(seek.applies);
  EXPECT_EQ(seek.offsets.at(1).topic, "flights");
  EXPECT_EQ(seek.offsets.at(1).offset, 5U);
}

TEST_F(SourceCommands, ASeekIsNotAppliedWhileAPartitionHasNoHost) {
  host_.fake_sources.host.partition_count = 3;
  const Outcome outcome = run({"source", "seek", "flights", "--to", "1970-01-01T00:00:01Z", "--yes"});
  EXPECT_THAT(outcome.err, HasSubstr("nothing was changed: 1 of its 3 partitions are not read"));
  stopped_host();
  ASSERT_EQ(host_.fake_sources.seeks.size(), 1U);
  EXPECT_EQ(host_.fake_sources.seeks.front().time_ms, 1'000U);
}

TEST_F(SourceCommands, APartialResetOfAPipelineIsRefusedWithTheWholeCommand) {
  host_.fake_sources.host.pipeline_sources = {"flights", "weather"};
  EXPECT_THAT(run({"source", "seek", "flights", "--to", "latest", "--reset-state", "--yes"}).err,
              HasSubstr("'shoal source seek flights weather --to latest --reset-state'"));
  stopped_host();
  EXPECT_TRUE(host_.fake_sources.resets.empty());
}

TEST_F(SourceCommands, AResetStopsAtTheFirstStepThatAShardHasMissed) {
  host_.fake_sources.host.pipeline_sources = {"flights"};
  host_.fake_sources.incomplete_step = management::PipelineReset::Step::begin;
  const Outcome outcome = run({"source", "seek", "flights", "--to", "earliest", "--reset-state", "--yes"});
  EXPECT_THAT(outcome.out, HasSubstr("aircraft (2 shards)"));
  EXPECT_THAT(outcome.err, HasSubstr("run this command again"));
  stopped_host();
  EXPECT_EQ(host_.fake_sources.seeks.size(), 1U);
  ASSERT_EQ(host_.fake_sources.resets.size(), 2U);
  EXPECT_EQ(host_.fake_sources.resets.back().epoch, 5U);
}

TEST_F(SourceCommands, BadTargetsAreUsageErrors) {
  EXPECT_EQ(run({"source", "seek", "flights", "--to", "yesterday"}).exit_code, 2);
  EXPECT_EQ(run({"source", "seek", "flights", "--to", "0=-1"}).exit_code, 2);
  EXPECT_EQ(run({"source", "seek", "flights", "--to", "earliest", "--to", "0=1"}).exit_code, 2);
}

TEST_F(SourceCommands, APauseThatDoesNotDrainSaysWhy) {
  host_.fake_sources.host.obstacle = "flights/0: 3 records are in flight";
  const Outcome outcome = run({"source", "pause", "flights", "--timeout", "1s"});
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.err, HasSubstr("source flights is paused, but has not drained yet"));
  EXPECT_THAT(run({"source", "resume", "other"}).err, HasSubstr("no source with that name"));
}

}  // namespace
}  // namespace shoal::command
