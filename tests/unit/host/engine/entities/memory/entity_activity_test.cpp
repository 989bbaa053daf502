// Goal: a limit counts the entities that could leave. Method: a first limit for a table with entities in
// three modes.

#include "host/engine/entities/memory/entity_activity.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(EntityActivityPart, ANewLimitCountsOnlyRunningEntitiesAndListsTheShardOnce) {
  FakeContext fake;
  ShardEntities entities(fake.context);
  EntityActivity activity(fake.context);
  const Entity& running = entities.insert("a", 1);
  entities.attach(entities.insert("b", 2)).mode = EntityMode::stopping;
  entities.attach(entities.insert("c", 3)).mode = EntityMode::backing_off;
  activity.set_active_max(1, entities);
  EXPECT_FALSE(activity.victim());
  activity.add(fake.turn, entities.insert("d", 4));
  EXPECT_EQ(activity.victim().value(), running.block());
  EXPECT_EQ(fake.listed(ShardList::over_limit), 1U);
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
