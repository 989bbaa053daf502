#pragma once
// ProgressWatch: whether what waits goes on: records in flight to a topic, records of a partition.
//
// The client library tries again for ever, and says nothing meanwhile: a topic without a leader only shows as
// a number that stands still. Pure.

#include <chrono>
#include <cstdint>
#include <optional>

namespace shoal::sources {

class ProgressWatch {
 public:
  using Clock = std::chrono::steady_clock;

  // Nothing is stuck before it has stood still for `timeout`.
  explicit ProgressWatch(std::chrono::milliseconds timeout) : timeout_(timeout) {}

  // How much waits now, and a number that changes whenever any of it goes on.
  void look(std::uint64_t waiting, std::uint64_t progress, Clock::time_point now) {
    if (waiting == 0 || progress != progress_ || !since_) since_ = now;
    waiting_ = waiting;
    progress_ = progress;
    quiet_ = now - *since_;
  }

  // How much waits, where none of it has gone on for at least `timeout`; 0 where all is well.
  std::uint64_t stuck() const { return quiet_ >= timeout_ ? waiting_ : 0; }
  std::chrono::seconds quiet() const { return std::chrono::duration_cast<std::chrono::seconds>(quiet_); }

 private:
  std::chrono::milliseconds timeout_;
  std::uint64_t waiting_ = 0;
  std::uint64_t progress_ = 0;
  std::optional<Clock::time_point> since_;
  Clock::duration quiet_{0};
};

}  // namespace shoal::sources
