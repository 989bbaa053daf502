// Goal: readings follow each other, and the store gets its turn between them. Method: an entity fails
// during a reading.

#include "host/engine/entities/durability/entity_reloads.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(EntityReloadsPart, TheNextReadingWaitsUntilTheStoreHasWhatTheLastHeldBack) {
  FakeContext fake(ShardKind::durable);
  InactiveStates states(fake.context);
  EntityReloads reloads(fake.context, states);
  states.store_opened(std::nullopt);
  states.retain({"a", 1, 1, "x"}, hash_of("a"), 1);
  reloads.add("a");
  reloads.start();
  reloads.add("b");
  EXPECT_EQ(reloads.wanted(), 2U);
  states.write();
  EXPECT_TRUE(fake.store.writes.empty());
  Texts reloaded;
  reloads.finish([&](const std::string& id) { reloaded.push_back(id); });
  EXPECT_EQ(reloaded, Texts{"a"});
  EXPECT_FALSE(reloads.is_due());
  states.write();
  EXPECT_TRUE(reloads.is_due());
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
