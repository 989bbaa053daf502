// Goal: an entity inherits nothing from the one before it. Method: a block is used twice.

#include "host/engine/entities/shard_entities.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(ShardEntitiesPart, ABlockAndAnAttachmentAreFreshWhenUsedAgain) {
  FakeContext fake(ShardKind::durable);
  ShardEntities entities(fake.context);
  Entity& first = entities.insert("a", 1);
  const EntityRef ref = fake.context.ref_of(first);
  ShardEntities::durable(first).revision = 7;
  entities.attach(first).mode = EntityMode::reloading;
  EXPECT_FALSE(entities.is_made(first));
  entities.detach(first);
  entities.erase(first);
  Entity& second = entities.insert("b", 2);
  EXPECT_EQ(second.block(), ref.block);
  EXPECT_FALSE(entities.at(ref));
  EXPECT_EQ(ShardEntities::durable(second).revision, 0U);
  EXPECT_EQ(entities.attach(second).mode, EntityMode::running);
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
