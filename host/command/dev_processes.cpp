#include "host/command/dev_processes.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <iostream>
#include <sstream>
#include <string_view>

#include "host/command/output/report.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t tool_output_bytes_max = std::size_t{1024} * 1024;
constexpr std::chrono::milliseconds child_check_interval{100};
// The polling interval between the end of a child's output and its exit.
constexpr std::chrono::milliseconds child_exit_interval{1};
// This must be shorter than the time that StopSignals allows a command to exit.
constexpr std::chrono::milliseconds child_stop_timeout{1'000};

}  // namespace

DevProcesses::~DevProcesses() { stop_host(); }

std::string DevProcesses::read_output(Child& child) {
  std::string text(65'536, '\0');  // the capacity of a pipe
  const ssize_t size = ::read(child.process->output(), text.data(), text.size());
  if (size == 0) child.is_writing = false;
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return text;
}

// The host's log level cannot hide the audit log, so the lines are filtered here.
void DevProcesses::show_host_output() {
  constexpr std::size_t level_column = std::string_view("2027-01-01T00:00:00.000Z").size();
  std::istringstream lines(read_output(*host_));
  for (std::string line; std::getline(lines, line);) {
    if (shows_host_log_ || line.find(" info ") != level_column)
      std::cerr << line << (lines.eof() ? "" : "\n");
  }
}

bool DevProcesses::pause(std::chrono::milliseconds time) {
  std::vector<pollfd> sources{{signals_.descriptor(), POLLIN, 0}, {watcher_.descriptor(), POLLIN, 0}};
  for (const Child* child : {host_.get(), tool_.get()}) {
    if (child == nullptr) continue;
    if (child->is_writing) {
      sources.push_back({child->process->output(), POLLIN, 0});
    } else if (!child->process->ending() || child == tool_.get()) {
      time = std::min(time, child_exit_interval);
    }
  }
  ::poll(sources.data(), sources.size(), static_cast<int>(time.count()));
  if (signals_.take()) is_stopping_ = true;
  if (watcher_.take_saves()) has_saves_ = true;
  if (host_) show_host_output();
  if (tool_) tool_output_.append(read_output(*tool_), 0, tool_output_bytes_max - tool_output_.size());
  return !is_stopping_;
}

void DevProcesses::await_end(const Child& child) {
  child.process->terminate();
  const auto deadline = std::chrono::steady_clock::now() + child_stop_timeout;
  while (!child.process->ending() && std::chrono::steady_clock::now() < deadline) pause(child_check_interval);
  pause({});
}

bool DevProcesses::run_tool(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "env");
  auto started = process::ChildProcess::start("/usr/bin/env", std::move(arguments));
  if (!started) {
    report(started.error().message);
    return false;
  }
  tool_ = std::make_unique<Child>(Child{std::move(started).value()});
  tool_output_.clear();
  while (!tool_->process->ending() && !is_stopping_) pause(child_check_interval);
  const bool has_succeeded = tool_->process->has_succeeded();
  // A build tool passes SIGTERM on to its compilers, which SIGKILL would leave running.
  if (!has_succeeded) await_end(*tool_);
  const bool has_warnings = tool_output_.find(" warning: ") != std::string::npos;
  if ((!has_succeeded || has_warnings) && !is_stopping_) std::cerr << tool_output_;
  tool_.reset();
  return has_succeeded;
}

Result<void> DevProcesses::start_host(std::vector<std::string> arguments,
                                      const std::vector<std::string>& variables) {
  arguments.insert(arguments.begin(), "shoal");
  SHOAL_TRY(started, process::ChildProcess::start("/proc/self/exe", std::move(arguments),
                                                  process::ChildProcess::Environment::inherited, variables));
  host_ = std::make_unique<Child>(Child{std::move(started)});
  return success();
}

std::optional<std::string> DevProcesses::take_host_ending() {
  std::optional<std::string> ending = host_ ? host_->process->ending() : std::nullopt;
  if (!ending) return std::nullopt;
  show_host_output();
  host_.reset();
  return ending;
}

void DevProcesses::stop_host() {
  if (host_) await_end(*host_);
  host_.reset();
}

}  // namespace shoal::command
