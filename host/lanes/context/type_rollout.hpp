#pragma once
// TypeRollout: the mutable part of an open type: the latest rollout that the lanes were given, and their
// progress. It has one mutex, which is never held while other code is called. [any-thread]

#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "host/lanes/telemetry/rollout_progress.hpp"
#include "host/modules/rollout.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

class TypeRollout {
 public:
  explicit TypeRollout(std::uint32_t lanes = 0) : lanes_(lanes) {}

  // Never null. Holding it delays the end of a replaced generation.
  std::shared_ptr<const modules::Rollout> current() const;
  // The type as senders see it. Never null.
  std::shared_ptr<const modules::KnownType> known() const;
  // At most one tick old. It does not wait for any lane.
  RolloutProgress progress() const;

  // Rollouts are numbered from 1; this is the number of the current one.
  std::uint64_t number() const;
  // Makes the rollout with the next number the current one. [one thread]
  void set(std::shared_ptr<const modules::Rollout> rollout, std::shared_ptr<const modules::KnownType> known);
  // Publishes a lane's progress under the rollout with that number.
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

}  // namespace shoal::lanes
