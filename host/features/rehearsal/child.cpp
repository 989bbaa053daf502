#include "host/features/rehearsal/child.hpp"

#include <poll.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <fstream>
#include <sstream>

#include "host/api/json_codec.hpp"
#include "host/features/rehearsal/comparison.hpp"
#include "host/loading/module_trial.hpp"
#include "host/loading/sink_writers.hpp"
#include "host/process/child_process.hpp"
#include "host/process/clock.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::rehearsal {

namespace {

using management::Rehearsal;
using FindingKind = management::RehearsalFinding::Kind;

constexpr std::string_view child_word = "rehearse-module";
constexpr int child_niceness = 10;
constexpr int child_poll_ms = 10;
constexpr std::size_t line_bytes_max = 8 * 1024 * 1024;
constexpr std::size_t output_bytes_max = 600;
constexpr int children_max = 5;

void send_line(const std::string& line) {
  if (!process::send_to_parent(line + '\n')) std::_Exit(process::exit_failed);
}

void send_report(const Rehearsal& report) { send_line(management::write_json(management::value_of(report))); }

Sample receive_sample() {
  std::string bytes;
  while (process::receive_from_parent(bytes)) continue;
  return decode_sample(bytes);
}

// A version with its local workers, which may fill the module's shared object.
struct StartedVersion {
  Result<void> start(const Sample& sample, const std::filesystem::path& copy, const std::string& label) {
    const std::int64_t deadline_ms = process::steady_ms() + sample.load_timeout_ms;
    SHOAL_TRY(file, modules::read_module_copy(copy));
    file.source = label;
    SHOAL_TRY(begun, control::load_in_child(file, copy.parent_path(), sample.settings));
    version.emplace(sample, begun.types);
    for (const SampledType& type : sample.types) {
      if (!type.starts_workers || version->find(type.name) == nullptr) continue;
      for (std::uint32_t shard = 0; shard < type.shards; ++shard) {
        workers.push_back({type.name, std::to_string(shard), shard});
        const std::string failure = runs.emplace_back(*version, workers.back()).start_worker();
        if (!failure.empty())
          send_report({.notes = {fmt::format("{}a worker of type {} failed: {}", modules::about_file(label),
                                             type.name, failure)}});
      }
    }
    const modules::Readiness& readiness = begun.generation->readiness();
    while (!readiness.is_ready() && process::steady_ms() < deadline_ms) ::poll(nullptr, 0, child_poll_ms);
    if (readiness.is_ready()) return success();
    return error(ErrorCode::deadline,
                 "{}it is not ready within node.module_load_timeout ({}): if a blocking local worker "
                 "makes it ready, add --start-workers TYPE",
                 modules::about_file(label), readiness.reason());
  }

  std::optional<Version> version;
  std::deque<SampledEntity> workers;
  std::deque<EntityRun> runs;
};

// The sinks are those of a committed revision, so opening them registers nothing that the host would not.
Result<engine::SinkFormats> open_sinks(const Sample& sample, const engine::SinkNames& names) {
  modules::Formats loaded;
  for (const auto& [copy, settings] : sample.format_modules) {
    SHOAL_TRY(file, modules::read_module_copy(copy));
    SHOAL_TRY(begun, control::load_in_child(file, std::filesystem::path(copy).parent_path(), settings));
    loaded.insert(loaded.end(), begun.formats.begin(), begun.formats.end());
  }
  modules::FormatTable table;
  table.set(std::move(loaded));
  SHOAL_TRY(settings, control::read_trial_settings(sample.settings));
  engine::SinkFormats formats;
  for (const config::Sink& sink : settings.config.sinks) {
    const auto output = names.find_sink(sink.name);
    if (!output) continue;
    SHOAL_TRY(format, control::open_writers(sink, table));
    format.only_validates = true;
    formats.emplace(*output, std::move(format));
  }
  return formats;
}

Result<void> compare_versions(const Sample& sample, StartedVersion& old_one, StartedVersion& new_one) {
  SHOAL_TRYV(old_one.start(sample, sample.old_copy, "of the running version"));
  SHOAL_TRYV(new_one.start(sample, sample.new_copy, sample.new_label));
  if (const auto formats = open_sinks(sample, new_one.version->sinks)) {
    for (StartedVersion* one : {&old_one, &new_one}) one->version->sinks.set_formats(formats.value());
  } else {
    send_report({.notes = {"emits were not checked against their formats: " + formats.error().message}});
  }
  Comparison comparison(*old_one.version, *new_one.version, [](const Step& step) {
    send_line(
        fmt::format("{} {} {:d} {:d}", step.entity, step.record, step.is_from_empty, step.is_new_version));
  });
  send_report(comparison.compare_types());
  for (std::size_t index = 0; index < sample.entities.size(); ++index)
    send_report(comparison.compare_entity(index));
  return success();
}

// The parent's view of one child.
struct ChildWatch {
  struct Failure {
    FindingKind kind;
    std::string what;
  };

