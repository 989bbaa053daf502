#include "journal/file/log_thread.hpp"

#include <chrono>
#include <mutex>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::journal {

namespace {

// A lane that was waiting for the last commit normally submits its next commit within this time.
constexpr std::chrono::milliseconds idle_after{10};

}  // namespace

Result<std::unique_ptr<LogThread>> LogThread::start(Storage& storage, LogThreadOptions options) {
  SHOAL_TRY(log, FileLog::open(storage, options.log));
  return std::unique_ptr<LogThread>(new LogThread(storage, std::move(options), std::move(log)));
}

LogThread::LogThread(Storage& storage, LogThreadOptions options, std::unique_ptr<FileLog> log)
    : FileLaneLog(storage, std::move(options), std::move(log)) {
  thread_ = std::thread([this] { run(); });
}

LogThread::~LogThread() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  command_queued_.notify_one();
  thread_.join();
}

void LogThread::run() {
  while (wait_for_commands()) {
    while (work()) {
      const std::lock_guard lock(mutex_);
      if (is_stopping_) break;
    }
  }
  idle();
}

// Returns false if the thread must exit.
bool LogThread::wait_for_commands() {
  std::unique_lock lock(mutex_);
  const auto is_wanted = [this] { return is_stopping_ || has_commands(); };
  if (waits_for_capacity()) {
    command_queued_.wait_for(lock, std::chrono::milliseconds(options_.disk_full_retry_ms), is_wanted);
    return !is_stopping_;
  }
  if (wants_mark() && !command_queued_.wait_for(lock, idle_after, is_wanted)) {
    lock.unlock();
    idle();
    lock.lock();
  }
  command_queued_.wait(lock, is_wanted);
  return !is_stopping_;
}

}  // namespace shoal::journal
