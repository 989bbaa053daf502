#include "host/command/output/cluster_text.hpp"

#include <fmt/core.h>

#include "host/command/output/text_table.hpp"
#include "host/command/output/utc_text.hpp"

namespace shoal::command {
namespace {

using management::ClusterMember;

std::string member_label(const ClusterMember& member) {
  return fmt::format("{} ({})", cell(member.name), cell(member.address));
}

std::string member_notes(const management::ClusterOverview& overview, const ClusterMember& member) {
  std::string notes;
  const auto add = [&](const std::string& note) { notes += (notes.empty() ? "" : ", ") + note; };
  if (member.address == overview.self.address) add("this host");
  if (member.address == overview.leader) add("leader");
  if (member.address == overview.oldest) add("oldest");
  if (!member.observers.empty()) {
    add((member.is_reachable ? "suspected by " : "UNREACHABLE for ") + cell(member.observers));
  } else if (!member.is_reachable) {
    add("UNREACHABLE");
  }
  return cell(notes);
}

std::vector<std::string> load_cells(const std::optional<management::MemberLoad>& load) {
  if (!load) return {"-", "-", "-", "-", "-"};
  return {fmt::format("{:.1f}", load->cpu_percent), fmt::format("{:.1f}", load->lanes_percent),
          fmt::format("{} MiB", load->resident_memory_bytes >> 20U), std::to_string(load->shards),
          std::to_string(load->lag)};
}

std::string decision_text(const management::DowningDecision& decision) {
  std::string text = fmt::format("{} {}: {}, down: {}", utc_text(decision.time_ms), cell(decision.strategy),
                                 cell(decision.verdict), cell(decision.downed));
  if (decision.was_unstable) text += "; reachability was unstable";
  if (!decision.indirectly_connected.empty())
    text += "; indirectly connected: " + cell(decision.indirectly_connected);
  text += "\n";
  for (const ClusterMember& member : decision.members) {
    text += fmt::format("    {} {}{}\n", cell(member.address), cell(member.status),
                        member.is_reachable ? "" : ", unreachable for " + cell(member.observers));
  }
  return text;
}

}  // namespace

std::string members_text(const management::ClusterOverview& overview) {
  Rows rows{{"ADDRESS", "NAME", "STATUS", "RELEASE", "ROLES", "CPU%", "LANES%", "MEMORY", "SHARDS", "LAG",
             "NOTES"}};
  const bool has_zones =
      std::ranges::any_of(overview.members, [](const ClusterMember& member) { return !member.zone.empty(); });
  if (has_zones) rows.back().insert(rows.back().begin() + 2, "ZONE");
  for (const ClusterMember& member : overview.members) {
    rows.push_back({cell(member.address), cell(member.name), cell(member.status), cell(member.release),
                    cell(member.roles)});
    if (has_zones) rows.back().insert(rows.back().begin() + 2, cell(member.zone));
    for (std::string& value : load_cells(member.load)) rows.back().push_back(std::move(value));
    rows.back().push_back(member_notes(overview, member));
  }
  const std::string issue = cluster_issue(overview);
  return fmt::format("{}cluster version {}; {}\n", to_table(rows), overview.cluster_version,
                     issue.empty() ? "all members agree" : issue);
}

std::string event_text(const management::ClusterEvent& event) {
  std::string text = fmt::format("{} {} {}", utc_text(event.time_ms), cell(event.type),
                                 event.member ? member_label(*event.member) : cell(event.leader));
  if (event.member && !event.member->observers.empty())
    text += ", suspected by " + cell(event.member->observers);
  return text;
}

std::string explanation_text(const management::MemberExplanation& explanation) {
  std::string text;
  if (const std::optional<ClusterMember>& member = explanation.member) {
    text = fmt::format("{}, incarnation {}, is {}{}{}\nsuspected by: {}; it has refuted {} suspicions\n",
                       member_label(*member), member->uid, cell(member->status),
                       member->is_reachable ? "" : " and unreachable",
                       explanation.is_quarantined ? "; it is quarantined: down it and restart it" : "",
                       cell(member->observers), explanation.refutations);
    if (explanation.is_watched) text += fmt::format("this host probes it; phi: {:.3g}\n", explanation.phi);
  } else {
    text = fmt::format("{} is no longer a member\n", cell(explanation.node));
  }
  text += "events:\n";
  for (const management::ClusterEvent& event : explanation.events) text += "  " + event_text(event) + "\n";
  text += "downing decisions:\n";
  for (const management::DowningDecision& decision : explanation.decisions)
    text += "  " + decision_text(decision);
  return text;
}

std::string cluster_issue(const management::ClusterOverview& overview) {
  if (overview.self.status != "Up") return fmt::format("this host is {}, not Up", cell(overview.self.status));
  for (const ClusterMember& member : overview.members) {
    if (!member.is_reachable) return fmt::format("{} is unreachable", member_label(member));
  }
  return overview.is_converged ? "" : "the members do not agree yet";
}

}  // namespace shoal::command
