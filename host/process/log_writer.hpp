#pragma once
// LogWriter: writes lines to a file descriptor from a thread of its own, so that nobody who logs waits for
// what is behind it: a pipe that is not read, a stopped terminal, a disk that does not answer.
//
// Lines wait in memory, `bytes_max` of them. What comes when they are full is lost, and so is what the
// descriptor refuses (no room on the disk, a closed pipe). Lost lines are counted, and a line in their place
// says how many there were, as soon as one can be written.

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace shoal::process {

class LogWriter {
 public:
  struct Options {
    int fd = STDERR_FILENO;  // shared with other processes: its flags stay as they are
    std::size_t bytes_max = 4 * 1024 * 1024;
    // The line that says how many lines are missing before it. [its own thread]
    std::function<std::string(std::uint64_t lines)> lost_line;
  };

  explicit LogWriter(Options options);
  // Requires: somebody reads what is left, or the descriptor refuses it.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  // Requires: the line ends with a line break. [any-thread]
  void put(std::string_view line);

  // Waits until all that was put before is written or lost; false where that takes longer. Async-signal-safe,
  // so that a process that crashes can call it. [any-thread]
  bool flush(std::chrono::milliseconds timeout) const;

  // Lines lost so far. [any-thread]
  std::uint64_t lost() const { return lost_.load(std::memory_order_relaxed); }

 private:
  void run();
  std::uint64_t write_lines(std::string_view text);
  void report_lost();

  const Options options_;
  std::mutex mutex_;  // of what is waiting
  std::condition_variable has_lines_;
  std::string waiting_;
  std::uint64_t lost_behind_ = 0;  // lines lost since the thread took the last ones
  bool is_ending_ = false;

  std::atomic<std::uint64_t> put_{0};   // lines
  std::atomic<std::uint64_t> done_{0};  // of these, written or lost
  std::atomic<std::uint64_t> lost_{0};

  // The thread's.
  std::uint64_t unreported_ = 0;  // lost lines of which no line tells yet
  bool is_in_line_ = false;       // the last line was written in part
  std::thread thread_;
};

}  // namespace shoal::process
