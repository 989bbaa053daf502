#pragma once
// StoreSweeper deletes a shard's data from the local state store when no lane of this host has owned the
// shard for a while. The sweeper has no clock: a shard is dropped by the second `sweep` after the shard was
// closed, unless it is reopened first.
//
// The class is thread-safe. Calls block on the disk, so a lane must not make them. It holds one entry for
// each stored shard that no lane owns.

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>

#include "journal/state_store.hpp"

namespace shoal::journal {

class StoreSweeper {
 public:
  // `store` must outlive the sweeper. `found` lists the shards that the store contained at startup, which
  // count as just closed.
  StoreSweeper(StateStore& store, std::span<const LogShard> found);

  // Protects the shard from being dropped. Call this before anything of the shard, including its StoreMark,
  // is read.
  void opened(LogShard shard);
  // Called when the shard is no longer read or written.
  void closed(LogShard shard);
  // Returns the number of shards dropped. A failed drop is retried by the next sweep.
  std::size_t sweep();

 private:
  StateStore& store_;
  std::mutex mutex_;
  std::uint64_t sweeps_ = 0;
  std::map<LogShard, std::uint64_t> closed_;  // the value of `sweeps_` when each shard was closed
};

}  // namespace shoal::journal