  // Returns nullopt once the child has finished, or the rehearsal is cancelled.
  std::optional<Failure> run(std::string_view input) {
    std::int64_t timeout_ms = load_timeout_ms;
    child.set_timeout(std::chrono::milliseconds(timeout_ms));
    for (std::int64_t polled_ms = process::steady_ms(); !progress.is_cancelled();) {
      const bool was_sending = !input.empty();
      const process::ChildStep step =
          child.exchange(input, received, output, std::chrono::milliseconds(child_poll_ms));
      if (was_sending && input.empty()) child.finish_sending();
      output.erase(0, output.size() - std::min(output.size(), output_bytes_max));
      if (!take_lines()) return Failure{FindingKind::crash, "corrupted the report"};
      if (is_finished) break;
      if (step.ending) return Failure{FindingKind::crash, "ended the process " + *step.ending};
      if (step.received_bytes > 0) {
        timeout_ms = last_step.empty() ? load_timeout_ms : limits.turn_timeout_ms;
        child.set_timeout(std::chrono::milliseconds(timeout_ms));
      } else if (step.is_late) {
        return Failure{FindingKind::hang, fmt::format("did not return within {} ms", timeout_ms)};
      }
      const std::int64_t before_ms = std::exchange(polled_ms, process::steady_ms());
      if (polled_ms / child_poll_ms != before_ms / child_poll_ms &&
          child.memory_bytes() > limits.memory_bytes_max) {
        return Failure{FindingKind::crash,
                       fmt::format("exceeded {} MiB, which is half of the host's free memory",
                                   limits.memory_bytes_max >> 20)};
      }
    }
    return std::nullopt;
  }

  bool take_lines() {
    std::size_t from = 0;
    for (std::size_t end = received.find('\n'); end != std::string::npos; end = received.find('\n', from)) {
      const std::string_view line = std::string_view(received).substr(from, end - from);
      from = end + 1;
      is_finished = line.empty();
      if (!line.starts_with('{')) {
        last_step = line;
        continue;
      }
      const Result<Rehearsal> part = management::read_reply<Rehearsal>(line);
      if (!part) return false;
      progress.report(part.value());
    }
    received.erase(0, from);
    return received.size() <= line_bytes_max;
  }

  std::string output_text() {
    std::ranges::replace(output, '\n', ' ');
    output.erase(output.find_last_not_of(' ') + 1);
    return output.empty() ? "" : " (last output: " + output + ")";
  }

  process::ChildProcess& child;
  const ChildLimits& limits;
  const Progress& progress;
  const std::int64_t load_timeout_ms;
  std::string received{};
  std::string output{};
  std::string last_step{};
  bool is_finished = false;
};

}  // namespace

// The new version may be the fix for a crash, so another child continues after a crash of the running one.
Result<void> rehearse_in_child(Sample sample, const ChildLimits& limits, const Progress& progress) {
  for (int started = 0; started < children_max; ++started) {
    const auto child = process::ChildProcess::start("/proc/self/exe", {"shoal", std::string(child_word)});
    if (!child)
      return error(ErrorCode::unavailable, "cannot start a child process: {}", child.error().message);
    // The child loads two versions, and should be the first to notice that one does not become ready.
    ChildWatch watch{*child.value(), limits, progress, 3 * sample.load_timeout_ms};
    const auto failure = watch.run(encode(sample));
    if (!failure) break;
    Step step;
    std::istringstream words(watch.last_step);
    words >> step.entity >> step.record >> step.is_from_empty >> step.is_new_version;
    if (!words || step.entity >= sample.entities.size()) {
      return error(ErrorCode::refused,
                   "loading both versions {}{}: check the module's static constructors and init",
                   failure->what, watch.output_text());
    }
    management::RehearsalFinding finding = finding_at(sample, step);
    finding.kind = failure->kind;
    finding.field = step.is_new_version ? "new" : "old";
    finding.message = fmt::format(
        "the {} version {}{}{}", step.is_new_version ? "new" : "running", failure->what,
        finding.record ? "" : " while it loaded, saved or destroyed the state", watch.output_text());
    progress.report({.findings = {std::move(finding)}});
    if (step.is_new_version) break;
    sample.entities.erase(sample.entities.begin(),
                          sample.entities.begin() + static_cast<std::ptrdiff_t>(step.entity + 1));
  }
  return success();
}

void rehearse_if_asked(int argument_count, char** arguments) {
  if (argument_count != 2 || arguments[1] != child_word) return;
  control::suppress_core_dumps();
  // The host comes first if the processor or the memory is scarce.
  ::setpriority(PRIO_PROCESS, 0, child_niceness);
  std::ofstream("/proc/self/oom_score_adj") << 1000;
  const Sample sample = receive_sample();
  StartedVersion old_one;
  StartedVersion new_one;
  if (const Result<void> compared = compare_versions(sample, old_one, new_one); !compared)
    send_report({.errors = {compared.error().message}});
  send_line("");
  std::_Exit(process::exit_ok);
}

}  // namespace shoal::rehearsal
