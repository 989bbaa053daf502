// Goal: a turn sends where its own shard's outputs go. Method: one turn, begun by two contexts.

#include "host/engine/entities/shard_context.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(ShardContextPart, ATurnWaitsForALogOnlyWhileItsShardHasOne) {
  FakeContext durable(ShardKind::durable);
  FakeContext plain;
  durable.context.begin(plain.turn, {});
  EXPECT_EQ(&plain.turn.outgoing(), &durable.held.open().outputs.outgoing);
  plain.context.begin(plain.turn, {});
  EXPECT_EQ(&plain.turn.outgoing(), &plain.shared_state.outputs.outgoing);
  EXPECT_FALSE(plain.turn.durable());
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
