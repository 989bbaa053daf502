#include "host/sharding/sharding_view.hpp"

namespace shoal::host_sharding {

std::size_t ShardingView::running() const {
  return count(sharding::Phase::opening) + count(sharding::Phase::open) + count(sharding::Phase::closing);
}

std::size_t ShardingView::coming() const {
  std::size_t found = 0;
  for (const auto& [number, type] : table->types()) {
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      if (type.homes[shard].owner.member != self) continue;
      const auto here = shards.find({number, ShardId{shard}});
      if (here == shards.end() || here->second.phase != sharding::Phase::open) ++found;
    }
  }
  return found;
}

}  // namespace shoal::host_sharding
