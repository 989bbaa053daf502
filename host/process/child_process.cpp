#include "host/process/child_process.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string_view>
#include <system_error>

#include "host/process/clock.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::process {

namespace {

constexpr int lifeline_in_child = channel_in_child + 1;
constexpr std::int64_t end_timeout_ms = 2'000;  // a killed process may hang in the kernel
// If a step takes this much longer than its wait, this process was paused.
constexpr std::chrono::milliseconds pause_min{100};

Error not_started(int number) {
  return error(ErrorCode::unavailable, std::generic_category().message(number));
}

struct Ends {
  Descriptor ours;
  Descriptor theirs;  // numbered above the child's descriptors, to avoid collisions
};

Result<Ends> ends_of(Descriptor ours, const Descriptor& theirs) {
  Ends ends{std::move(ours), Descriptor(::fcntl(theirs.number(), F_DUPFD_CLOEXEC, lifeline_in_child + 1))};
  if (ends.theirs.number() < 0 || ::fcntl(ends.ours.number(), F_SETFL, O_NONBLOCK) != 0)
    return not_started(errno);
  return ends;
}

Result<Ends> make_sockets() {
  int numbers[2] = {};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, numbers) != 0) return not_started(errno);
  return ends_of(Descriptor(numbers[0]), Descriptor(numbers[1]));
}

enum OurEnd { reading_end = 0, writing_end = 1 };

Result<Ends> make_pipe(OurEnd ours) {
  int numbers[2] = {};
  if (::pipe2(numbers, O_CLOEXEC) != 0) return not_started(errno);
  return ends_of(Descriptor(numbers[ours]), Descriptor(numbers[1 - ours]));
}

bool is_needed_to_run(std::string_view entry) {
  const std::string_view name = entry.substr(0, entry.find('='));
#ifdef SHOAL_SANITIZED
  if (name.ends_with("SAN_OPTIONS")) return true;
#endif
  return name == "LD_LIBRARY_PATH";
}

std::vector<std::string> environment_of_child(ChildProcess::Environment environment) {
  std::vector<std::string> entries;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (environment == ChildProcess::Environment::inherited || is_needed_to_run(*entry))
      entries.emplace_back(*entry);
  }
#ifdef __SANITIZE_ADDRESS__
  // By default, AddressSanitizer quarantines 256 MiB of freed memory, which would count towards the child's
  // usage.
  const char* const options = std::getenv("ASAN_OPTIONS");
  std::erase_if(entries, [](const std::string& entry) { return entry.starts_with("ASAN_OPTIONS="); });
  entries.push_back("ASAN_OPTIONS=" + std::string(options == nullptr ? "" : options) +
                    ":quarantine_size_mb=16");
#endif
  return entries;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

