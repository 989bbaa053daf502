#include "host/process/log_writer.hpp"

#include <limits.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <utility>

namespace shoal::process {

namespace {

constexpr std::size_t retained_bytes_max = 64 * 1024;  // buffer capacity kept after a burst

// Returns the size of as many whole lines as a pipe writes atomically, so that the output of another process
// cannot appear in the middle of a line.
std::size_t next_piece(std::string_view text) {
  if (text.size() <= PIPE_BUF) return text.size();
  const std::size_t last = text.rfind('\n', PIPE_BUF - 1);
  return (last != std::string_view::npos ? last : text.find('\n')) + 1;
}

}  // namespace

LogWriter::LogWriter(Options options) : options_(std::move(options)) {
  // The log thread blocks all signals, because it starts before the host blocks the signals that it handles.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { run(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  pthread_setname_np(thread_.native_handle(), "log");
}

LogWriter::~LogWriter() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  has_lines_.notify_one();
  thread_.join();
}

void LogWriter::put(std::string_view line) {
  {
    const std::lock_guard lock(mutex_);
    // Once a line is dropped, the following lines are dropped too, so that the missing lines form one gap.
    if (lost_behind_ > 0 || line.size() > options_.bytes_max - waiting_.size()) {
      ++lost_behind_;
      lost_.fetch_add(1, std::memory_order_relaxed);
    } else {
      waiting_.append(line);
    }
    put_.fetch_add(1);
  }
  has_lines_.notify_one();
}

bool LogWriter::flush(std::chrono::milliseconds timeout) const {
  const auto until = std::chrono::steady_clock::now() + timeout;
  const std::uint64_t through = put_.load();
  while (done_.load() < through) {
    if (std::chrono::steady_clock::now() >= until) return false;
    // This polls instead of waiting on a condition variable, because a signal handler must not take a lock.
    ::poll(nullptr, 0, 1);
  }
  return true;
}

void LogWriter::run() {
  std::string text;
  for (;;) {
    std::uint64_t lost = 0;
    std::uint64_t through = 0;
    {
      std::unique_lock lock(mutex_);
      has_lines_.wait(lock, [this] { return put_ != done_ || is_ending_; });
      if (put_ == done_) return;
      text.clear();
      text.swap(waiting_);
      lost = std::exchange(lost_behind_, 0);
      through = put_;
    }
    report_lost();
    const std::uint64_t refused = write_lines(text);
    lost_.fetch_add(refused, std::memory_order_relaxed);
    unreported_ += refused + lost;
    report_lost();
    if (text.capacity() > retained_bytes_max) text = {};
    done_ = through;
  }
}

void LogWriter::report_lost() {
  if (unreported_ == 0) return;
  const std::string line = (is_in_line_ ? "\n" : "") + options_.lost_line(unreported_);
  if (write_lines(line) == 0) unreported_ = 0;
}

// Returns the number of lines that could not be written completely.
std::uint64_t LogWriter::write_lines(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(options_.fd, text.data(), next_piece(text));
    if (written > 0) {
      is_in_line_ = text[static_cast<std::size_t>(written) - 1] != '\n';
      text.remove_prefix(static_cast<std::size_t>(written));
    } else if (written < 0 && errno == EAGAIN) {
      // Another process that shares the descriptor has made it non-blocking.
      pollfd capacity{options_.fd, POLLOUT, 0};
      ::poll(&capacity, 1, -1);
    } else if (written == 0 || errno != EINTR) {
      return static_cast<std::uint64_t>(std::count(text.begin(), text.end(), '\n'));
    }
  }
  return 0;
}

}  // namespace shoal::process
