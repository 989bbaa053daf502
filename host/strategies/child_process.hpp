#pragma once
// ChildProcess: a program that this process has started, with all that it forks. They end with the object,
// and with this process, however that ends. One thread at a time.
//
// The child has a session of its own, so Ctrl-C does not reach it. It inherits the environment, but no
// blocked or ignored signal, and no descriptor: stdin is empty, stdout and stderr lead to `output`, and
// `channel_in_child` leads to `channel`.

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
  // `arguments` begin with the name that `ps` shows. The error says why, without a subject.
  static Result<std::unique_ptr<ChildProcess>> start(const std::filesystem::path& program,
                                                     std::vector<std::string> arguments);
  // Kills them. It waits 2 s at most for the child's end.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // A stream socket and a pipe. Neither blocks.
  int channel() const { return channel_.number(); }
  int output() const { return output_.number(); }

  // "by SIGSEGV" or "with exit code 3"; none while the child runs.
  std::optional<std::string> ending() const;
  // Whether it has exited with code 0.
  bool has_succeeded() const;
  // Sends SIGTERM to the child and its forks.
  void terminate() const;
  // Resident or swapped out, without the files that it maps.
  std::uint64_t memory_bytes() const;

 private:
  ChildProcess() = default;

  pid_t id_ = 0;  // of the child and of its group; 0: it was not started
  Descriptor channel_;
  Descriptor output_;
  Descriptor lifeline_;  // a pipe's end; the kernel kills the group when it is closed
};

}  // namespace shoal::strategies
