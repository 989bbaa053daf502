#pragma once
// StoreSweeper: drops from a state store the shards that no lane of the host has had for a while. It has no
// clock: a shard goes with the second `sweep` after it was closed, unless it has been opened meanwhile.
//
// Any thread may call. Calls wait for the disk, so a lane does not make them. Bounds: an entry for each shard
// that the store has and no lane.

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>

#include "journal/state_store.hpp"

namespace shoal::journal {

class StoreSweeper {
 public:
  // `store` outlives it. `found`: the shards that the store had when it was opened; they count as closed now.
  StoreSweeper(StateStore& store, std::span<const LogShard> found);

  // The shard is not dropped from the return on. Requires: called before the store is asked for its mark.
  void opened(LogShard shard);
  // Nothing of the shard is read or written any more.
  void closed(LogShard shard);
  // Gives how many shards it has dropped. One that cannot be dropped is tried again the next time.
  std::size_t sweep();

 private:
  StateStore& store_;
  std::mutex mutex_;
  std::uint64_t sweeps_ = 0;
  std::map<LogShard, std::uint64_t> closed_;  // after how many sweeps
};

}  // namespace shoal::journal
