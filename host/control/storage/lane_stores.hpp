#pragma once
// LaneStores: the state store of a host and what each lane has of it. [control]

#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "host/lanes/group/lane_group.hpp"
#include "host/management/api/host_api.hpp"
#include "journal/store/rocks_state_store.hpp"
#include "journal/store/store_sweeper.hpp"

namespace shoal::control {

class LaneStores {
 public:
  // Opens the store, or makes it; says in the log where it had to be made anew. Fails where another process
  // has it open, or the directory cannot be used.
  static Result<std::unique_ptr<LaneStores>> open(const std::filesystem::path& directory,
                                                  std::size_t cache_bytes);
  ~LaneStores();

  // For a member of a cluster, whose shards go elsewhere. From now on a thread deletes the states of shards
  // that no lane has had for one or two such intervals. Requires: not called before.
  void sweep_every(std::chrono::milliseconds interval);
  // `unwritten_bytes_max`: of states that wait in the lane's memory where the store cannot be written.
  // Requires: the lane has not been started and has no types yet; this outlives it.
  void give(lanes::Lane& lane, std::size_t unwritten_bytes_max);

  // Any thread.
  management::StateStoreStatus status(const lanes::LaneGroup& lanes) const;
  // Empty where it is written.
  std::string issue(const lanes::LaneGroup& lanes) const;

 private:
  LaneStores(std::filesystem::path directory, journal::OpenedStore opened);
  bool waits(std::chrono::milliseconds interval);

  std::filesystem::path directory_;
  std::unique_ptr<journal::StateStore> store_;
  journal::StoreBeginning beginning_;
  journal::StoreSweeper sweeper_;
  std::mutex mutex_;
  std::condition_variable ended_;
  bool is_ending_ = false;
  std::thread sweeping_;
};

// A shard that comes back sooner finds its states, and is open sooner.
inline constexpr std::chrono::minutes store_sweep_interval{3};

}  // namespace shoal::control
