#pragma once
// DevProcesses: the children of `shoal dev module`, which are a host and one build tool at a time, and the
// one place where that command waits. The host's log is passed on to stderr. The children end with this
// object, and with this process. [main]

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/command/source_watcher.hpp"
#include "host/process/stop_signals.hpp"
#include "host/strategies/child_process.hpp"

namespace shoal::command {

class DevProcesses {
 public:
  explicit DevProcesses(SourceWatcher watcher) : watcher_(std::move(watcher)) {}
  ~DevProcesses();
  DevProcesses(const DevProcesses&) = delete;
  DevProcesses& operator=(const DevProcesses&) = delete;

  // Waits at most so long, until a child writes or ends, or a file is saved. False once a stop signal has
  // come.
  bool pause(std::chrono::milliseconds time);
  bool is_stopping() const { return is_stopping_; }
  // Whether a source was saved since the last `clear_saves`. True at first.
  bool has_saves() const { return has_saves_; }
  void clear_saves() { has_saves_ = false; }

  // Runs env(1) with these arguments. False where it fails: the first MiB of its output is then on stderr.
  bool run_tool(std::vector<std::string> arguments);

  // `arguments`: of this program.
  Result<void> start_host(std::vector<std::string> arguments);
  bool has_host() const { return host_ != nullptr; }
  // How the host has ended, once; none while it runs.
  std::optional<std::string> take_host_ending();
  // In order, but by force after a second.
  void stop_host();

 private:
  // A child and whether its output is still open.
  struct Child {
    std::unique_ptr<strategies::ChildProcess> process;
    bool is_writing = true;
  };

  static std::string read_output(Child& child);
  void await_end(const Child& child);

  process::StopSignals signals_;
  SourceWatcher watcher_;
  std::unique_ptr<Child> host_;
  std::unique_ptr<Child> tool_;
  std::string tool_output_;
  bool has_saves_ = true;
  bool is_stopping_ = false;
};

}  // namespace shoal::command
