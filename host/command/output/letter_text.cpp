#include "host/command/output/letter_text.hpp"

#include <fmt/core.h>

#include <vector>

#include "host/api/percent.hpp"
#include "host/command/output/text_table.hpp"
#include "host/command/output/utc_text.hpp"

namespace shoal::command {
namespace {

std::string obstacle_note(const std::string& obstacle) {
  return obstacle.empty() ? "" : fmt::format("[cannot be replayed: {}] ", obstacle);
}

std::string cause_table(const std::vector<management::CauseCount>& causes) {
  Rows rows{{"COUNT", "CAUSE", "TYPE", "MESSAGE", "REASON", "FIRST", "LAST", "ERROR"}};
  for (const management::CauseCount& one : causes) {
    rows.push_back({std::to_string(one.count), cell(one.cause), cell(one.type), cell(one.message),
                    cell(one.reason), utc_text(one.first_ms), utc_text(one.last_ms),
                    cell(obstacle_note(one.obstacle) + (one.count == 1 ? one.example_error : one.error))});
  }
  return to_table(rows);
}

}  // namespace

std::string letter_summary_text(const management::LetterSummary& summary) {
  std::string text = summary.causes.empty() ? "No dead letters are pending.\n" : cause_table(summary.causes);
  if (summary.lost.empty()) return text;
  return text + "\nThese have failed recently, but are not stored, and cannot be replayed:\n" +
         cause_table(summary.lost);
}

std::string letter_body_text(const management::LetterBody& letter) {
  std::string text;
  const auto add = [&text](const std::string& line) { text += printable(line) + "\n"; };
  add(fmt::format("{} {} {}/{} {}, at {}", utc_text(letter.time_ms), letter.kind, letter.type,
                  cell(management::percent_encode(letter.id)), cell(letter.message), letter.place));
  add(fmt::format("  {}{}: {}", obstacle_note(letter.obstacle), letter.reason, letter.error));
  for (const management::LetterBody::Header& header : letter.headers)
    add(fmt::format("  header {}: {}", header.name, header.value));
  add("  body: " + letter.body);
  return text;
}

std::string settled_text(const management::SettledTotals& totals) {
  std::string text;
  const auto add = [&text](std::uint64_t count, const char* outcome) {
    if (count > 0) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, outcome);
  };
  add(totals.replayed, "replayed");
  add(totals.discarded, "discarded");
  add(totals.failed_again, "failed again");
  add(totals.already_settled, "already replayed or discarded");
  add(totals.skipped, "skipped");
  add(totals.remaining, "remaining");
  return text.empty() ? "No dead letters are pending." : text;
}

}  // namespace shoal::command
