#include "host/features/repair/shard_reset.hpp"

#include <string>
#include <vector>

#include "host/engine/lane.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "host/features/repair/lane/source_commands.hpp"

namespace shoal::control {

namespace {

constexpr std::size_t erased_at_once = 1'000;

// All callbacks run on the shard's lane. Requires: `ids` is not empty.
Result<void> erase_batch(engine::LaneGroup& group, const engine::OpenType& type, ShardId shard,
                         const std::atomic<bool>& is_stopping, std::vector<std::string> ids) {
  struct Progress {
    std::size_t outstanding = 0;
    Result<void> result = success();
  };
  return await_lanes<void>(is_stopping, [&](const auto& done) {
    group.on_shard(type, shard, done, [all = std::move(ids), done](engine::Lane& lane, engine::Shard* open) {
      const auto progress = std::make_shared<Progress>();
      progress->outstanding = all.size();
      for (const std::string& id : all) {
        engine::erase_entity(lane.core().ctx, lane.core().outflow, open, id,
                             [progress, done](const Result<void>& erased) {
                               if (!erased && erased.error().code != ErrorCode::not_found)
                                 progress->result = erased;
                               if (--progress->outstanding == 0) done(progress->result);
                             });
      }
    });
  });
}

}  // namespace

// Memory is listed before the store, because a state stays in the store while its entity is active.
Result<void> reset_shard(engine::LaneGroup& group, journal::StateStore* store, const engine::OpenType& type,
                         ShardId shard, const std::atomic<bool>& is_stopping) {
  SHOAL_TRY(in_memory, await_lanes<std::vector<std::string>>(is_stopping, [&](const auto& done) {
              group.lane(type, shard).put([number = type.number, shard, done](engine::Lane& lane) {
                done(lane.part<engine::SourceCommands>().begin_reset(number, shard));
              });
            }));
  std::vector<std::string> ids;
  const auto add = [&](std::string id) -> Result<void> {
    ids.push_back(std::move(id));
    return ids.size() < erased_at_once ? success()
                                       : erase_batch(group, type, shard, is_stopping, std::exchange(ids, {}));
  };
  const bool has_store = store != nullptr && type.durability != engine::Durability::none;
  const auto walk = has_store ? store->walk({type.number, shard}) : nullptr;
  for (std::string& id : in_memory) SHOAL_TRYV(add(std::move(id)));
  while (walk != nullptr) {
    SHOAL_TRY(state, walk->next());
    if (!state) break;
    SHOAL_TRYV(add(std::move(state->entity)));
  }
  return ids.empty() ? success() : erase_batch(group, type, shard, is_stopping, std::move(ids));
}

}  // namespace shoal::control
