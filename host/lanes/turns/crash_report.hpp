#pragma once
// This signal handler reports a crash: which entity's turn (handler call) was running, and which Kafka record
// caused that turn. The record's position is also written to a file that the host reads at its next start.
//
// The handler runs on the faulting thread, and then lets the signal take its default action, so core dumps
// still work. An existing handler, such as a sanitizer's, is left in place.

#include <cstddef>
#include <filesystem>
#include <memory>

#include "host/lanes/telemetry/turn_watch.hpp"

namespace shoal::lanes {

// Installs the handler for SIGSEGV, SIGABRT, SIGFPE, SIGBUS and SIGILL. If a Kafka record caused the turn,
// the handler appends "TIME_S OFFSET PARTITION TOPIC" to `file`, provided that the file could be opened. The
// file stays open for the life of the process. The handler first calls `await_log` to flush the host's log
// output. [control]
void report_crashes(const std::filesystem::path& file, bool (*await_log)());

// Makes the handler also append "UNIX_MS SHA256" to `file`, for the module whose turn was running and for the
// innermost module on the thread's stack. This covers every call into a module, and also the threads that a
// module starts. [control]
void report_crashed_modules(const std::filesystem::path& file);

// While this object exists, a crash report names the calling thread's turn, even after a stack overflow. It
// is created on a lane (worker thread) or on a pool thread of a blocking type.
class CrashWitness {
 public:
  // `watch` must outlive this object.
  explicit CrashWitness(const TurnWatch& watch);
  ~CrashWitness();
  CrashWitness(const CrashWitness&) = delete;
  CrashWitness& operator=(const CrashWitness&) = delete;

 private:
  std::unique_ptr<std::byte[]> stack_;  // the signal stack; null if the thread already had one
};

}  // namespace shoal::lanes
