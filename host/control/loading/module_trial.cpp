#include "host/control/loading/module_trial.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <span>
#include <string_view>

#include "host/modules/generation.hpp"
#include "host/process/clock.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/version.hpp"
#include "host/strategies/child_process.hpp"

namespace shoal::control {

namespace {

// The arguments: shoal try-module COPY SOURCE ,MAPPED,MODULES, LOADED_COPY…
constexpr std::string_view trial_word = "try-module";
constexpr std::size_t trial_arguments_min = 5;
// The child's answer is "+ID VERSION" or "-REASON", terminated by a NUL.
constexpr char passed_mark = '+';
constexpr char refused_mark = '-';

constexpr std::int64_t trial_timeout_ms = 20'000;
constexpr int trial_poll_ms = 10;
constexpr std::size_t answer_bytes_max = 16'384;
constexpr std::size_t output_bytes_max = 600;

Result<std::string> map_in_child(std::span<char*> arguments) {
  const std::filesystem::path copy = arguments[2];
  // Errors are ignored, because a copy that has been deleted cannot conflict in this trial.
  for (const char* loaded : arguments.subspan(trial_arguments_min))
    std::ignore = modules::Library::open(loaded);
  SHOAL_TRY(file, modules::read_module_copy(copy));
  file.source = arguments[3];
  const modules::Generation::Options options{
      modules::GenerationNumber{1}, copy.parent_path(), process::version, {}};
  SHOAL_TRY(generation, modules::Generation::open(file, options));
  if (std::string_view(arguments[4]).find("," + generation->id() + ",") != std::string_view::npos)
    SHOAL_TRYV(modules::Generation::open(file, options));
  return generation->id() + " " + generation->version();
}

// Reads at most one pipe buffer per call, and keeps only the first `bytes_max` bytes in `text`.
void read_available(int descriptor, std::string& text, std::size_t bytes_max) {
  std::array<char, 65'536> buffer{};
  const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
  if (count > 0)
    text.append(buffer.data(), std::min(static_cast<std::size_t>(count), bytes_max - text.size()));
}

Result<TriedModule> read_trial_answer(std::string_view answer) {
  const std::string text(answer.substr(1, answer.find('\0') - 1));
  if (answer.front() != passed_mark) return error(ErrorCode::refused, text);
  const std::size_t blank = text.find(' ');
  return TriedModule{text.substr(0, blank), text.substr(blank + 1)};
}

Error trial_failure(const Trial& trial, const std::string& ending, std::string output) {
  std::ranges::replace(output, '\n', ' ');
  output.erase(output.find_last_not_of(' ') + 1);
  return error(ErrorCode::refused,
               "{}a trial process that loaded it together with the running modules {}{}: check its static "
               "constructors. If it uses a library that can't be in a process twice, such as classes "
               "generated for the shared libprotobuf, link that library statically into the module, or "
               "restart the hosts with the new file",
               modules::about_file(trial.source), ending, output.empty() ? "" : " (" + output + ")");
}

}  // namespace

Result<TriedModule> try_module(const Trial& trial) {
  std::vector<std::string> arguments{"shoal", std::string(trial_word), trial.copy, trial.source, ","};
  for (const std::string& module : trial.mapped_modules) arguments.back() += module + ",";
  arguments.insert(arguments.end(), trial.loaded_copies.begin(), trial.loaded_copies.end());
  const auto started = strategies::ChildProcess::start("/proc/self/exe", std::move(arguments));
  if (!started) {
    return error(ErrorCode::unavailable, "{}cannot start the child process that test-loads the module: {}",
                 modules::about_file(trial.source), started.error().message);
  }
  const strategies::ChildProcess& child = *started.value();
  std::string answer;
  std::string output;
  const std::int64_t deadline_ms = process::steady_ms() + trial_timeout_ms;
  while (process::steady_ms() < deadline_ms) {
    const std::optional<std::string> ending = child.ending();  // checked first: output is complete on exit
    read_available(child.channel(), answer, answer_bytes_max);
    read_available(child.output(), output, output_bytes_max);
    if (answer.find('\0', 1) != std::string::npos) return read_trial_answer(answer);
    if (ending) return trial_failure(trial, fmt::format("ended {}", *ending), std::move(output));
    std::array<pollfd, 2> waiting{pollfd{child.channel(), POLLIN, 0}, pollfd{child.output(), POLLIN, 0}};
    ::poll(waiting.data(), waiting.size(), trial_poll_ms);
  }
  return trial_failure(trial, "did not finish within 20 s", std::move(output));
}

void try_module_if_asked(int argument_count, char** arguments) {
  const std::span all(arguments, static_cast<std::size_t>(argument_count));
  if (all.size() < trial_arguments_min || all[1] != trial_word) return;
  // A crash is an expected result, so core dumps are disabled. A limit of 1 byte, unlike 0, also suppresses
  // dumps that are piped to a handler program.
  rlimit core{};
  ::getrlimit(RLIMIT_CORE, &core);
  core.rlim_cur = std::min<rlim_t>(1, core.rlim_max);
  ::setrlimit(RLIMIT_CORE, &core);
  const Result<std::string> mapped = map_in_child(all);
  std::string answer = mapped ? passed_mark + mapped.value() : refused_mark + mapped.error().message;
  answer.resize(std::min(answer.size(), answer_bytes_max - 1));
  const bool is_written = ::write(strategies::channel_in_child, answer.c_str(), answer.size() + 1) > 0;
  std::_Exit(is_written ? process::exit_ok : process::exit_failed);
}

}  // namespace shoal::control
