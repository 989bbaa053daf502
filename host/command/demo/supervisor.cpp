#include "host/command/demo/supervisor.hpp"

#include <poll.h>
#include <sys/signalfd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::command::demo {
namespace {

constexpr std::size_t output_bytes_max = 4'096;
// This is longer than the default of node.shutdown_grace.
constexpr std::chrono::seconds stop_timeout{30};
constexpr std::chrono::milliseconds stop_poll_interval{10};

}  // namespace

Supervisor::Supervisor() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) sigaddset(&signals, number);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signal_descriptor_ = Descriptor(::signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC));
  SHOAL_ASSERT(signal_descriptor_.number() >= 0);
}

Result<void> Supervisor::start(const std::string& name, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "shoal");
  auto started = process::ChildProcess::start("/proc/self/exe", std::move(arguments));
  if (!started) return error(ErrorCode::failed, "cannot start {}: {}", name, started.error().message);
  children_.emplace(name, Child{std::move(started).value()});
  return success();
}

Result<void> Supervisor::stop(const std::vector<std::string>& names) {
  for (const std::string& name : names) children_.at(name).process->terminate();
  const auto deadline = std::chrono::steady_clock::now() + stop_timeout;
  Result<void> stopped = success();
  for (const std::string& name : names) {
    while (!ending(name) && signals_.size() < 2 && std::chrono::steady_clock::now() < deadline)
      pause(stop_poll_interval);
    if (stopped && !children_.at(name).process->has_succeeded())
      stopped = failure(name, "was asked to stop, and ended " + ending(name).value_or("only by force"));
    kill(name);
  }
  return stopped;
}

void Supervisor::pause(std::chrono::milliseconds time) {
  std::vector<pollfd> sources{{signal_descriptor_.number(), POLLIN, 0}};
  for (const auto& [name, child] : children_) {
    if (child.is_writing) sources.push_back({child.process->output(), POLLIN, 0});
  }
  ::poll(sources.data(), sources.size(), static_cast<int>(time.count()));
  signalfd_siginfo signal{};
  while (::read(signal_descriptor_.number(), &signal, sizeof signal) > 0) {
    // A closed pipe or terminal raises its signal repeatedly, which is not a request to hurry.
    const bool is_request = signal.ssi_signo == SIGINT || signal.ssi_signo == SIGTERM;
    if (signals_.size() < (is_request ? 2U : 1U)) signals_.push_back(static_cast<int>(signal.ssi_signo));
  }
  for (auto& [name, child] : children_) child.read_output();
}

void Supervisor::Child::read_output() {
  std::array<char, 65'536> buffer;  // the capacity of a pipe
  const ssize_t size = ::read(process->output(), buffer.data(), buffer.size());
  if (size == 0) is_writing = false;
  if (size <= 0) return;
  output.append(buffer.data(), static_cast<std::size_t>(size));
  if (output.size() <= output_bytes_max) return;
  output.erase(0, output.size() - output_bytes_max);
  output.erase(0, output.find('\n') + 1);
}

std::optional<std::string> Supervisor::ending(const std::string& name) const {
  return children_.at(name).process->ending();
}

Error Supervisor::failure(const std::string& name, const std::string& what) {
  Child& child = children_.at(name);
  child.read_output();
  return error(ErrorCode::failed, "{} {}; the end of its output:\n{}", name, what,
               child.output.empty() ? "(nothing)" : child.output);
}

}  // namespace shoal::command::demo
