#include "host/engine/replicas/replica_board.hpp"

#include <utility>

namespace shoal::engine {

void ReplicaBoard::follow(const Replicas& wanted) {
  std::shared_ptr<const Replicas> former;  // released outside the lock
  const std::lock_guard lock(mutex_);
  auto next = std::make_shared<Replicas>();
  for (const Replica& replica : *snapshot_) next->push_back({replica.type, {}});
  for (const Replica& replica : wanted) {
    const auto index =
        static_cast<std::size_t>(std::ranges::find(*next, replica.type, &Replica::type) - next->begin());
    if (index == next->size()) {
      next->push_back(replica);
      continue;
    }
    const Replica& before = (*snapshot_)[index];
    Replica& after = (*next)[index] = replica;
    after.table = before.table;
    after.is_complete = before.is_complete;
    if (!before.is_read()) progress_[index] = {};
  }
  progress_.resize(next->size());
  former = std::exchange(snapshot_, std::move(next));
  version_.fetch_add(1, std::memory_order_release);
}

void ReplicaBoard::publish(std::size_t index, const ReplicaTable& table) {
  std::shared_ptr<const Replicas> former;  // released outside the lock, since it may destroy many entries
  {
    const std::lock_guard lock(mutex_);
    const Replica& current = (*snapshot_)[index];
    if (!current.is_read() || (current.is_complete && current.table.is_same_version(table))) return;
    auto next = std::make_shared<Replicas>(*snapshot_);
    (*next)[index].table = table;
    (*next)[index].is_complete = true;
    former = std::exchange(snapshot_, std::move(next));
    version_.fetch_add(1, std::memory_order_release);
  }
  on_change_();
}

}  // namespace shoal::engine
