// Goal: a lane holds the limits that memory pressure sets, and passivates nothing into a full backlog.
// Method: fakes, and commands that are given by hand.
#include <string>

#include "host/engine/inputs/ready_run.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class SheddingPart : public LanePartTest {
 protected:
  static TypePolicy shed_policy() {
    TypePolicy policy;
    policy.is_shed = true;
    return policy;
  }
  // Activates new entities in the shard, without evicting any.
  void activate(int count, char shard_digit = '0') {
    for (; count > 0; --count) {
      tell("n" + std::to_string(next_id_++) + shard_digit, "x");
      messages_.run();
    }
  }
  std::uint64_t settle() {
    while (ready_.run_ready()) continue;
    return shard().entity_count();
  }

  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
  int next_id_ = 0;
};

TEST_F(SheddingPart, TheLimitBeginsAtTheNumberOfEntitiesAndIsScaledAndRemoved) {
  add_shards(shed_policy());
  activate(40);
  EXPECT_EQ(ctx_.shards.shed({.factor = 1}).entities, 40U);
  activate(10);
  EXPECT_EQ(settle(), 40U);
  ctx_.shards.shed({.factor = 0.5});
  EXPECT_EQ(settle(), 20U);
  EXPECT_GT(ctx_.shards.shed({.factor = 1.5}).reusable_bytes, 0U);
  activate(20);
  EXPECT_EQ(settle(), 31U) << "with the raise of the empty shard's floor";
  ctx_.shards.shed({});
  activate(20);
  EXPECT_EQ(settle(), 51U);
}

TEST_F(SheddingPart, ARaiseGoesToTheShardsThatNeedIt) {
  add_shards(shed_policy());
  activate(10);
  activate(30, '1');
  ctx_.shards.shed({.factor = 1.25});  // both are at their limits
  activate(20);
  EXPECT_EQ(settle(), 15U);
  ctx_.shards.shed({.factor = 1.5});
  activate(40);
  EXPECT_EQ(settle(), 40U);
}

TEST_F(SheddingPart, ATypeThatKeepsItsEntitiesHasNoLimit) {
  add_shards();
  activate(10);
  EXPECT_EQ(ctx_.shards.shed({.factor = 0}).entities, 0U);
  EXPECT_EQ(settle(), 10U);
}

TEST_F(SheddingPart, EvictionWaitsForTheBacklogAndThenLetsTurnsRunFirst) {
  open_durable(shed_policy());
  activate(20);
  ctx_.shards.shed({.factor = 0.5});
  activate(1);
  ctx_.shared_state.store_backlog += ctx_.options.store_backlog_bytes_max;
  EXPECT_EQ(settle(), 21U);
  ctx_.shared_state.store_backlog -= ctx_.options.store_backlog_bytes_max;
  EXPECT_TRUE(ready_.run_ready());
  EXPECT_EQ(shard().entity_count(), 19U) << "only what the activation owes";
  EXPECT_EQ(settle(), 10U);
}

}  // namespace
}  // namespace shoal::engine
