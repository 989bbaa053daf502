#pragma once
// This signal handler reports a crash: which entity's turn (handler call) was running, and which Kafka record
// caused that turn. The crash is also written to a file for the next start, and sent to the other members.
//
// The handler runs on the faulting thread, and then lets the signal take its default action, so core dumps
// still work. An existing handler, such as a sanitizer's, is left in place.
//
// A module that calls `exit` or hangs a lane is reported in the same way, and ends the process with SIGABRT.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "host/engine/counters/turn_watch.hpp"

namespace shoal::modules {
class Generation;
}

namespace shoal::engine {

inline constexpr std::chrono::milliseconds crash_notice_timeout{2'000};

struct CrashReporting {
  std::filesystem::path file;
  std::uint64_t process = 0;      // the host number
  std::string member;             // the host's name
  bool (*await_log)() = nullptr;  // flushes the host's log output
};

// Installs the handler for SIGSEGV, SIGABRT, SIGFPE, SIGBUS, SIGILL and SIGTRAP. If a module's code was
// running, the handler appends an encoded Crash to the file, provided that the file could be opened. The file
// stays open for the life of the process. [control]
void report_crashes(const CrashReporting& reporting);

// Makes the handler also write the Crash to `socket`, and wait until the other end is shut down, for at most
// `crash_notice_timeout`. -1 turns this off. [control]
void send_crash_notice_to(int socket);

// Makes the handler also append "UNIX_MS LABEL" to `file`, for the module whose turn was running and for the
// innermost module on the thread's stack. This covers every call into a module, and also the threads that a
// module starts. [control]
void report_crashed_modules(const std::filesystem::path& file);

// Lets a report tell the generation from others with the same file. Without this call, its label is only the
// file's hash. [control]
void report_crashes_of(const modules::Generation& generation);

// If a module's code is calling `function` to end a host, reports a crash and aborts. Otherwise it returns.
// [any-thread]
void crash_on_exit(std::string_view function);

struct Hang {
  std::uint64_t progress = 0;  // the value at which TurnWatch::progress has stopped
  std::int64_t since_unix_ms = 0;
};
// Interrupts the watched thread. If it is still stuck, and in a turn or in a module's code, it reports a
// crash and aborts. Otherwise it continues. Requires: `report_crashes` was called. [control]
void crash_on_hang(const TurnWatch& watch, const Hang& hang);

// While this object exists, a crash report names the calling thread's turn, even after a stack overflow. It
// is created on a lane or on a pool thread of a blocking type.
class CrashWitness {
 public:
  // `watch` must outlive this object.
  explicit CrashWitness(TurnWatch& watch);
  ~CrashWitness();
  CrashWitness(const CrashWitness&) = delete;
  CrashWitness& operator=(const CrashWitness&) = delete;

 private:
  std::unique_ptr<std::byte[]> stack_;  // the signal stack; null if the thread already had one
};

}  // namespace shoal::engine
