// Goal: a shard that is removed stands in no list. Method: fakes, driven by hand.
#include "host/engine/context/shard_table.hpp"

#include <cstdint>

#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using ShardTablePart = LanePartTest;

TEST_F(ShardTablePart, AShardThatIsRemovedStandsNowhere) {
  TypePolicy policy;
  policy.failure.on_failure = OnFailure::park;
  open_durable(policy);
  TypeMemory& memory = *ctx_.shards.find(type_)->memory;
  for (const char* id : {"a0", "a1"}) memory.failed(id, "", 0, 0);
  const journal::LogShard log = shard(0).journal()->log_shard();
  for (const std::uint32_t number : {0U, 1U, 0U}) {
    ctx_.shared_state.ready.push_back({type_, ShardId{number}});
    for (std::size_t list = 0; list < shard_list_count; ++list)
      ctx_.shared_state.lists.add(static_cast<ShardList>(list), shard(number));
  }
  ctx_.shards.remove(shard(0));
  for (std::size_t list = 0; list < shard_list_count; ++list)
    EXPECT_EQ(ctx_.shared_state.lists[static_cast<ShardList>(list)], std::vector{&shard(1)});
  EXPECT_FALSE(memory.failures.is_parked("a0"));
  EXPECT_TRUE(memory.failures.is_parked("a1"));
  EXPECT_EQ(ctx_.shared_state.ready.size(), 1U);
  EXPECT_EQ(ctx_.shards.find(type_, ShardId{0}), nullptr);
  EXPECT_EQ(ctx_.shards.find(log), nullptr);
}

}  // namespace
}  // namespace shoal::engine
