// Goal: messages wait in order and within bounds. Method: tells for one entity that runs none.

#include "host/engine/entities/waiting_turns.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

struct WaitingTurnsPart : testing::Test, FakeContext {
  ShardEntities entities{context};
  WaitingTurns waiting{context, entities};
  Entity& entity = entities.insert("a", 1);
  Attachment& attachment = entities.attach(entity);
};

TEST_F(WaitingTurnsPart, UnstashedMessagesComeFirst) {
  waiting.stash(turn, attachment, tell_of("old"));
  EXPECT_FALSE(waiting.has_to_wait(&attachment));
  queue_tell(waiting, turn, entity, "new");
  waiting.unstash(entity, attachment);
  EXPECT_EQ(shared_state.ready.size(), 1U);
  EXPECT_EQ(to_view(waiting.take(attachment)->message()->body()), "old");
  EXPECT_EQ(to_view(waiting.take(attachment)->message()->body()), "new");
  EXPECT_EQ(memory.retained_message_bytes(), 0U);
}

TEST_F(WaitingTurnsPart, AMessageBeyondTheBoundIsRefusedUntilOthersGo) {
  const std::string half(retained_bytes_max / 2, 'x');
  EXPECT_TRUE(queue_tell(waiting, turn, entity, half).retained);
  EXPECT_EQ(queue_tell(waiting, turn, entity, half).reason, DeadLetterReason::overloaded);
  waiting.drop(attachment, [](const Input&) {});
  EXPECT_TRUE(queue_tell(waiting, turn, entity, half).retained);
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
