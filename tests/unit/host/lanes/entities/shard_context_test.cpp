// Goal: a turn sends where its own shard's outputs go. Method: one turn, begun by two contexts.

#include "host/lanes/entities/shard_context.hpp"

#include "tests/unit/host/lanes/entities/shard_fakes.hpp"

namespace shoal::lanes::shard_fakes {
namespace {

TEST(ShardContextPart, ATurnWaitsForALogOnlyWhileItsShardHasOne) {
  FakeContext durable(ShardKind::durable);
  FakeContext plain;
  durable.context.begin(plain.turn, {});
  EXPECT_EQ(&plain.turn.mail(), &durable.held.open().outputs.mail);
  plain.context.begin(plain.turn, {});
  EXPECT_EQ(&plain.turn.mail(), &plain.surroundings.outputs.mail);
  EXPECT_FALSE(plain.turn.durable());
}

}  // namespace
}  // namespace shoal::lanes::shard_fakes
