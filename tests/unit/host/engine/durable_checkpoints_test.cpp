// Goal: a shard's checkpoint holds all that was before it, and comes as often as it should, whatever its
// entities do. Method: as in durable_test.cpp.

#include <string>

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

// A recovery causes a checkpoint, of entities that are active and of those that are not; what the log held
// before may go then.
TEST_P(DurableTest, ACheckpointHoldsAllThatWasBeforeIt) {
  {
    const auto host = start();
    EXPECT_EQ(host->add("a0", 5), sum(5, 1));
    EXPECT_EQ(host->add_then("b0", 1, "stop"), sum(1, 1));
  }
  {
    const auto host = start();
    EXPECT_EQ(host->add_then("c0", 2, "stop"), sum(2, 1));
    EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  }
  const auto host = start();
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  EXPECT_EQ(host->query("b0"), sum(1, 1));
  EXPECT_EQ(host->add("c0", 1), sum(3, 2));
}

// Whose checkpoint is longer than what makes the next one due.
TEST_P(DurableTest, AShardWithALargeCheckpointDoesNotAppendItAgainAndAgain) {
  constexpr std::size_t small_checkpoint_bytes = 500;
  HostOptions options = this->host();
  options.checkpoint_bytes = small_checkpoint_bytes;
  Host host(journal_, registry_, options);
  for (int i = 0; i < 200; ++i) EXPECT_EQ(host.add("a" + std::to_string(i), 1), sum(1, 1));
  EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  const std::size_t before = journal_.checkpoints_of(shard_of("a0"));
  // Long enough for many more.
  for (const auto until = Clock::now() + std::chrono::milliseconds(1'500); Clock::now() < until;)
    EXPECT_EQ(host.query("a0"), sum(1, 1));
  EXPECT_LE(journal_.checkpoints_of(shard_of("a0")), before + 2);
}

// One of two is being read again at any time.
TEST_P(DurableTest, TurnsThatFailAllTheTimeHoldNoCheckpoint) {
  HostOptions options = this->host();
  options.shards = 1;  // another's recovery would take up what is let through
  options.checkpoint_bytes = 500;
  Host host(journal_, registry_, options);
  for (const char* id : {"a0", "b0"}) EXPECT_EQ(host.add(id, 5), sum(5, 1));
  journal_.holds_reads = true;
  EXPECT_NE(host.add_then("a0", 100, "fail").find("turn_failed"), std::string::npos);
  const std::size_t before = journal_.checkpoints_of(shard_of("a0"));
  int turns = 0;
  // One that begins says that the one before has ended.
  const auto goes_on = [&] {
    const char* failed = ++turns % 2 == 0 ? "a0" : "b0";
    EXPECT_NE(host.add_then(failed, 100, "fail").find("turn_failed"), std::string::npos);
    EXPECT_EQ(host.add("c0", 1), sum(turns, turns));
    journal_.let_one_read();
    return journal_.checkpoints_of(shard_of("a0")) >= before + 3;
  };
  EXPECT_TRUE(comes_true(goes_on));
  journal_.let_read();
  EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  for (const char* id : {"a0", "b0"}) EXPECT_EQ(host.add(id, 1), sum(6, 2));
}

}  // namespace
}  // namespace shoal::engine::durable_test
