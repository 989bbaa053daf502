#pragma once
// This signal handler reports a crash: which entity's turn (handler call) was running, and which Kafka record
// caused that turn. The crash is also written to a file for the next start, and sent to the other members.
//
// The handler runs on the faulting thread, and then lets the signal take its default action, so core dumps
// still work. An existing handler, such as a sanitizer's, is left in place.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "host/lanes/telemetry/turn_watch.hpp"

namespace shoal::lanes {

inline constexpr std::chrono::milliseconds crash_notice_timeout{2'000};

struct CrashReporting {
  std::filesystem::path file;
  std::uint64_t process = 0;      // the host number
  std::string member;             // the host's name
  bool (*await_log)() = nullptr;  // flushes the host's log output
};

// Installs the handler for SIGSEGV, SIGABRT, SIGFPE, SIGBUS, SIGILL and SIGTRAP. If an entity's code was
// running, the handler appends an encoded Crash to the file, provided that the file could be opened. The file
// stays open for the life of the process. [control]
void report_crashes(const CrashReporting& reporting);

// Makes the handler also write the Crash to `socket`, and wait until the other end is shut down, for at most
// `crash_notice_timeout`. -1 turns this off. [control]
void send_crash_notice_to(int socket);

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
