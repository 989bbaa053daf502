#pragma once
// ProgressWatch detects that pending work has stalled, such as records in flight to a topic or unread records
// of a partition.
//
// librdkafka retries silently and forever, so a topic without a leader shows only as a counter that stops
// changing. The class reads no clock; the caller passes the time.

#include <chrono>
#include <cstdint>
#include <optional>

namespace shoal::sources {

class ProgressWatch {
 public:
  using Clock = std::chrono::steady_clock;

  // Work is stuck once it has made no progress for `timeout`.
  explicit ProgressWatch(std::chrono::milliseconds timeout) : timeout_(timeout) {}

  // `waiting` is the amount of pending work, and `progress` is any number that changes when some of that work
  // completes.
  void update(std::uint64_t waiting, std::uint64_t progress, Clock::time_point now) {
    if (waiting == 0 || progress != progress_ || !since_) since_ = now;
    waiting_ = waiting;
    progress_ = progress;
    quiet_ = now - *since_;
  }

  // Returns the amount of pending work if the work is stuck, and otherwise 0.
  std::uint64_t stuck() const { return quiet_ >= timeout_ ? waiting_ : 0; }
  // For how long the pending work had made no progress, as of the last `update`.
  std::chrono::seconds quiet() const { return std::chrono::duration_cast<std::chrono::seconds>(quiet_); }

 private:
  std::chrono::milliseconds timeout_;
  std::uint64_t waiting_ = 0;
  std::uint64_t progress_ = 0;
  std::optional<Clock::time_point> since_;
  Clock::duration quiet_{0};
};

}  // namespace shoal::sources
