#pragma once
// TypeRollout is the mutable part of an open entity type. It holds the latest rollout that the lanes were
// given, and the lanes' progress in applying it. A rollout says which module versions run the type. There is
// one mutex, which is never held while other code is called. [any-thread]

#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "host/engine/counters/rollout_progress.hpp"
#include "host/modules/rollout.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

class TypeRollout {
 public:
  explicit TypeRollout(std::uint32_t lanes = 0) : lanes_(lanes) {}

  // Never returns null. Holding the result delays the unloading of a replaced module version.
  std::shared_ptr<const modules::Rollout> current() const;
  // Returns the type as senders see it, never null.
  std::shared_ptr<const modules::KnownType> known() const;
  // The result is at most one lane tick (100 ms) old. The call does not wait for any lane.
  RolloutProgress progress() const;

  // Returns the number of the current rollout. Rollouts are numbered from 1.
  std::uint64_t number() const;
  // Makes `rollout` the current rollout, and gives it the next number. [one thread]
  void set(std::shared_ptr<const modules::Rollout> rollout, std::shared_ptr<const modules::KnownType> known);
  // Publishes a lane's progress in applying the rollout with that number.
  void show(LaneIndex lane, std::uint64_t number, RolloutProgress progress);

 private:
  struct LaneProgress {
    std::uint64_t number = 0;
    RolloutProgress progress;
  };

  mutable std::mutex mutex_;
  std::shared_ptr<const modules::Rollout> current_;
  std::shared_ptr<const modules::KnownType> known_;
  std::uint64_t number_ = 0;
  std::vector<LaneProgress> lanes_;
};

}  // namespace shoal::engine
