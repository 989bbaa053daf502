#pragma once
// StoreSweeper: drops shards from the state store that no lane of this host has owned for a while. It has no
// clock: a shard is dropped by the second `sweep` after it was closed, unless it is reopened first.
//
// Thread-safe. Calls block on the disk, so a lane must not make them. Bounds: one entry per stored shard that
// no lane owns.

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>

#include "journal/state_store.hpp"

namespace shoal::journal {

class StoreSweeper {
 public:
  // `store` must outlive it. `found` lists the shards that the store contained at startup, which count as
  // just closed.
  StoreSweeper(StateStore& store, std::span<const LogShard> found);

  // Protects the shard from being dropped. Requires: it is called before the shard's mark is read.
  void opened(LogShard shard);
  // The shard is no longer read or written.
  void closed(LogShard shard);
  // Returns the number of shards dropped. A failed drop is retried by the next sweep.
  std::size_t sweep();

 private:
  StateStore& store_;
  std::mutex mutex_;
  std::uint64_t sweeps_ = 0;
  std::map<LogShard, std::uint64_t> closed_;  // the value of `sweeps_` when each was closed
};

}  // namespace shoal::journal
