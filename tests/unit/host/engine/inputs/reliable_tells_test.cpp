// Goal: a tell between durable shards is sent until it is acknowledged, and runs once. Method: fakes,
// driven by hand.
#include "host/engine/inputs/reliable_tells.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using ReliableTellsPart = LanePartTest;

TEST_F(ReliableTellsPart, ALostTellComesAgainAndARepeatedOneDoesNotRun) {
  open_durable();
  tell("a0", "tell");
  messages_.run();
  poll_log();
  const auto lost = outflow_.messages().router().take_local();
  ASSERT_TRUE(lost);
  pass_ms(60'000);
  tells_.send_again();
  EXPECT_EQ(ctx_.counters.waiting.tells, 1U);
  while (messages_.run()) poll_log();
  tells_.run(shard(1), lost->envelopes.at(0), nullptr);
  tells_.send_again();
  EXPECT_EQ(turns_, (Lines{"a0 tell", "b1 told"}));
  EXPECT_EQ(ctx_.counters.tells_repeated, 1U);
  EXPECT_EQ(ctx_.counters.waiting.tells, 0U);
}

}  // namespace
}  // namespace shoal::engine
