#pragma once
// ChildProcess owns a child process and all of its descendants. These processes are killed when the object is
// destroyed, or when the parent process ends for any reason. The class is not thread-safe.
//
// The child has its own session, so Ctrl-C does not reach it. The child inherits no signal mask, ignored
// signals or descriptors. Its stdin is empty, its stdout and stderr go to `output`, and its descriptor
// `channel_in_child` is a socket, the channel, over which it talks to its parent.

#include <signal.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/result.hpp"

namespace shoal::process {

inline constexpr int channel_in_child = 3;

// The outcome of one call of `ChildProcess::exchange`.
struct ChildStep {
  std::size_t received_bytes = 0;
  // As `ChildProcess::ending`. If it is set, everything that the child wrote has been read.
  std::optional<std::string> ending{};
  // Whether the timeout has expired. Everything that the child wrote in time has been read.
  bool is_late = false;
};

class ChildProcess {
 public:
  enum class Environment {
    inherited,
    empty,  // except for LD_LIBRARY_PATH, without which the program may not find its libraries
  };

  // The first element of `arguments` is the name that `ps` shows. `variables` are added to the environment,
  // and have the form NAME=VALUE. The error contains only the cause.
  static Result<std::unique_ptr<ChildProcess>> start(const std::filesystem::path& program,
                                                     std::vector<std::string> arguments,
                                                     Environment environment = Environment::inherited,
                                                     const std::vector<std::string>& variables = {});
  // Kills the process group, and waits up to 2 s for it to exit.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Starts the timeout that `exchange` reports, or starts it again. The time for which this process is
  // stopped or frozen does not count, unless the pause is shorter than 100 ms.
  void set_timeout(std::chrono::milliseconds timeout);
  // Sends what the channel accepts of `unsent`, and waits at most `wait` for the child. Then appends what has
  // arrived on the channel to `received`, and the child's stdout and stderr to `output`. Call it in a loop.
  // `unsent` loses the bytes that were sent, or all of them if the child has closed the channel. A call
  // appends at most what the kernel has buffered, so the caller must bound both strings between calls.
  ChildStep exchange(std::string_view& unsent, std::string& received, std::string& output,
                     std::chrono::milliseconds wait);
  // The child reads the end of the stream after the bytes that have been sent.
  void finish_sending() const;
  // A non-blocking pipe, for a caller that polls several children instead of calling `exchange`.
  int output() const { return output_.number(); }

  // Says how the child ended, such as "by SIGSEGV" or "with exit code 3". Returns nullopt while the child
  // runs.
  std::optional<std::string> ending() const;
  // Returns nullopt while the child runs, and if a signal has ended it.
  std::optional<int> exit_code() const;
  bool has_succeeded() const { return exit_code() == 0; }
  // Sends SIGTERM to the process group.
  void terminate() const;
  // Sends a signal to the child alone.
  void send_signal(int number) const { ::kill(id_, number); }
  // The child's resident and swapped memory, excluding mapped files.
  std::uint64_t memory_bytes() const;

 private:
  ChildProcess() = default;

  pid_t id_ = 0;  // the id of the child and of its process group; 0 if not started
  Descriptor channel_;
  Descriptor output_;
  Descriptor lifeline_;  // one end of a pipe; the kernel kills the group when this end is closed
  bool is_channel_open_ = true;
  bool is_output_open_ = true;
  std::chrono::milliseconds timeout_ = std::chrono::milliseconds::max();
  std::chrono::steady_clock::duration elapsed_{};  // from `set_timeout` to `counted_until_`, without pauses
  std::chrono::steady_clock::time_point counted_until_;
};

// The child's side of the channel. Both functions block, and return false if the channel is closed.
// `receive_from_parent` appends at least one byte.
bool receive_from_parent(std::string& received);
bool send_to_parent(std::string_view bytes);

}  // namespace shoal::process
