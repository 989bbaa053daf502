#pragma once
// ChangeWatch lists the replicated entities that one worker has yet to be notified of. It compares the tables
// that the worker has seen with the current ones, so a slow worker skips states instead of building up a
// queue. The worker's shard owns the object. [lane]

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "host/engine/replicas/replica_board.hpp"

namespace shoal::engine {

class ChangeWatch {
 public:
  struct Reader {
    TypeNumber type;
    std::uint32_t incarnation;
    std::uint8_t side;  // see Generations
  };
  struct Change {
    std::size_t replica;  // an index into Replicas
    SharedEntry entry;
  };

  // Returns the next entity that has changed, or null. A new incarnation of the worker first gets the changes
  // that its predecessor has not reached, and then all entities. An entity that makes the worker fail
  // therefore does not keep the others from it. A worker that has switched generation also gets all entities.
  const Change* next(const Replicas& replicas, const Reader& worker) {
    if (std::exchange(incarnation_, worker.incarnation) != worker.incarnation) seen_.clear();
    if (std::exchange(side_, worker.side) != worker.side && !seen_.empty()) {
      compare(replicas, worker.type);  // the worker keeps its state, so it must not miss an erasure
      seen_.clear();
    }
    if (pending_.empty()) compare(replicas, worker.type);
    return pending_.empty() ? nullptr : &pending_.back();
  }
  // Removes the change that `next` has returned.
  void pop() {
    pending_.pop_back();
    if (pending_.empty()) pending_.shrink_to_fit();
  }

 private:
  void compare(const Replicas& replicas, TypeNumber reader) {
    seen_.resize(replicas.size());
    for (std::size_t index = 0; index < replicas.size(); ++index) {
      const Replica& replica = replicas[index];
      if (replica.table.is_same_version(seen_[index]) || !replica.is_read_by(reader)) continue;
      replica.table.for_each_change(seen_[index], [&](const SharedEntry& entry) {
        pending_.push_back({index, entry});
      });
      seen_[index] = replica.table;
    }
  }

  std::uint32_t incarnation_ = 0;
  std::uint8_t side_ = 0;
  std::vector<ReplicaTable> seen_;
  std::vector<Change> pending_;  // at most the entities of three versions of each table
};

}  // namespace shoal::engine
