#include "journal/store/store_thread.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::journal {

namespace {

// A nearly full disk accepts a few writes now and then. The retry delay therefore doubles up to this multiple
// of the first delay, and is reset only after writes have succeeded for longer than that.
constexpr std::int64_t pauses_max = 16;

}  // namespace

StoreThread::StoreThread(StateStore& store, StoreThreadOptions options)
    : StoreQueue(store, std::move(options.wake), options.sweeper),
      retry_ms_(options.retry_ms),
      thread_([this] { run(); }) {}

StoreThread::~StoreThread() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  command_queued_.notify_one();
  thread_.join();
}

void StoreThread::run() {
  using Clock = std::chrono::steady_clock;
  const std::chrono::milliseconds first_pause(retry_ms_);
  std::chrono::milliseconds pause = first_pause;
  Clock::time_point retry;  // when to retry a failed write
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      const auto has_news = [this] { return is_stopping_ || has_commands(); };
      if (is_stuck()) {
        command_queued_.wait_until(lock, retry, has_news);
      } else {
        command_queued_.wait(lock, has_news);
      }
      if (is_stopping_) return;
    }
    if (is_stuck() && Clock::now() < retry) {
      work_beside_write();
      continue;
    }
    work();
    if (!is_stuck()) continue;
    const Clock::time_point now = Clock::now();
    const bool was_just_tried = now < retry + pauses_max * first_pause;
    pause = was_just_tried ? std::min(2 * pause, pauses_max * first_pause) : first_pause;
    retry = now + pause;
  }
}

}  // namespace shoal::journal
