#include "host/command/output/application_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <sstream>
#include <string_view>

#include "host/command/output/text_table.hpp"
#include "host/command/output/utc_text.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::command {
namespace {

using management::ApplicationChange;
using management::ApplicationOverview;

constexpr const char* no_application = "there is no application: deploy one with `shoal apply FILE`\n";

// A string without spaces or escapes needs no quotes.
std::string toml_value_text(const std::string& toml) {
  if (toml.empty()) return "(not set)";
  const bool is_word =
      toml.size() > 2 && toml.front() == '"' && toml.find_first_of(" \"\\", 1) == toml.size() - 1;
  return is_word ? toml.substr(1, toml.size() - 2) : toml;
}

// Of an added or removed element, only a module's version is shown.
std::string changed_keys_text(const ApplicationChange& change) {
  std::string text;
  for (const ApplicationChange::Key& key : change.keys) {
    const bool is_version = change.kind == "module" && key.key == "version";
    if (change.action == "change" && change.kind == "sink" && key.key.ends_with("schema")) {
      text += fmt::format("{}{} differs", text.empty() ? "" : ", ", key.key);  // it is a whole file
    } else if (change.action == "change") {
      text += fmt::format("{}{}{} -> {}", text.empty() ? "" : ", ", is_version ? "" : key.key + " ",
                          toml_value_text(key.from), toml_value_text(key.to));
    } else if (is_version) {
      text = toml_value_text(change.action == "add" ? key.to : key.from);
    }
  }
  return text;
}

std::string changes_text(const std::vector<ApplicationChange>& changes, std::string_view indent = "") {
  Rows rows;
  for (const ApplicationChange& change : changes) {
    const char sign = change.action == "add" ? '+' : change.action == "remove" ? '-' : '~';
    const std::string keys = changed_keys_text(change);
    rows.push_back({fmt::format("{}{} {:6} {}", indent, sign, printable(change.kind), change.name),
                    keys.empty() ? change.effect : keys, keys.empty() ? "" : change.effect});
  }
  std::string text;
  std::istringstream table(to_table(std::move(rows)));
  for (std::string line; std::getline(table, line);)
    text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  return text;
}

std::string consents_text(const management::ApplicationPlan& plan, std::string_view verb) {
  std::string text;
  for (const std::string& consent : plan.missing_consents) {
    std::string losses;
    for (const ApplicationChange& change : plan.changes) {
      for (std::size_t index = 0; index < std::min(change.consents.size(), change.losses.size()); ++index) {
        std::string line = fmt::format("  {}\n", cell(change.losses[index]));
        // The remedy ends its line, so that it stands out from the remark that follows.
        if (const auto at = line.find(" (in the hosts' own files"); at != std::string::npos)
          line.insert(at, "\n ");
        if (change.consents[index] == consent && losses.find(line) == std::string::npos) losses += line;
      }
    }
    text += fmt::format("{} {}\n{}", verb, cell(consent), losses);
  }
  return text;
}

std::string revision_text(const management::RevisionInfo& revision) {
  std::string text = fmt::format("revision {}, {}", revision.number, utc_text(revision.unix_ms));
  if (!revision.author.empty()) text += ", by " + cell(revision.author);
  if (!revision.consents.empty()) text += ", allowing " + cell(revision.consents);
  if (!revision.note.empty()) text += ": " + cell(revision.note);
  return text + "\n" + changes_text(revision.changes, "  ");
}

}  // namespace

std::string application_plan_text(const management::ApplicationPlan& plan) {
  if (plan.to_revision == plan.from_revision)
    return fmt::format("revision {}: nothing differs\n", plan.from_revision);
  std::string text =
      fmt::format("revision {} -> {}\n", plan.from_revision, plan.to_revision) + changes_text(plan.changes);
  if (!plan.unchecked_members.empty())
    text += fmt::format("not validated by the unreachable members {}\n", cell(plan.unchecked_members));
  return text + consents_text(plan, "needs --allow");
}

std::string granted_consents_text(const management::ApplicationPlan& plan) {
  return consents_text(plan, "allowing");
}

std::string consenting_command(std::vector<std::string> arguments, const std::vector<std::string>& consents) {
  std::vector<std::string> options;
  if (std::ranges::count(arguments, "--yes") == 0) options.emplace_back("--yes");
  for (const std::string& consent : consents) options.insert(options.end(), {"--allow", consent});
  arguments.insert(std::ranges::find(arguments, "--"), options.begin(), options.end());
  std::string line = "shoal";
  for (const std::string& argument : arguments) line += " " + shell_word(argument);
  return printable(line);
}

std::string convergence_text(const ApplicationOverview& overview) {
  std::string text = fmt::format("revision {}: {}", overview.newest_revision, cell(overview.phase));
  for (const ApplicationOverview::Member& member : overview.members) {
    if (!member.reachable) {
      text += fmt::format("; {} is unreachable", cell(member.name));
    } else if (!member.waits_for.empty()) {
      text += fmt::format("; member {}: {}", cell(member.name), cell(member.waits_for));
    }
  }
  if (overview.phase == "promoting") text += "; `shoal module show ID` has the steps";
  return text;
}

std::string application_text(const ApplicationOverview& overview) {
  if (overview.newest_revision == 0) return no_application;
  Rows members{{"MEMBER", "REVISION", "WAITS FOR"}};
  for (const ApplicationOverview::Member& member : overview.members) {
    members.push_back({member.name, member.reachable ? std::to_string(member.revision) : "unreachable",
                       cell(member.waits_for)});
  }
  std::string text = fmt::format("revision {}: {}\n", overview.newest_revision, cell(overview.phase)) +
                     table_below(members) + "\n" + revision_text(overview.revision);
  if (!overview.drift.empty()) text += "\ndrift from the hosts' file:\n" + changes_text(overview.drift, "  ");
  return text;
}

std::string application_file_text(const ApplicationOverview& overview) {
  return escaped_lines(overview.document);
}

std::string revisions_text(const management::ApplicationHistory& history) {
  std::string text;
  for (const management::RevisionInfo& revision : history.revisions) text += revision_text(revision);
  return text.empty() ? no_application : text;
}

}  // namespace shoal::command
