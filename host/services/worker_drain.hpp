#pragma once
// WorkerDrain asks the workers of a stopping host's local types to finish the work that they have accepted.
// Only the types that have the message `shoal.drain` take part. [control]

#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "host/engine/group/lane_group.hpp"

namespace shoal::control {

class WorkerDrain {
 public:
  // The arguments must outlive this object.
  WorkerDrain(engine::LaneGroup& lanes, const engine::TypeDirectory& types) : lanes_(lanes), types_(types) {}

  bool has_workers() const;
  // Asks all workers again. Earlier replies no longer count.
  void begin(engine::Clock::time_point deadline);
  // Whether all asks have ended, with or without success.
  bool has_ended() const;
  // Names a worker that has not confirmed the last round, or is empty.
  std::string unconfirmed() const;

 private:
  struct Round {
    std::mutex mutex;
    std::size_t open = 0;
    std::set<std::string> unconfirmed;
  };

  engine::LaneGroup& lanes_;
  const engine::TypeDirectory& types_;
  std::shared_ptr<Round> round_ = std::make_shared<Round>();
};

}  // namespace shoal::control
