// `shoal module rehearse`: what a new version of a module would change.

#include <algorithm>
#include <chrono>
#include <iostream>

#include "host/api/percent.hpp"
#include "host/api/rehearsal.hpp"
#include "host/command/application_calls.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/module_calls.hpp"
#include "host/command/output/progress_line.hpp"
#include "host/command/output/text_table.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/random_number.hpp"

namespace shoal::command {
namespace {

using management::Rehearsal;
using management::RehearsalFinding;

constexpr std::chrono::milliseconds rehearsal_poll_min{50};
constexpr std::chrono::milliseconds rehearsal_poll_max{1'000};

std::string finding_heading(const RehearsalFinding& finding) {
  switch (finding.kind) {
    case RehearsalFinding::Kind::load:
      return "the state does not load";
    case RehearsalFinding::Kind::revert:
      return "the state does not revert";
    case RehearsalFinding::Kind::difference:
      return finding.field + " differs";
    case RehearsalFinding::Kind::unstable:
      return finding.field + " was not compared, because it differs between two runs of the running version";
    default:
      return "a " + management::name_of(RehearsalFinding::kind_names, finding.kind);
  }
}

std::string rehearsal_finding_text(const RehearsalFinding& finding) {
  std::string text = "\n" + printable(finding.type + ": " + finding_heading(finding));
  const auto add = [&text](std::string_view label, const std::string& value) {
    text += fmt::format("\n  {:<8}{}", label, value.empty() ? "(none)" : printable(value));
  };
  if (finding.entities > 0) {
    text += fmt::format(" ({} {})", finding.entities, finding.entities == 1 ? "entity" : "entities");
    add("entity",
        management::percent_encode(finding.entity) + (finding.is_from_empty ? " (started empty)" : ""));
  }
  if (const auto& record = finding.record) {
    add("record", fmt::format("{} partition {} offset {}: {}", record->topic, record->partition,
                              record->offset, record->value));
  }
  if (finding.message.empty()) {
    add("old", finding.old_value);
    add(finding.kind == RehearsalFinding::Kind::unstable ? "again" : "new", finding.new_value);
  } else {
    add("reason", finding.message);
  }
  return text + "\n";
}

std::string rehearsal_text(const Rehearsal& report) {
  if (report.module.empty()) return "";
  std::string text = fmt::format("module {}: {} (running) against {}\n", cell(report.module),
                                 cell(report.old_version), cell(report.new_version));
  Rows rows{{"TYPE", "ENTITIES", "STATES", "RECORDS", "REJECTED"}};
  std::vector<std::string> notes = report.notes;
  for (const management::RehearsedType& type : report.types) {
    rows.push_back({type.name, std::to_string(type.entities), std::to_string(type.states),
                    std::to_string(type.records), std::to_string(type.rejected)});
    if (type.records == type.rejected && type.entities == type.sampled)
      notes.push_back(
          fmt::format("type {} has accepted no record, so its handlers were not compared", type.name));
  }
  text += table_below(rows);
  for (const RehearsalFinding& finding : report.findings) text += rehearsal_finding_text(finding);
  if (report.is_truncated)
    notes.emplace_back("there are more findings: hide the expected ones with --ignore");
  if (!notes.empty()) text += "\n";
  for (const std::string& note : notes) text += "note: " + printable(note) + "\n";
  return report.verdict() == Rehearsal::Verdict::same ? text + "\nno differences\n" : text;
}

std::string rehearsal_progress(const Rehearsal& report) {
  std::uint64_t sampled = 0;
  std::uint64_t compared = 0;
  for (const management::RehearsedType& type : report.types) {
    sampled += type.sampled;
    compared += type.entities;
  }
  return fmt::format("rehearsing: {} entities sampled, {} compared", sampled, compared);
}

Exit rehearsal_exit(const Rehearsal& report) {
  std::string text;
  for (const std::string& line : report.errors) text += printable(line) + "\n";
  switch (report.verdict()) {
    case Rehearsal::Verdict::same:
      return process::exit_ok;
    case Rehearsal::Verdict::differs:
      return error(ErrorCode::failed, text + "the versions differ");
    case Rehearsal::Verdict::nothing_compared:
      return error(
          ErrorCode::failed,
          "nothing could be compared: a rehearsal needs a running type that is not blocking, and has "
          "saved states or recent Kafka records");
    default:
      return error(ErrorCode::failed, text + "the rehearsal is incomplete");
  }
}

Exit run_rehearsal(const Client& client, const LocalModule& file, management::RehearseModule request) {
  request.id = fmt::format("{:016x}", process::random_number());
  request.sha256 = file.sha256;
  request.path = file.name;
  ProgressLine progress(client.format);
  const ProgressPause pause = std::bind_front(&ProgressLine::pause, &progress);
  SHOAL_TRY(reply, upload_and_call(client, {file}, endpoints::rehearse_module, request, pause));
  for (auto wait = rehearsal_poll_min; reply.value.is_running;
       wait = std::min(wait * 5 / 4, rehearsal_poll_max)) {
    if (!pause(wait, rehearsal_progress(reply.value)))
      return error(ErrorCode::failed, "stopped waiting: the hosts cancel the rehearsal within 30 s");
    SHOAL_TRY(next, upload_and_call(client, {}, endpoints::rehearse_module, request, pause));
    reply = std::move(next);
  }
  std::cout << client.in_format({rehearsal_text(reply.value)}, reply.json).page;
  return rehearsal_exit(reply.value);
}

Result<std::uint32_t> read_turn_timeout_ms(std::string_view text) {
  SHOAL_TRY(timeout, read_timeout(text));
  return static_cast<std::uint32_t>(timeout.count());
}

}  // namespace

void add_module_rehearse(const Command& module) {
  const Command command =
      module.add("rehearse", "Show what a new version would change, on copies of real states and records");
  auto& request = command.state<management::RehearseModule>();
  auto& path = command.state<std::filesystem::path>();
  command.option("file", path, "The new version; the hosts need node.accept_modules").required();
  command.number("--entities", request.entities, {1, management::rehearsed_entities_max},
                 "The sample size for each type (default 1000)");
  command.number("--records", request.records, {0, management::rehearsed_records_max},
                 "The most records for each entity (default 20)");
  command.option("--ignore", request.ignored, "A field that may differ, such as state.legs; repeatable")
      .form("FIELD")
      .not_empty();
  command
      .option("--start-workers", request.started_workers,
              "Let a blocking type's local workers run, to load a model for example; repeatable")
      .form("TYPE")
      .not_empty();
  command
      .option("--turn-timeout", request.turn_timeout_ms, read_turn_timeout_ms,
              "A turn that takes longer counts as a hang (default 10s)")
      .form("DURATION");
  Client& client = add_client(command, deployment_timeout);
  client.keeps_connection = true;
  command.footer(
      "Each host runs both versions in a child process. Nothing is produced, committed or delivered.\n"
      "Exit code 1 if the versions differ, if one crashes or hangs, or if nothing could be compared.");
  command.action([&]() -> Exit {
    SHOAL_TRY(file, read_local_module(path));
    return run_rehearsal(client, file, request);
  });
}

}  // namespace shoal::command
