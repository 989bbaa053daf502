#pragma once
// StopSignals lets a command poll or wait for SIGINT and SIGTERM instead of being interrupted, and limits how
// long the command may run after such a signal.

#include <signal.h>

#include <chrono>
#include <functional>
#include <string>
#include <thread>

namespace shoal::process {

// The message and exit code of a command that does not stop in time.
struct LastWords {
  std::string text{};  // printed to stderr; includes the newline
  int exit_code = 1;
};

// While this object lives, both signals are blocked in the creating thread and in the threads that this
// thread starts. After the first signal the command has 1.5 s to finish. After that time, or on a second
// signal, the process prints its LastWords and exits. The destructor discards pending signals, so that the
// process can exit normally. [main]
// Requires: no other thread leaves the two signals unblocked.
class StopSignals {
 public:
  // `last_words` runs on a separate thread, so whatever it uses must outlive this object.
  explicit StopSignals(std::function<LastWords()> last_words = [] { return LastWords{}; });
  ~StopSignals();
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;

  // Returns a file descriptor for poll(2), which is readable while a signal has not been consumed.
  int descriptor() const { return come_; }
  // Consumes a pending signal, or returns false. Never blocks.
  bool take() const;
  // Blocks until a signal arrives, and consumes it.
  void wait() const;

 private:
  void watch() const;
  [[noreturn]] void end_process() const;

  std::function<LastWords()> last_words_;
  sigset_t mask_before_{};
  int signals_ = -1;
  int come_ = -1;
  int over_ = -1;       // becomes readable in the destructor
  std::thread thread_;  // declared last, because the thread uses the other fields
};

}  // namespace shoal::process
