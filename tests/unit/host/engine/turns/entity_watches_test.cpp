// Goal: watches are bounded in number, time and memory, and count each turn that they drop.
// Method: empty captures under a hand-driven clock.

#include "host/engine/turns/entity_watches.hpp"

#include <gtest/gtest.h>

#include <string>

#include "host/engine/turns/turn_capture.hpp"

namespace shoal::engine {
namespace {

struct Watches : testing::Test {
  management::CapturedTurns poll() {
    auto page = watches.poll(type, ShardId{0}, "a", cursor, now_ns).value();
    cursor = page.next;
    return page;
  }
  // Returns how many of the turns were captured.
  int run(int turns, std::int64_t cpu_ns = 0, std::size_t state_bytes = 0) {
    int captured = 0;
    while (turns-- > 0) {
      const auto capture = watches.begin("t", "a", nullptr, now_ns);
      if (!capture) continue;
      capture->cpu_ns = cpu_ns;
      capture->captured.after.resize(state_bytes);
      watches.end(*capture);
      ++captured;
    }
    return captured;
  }
  void pass(std::int64_t ns) {
    watches.expire(now_ns += ns, [](TypeNumber, ShardId) { return true; });
  }

  static constexpr std::int64_t second_ns = 1'000'000'000;
  const modules::NamedType type{"t"};
  EntityWatches watches;
  management::TurnCursor cursor;
  std::int64_t now_ns = 0;
};

TEST_F(Watches, EndWhenNobodyPolls) {
  poll();
  pass(EntityWatches::lease_ns - 1);
  EXPECT_FALSE(poll().was_interrupted);
  pass(EntityWatches::lease_ns - 1);
  EXPECT_TRUE(watches.may_have(hash_of("a")));
  pass(1);
  EXPECT_FALSE(watches.may_have(hash_of("a")));
  EXPECT_EQ(run(1), 0);
  EXPECT_TRUE(poll().was_interrupted);
}

TEST_F(Watches, EndWithTheirShardEvenDuringATurn) {
  poll();
  const auto capture = watches.begin("t", "a", nullptr, now_ns);
  watches.expire(now_ns, [](TypeNumber, ShardId) { return false; });
  EXPECT_TRUE(poll().was_interrupted);
  watches.end(*capture);
  EXPECT_TRUE(poll().turns.empty());
}

TEST_F(Watches, AreLimitedButShared) {
  for (std::size_t id = 0; id < EntityWatches::watches_max; ++id)
    ASSERT_TRUE(watches.poll(type, ShardId{0}, std::to_string(id), {}, now_ns));
  EXPECT_TRUE(watches.poll(type, ShardId{0}, "0", {}, now_ns));
  EXPECT_EQ(watches.poll(type, ShardId{0}, "a", {}, now_ns).error().code, ErrorCode::overloaded);
  pass(EntityWatches::lease_ns);
  EXPECT_TRUE(watches.poll(type, ShardId{0}, "a", {}, now_ns));
}

TEST_F(Watches, DropTheTurnsBeyondTheirBudget) {
  poll();
  pass(5 * second_ns);
  EXPECT_EQ(run(1'000), 201);
  EXPECT_EQ(poll().turns.size(), 100U);
  EXPECT_EQ(page_of(poll()).dropped_after, 0U);
  EXPECT_EQ(page_of(poll()).dropped_after, 799U);
  pass(second_ns);
  EXPECT_EQ(run(1'000), 100);
  pass(second_ns);
  EXPECT_EQ(run(1'000, 5'000'000), 2);
}

TEST_F(Watches, DropTheOldestTurnsForASlowClient) {
  poll();
  for (int turn = 0; turn < 9; ++turn) {
    pass(second_ns);
    ASSERT_EQ(run(1, 0, 500'000), 1);
  }
  const management::TurnsPage page = page_of(poll());
  ASSERT_EQ(page.turns.size(), 1U);
  EXPECT_EQ(page.turns[0].dropped_before, 5U);
}

}  // namespace
}  // namespace shoal::engine
