// Goal: only envelopes whose order does not matter overtake a slow entity's. Method: examples.
#include "host/engine/inputs/slow_queue.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

class SlowQueueTest : public testing::Test {
 protected:
  // The tens of `hash` are the entity's shard.
  const Envelope& to(std::uint32_t hash, const TellMark* mark = nullptr) {
    EnvelopeParts parts;
    parts.shard = ShardId{hash / 10};
    parts.hash = hash;
    parts.tell = mark;
    return made_.add(parts);
  }
  const Envelope& flush(ShardId shard) { return made_.add({.kind = EnvelopeKind::flush, .shard = shard}); }
  void make_slow(std::uint32_t hash) {
    for (int i = 0; i < 2; ++i) queue_.note_slow_turn(to(hash));
  }

  EnvelopeBuffer made_;
  SlowQueue queue_;
};

TEST_F(SlowQueueTest, IsolatedSlowTurnsDeferNothing) {
  queue_.note_slow_turn(to(1));
  queue_.note_fast_turn(to(1));
  queue_.note_slow_turn(to(1));
  EXPECT_FALSE(queue_.defer(to(1)));
}

TEST_F(SlowQueueTest, ReliableTellsAndFlushesKeepTheirPlaceInTheShard) {
  const TellMark mark{};
  make_slow(1);
  EXPECT_TRUE(queue_.defer(to(1)));
  EXPECT_FALSE(queue_.defer(to(2, &mark)));
  EXPECT_TRUE(queue_.defer(to(1, &mark)));
  EXPECT_TRUE(queue_.defer(to(2, &mark)));
  EXPECT_TRUE(queue_.defer(to(2)));
  EXPECT_FALSE(queue_.defer(to(3)));
  EXPECT_FALSE(queue_.defer(to(11, &mark)));
  EXPECT_TRUE(queue_.defer(flush(ShardId{0})));
  EXPECT_FALSE(queue_.defer(flush(ShardId{1})));
}

TEST_F(SlowQueueTest, ShardsTakeTurns) {
  for (const std::uint32_t hash : {11U, 11U, 21U}) {
    make_slow(hash);
    ASSERT_TRUE(queue_.defer(to(hash)));
  }
  for (const std::uint32_t hash : {11U, 21U, 11U}) EXPECT_EQ(queue_.take().at(0).hash(), hash);
  queue_.forget_turns();
  EXPECT_FALSE(queue_.defer(to(11)));
}

}  // namespace
}  // namespace shoal::engine
