#include "host/command/output/why_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <string>

#include "host/api/issue_text.hpp"
#include "host/command/output/event_time_text.hpp"
#include "host/command/output/text_table.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t issues_shown_max = 20;

std::string issue_block(const management::HealthIssue& issue) {
  std::string text = fmt::format("{} [{}] {}\n", management::name_of(management::level_names, issue.severity),
                                 cell(issue.code), cell(issue.message));
  const auto add = [&text](const char* label, const std::string& value) {
    if (!value.empty()) text += fmt::format("  {:<9} {}\n", label, printable(value));
  };
  add("cause:", issue.cause);
  add("since:", fmt::format("{}, reported by {}", issue.since, issue.host));
  if (issue.lag_ms) {
    add("outlook:", issue.catch_up_ms ? "catches up in about " + management::duration_text(*issue.catch_up_ms)
                                      : "not catching up");
  }
  add("next:", issue.next_step);
  add("run:", issue.command);
  return text;
}

std::string facts_block(const std::vector<management::Fact>& facts) {
  std::size_t width = 0;
  for (const management::Fact& fact : facts) width = std::max(width, fact.name.size() + 1);
  std::string text;
  for (const management::Fact& fact : facts)
    text += fmt::format("{:<{}} {}\n", cell(fact.name) + ":", width, cell(fact.value));
  return text;
}

}  // namespace

Frame why_frame(const management::Why& why) {
  std::string text = why.issues.empty() ? cell(why.summary) + "\n" : "";
  const auto add = [&text](const std::string& block) {
    if (!block.empty()) text += (text.empty() ? "" : "\n") + block;
  };
  for (std::size_t i = 0; i < std::min(why.issues.size(), issues_shown_max); ++i)
    add(issue_block(why.issues[i]));
  if (why.issues.size() > issues_shown_max)
    add(fmt::format("and {} more issues: --json lists all\n", why.issues.size() - issues_shown_max));
  std::string silent;
  for (const management::UnansweredMember& member : why.unanswered)
    silent += fmt::format("no answer from {} ({}): {}\n", cell(member.name), cell(member.address),
                          cell(member.reason));
  add(silent);
  add(facts_block(why.facts));
  text += event_time_tables(why.event_time);
  return {text, why.issues.empty() && why.unanswered.empty() ? process::exit_ok : process::exit_unhealthy};
}

}  // namespace shoal::command
