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
  reloads.finish(false, [&](const std::string& id) { reloaded.push_back(id); });
  EXPECT_EQ(reloaded, Texts{"a"});
  EXPECT_FALSE(reloads.is_due());
  states.write();
  EXPECT_TRUE(reloads.is_due());
}

TEST(EntityReloadsPart, AnOutdatedStateDoesNotReachTheStoreUnderALaterResumePoint) {
  for (const bool has_given_up : {false, true}) {
    FakeContext fake(ShardKind::durable);
    InactiveStates states(fake.context);
    EntityReloads reloads(fake.context, states);
    states.store_opened(std::nullopt);
    reloads.add("a");
    reloads.start();
    states.retain({"a", 1, 1, "an old snapshot"}, hash_of("a"), StoredStates::held);
    states.light_checkpoint_ended({.begin = journal::Sequence{1}}, journal::Sequence{1});
    reloads.finish(has_given_up, [](const std::string&) {});
    states.write();
    ASSERT_EQ(fake.store.writes.size(), 1U);
    EXPECT_EQ(states.resume_point().is_set(), !has_given_up);
  }
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
