#include "host/control/loading/module_thread.hpp"

#include <pthread.h>

#include <utility>

namespace shoal::control {

ModuleThread::ModuleThread(std::function<void()> wake) : wake_(std::move(wake)), thread_([this] { run(); }) {
  pthread_setname_np(thread_.native_handle(), "modules");
}

ModuleThread::~ModuleThread() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void ModuleThread::put(std::string path, Job job) {
  ++job_count_;
  {
    const std::lock_guard lock(mutex_);
    waiting_.push_back({std::move(path), std::move(job)});
  }
  changed_.notify_all();
}

void ModuleThread::poll() {
  std::unique_lock lock(mutex_);
  if (!completion_) return;
  Completion completion = std::exchange(*completion_, {});
  lock.unlock();
  --job_count_;
  if (completion) std::exchange(completion, {})();
  lock.lock();
  completion_.reset();
  changed_.notify_all();
}

std::optional<ModuleThread::Current> ModuleThread::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

void ModuleThread::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return is_ending_ || (!waiting_.empty() && !completion_); });
    if (is_ending_) return;
    Queued queued = std::move(waiting_.front());
    waiting_.pop_front();
    if (!queued.path.empty()) current_ = {queued.path, Clock::now()};
    lock.unlock();
    Completion completion = std::exchange(queued.job, {})();
    lock.lock();
    current_.reset();
    completion_ = std::move(completion);
    if (is_ending_) return;
    wake_();
  }
}

}  // namespace shoal::control
