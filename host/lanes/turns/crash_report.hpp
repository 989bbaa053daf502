#pragma once
// What a process says when a signal ends it: in whose turn, and which record caused that. The next start
// reads from a file which records those were.
//
// A signal handler does it, in the thread that the fault is in; then the signal has its default action, so
// that core dumps stay. Who has a handler for a signal already, such as a sanitizer, keeps it.

#include <cstddef>
#include <filesystem>
#include <memory>

#include "host/lanes/telemetry/turn_watch.hpp"

namespace shoal::lanes {

// Tells of SIGSEGV, SIGABRT, SIGFPE, SIGBUS and SIGILL from now on. A record that caused the turn is a line
// at the end of `file`, which stays open as long as the process lives: "TIME_S OFFSET PARTITION TOPIC".
// Without the file, none is written. The signal handler calls `await_log` first, which lets the log's last
// lines out. [control]
void report_crashes(const std::filesystem::path& file, bool (*await_log)());

// From now on such a signal also adds "UNIX_MS SHA256" to `file`: for the module file whose turn it was, and
// for the innermost one on the thread's stack. That covers every call of a module, and its own threads.
// [control]
void report_crashed_modules(const std::filesystem::path& file);

// While it lives, this thread's turns are known by name, and a stack that overflows is told, too. [lane], or
// a thread of a pool.
class CrashWitness {
 public:
  // `watch` outlives this.
  explicit CrashWitness(const TurnWatch& watch);
  ~CrashWitness();
  CrashWitness(const CrashWitness&) = delete;
  CrashWitness& operator=(const CrashWitness&) = delete;

 private:
  std::unique_ptr<std::byte[]> stack_;  // of the handler; null: the thread has one
};

}  // namespace shoal::lanes