// The file actions and attributes for posix_spawn.
class Spawning {
 public:
  Spawning() {
    ::posix_spawn_file_actions_init(&actions_);
    ::posix_spawnattr_init(&attributes_);
    sigset_t signals;
    sigemptyset(&signals);
    ::posix_spawnattr_setsigmask(&attributes_, &signals);
    sigfillset(&signals);
    ::posix_spawnattr_setsigdefault(&attributes_, &signals);
    ::posix_spawnattr_setflags(&attributes_,
                               POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  }
  ~Spawning() {
    ::posix_spawnattr_destroy(&attributes_);
    ::posix_spawn_file_actions_destroy(&actions_);
  }
  Spawning(const Spawning&) = delete;
  Spawning& operator=(const Spawning&) = delete;

  void give(const Ends& ends, int number) {
    note(::posix_spawn_file_actions_adddup2(&actions_, ends.theirs.number(), number));
  }

  Result<pid_t> spawn(const std::filesystem::path& program, std::vector<std::string> arguments,
                      std::vector<std::string> environment) {
    note(::posix_spawn_file_actions_addopen(&actions_, STDIN_FILENO, "/dev/null", O_RDONLY, 0));
    note(::posix_spawn_file_actions_addclosefrom_np(&actions_, lifeline_in_child + 1));
    if (failure_ != 0) return not_started(failure_);
    pid_t id = 0;
    note(::posix_spawn(&id, program.c_str(), &actions_, &attributes_, pointers_to(arguments).data(),
                       pointers_to(environment).data()));
    if (failure_ != 0)
      return error(ErrorCode::unavailable, program.string() + ": " + not_started(failure_).message);
    return id;
  }

 private:
  void note(int failure) { failure_ = failure_ != 0 ? failure_ : failure; }

  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
  int failure_ = 0;
};

// The parent of this process may have set SIGCHLD to be ignored. The kernel would then discard a child's exit
// status, and could reuse its process id.
void keep_ended_children() {
  struct sigaction action {};
  if (::sigaction(SIGCHLD, nullptr, &action) == 0 && action.sa_handler == SIG_IGN) ::signal(SIGCHLD, SIG_DFL);
}

// Appends everything that the kernel has buffered. Returns false at the end of the stream.
bool read_buffered(int descriptor, std::string& bytes) {
  int buffered = 0;
  ::ioctl(descriptor, FIONREAD, &buffered);
  const std::size_t size = bytes.size();
  bytes.resize(size + static_cast<std::size_t>(std::max(buffered, 1)));
  const ssize_t count = ::read(descriptor, &bytes[size], bytes.size() - size);
  bytes.resize(size + static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return count > 0 || (count < 0 && (errno == EAGAIN || errno == EINTR));
}

// Removes what the socket accepts from `bytes`. Returns false if the other end is closed.
bool send_part(int descriptor, std::string_view& bytes) {
  const ssize_t count = ::send(descriptor, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  return count >= 0 || errno == EAGAIN || errno == EINTR;
}

}  // namespace

Result<std::unique_ptr<ChildProcess>> ChildProcess::start(const std::filesystem::path& program,
                                                          std::vector<std::string> arguments,
                                                          Environment environment,
                                                          const std::vector<std::string>& variables) {
  keep_ended_children();
  SHOAL_TRY(channel, make_sockets());
  SHOAL_TRY(output, make_pipe(reading_end));
  SHOAL_TRY(lifeline, make_pipe(writing_end));
  Spawning spawning;
  spawning.give(output, STDOUT_FILENO);
  spawning.give(output, STDERR_FILENO);
  spawning.give(channel, channel_in_child);
  spawning.give(lifeline, lifeline_in_child);
  std::unique_ptr<ChildProcess> child(new ChildProcess());
  std::vector<std::string> entries = environment_of_child(environment);
  entries.insert(entries.begin(), variables.begin(), variables.end());
  SHOAL_TRY(id, spawning.spawn(program, std::move(arguments), std::move(entries)));
  child->id_ = id;
  child->channel_ = std::move(channel.ours);
  child->output_ = std::move(output.ours);
  child->lifeline_ = std::move(lifeline.ours);
  // The lifeline is a pipe that kills the child when the host exits. Nothing is written to it, so its only
  // event is the closing of the write end.
  const int watched = lifeline.theirs.number();
  if (::fcntl(watched, F_SETOWN, -id) != 0 || ::fcntl(watched, F_SETSIG, SIGKILL) != 0 ||
      ::fcntl(watched, F_SETFL, O_ASYNC) != 0)
    return not_started(errno);
  return child;
}

// The process id cannot be reused until the child has been reaped. The child's own forks are reaped too,
// because they are reparented to a host that runs as PID 1 in a container.
ChildProcess::~ChildProcess() {
  if (id_ == 0) return;
  ::kill(-id_, SIGKILL);
  const std::int64_t deadline_ms = steady_ms() + end_timeout_ms;
  while (steady_ms() < deadline_ms) {
    const pid_t ended = ::waitpid(-id_, nullptr, WNOHANG);
    if (ended < 0) return;
    if (ended == 0) ::poll(nullptr, 0, 1);
  }
}

void ChildProcess::set_timeout(std::chrono::milliseconds timeout) {
  timeout_ = timeout;
  elapsed_ = {};
  counted_until_ = std::chrono::steady_clock::now();
}

ChildStep ChildProcess::exchange(std::string_view& unsent, std::string& received, std::string& output,
                                 std::chrono::milliseconds wait) {
  if (!unsent.empty() && !send_part(channel_.number(), unsent)) unsent = {};
  const short events = unsent.empty() ? POLLIN : POLLIN | POLLOUT;
  std::array watched{pollfd{is_channel_open_ ? channel_.number() : -1, events, 0},
                     pollfd{is_output_open_ ? output_.number() : -1, POLLIN, 0}};
  ::poll(watched.data(), watched.size(), static_cast<int>(wait.count()));
  const auto now = std::chrono::steady_clock::now();
  const auto taken = now - std::exchange(counted_until_, now);
  elapsed_ += taken < wait + pause_min ? taken : wait;
  // The streams are read last, so that they have everything from before the exit or the timeout.
  ChildStep step{.ending = ending(),
                 .is_late = std::chrono::floor<std::chrono::milliseconds>(elapsed_) >= timeout_};
  const std::size_t size = received.size();
  is_channel_open_ = is_channel_open_ && read_buffered(channel_.number(), received);
  is_output_open_ = is_output_open_ && read_buffered(output_.number(), output);
  step.received_bytes = received.size() - size;
  return step;
}

void ChildProcess::finish_sending() const { ::shutdown(channel_.number(), SHUT_WR); }

std::optional<std::string> ChildProcess::ending() const {
  siginfo_t info{};
  if (::waitid(P_PID, static_cast<id_t>(id_), &info, WEXITED | WNOHANG | WNOWAIT) != 0) return "unseen";
  if (info.si_pid == 0) return std::nullopt;
  if (info.si_code == CLD_EXITED) return fmt::format("with exit code {}", info.si_status);
  const char* const name = ::sigabbrev_np(info.si_status);
  return name == nullptr ? fmt::format("by signal {}", info.si_status) : fmt::format("by SIG{}", name);
}

std::optional<int> ChildProcess::exit_code() const {
  siginfo_t info{};
  const bool has_exited = ::waitid(P_PID, static_cast<id_t>(id_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
                          info.si_pid != 0 && info.si_code == CLD_EXITED;
  return has_exited ? std::optional(info.si_status) : std::nullopt;
}

void ChildProcess::terminate() const { ::kill(-id_, SIGTERM); }

std::uint64_t ChildProcess::memory_bytes() const {
  std::ifstream status("/proc/" + std::to_string(id_) + "/status");
  std::uint64_t kib = 0;
  for (std::string line; std::getline(status, line);) {
    if (!line.starts_with("RssAnon:") && !line.starts_with("RssShmem:") && !line.starts_with("VmSwap:"))
      continue;
    line = line.substr(0, line.rfind(" kB"));
    kib += parse_number<std::uint64_t>(line.substr(line.find_last_of(" \t") + 1)).value_or(0);
  }
  return kib * 1024;
}

bool receive_from_parent(std::string& received) {
  for (const std::size_t size = received.size(); received.size() == size;) {
    if (!read_buffered(channel_in_child, received)) return false;
  }
  return true;
}

bool send_to_parent(std::string_view bytes) {
  while (!bytes.empty() && send_part(channel_in_child, bytes)) continue;
  return bytes.empty();
}

}  // namespace shoal::process
