#pragma once
// LogWait lets one thread block on an asynchronous log, until the log stops making progress or another thread
// cancels the wait. All its errors are `unavailable`.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

#include "host/base/alarm.hpp"
#include "host/process/clock.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

inline constexpr std::int64_t backup_log_timeout_ms = 60'000;

class LogWait {
 public:
  explicit LogWait(std::int64_t timeout_ms = 30'000) : timeout_ms_(timeout_ms) {}

  // The log's wake function, which may outlive this object. [any-thread]
  std::function<void()> waker() const {
    return [alarm = alarm_] { alarm->ring(); };
  }
  // Makes this and all later waits fail. [any-thread]
  void cancel() {
    is_cancelled_ = true;
    alarm_->ring();
  }
  Result<void> check() const {
    if (is_cancelled_) return error(ErrorCode::unavailable, "the host is stopping");
    return success();
  }

  // Calls `poll` whenever the log wakes this thread, until it returns true. Fails if `progress` has had the
  // same value for the timeout.
  Result<void> until(const std::function<bool()>& poll, const std::function<std::uint64_t()>& progress) {
    std::uint64_t last = progress();
    for (std::int64_t since_ms = process::steady_ms();; alarm_->wait(1'000)) {
      SHOAL_TRYV(check());
      if (poll()) return success();
      if (progress() != last) since_ms = process::steady_ms();
      last = progress();
      if (process::steady_ms() - since_ms > timeout_ms_)
        return error(ErrorCode::unavailable, "the journal does not respond: check its disk or brokers");
    }
  }
  // For a caller that has the loop. Blocks until the log wakes this thread, or for a second. Returns false,
  // once, if `progress` has had the same value for the timeout.
  bool wait(std::uint64_t progress) {
    const std::int64_t now_ms = process::steady_ms();
    const bool is_stuck = progress == progress_ && now_ms - since_ms_ > timeout_ms_;
    if (progress != progress_ || is_stuck) since_ms_ = now_ms;
    progress_ = progress;
    if (!is_stuck) alarm_->wait(1'000);
    return !is_stuck;
  }
  Result<void> pause(std::int64_t duration_ms) {
    const std::int64_t end_ms = process::steady_ms() + duration_ms;
    while (!is_cancelled_ && process::steady_ms() < end_ms) alarm_->wait(end_ms - process::steady_ms());
    return check();
  }

 private:
  const std::int64_t timeout_ms_;
  const std::shared_ptr<base::Alarm> alarm_ = std::make_shared<base::Alarm>();
  std::atomic<bool> is_cancelled_{false};
  std::uint64_t progress_ = UINT64_MAX;  // as `wait` last saw it
  std::int64_t since_ms_ = 0;
};

}  // namespace shoal::control
