#include "host/loading/module_trial.hpp"

#include <fmt/core.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <span>
#include <string_view>

#include "cluster/codec.hpp"
#include "host/config/document_text.hpp"
#include "host/loading/module_fit.hpp"
#include "host/loading/sink_writers.hpp"
#include "host/modules/generation.hpp"
#include "host/process/child_process.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/version.hpp"

namespace shoal::control {

namespace {

// The arguments: shoal try-module COPY SOURCE ,MAPPED,MODULES, LOADED_COPY…
constexpr std::string_view trial_word = "try-module";
constexpr std::string_view rollback_trial_word = "try-module-again";
constexpr std::string_view discovery_word = "try-module-types";
constexpr std::size_t trial_arguments_min = 5;
// The parent sends the settings, and the child its answer, each preceded by its length.

constexpr std::int64_t trial_timeout_ms = 30'000;
constexpr std::chrono::milliseconds trial_poll_interval{10};
constexpr std::size_t answer_bytes_max = 4 * 1024 * 1024;
constexpr std::size_t output_bytes_max = 600;

using cluster::Codec;

std::string framed(const std::string& bytes) { return Codec::encode(bytes, Codec::scalar); }

// Returns nullopt while the frame is incomplete.
std::optional<std::string> unframed(std::string_view bytes) {
  Result<std::string> content = Codec::decode<std::string>("frame", bytes, Codec::scalar);
  return content ? std::optional(std::move(content).value()) : std::nullopt;
}

struct SentSettings {
  std::string of_module;
  std::string application;
  std::string base_directory;
  config::HostConfig host;
};

void trial_fields(Codec& codec, SentSettings& sent) {
  for (std::string* text : {&sent.of_module, &sent.application, &sent.base_directory,
                            &sent.host.kafka.bootstrap_servers, &sent.host.journal.mode})
    Codec::scalar(codec, *text);
  codec.map("values", sent.host.values);
}

void trial_fields(Codec& codec, deployment::Signature::Type& type) {
  codec.flag("may_block", type.may_block);
  codec.flag("keeps_state", type.keeps_state);
  codec.number("state_version", type.state_version);
  codec.number("state_version_min", type.state_version_min);
  codec.flag("has_rows", type.has_rows);
  codec.flag("has_state", type.has_state);
  codec.flag("has_events", type.has_events);
  codec.set("handlers", type.handlers);
  codec.set("sinks", type.sinks);
  codec.map("messages", type.codecs);
}

void trial_fields(Codec& codec, TriedModule& tried) {
  codec.text("id", tried.id);
  codec.text("version", tried.version);
  codec.flag("has_strategies", tried.signature.has_strategies);
  codec.set("formats", tried.signature.formats);
  Codec::scalar(codec, tried.signature.stored_shapes);
  codec.map("types", tried.signature.types, cluster::wire_list_max, trial_fields);
}

struct TrialAnswer {
  std::optional<TriedModule> tried;
  bool is_transient = false;
  std::string reason{};
};

void trial_fields(Codec& codec, TrialAnswer& answer) {
  codec.optional("module", answer.tried, trial_fields);
  codec.flag("is_transient", answer.is_transient);
  codec.note("reason", answer.reason);
}

Result<modules::Registry::Begun> begin_in_child(const modules::ModuleFile& file,
                                                const std::filesystem::path& copies,
                                                const TrialSettings& read, int earlier_generations) {
  // The generation is never destroyed, because a `deinit` that hangs is no reason to refuse it.
  static modules::Registry registry({copies, {}, process::version});
  for (; earlier_generations > 0; --earlier_generations)
    SHOAL_TRYV(registry.begin_beside(file, read.of_module, read.config));
  SHOAL_TRY(begun, registry.begin_beside(file, read.of_module, read.config));
  SHOAL_TRYV(registry.add(begun));
  return begun;
}

}  // namespace

Result<TrialSettings> read_trial_settings(std::string_view settings) {
  SHOAL_TRY(sent, Codec::decode<SentSettings>("list of settings", settings, trial_fields));
  SHOAL_TRY(document, config::read_document(sent.application, "the application"));
  sent.host.base_directory = sent.base_directory;
  SHOAL_TRY(resolved, config::resolve(document, sent.host));
  return TrialSettings{{sent.of_module}, std::move(resolved.config)};
}

Result<modules::Registry::Begun> load_in_child(const modules::ModuleFile& file,
                                               const std::filesystem::path& copies, std::string_view settings,
                                               int earlier_generations) {
  SHOAL_TRY(read, read_trial_settings(settings));
  SHOAL_TRY(begun, begin_in_child(file, copies, read, earlier_generations));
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
  if (arguments[1] == discovery_word) {
    SHOAL_TRY(read, read_trial_settings(settings));
    SHOAL_TRY(begun, begin_in_child(file, copy.parent_path(), read, 0));
    return TriedModule{"", "", signature_of(begun)};
  }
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

std::string encode_answer(const Result<TriedModule>& tried) {
  if (tried) return Codec::encode(TrialAnswer{tried.value()}, trial_fields);
  const Error& why = tried.error();
  return Codec::encode(TrialAnswer{std::nullopt, why.code == ErrorCode::unavailable, why.message},
                       trial_fields);
}

Result<TriedModule> read_trial_answer(std::string_view bytes) {
  const auto read = Codec::decode<TrialAnswer>("answer", bytes, trial_fields);
  if (!read) return error(ErrorCode::refused, "the trial process sent {}", read.error().message);
  const TrialAnswer& answer = read.value();
  if (answer.tried) return *answer.tried;
  return error(answer.is_transient ? ErrorCode::unavailable : ErrorCode::refused, answer.reason);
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
  config::Document without_modules = application;
  std::erase_if(without_modules.elements,
                [](const auto& one) { return one.kind == config::Document::Kind::module; });
  return Codec::encode(
      SentSettings{of_module.json, config::to_toml(without_modules), host.base_directory, host},
      trial_fields);
}

Result<TriedModule> try_module(const Trial& trial) {
  const std::string_view word = trial.is_discovery  ? discovery_word
                                : trial.is_rollback ? rollback_trial_word
                                                    : trial_word;
  std::vector<std::string> arguments{"shoal", std::string(word), trial.copy, trial.source, ","};
  for (const std::string& module : trial.mapped_modules) arguments.back() += module + ",";
  arguments.insert(arguments.end(), trial.loaded_copies.begin(), trial.loaded_copies.end());
  const auto started = process::ChildProcess::start("/proc/self/exe", std::move(arguments));
  if (!started) {
    return error(ErrorCode::unavailable, "{}cannot start the child process that test-loads the module: {}",
                 modules::about_file(trial.source), started.error().message);
  }
  process::ChildProcess& child = *started.value();
  const std::string input = framed(trial.settings);
  std::string_view unsent = input;
  std::string answer;
  std::string output;
  const std::int64_t timeout_ms = std::min(trial.load_timeout_ms, trial_timeout_ms);
  child.set_timeout(std::chrono::milliseconds(timeout_ms));
  for (process::ChildStep step; !step.is_late;) {
    step = child.exchange(unsent, answer, output, trial_poll_interval);
    answer.resize(std::min(answer.size(), answer_bytes_max));
    output.resize(std::min(output.size(), output_bytes_max));
    if (const std::optional<std::string> whole = unframed(answer)) return read_trial_answer(*whole);
    if (step.ending) return trial_failure(trial, "ended " + *step.ending, std::move(output));
  }
  if (!trial.settings.empty() && timeout_ms < trial.load_timeout_ms)
    return error(ErrorCode::deadline, "{}its init is still running", modules::about_file(trial.source));
  return trial_failure(
      trial, fmt::format("did not finish within {} s (node.module_load_timeout)", timeout_ms / 1'000),
      std::move(output));
}

Result<void> as_load_result(const Result<TriedModule>& tried) {
  if (tried) return success();
  const Error& why = tried.error();
  return error(why.code == ErrorCode::refused ? ErrorCode::failed : why.code, why.message);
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
  if (all.size() < trial_arguments_min ||
      (all[1] != trial_word && all[1] != rollback_trial_word && all[1] != discovery_word))
    return;
  suppress_core_dumps();
  std::string input;
  while (!unframed(input)) {
    // The host may have died before it armed the lifeline, which it does before it sends anything.
    if (!process::receive_from_parent(input)) std::_Exit(process::exit_failed);
  }
  const std::string answer = framed(encode_answer(map_in_child(all, *unframed(input))));
  std::_Exit(process::send_to_parent(answer) ? process::exit_ok : process::exit_failed);
}

}  // namespace shoal::control
