#pragma once
// DevProcesses manages the child processes of `shoal dev module`, which are a host and at most one build
// tool. The command blocks only in this class. The host's log is copied to stderr. The children are
// terminated when this object is destroyed or this process exits. [main]

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/command/source_watcher.hpp"
#include "host/process/child_process.hpp"
#include "host/process/stop_signals.hpp"

namespace shoal::command {

class DevProcesses {
 public:
  // Unless `shows_host_log`, the host's "info" lines are dropped.
  DevProcesses(SourceWatcher watcher, bool shows_host_log)
      : watcher_(std::move(watcher)), shows_host_log_(shows_host_log) {}
  ~DevProcesses();
  DevProcesses(const DevProcesses&) = delete;
  DevProcesses& operator=(const DevProcesses&) = delete;

  // Waits until the time has passed, a child writes or exits, or a file is saved. Returns false after a stop
  // signal.
  bool pause(std::chrono::milliseconds time);
  bool is_stopping() const { return is_stopping_; }
  // Whether a source file was saved since the last `clear_saves`. Initially true.
  bool has_saves() const { return has_saves_; }
  void clear_saves() { has_saves_ = false; }
  SourceWatcher& watcher() { return watcher_; }

  // Runs env(1) with these arguments. Returns false on failure. Prints the first MiB of the tool's output to
  // stderr if it fails, or if a compiler has warned.
  bool run_tool(std::vector<std::string> arguments);

  // Starts this program with `arguments`, and with these additional NAME=VALUE pairs in its environment.
  Result<void> start_host(std::vector<std::string> arguments, const std::vector<std::string>& variables);
  bool has_host() const { return host_ != nullptr; }
  // Returns a description of how the host exited, only once per exit. Returns nullopt while the host is
  // running.
  std::optional<std::string> take_host_ending();
  // Asks the host to stop, and kills the host if it is still running after one second.
  void stop_host();

 private:
  // A child process, and whether its output is still open.
  struct Child {
    std::unique_ptr<process::ChildProcess> process;
    bool is_writing = true;
  };

  static std::string read_output(Child& child);
  void show_host_output();
  void await_end(const Child& child);

  process::StopSignals signals_;
  SourceWatcher watcher_;
  const bool shows_host_log_;
  std::unique_ptr<Child> host_;
  std::unique_ptr<Child> tool_;
  std::string tool_output_;
  bool has_saves_ = true;
  bool is_stopping_ = false;
};

}  // namespace shoal::command
