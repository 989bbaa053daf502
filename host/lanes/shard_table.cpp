#include "host/lanes/shard_table.hpp"

#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::lanes {

void ShardTable::add_type(TypeIndex type, std::uint32_t shard_count) {
  if (types_.size() <= type.value) types_.resize(type.value + 1);
  SHOAL_ASSERT(types_[type.value].empty());
  types_[type.value].resize(shard_count);
}

Shard& ShardTable::add(std::unique_ptr<Shard> shard) {
  std::unique_ptr<Shard>& place = types_[shard->type_index().value][shard->id().value];
  SHOAL_ASSERT(place == nullptr);
  place = std::move(shard);
  if (place->is_durable()) by_log_[place->journal()->log_shard()].shard = place.get();
  return *place;
}

void ShardTable::remove(const Shard& shard) {
  lists_.remove(shard);
  if (shard.is_durable()) by_log_.erase(shard.journal()->log_shard());
  types_[shard.type_index().value][shard.id().value].reset();
}

void ShardTable::clear() {
  types_.clear();
  by_log_.clear();
}

Shard* ShardTable::find(const journal::LogShard& shard) const {
  const auto found = by_log_.find(shard);
  return found == by_log_.end() ? nullptr : found->second.shard;
}

}  // namespace shoal::lanes
