#pragma once
// PeriodicCheck runs a blocking check on a thread of its own, and reports its warnings. In a cluster, only
// the coordinator runs it, unless `request` is called.

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <utility>

#include "host/base/worker.hpp"
#include "host/services/host_parts.hpp"
#include "host/sharding/sharding_thread.hpp"

namespace shoal::control {

class PeriodicCheck {
 public:
  using Clock = std::chrono::steady_clock;
  // After a failure, the former warnings stay. The error is not shown, because other issues report it.
  using Check = std::function<Result<HostHealth::Issues>(const std::atomic<bool>& is_stopping)>;

  // `what` names the check if it delays the shutdown. The host's features must own the object. [control]
  PeriodicCheck(HostParts& host, const char* what, Check check) : host_(host), check_(std::move(check)) {
    host.features.on_poll([this](Clock::time_point now) { poll(now); });
    host.features.on_stop(what, [this] {
      is_stopping_ = true;
      worker_.drain();
    });
    host.health.add_warnings([this](HostHealth::Issues& issues) {
      const std::lock_guard lock(mutex_);
      issues.insert(issues.end(), issues_.begin(), issues_.end());
    });
  }

  // Lets this host run the check soon. [any-thread]
  void request() {
    const std::lock_guard lock(mutex_);
    is_requested_ = true;
    due_ = std::min(due_, Clock::now() + interval_min);
  }

 private:
  static constexpr std::chrono::minutes interval{10};
  // Applies to the first run, after a failure, and while there is a warning to withdraw.
  static constexpr std::chrono::seconds interval_min{10};

  void poll(Clock::time_point now) {
    const std::lock_guard lock(mutex_);
    if (now < due_ || worker_.job_count() > 0 || is_stopping_) return;
    due_ = now + interval_min;
    const auto view = host_.sharding == nullptr ? nullptr : host_.sharding->view();
    const bool leads = view == nullptr || view->coordinator == view->self;
    if (!std::exchange(is_requested_, false) && !leads) return issues_.clear();
    if (host_.loading.types().opens_types()) worker_.run([this] { run(); });
  }

  void run() {
    Result<HostHealth::Issues> found = check_(is_stopping_);
    if (!found) return;
    const std::lock_guard lock(mutex_);
    issues_ = std::move(found).value();
    if (issues_.empty() && !is_requested_) due_ = Clock::now() + interval;
  }

  const HostParts& host_;
  const Check check_;
  std::atomic<bool> is_stopping_{false};
  std::mutex mutex_;  // guards the next three members
  Clock::time_point due_ = Clock::now() + interval_min;
  bool is_requested_ = false;
  HostHealth::Issues issues_;
  base::Worker worker_;
};

}  // namespace shoal::control
