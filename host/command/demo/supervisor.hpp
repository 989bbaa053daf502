#pragma once
// Supervisor runs the demo's child processes, which are all instances of this program, and receives the
// demo's stop signals. The children are killed when this object is destroyed or this process exits. [main]

#include <signal.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/process/child_process.hpp"
#include "shoal/base/descriptor.hpp"

namespace shoal::command::demo {

class Supervisor {
 public:
  // Blocks SIGINT, SIGTERM, SIGHUP and SIGPIPE for the rest of the process's life.
  // Requires: no other thread has been started.
  Supervisor();

  // `name` identifies the child, and is used in messages.
  Result<void> start(const std::string& name, std::vector<std::string> arguments);
  // Sends SIGKILL, and forgets the child.
  void kill(const std::string& name) { children_.erase(name); }
  // Sends SIGTERM to these children at once, waits for them, and forgets them. Kills them after a grace
  // period or another stop signal. Fails unless all of them exit with code 0.
  Result<void> stop(const std::vector<std::string>& names);

  // Waits until the time has passed, a stop signal arrives, or a child writes or exits.
  void pause(std::chrono::milliseconds time);
  // The first stop signal that `pause` has seen, or 0.
  int stop_signal() const { return signals_.empty() ? 0 : signals_.front(); }

  // Says how a child has ended, as in "with exit code 3". Returns nullopt while it runs.
  std::optional<std::string> ending(const std::string& name) const;
  // Returns the error "NAME WHAT", followed by the last lines of the child's output.
  Error failure(const std::string& name, const std::string& what);

 private:
  struct Child {
    void read_output();

    std::unique_ptr<process::ChildProcess> process;
    std::string output{};  // only the end is retained, so that an endless demo uses bounded memory
    bool is_writing = true;
  };

  Descriptor signal_descriptor_;
  std::vector<int> signals_;  // the first two
  std::map<std::string, Child> children_;
};

}  // namespace shoal::command::demo
