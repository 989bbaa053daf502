#pragma once
// LaneStores owns a host's state store, the local cache of its entities' states and rows, and gives each lane
// access to the store. [control]

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>

#include "host/api/status.hpp"
#include "host/base/worker.hpp"
#include "host/engine/group/lane_group.hpp"
#include "journal/store/rocks_state_store.hpp"
#include "journal/store/store_sweeper.hpp"

namespace shoal::control {

class LaneStores {
 public:
  // Opens or creates the store, and logs a warning if the store had to be recreated. Fails if another process
  // has the store open, or if the directory is unusable.
  static Result<std::unique_ptr<LaneStores>> open(const std::filesystem::path& directory,
                                                  std::size_t cache_bytes);

  // Starts a thread that deletes the states of shards that have been absent from this host for one to two
  // intervals. Only cluster members need this thread. Call the function at most once.
  void sweep_every(std::chrono::milliseconds interval);
  // `unwritten_bytes_max` limits the states that the lane buffers while the store cannot be written.
  // Requires: the lane has not been started and has no types yet; this object outlives the lane.
  void give(engine::Lane& lane, std::size_t unwritten_bytes_max);

  // [any-thread]
  management::StateStoreStatus status(const engine::LaneGroup& lanes) const;
  journal::StateStore& store() const { return *store_; }
  // Describes the problem if writes to the store are failing, and otherwise returns an empty string.
  std::string issue(const engine::LaneGroup& lanes) const;

 private:
  explicit LaneStores(journal::OpenedStore opened);

  std::unique_ptr<journal::StateStore> store_;
  journal::StoreBeginning beginning_;
  journal::StoreSweeper sweeper_;
  base::Worker sweeping_;
};

// A shard that returns to this host within this time still finds its states, and opens faster.
inline constexpr std::chrono::minutes store_sweep_interval{3};

}  // namespace shoal::control
