// Goal: being unreadable and keeping the whole log are two things. Method: each in turn.

#include "host/engine/entities/failures/unrecovered_entities.hpp"

#include "host/modules/logged_error.hpp"
#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(UnrecoveredEntitiesPart, AnUnreadableEntityAloneDoesNotStopCheckpoints) {
  FakeContext fake;
  UnrecoveredEntities unrecovered(fake.context);
  unrecovered.add(fake.turn, "a", "why");
  EXPECT_EQ(unrecovered.find("a")->reason, "the entity could not be recovered: why");
  EXPECT_FALSE(unrecovered.needs_whole_log());
  unrecovered.cannot_checkpoint("b", "why");
  EXPECT_FALSE(unrecovered.find("b"));
  EXPECT_TRUE(unrecovered.needs_whole_log());
  unrecovered.clear();
  EXPECT_FALSE(unrecovered.find("a") || unrecovered.needs_whole_log());
}

TEST(UnrecoveredEntitiesPart, TheReasonHasTheErrorThatTheModuleLogged) {
  const FakeContext fake;
  modules::set_logged_error("field 'legs[0].gate'");
  EXPECT_EQ(why_not_loaded(fake.context.generations().old_type(), 1),
            "its state could not be read (field 'legs[0].gate')");
  modules::clear_logged_error();
  EXPECT_EQ(why_not_loaded(fake.context.generations().old_type(), 1), "its state could not be read");
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
