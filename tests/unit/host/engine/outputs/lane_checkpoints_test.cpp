// Goal: a checkpoint that is due is written when the log has room. Method: fakes, driven by hand.
#include "host/engine/outputs/lane_checkpoints.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using LaneCheckpointsPart = LanePartTest;

TEST_F(LaneCheckpointsPart, ACheckpointWaitsForCapacity) {
  open_durable();
  shard().journal()->checkpoint().request();
  journal_.checks_without_capacity = 1;
  for (const std::size_t written : {0U, 1U, 1U}) {
    write_checkpoints(ctx_, outflow_.backlog());
    EXPECT_EQ(journal_.checkpoints_of(shard().journal()->log_shard()), written);
  }
  EXPECT_EQ(journal_.checkpoints_of(shard(1).journal()->log_shard()), 0U);
}

TEST_F(LaneCheckpointsPart, ACheckpointKeepsPaceWithTheTurnsBetweenTicks) {
  open_durable();
  const ShardJournal& journal = *shard().journal();
  const auto change_all = [this] {  // 600 KB of log
    for (int number = 0; number < 600; ++number) {
      tell(std::string(1'000, 'a') + std::to_string(number) + "0", "count");
      messages_.run(1);
      outflow_.release();
      poll_log();
    }
  };
  const auto catches_up = [&] {
    const std::uint64_t before = journal.appended();
    catch_up_checkpoints(ctx_, outflow_.backlog());
    return journal.appended() > before;
  };
  change_all();
  shard().journal()->checkpoint().request();
  write_checkpoints(ctx_, outflow_.backlog());
  EXPECT_FALSE(catches_up());
  change_all();
  journal_.checks_without_capacity = 1;
  EXPECT_FALSE(catches_up());
  EXPECT_TRUE(catches_up());
  EXPECT_TRUE(journal.checkpoint().is_under_way());
  EXPECT_FALSE(catches_up());
}

}  // namespace
}  // namespace shoal::engine
