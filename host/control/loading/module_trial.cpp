#include "host/control/loading/module_trial.hpp"

#include <fmt/core.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <span>
#include <string_view>

#include "host/config/document_text.hpp"
#include "host/control/loading/module_fit.hpp"
#include "host/control/loading/sink_writers.hpp"
#include "host/deployment/fields.hpp"
#include "host/modules/generation.hpp"
#include "host/process/clock.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/version.hpp"
#include "host/strategies/child_process.hpp"

namespace shoal::control {

namespace {

// The arguments: shoal try-module COPY SOURCE ,MAPPED,MODULES, LOADED_COPY…
constexpr std::string_view trial_word = "try-module";
constexpr std::string_view rollback_trial_word = "try-module-again";
constexpr std::size_t trial_arguments_min = 5;
// The parent sends the settings, and the child its answer, each preceded by its length.

constexpr std::int64_t trial_timeout_ms = 30'000;
constexpr int trial_poll_ms = 10;
constexpr std::size_t answer_bytes_max = 4 * 1024 * 1024;
constexpr std::size_t output_bytes_max = 600;

using deployment::FieldReader;
using deployment::FieldWriter;

std::string framed(std::string_view bytes) {
  FieldWriter out;
  out.blob(bytes);
  return out.bytes();
}

// Returns nullopt while the frame is incomplete.
std::optional<std::string> unframed(std::string_view bytes) {
  FieldReader in(bytes);
  std::string content = in.blob("frame");
  return in.ok() ? std::optional(std::move(content)) : std::nullopt;
}

}  // namespace

Result<TrialSettings> read_trial_settings(std::string_view settings) {
  FieldReader in(settings);
  const config::ModuleTable of_module{in.blob("module")};
  SHOAL_TRY(document, config::read_document(in.blob("application"), "the application"));
  config::HostConfig host;
  host.base_directory = in.blob("base_directory");
  host.kafka.bootstrap_servers = in.blob("bootstrap_servers");
  host.journal.mode = in.blob("journal");
  while (!in.at_end()) host.values.insert({in.blob("name"), in.blob("value")});
  SHOAL_TRY(resolved, config::resolve(document, host));
  return TrialSettings{of_module, std::move(resolved.config)};
}

Result<modules::Registry::Begun> load_in_child(const modules::ModuleFile& file,
                                               const std::filesystem::path& copies, std::string_view settings,
                                               int earlier_generations) {
  SHOAL_TRY(read, read_trial_settings(settings));
  // The generation is never destroyed, because a `deinit` that hangs is no reason to refuse it.
  static modules::Registry registry({copies, {}, process::version});
  for (; earlier_generations > 0; --earlier_generations)
    SHOAL_TRYV(registry.begin_beside(file, read.of_module, read.config));
  SHOAL_TRY(begun, registry.begin_beside(file, read.of_module, read.config));
  SHOAL_TRYV(registry.add(begun));
  SHOAL_TRYV(check_fit(read.config, begun));
  return begun;
}

namespace {

Result<TriedModule> map_in_child(std::span<char*> arguments, std::string_view settings) {
  const std::filesystem::path copy = arguments[2];
  // Errors are ignored, because a copy that has been deleted cannot conflict in this trial.
  for (const char* loaded : arguments.subspan(trial_arguments_min)) {
    if (const auto other = modules::read_module_copy(loaded))
      std::ignore = modules::map_module(other.value(), copy.parent_path(), "");
  }
  SHOAL_TRY(file, modules::read_module_copy(copy));
  file.source = arguments[3];
  const modules::Generation::Options options{
      modules::GenerationNumber{1}, copy.parent_path(), process::version, {}};
  if (!settings.empty()) {
    SHOAL_TRY(begun,
              load_in_child(file, copy.parent_path(), settings, arguments[1] == rollback_trial_word ? 1 : 0));
    SHOAL_TRY(read, read_trial_settings(settings));
    for (const config::Sink& sink : read.config.sinks) SHOAL_TRYV(check_writers(sink, begun.formats));
    return TriedModule{"", "", signature_of(begun)};
  }
  SHOAL_TRY(generation, modules::Generation::open(file, options));
  if (std::string_view(arguments[4]).find("," + generation->id() + ",") != std::string_view::npos)
    SHOAL_TRYV(modules::Generation::open(file, options));
  return TriedModule{generation->id(), generation->version()};
}

// Reads at most one pipe buffer per call, and keeps only the first `bytes_max` bytes in `text`.
void read_available(int descriptor, std::string& text, std::size_t bytes_max) {
  std::array<char, 65'536> buffer{};
  const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
  if (count > 0)
    text.append(buffer.data(), std::min(static_cast<std::size_t>(count), bytes_max - text.size()));
}

std::string encode_answer(const Result<TriedModule>& tried) {
  FieldWriter out;
  out.choice(tried.has_value());
  if (!tried) out.choice(tried.error().code == ErrorCode::unavailable);
  out.text(tried ? tried.value().id : tried.error().message);
  if (!tried) return out.bytes();
  out.text(tried.value().version);
  const deployment::Signature& signature = tried.value().signature;
  out.choice(signature.has_strategies);
  out.texts({signature.formats.begin(), signature.formats.end()});
  for (const auto& [name, type] : signature.types) {
    out.text(name);
    out.choice(type.may_block);
    out.choice(type.keeps_state);
    out.number(type.state_version);
    out.number(type.state_version_min);
    out.texts({type.handlers.begin(), type.handlers.end()});
    out.list(std::vector(type.codecs.begin(), type.codecs.end()), [&](const auto& message) {
      out.text(message.first);
      out.number(message.second);
    });
  }
  return out.bytes();
}

Result<TriedModule> read_trial_answer(std::string_view answer) {
  FieldReader in(answer);
  if (!in.flag("passed")) {
    const ErrorCode code = in.flag("is_transient") ? ErrorCode::unavailable : ErrorCode::refused;
    return error(code, in.text("reason"));
  }
  TriedModule tried{in.text("id"), in.text("version"), {{}, in.flag("has_strategies")}};
  for (std::size_t left = in.count("formats", 1); left > 0; --left)
    tried.signature.formats.insert(in.text("format"));
  while (!in.at_end()) {
    deployment::Signature::Type& type = tried.signature.types[in.text("type")];
    type = {in.flag("may_block"), in.flag("keeps_state"), in.number<std::uint32_t>("state_version"),
            in.number<std::uint32_t>("state_version_min")};
    for (std::size_t left = in.count("handlers", 1); left > 0; --left)
      type.handlers.insert(in.text("handler"));
    for (std::size_t left = in.count("messages", 1); left > 0; --left)
      type.codecs.insert({in.text("message"), in.number<std::uint32_t>("codec")});
  }
  if (in.ok()) return tried;
  return error(ErrorCode::refused, "the trial process sent an invalid answer: {}", in.error());
}

// Sends as much as the socket takes, and removes that from `bytes`. Returns false if the socket has failed.
bool send_available(int descriptor, std::string& bytes) {
  const ssize_t count = ::send(descriptor, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  if (count > 0) bytes.erase(0, static_cast<std::size_t>(count));
  return count >= 0 || errno == EAGAIN || errno == EINTR;
}

// Returns false if the other side has closed the socket.
bool wait_for(int descriptor, short event) {
  pollfd waiting{descriptor, event, 0};
  ::poll(&waiting, 1, trial_poll_ms);
  return (waiting.revents & (POLLHUP | POLLERR | POLLNVAL)) == 0;
}

Error trial_failure(const Trial& trial, const std::string& ending, std::string output) {
  std::ranges::replace(output, '\n', ' ');
  output.erase(output.find_last_not_of(' ') + 1);
  return error(ErrorCode::refused,
               "{}a trial process that loaded it together with the running modules {}{}: check its static "
               "constructors{}. If it uses a library that can't be in a process twice, such as classes "
               "generated for libprotobuf, give it a private copy: use BUNDLE in shoal_add_module(), "
               "and leave that library out of SHARED_LIBRARIES",
               modules::about_file(trial.source), ending, output.empty() ? "" : " (" + output + ")",
               trial.settings.empty() ? "" : " and its init");
}

}  // namespace

std::string trial_settings(const config::ModuleTable& of_module, const config::Document& application,
                           const config::HostConfig& host) {
  FieldWriter out;
  out.blob(of_module.json);
  config::Document without_modules = application;
  std::erase_if(without_modules.elements,
                [](const auto& one) { return one.kind == config::Document::Kind::module; });
  out.blob(config::to_toml(without_modules));
  out.blob(host.base_directory.string());
  out.blob(host.kafka.bootstrap_servers);
  out.blob(host.journal.mode);
  for (const auto& [name, value] : host.values) {
    out.blob(name);
    out.blob(value);
  }
  return out.bytes();
}

Result<TriedModule> try_module(const Trial& trial) {
  std::vector<std::string> arguments{"shoal",
                                     std::string(trial.is_rollback ? rollback_trial_word : trial_word),
                                     trial.copy, trial.source, ","};
  for (const std::string& module : trial.mapped_modules) arguments.back() += module + ",";
  arguments.insert(arguments.end(), trial.loaded_copies.begin(), trial.loaded_copies.end());
  const auto started = strategies::ChildProcess::start("/proc/self/exe", std::move(arguments));
  if (!started) {
    return error(ErrorCode::unavailable, "{}cannot start the child process that test-loads the module: {}",
                 modules::about_file(trial.source), started.error().message);
  }
  const strategies::ChildProcess& child = *started.value();
  std::string input = framed(trial.settings);
  std::string answer;
  std::string output;
  const std::int64_t timeout_ms = std::min(trial.load_timeout_ms, trial_timeout_ms);
  const std::int64_t deadline_ms = process::steady_ms() + timeout_ms;
  while (process::steady_ms() < deadline_ms) {
    const std::optional<std::string> ending = child.ending();  // checked first: output is complete on exit
    const std::size_t answered = answer.size();
    if (!input.empty()) send_available(child.channel(), input);
    read_available(child.channel(), answer, answer_bytes_max);
    read_available(child.output(), output, output_bytes_max);
    if (const std::optional<std::string> whole = unframed(answer)) return read_trial_answer(*whole);
    if (ending && answer.size() == answered)
      return trial_failure(trial, fmt::format("ended {}", *ending), std::move(output));
    std::array<pollfd, 2> waiting{pollfd{child.channel(), POLLIN, 0}, pollfd{child.output(), POLLIN, 0}};
    ::poll(waiting.data(), waiting.size(), trial_poll_ms);
  }
  if (!trial.settings.empty() && timeout_ms < trial.load_timeout_ms)
    return error(ErrorCode::deadline, "{}its init is still running", modules::about_file(trial.source));
  return trial_failure(
      trial, fmt::format("did not finish within {} s (node.module_load_timeout_ms)", timeout_ms / 1'000),
      std::move(output));
}

// A limit of 1 byte, unlike 0, also suppresses dumps that are piped to a handler program.
void suppress_core_dumps() {
  rlimit core{};
  ::getrlimit(RLIMIT_CORE, &core);
  core.rlim_cur = std::min<rlim_t>(1, core.rlim_max);
  ::setrlimit(RLIMIT_CORE, &core);
}

void try_module_if_asked(int argument_count, char** arguments) {
  const std::span all(arguments, static_cast<std::size_t>(argument_count));
  if (all.size() < trial_arguments_min || (all[1] != trial_word && all[1] != rollback_trial_word)) return;
  suppress_core_dumps();
  std::string input;
  while (!unframed(input)) {
    // The host may have died before it armed the lifeline, which it does before it sends anything.
    if (!wait_for(strategies::channel_in_child, POLLIN)) std::_Exit(process::exit_failed);
    read_available(strategies::channel_in_child, input, SIZE_MAX);
  }
  std::string answer = framed(encode_answer(map_in_child(all, *unframed(input))));
  while (!answer.empty() && send_available(strategies::channel_in_child, answer))
    wait_for(strategies::channel_in_child, POLLOUT);
  std::_Exit(answer.empty() ? process::exit_ok : process::exit_failed);
}

}  // namespace shoal::control
