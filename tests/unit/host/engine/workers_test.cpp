// Goal: workers run without a message and come back after they end, whether or not their turns may block.
// Method: running lanes with the module "script".
#include "host/api/entities.hpp"
#include "host/features/inspection/lane/entity_details.hpp"
#include "tests/unit/host/engine/script_lanes.hpp"

namespace shoal::engine {
namespace {

class ScriptWorkers : public ScriptLanes {
 protected:
  ScriptWorkers()
      : ScriptLanes([](TypePolicy& policy) {
          policy.has_workers = true;
          policy.failure.backoff_min_ms = policy.failure.backoff_max_ms = 1;
        }) {}

  // Does not activate the worker, unlike a message.
  bool is_new(const std::string& id) {
    std::promise<Result<management::EntityState>> state;
    const Message to = make(id, "");
    lane_of(id).put([&](Lane& lane) {
      show_entity(lane.core().ctx, lane.core().outflow, lane.find_shard(to.type, to.shard), id,
                  [&](Result<management::EntityState> text) { state.set_value(std::move(text)); });
    });
    const Result<management::EntityState> described = state.get_future().get();
    return described && described.value().state == R"({"notes":[]})";
  }
};

TEST_F(ScriptWorkers, StartWithoutAMessageAndAgainAfterTheyEnd) {
  ASSERT_TRUE(grows_to(shard_count));
  for (const std::string end : {"stop", "passivate", "fail now"}) {
    EXPECT_EQ(answer("1", "note old;read"), "old");
    answer("1", end);
    EXPECT_TRUE(comes_true([&] { return is_new("1"); })) << end;
  }
  EXPECT_EQ(entities(), shard_count);
}

}  // namespace
}  // namespace shoal::engine
