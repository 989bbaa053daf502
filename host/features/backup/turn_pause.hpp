#pragma once
// TurnPause stops all lanes of this host for a moment, so that an export of the journal finds an instant at
// which no log grows. A pause always ends by itself. To the rest of the host and to the cluster, it looks
// like a lane that the kernel has not scheduled. [any-thread]

#include <chrono>
#include <memory>

#include "host/engine/group/lane_group.hpp"

namespace shoal::control {

class TurnPause {
 public:
  // `lanes` must outlive this object.
  explicit TurnPause(engine::LaneGroup& lanes);

  // Begins a pause, or shortens the current one, so a duration of 0 ends it. A pause is never extended, so
  // that repeated requests cannot starve the lanes. Does not wait until the lanes have stopped.
  void set(std::chrono::milliseconds duration);

 private:
  struct Gate;

  engine::LaneGroup& lanes_;
  const std::shared_ptr<Gate> gate_;  // shared with the lanes' tasks
};

struct HostParts;
void add_backup(HostParts& host);

}  // namespace shoal::control
