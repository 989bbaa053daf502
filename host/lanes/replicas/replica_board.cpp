#include "host/lanes/replicas/replica_board.hpp"

#include <utility>

namespace shoal::lanes {

void ReplicaBoard::publish(std::size_t index, const ReplicaTable& table) {
  std::shared_ptr<const Replicas> former;  // released outside the lock, since it may destroy many entries
  {
    const std::lock_guard lock(mutex_);
    const Replica& current = (*snapshot_)[index];
    if (current.is_complete && current.table.is_same_version(table)) return;
    auto next = std::make_shared<Replicas>(*snapshot_);
    (*next)[index].table = table;
    (*next)[index].is_complete = true;
    former = std::exchange(snapshot_, std::move(next));
    version_.fetch_add(1, std::memory_order_release);
  }
  on_change_();
}

}  // namespace shoal::lanes
