// Which entities of a lane leave memory, by themselves or for want of it.

#include <utility>
#include <vector>

#include "host/lanes/lane.hpp"

namespace shoal::lanes {

void Lane::count_sheddable(std::uint32_t now_tick, Shedding::Counted done) {
  shedding_.count(sheddable_shards(), now_tick, std::move(done));
}

void Lane::shed(const ShedOrder& order, Shedding::Shed done) {
  shedding_.shed(sheddable_shards(), order, std::move(done));
}

std::vector<Shard*> Lane::sheddable_shards() const {
  std::vector<Shard*> shards;
  for (const auto& of_type : shards_.of_types()) {
    for (const auto& shard : of_type) {
      if (shard && shard->passivation().shed_candidates() != nullptr) shards.push_back(shard.get());
    }
  }
  return shards;
}

void Lane::passivate_idle() {
  {
    const TurnBatch batch(*this);
    for (const auto& of_type : shards_.of_types()) {
      for (const auto& shard : of_type) {
        if (shard) shard->passivation().passivate_idle(turn_);
      }
    }
    shedding_.step(turn_, options_.clock);
  }
  checkpoint();
}

}  // namespace shoal::lanes
