#pragma once
// ChildProcess owns a child process and all of its descendants. These processes are killed when the object is
// destroyed, or when the parent process ends for any reason. The class is not thread-safe.
//
// The child has its own session, so Ctrl-C does not reach it. The child inherits no signal mask, ignored
// signals or descriptors. Its stdin is empty, its stdout and stderr go to `output`, and its descriptor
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

namespace shoal::process {

inline constexpr int channel_in_child = 3;

class ChildProcess {
 public:
  enum class Environment {
    inherited,
    empty,  // except for LD_LIBRARY_PATH, without which the program may not find its libraries
  };

  // The first element of `arguments` is the name that `ps` shows. The error contains only the cause.
  static Result<std::unique_ptr<ChildProcess>> start(const std::filesystem::path& program,
                                                     std::vector<std::string> arguments,
                                                     Environment environment = Environment::inherited);
  // Kills the process group, and waits up to 2 s for it to exit.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // `channel` is a stream socket and `output` is a pipe. Both are non-blocking.
  int channel() const { return channel_.number(); }
  int output() const { return output_.number(); }

  // Says how the child ended, such as "by SIGSEGV" or "with exit code 3". Returns nullopt while the child
  // runs.
  std::optional<std::string> ending() const;
  // Whether the child has exited with code 0.
  bool has_succeeded() const;
  // Sends SIGTERM to the process group.
  void terminate() const;
  // The child's resident and swapped memory, excluding mapped files.
  std::uint64_t memory_bytes() const;

 private:
  ChildProcess() = default;

  pid_t id_ = 0;  // the id of the child and of its process group; 0 if not started
  Descriptor channel_;
  Descriptor output_;
  Descriptor lifeline_;  // one end of a pipe; the kernel kills the group when this end is closed
};

}  // namespace shoal::process
