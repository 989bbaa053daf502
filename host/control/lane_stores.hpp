#pragma once
// LaneStores: the state store of a host and what each lane has of it. [control]

#include <filesystem>
#include <memory>
#include <string>

#include "host/lanes/lane_group.hpp"
#include "host/management/host_api.hpp"
#include "journal/store/rocks_state_store.hpp"

namespace shoal::control {

class LaneStores {
 public:
  // Opens the store, or makes it; says in the log where it had to be made anew. Fails where another process
  // has it open, or the directory cannot be used.
  static Result<std::unique_ptr<LaneStores>> open(const std::filesystem::path& directory,
                                                  std::size_t cache_bytes);

  // `unwritten_bytes_max`: of states that wait in the lane's memory where the store cannot be written.
  // Requires: the lane has not been started and has no types yet; this outlives it.
  void give(lanes::Lane& lane, std::size_t unwritten_bytes_max);

  // Any thread.
  management::StateStoreStatus status(const lanes::LaneGroup& lanes) const;
  // Empty where it is written.
  std::string trouble(const lanes::LaneGroup& lanes) const;

 private:
  LaneStores(std::filesystem::path directory, std::unique_ptr<journal::StateStore> store,
             journal::StoreBeginning beginning)
      : directory_(std::move(directory)), store_(std::move(store)), beginning_(beginning) {}

  std::filesystem::path directory_;
  std::unique_ptr<journal::StateStore> store_;
  journal::StoreBeginning beginning_;
};

}  // namespace shoal::control
