#include "host/engine/entities/shard_context.hpp"

#include <utility>

#include <fmt/core.h>

#include "host/kafka/partitioner.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

ShardContext::ShardContext(ShardOptions options, Shard* shard)
    : ShardOptions(std::move(options)), shard_count_(placement->shard_count()), shard_(shard) {
  SHOAL_ASSERT(shared_state != nullptr && memory != nullptr);
  if (policy.has_workers) worker_ = std::make_unique<Worker>(id, policy.failure);
  if (!journal) volatile_ = std::make_unique<VolatileLedgers>(*this, shared_state->tell_times);
  if (journal) journal->set_module_version(generations().old_type().module_version);
  if (journal && journal->is_reading_ahead()) hidden_objects_.emplace();
}

void ShardContext::object_moved(Side from, Side to) const {
  --(hidden_objects_ ? (*hidden_objects_)[from] : generations().usage(from).entities);
  ++(hidden_objects_ ? (*hidden_objects_)[to] : generations().usage(to).entities);
}

void ShardContext::publish_objects() const {
  for (const Side side : {Side{0}, Side{1}}) memory->entity_made(side, (*hidden_objects_)[side]);
  hidden_objects_.reset();
}

void ShardContext::defer(const DeferredTurn& turn) const {
  deferred_.queue.push_back(turn);
  if (!std::exchange(deferred_.is_listed, true)) enlist(ShardList::deferring);
}

void ShardContext::direct_outputs(Turn& turn) const {
  if (journal) return turn.set_tag(journal->begin(turn));
  turn.send_to(shared_state->outputs, nullptr);
}

std::string ShardContext::why_elsewhere(std::string_view entity_id) const {
  if (!placement->accepts(entity_id)) return placement->refusal(type->name).message;
  const std::string others =
      kafka::partitioners_with(placement->key_of(to_bytes(entity_id)), id.value, placement->shard_count());
  return fmt::format("the key belongs to partition {} of {}{}", placement->home(to_bytes(entity_id)).value,
                     placement->shard_count(),
                     others.empty() ? "" : fmt::format(" (by {} it would belong to this one)", others));
}

Error ShardContext::not_active() const {
  return error(ErrorCode::not_found, "no active entity of type {} has this id", type->name);
}

}  // namespace shoal::engine
