#pragma once
// ProgressWait lets a command's thread block on an asynchronous log, and gives up if that makes no progress.

#include <cstdint>
#include <functional>
#include <memory>

#include "host/base/alarm.hpp"
#include "host/process/clock.hpp"

namespace shoal::backup {

class ProgressWait {
 public:
  static constexpr std::int64_t timeout_ms = 60'000;

  // The log's wake function, which may outlive this object. [any-thread]
  std::function<void()> waker() const {
    return [alarm = alarm_] { alarm->ring(); };
  }

  // Blocks until the log wakes it, or for a second. Returns false, once, if `progress` has had the same value
  // for `timeout_ms`.
  bool wait(std::uint64_t progress) {
    const std::int64_t now_ms = process::steady_ms();
    const bool is_stuck = progress == progress_ && now_ms - since_ms_ > timeout_ms;
    if (progress != progress_ || is_stuck) since_ms_ = now_ms;
    progress_ = progress;
    if (!is_stuck) alarm_->wait(1'000);
    return !is_stuck;
  }

 private:
  std::shared_ptr<base::Alarm> alarm_ = std::make_shared<base::Alarm>();
  std::uint64_t progress_ = UINT64_MAX;
  std::int64_t since_ms_ = 0;
};

}  // namespace shoal::backup
