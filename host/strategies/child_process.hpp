#pragma once
// ChildProcess: a child process and all its descendants. They are killed when this object is destroyed, or
// when this process ends for any reason. Not thread-safe.
//
// The child has its own session, so Ctrl-C does not reach it. It inherits the environment, but no signal
// mask, ignored signals or descriptors: stdin is empty, stdout and stderr go to `output`, and
// `channel_in_child` is connected to `channel`.

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/result.hpp"

namespace shoal::strategies {

inline constexpr int channel_in_child = 3;

class ChildProcess {
 public:
  // The first argument is the name that `ps` shows. The error contains only the cause.
  static Result<std::unique_ptr<ChildProcess>> start(const std::filesystem::path& program,
                                                     std::vector<std::string> arguments);
  // Kills the process group, and waits up to 2 s for it to exit.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // A stream socket and a pipe, both non-blocking.
  int channel() const { return channel_.number(); }
  int output() const { return output_.number(); }

  // How the child ended: "by SIGSEGV" or "with exit code 3"; nullopt while it runs.
  std::optional<std::string> ending() const;
  // Whether it has exited with code 0.
  bool has_succeeded() const;
  // Sends SIGTERM to the process group.
  void terminate() const;
  // Its resident and swapped memory, excluding mapped files.
  std::uint64_t memory_bytes() const;

 private:
  ChildProcess() = default;

  pid_t id_ = 0;  // of the child and of its group; 0: it was not started
  Descriptor channel_;
  Descriptor output_;
  Descriptor lifeline_;  // a pipe's end; the kernel kills the group when it is closed
};

}  // namespace shoal::strategies
