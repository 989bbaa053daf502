#pragma once
// LogWriter writes lines to a file descriptor on its own thread, so that logging never blocks on a full pipe,
// a stopped terminal or a hung disk.
//
// Up to `bytes_max` of lines are buffered. Lines are dropped when the buffer is full or the write fails (a
// full disk, a closed pipe). Dropped lines are counted, and a line with that count is written in their place
// as soon as possible.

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
    int fd = STDERR_FILENO;  // shared with other processes, so its flags are not changed
    std::size_t bytes_max = 4 * 1024 * 1024;
    // Formats the line that reports dropped lines. [the writer's thread]
    std::function<std::string(std::uint64_t lines)> lost_line;
  };

  explicit LogWriter(Options options);
  // Requires: writing the remaining lines either succeeds or fails, but does not block forever.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  // Requires: the line ends with a newline. [any-thread]
  void put(std::string_view line);

  // Waits until all earlier lines are written or dropped, and returns false on timeout. The function is
  // async-signal-safe, so a crashing process can call it. [any-thread]
  bool flush(std::chrono::milliseconds timeout) const;

  // The number of dropped lines. [any-thread]
  std::uint64_t lost() const { return lost_.load(std::memory_order_relaxed); }

 private:
  void run();
  std::uint64_t write_lines(std::string_view text);
  void report_lost();

  const Options options_;
  std::mutex mutex_;  // guards the buffer
  std::condition_variable has_lines_;
  std::string waiting_;
  std::uint64_t lost_behind_ = 0;  // lines dropped since the thread last took the buffer
  bool is_ending_ = false;

  std::atomic<std::uint64_t> put_{0};   // the number of lines that were put
  std::atomic<std::uint64_t> done_{0};  // how many of those lines were written or dropped
  std::atomic<std::uint64_t> lost_{0};

  // Only the writer's thread uses the next two members.
  std::uint64_t unreported_ = 0;  // dropped lines that are not reported yet
  bool is_in_line_ = false;       // the last line was partially written
  std::thread thread_;
};

}  // namespace shoal::process
