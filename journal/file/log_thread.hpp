#pragma once
// LogThread runs a FileLaneLog on a dedicated thread. Each lane has its own LogThread.

#include <condition_variable>
#include <memory>
#include <thread>

#include "journal/file/file_lane_log.hpp"

namespace shoal::journal {

using LogThreadOptions = FileLaneLogOptions;

class LogThread final : public FileLaneLog {
 public:
  // Opens the log and starts the thread. `storage` must outlive the result, and must be thread-safe.
  // [control]
  static Result<std::unique_ptr<LogThread>> start(Storage& storage, LogThreadOptions options);
  // Log records that are still uncommitted get no outcome. [lane or control]
  ~LogThread() override;

 private:
  LogThread(Storage& storage, LogThreadOptions options, std::unique_ptr<FileLog> log);

  void on_command() override { command_queued_.notify_one(); }
  // [log]
  void run();
  bool wait_for_commands();

  std::condition_variable command_queued_;
  std::thread thread_;
};

}  // namespace shoal::journal
