#include "host/command/output/shards_text.hpp"

#include <algorithm>

#include "host/api/issue_text.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/strategy_text.hpp"
#include "host/command/output/text_table.hpp"
#include "host/command/output/utc_text.hpp"

namespace shoal::command {
namespace {

using sharding::Explanation;

std::string host_text(const management::MemberName& host) {
  return fmt::format("{} ({})", cell(host.name), cell(host.address));
}

std::string with_reason(const std::string& text, const std::string& reason) {
  return reason.empty() ? text : fmt::format("{}: {}", text, reason);
}

std::string cause_cell(sharding::Cause cause) {
  return cell(management::name_of(sharding::cause_names, cause));
}

// When a step of a move happened, relative to its decision.
std::string step_cell(const Explanation::Move& move, std::uint64_t time_ms) {
  if (time_ms == 0 || move.decided_at_ms == 0) return time_cell(time_ms);
  return fmt::format("+{} ms", std::max(time_ms, move.decided_at_ms) - move.decided_at_ms);
}

std::string reader_text(const sharding::ReaderStatus& reader) {
  using sharding::ReaderState;
  const std::string host = cell(reader.host);
  if (reader.state == ReaderState::starting) return host + " (starting)";
  if (reader.state == ReaderState::blocked)
    return fmt::format("{} ({})", host, with_reason("blocked", reader.problem));
  return fmt::format("{} ({}, lag {}, {} ms)", host,
                     reader.state == ReaderState::caught_up ? "caught up" : "catching up",
                     size_text(reader.lag_bytes), reader.lag_ms);
}

std::string standbys_text(const std::optional<std::vector<sharding::ReaderStatus>>& standbys) {
  std::string text;
  if (!standbys) return text;
  for (const sharding::ReaderStatus& reader : *standbys)
    text += (text.empty() ? "" : ", ") + reader_text(reader);
  return text;
}

std::string reason_cell(const management::ShardRow& shard) {
  if (shard.former) return with_reason("waits for " + host_text(*shard.former), shard.reason);
  return shard.warming_up ? "warming up " + reader_text(*shard.warming_up) : cell(shard.reason);
}

std::string shard_facts_text(const Explanation& shard) {
  Rows rows{{"home:", (shard.home.empty() ? "none" : shard.home) +
                          (shard.since_ms == 0 ? "" : ", since " + time_cell(shard.since_ms))}};
  if (!shard.former.empty()) rows.push_back({"former:", shard.former});
  rows.push_back({"cause:", with_reason(cause_cell(shard.cause), shard.reason)});
  rows.push_back({"strategy:", choice_text(shard.choice)});
  if (!shard.pin.empty()) rows.push_back({"pinned:", "to " + shard.pin});
  if (shard.cooldown_until_ms != 0)
    rows.push_back({"cooldown:", "until " + time_cell(shard.cooldown_until_ms)});
  if (!shard.target.empty()) rows.push_back({"target:", with_reason(shard.target, shard.target_reason)});
  if (shard.warming_up) rows.push_back({"warm-up:", reader_text(*shard.warming_up)});
  if (!shard.waits_for.empty()) rows.push_back({"waiting:", shard.waits_for});
  if (shard.standbys) rows.push_back({"standbys:", standbys_text(shard.standbys)});
  rows.push_back({"load:", fmt::format("{} of a lane, {} of memory, {} of log", work_text(shard.work_us),
                                       size_text(shard.memory_bytes), size_text(shard.log_bytes))});
  return to_table(rows);
}

}  // namespace

Frame shards_frame(const management::ShardList& list) {
  std::string text;
  if (list.coordinator) text = fmt::format("coordinator: {}\n", host_text(*list.coordinator));
  for (const management::HealthIssue& issue : list.issues)
    text += fmt::format(
        "  {}\n", cell(management::issue_line({.message = issue.message, .next_step = issue.next_step})));
  Rows rows{{"TYPE", "SHARD", "HOME", "ADDRESS", "PHASE", "SINCE", "ENTITIES", "PIN", "REASON"}};
  const bool has_standbys = std::ranges::any_of(
      list.shards, [](const management::ShardRow& shard) { return shard.standbys.has_value(); });
  if (has_standbys) rows.back().insert(rows.back().end() - 1, "STANDBYS");
  for (const management::ShardRow& shard : list.shards) {
    const management::MemberName home = shard.home.value_or(management::MemberName{});
    rows.push_back({shard.type, std::to_string(shard.shard), cell(home.name), cell(home.address), shard.phase,
                    time_cell(shard.since_ms), shard.entities ? std::to_string(*shard.entities) : "-",
                    cell(shard.pin)});
    if (has_standbys) rows.back().push_back(cell(standbys_text(shard.standbys)));
    rows.back().push_back(reason_cell(shard));
  }
  if (!text.empty()) text += "\n";
  return {text + (list.shards.empty() ? "no shards\n" : to_table(rows)), 0, unanswered_text(list.unanswered)};
}

std::string shard_text(const Explanation& shard) {
  Rows hosts{{"HOST", "ELIGIBLE"}};
  for (const Explanation::Member& host : shard.members)
    hosts.push_back({host.name, host.why_not.empty() ? "yes" : "no: " + host.why_not});
  Rows moves{{"DECIDED", "CLOSED", "OPENED", "FROM", "TO", "CAUSE", "REASON"}};
  for (const Explanation::Move& move : shard.moves) {
    moves.push_back({time_cell(move.decided_at_ms), step_cell(move, move.closed_at_ms),
                     step_cell(move, move.opened_at_ms), cell(move.from), cell(move.to),
                     cause_cell(move.cause), cell(move.reason)});
  }
  return fmt::format("shard {} of {}\n{}{}{}", shard.shard, cell(shard.type), shard_facts_text(shard),
                     table_below(hosts), table_below(moves));
}

std::string move_text(const Explanation& shard) {
  if (shard.warming_up) {
    return fmt::format("shard {} of {} moves when its new home has read ahead: {}\n", shard.shard,
                       cell(shard.type), reader_text(*shard.warming_up));
  }
  std::string outlook =
      fmt::format("the strategy leaves it there until {}", time_cell(shard.cooldown_until_ms));
  if (shard.cooldown_until_ms == 0)
    outlook = "the strategy may move it again at once: 'shoal shard pin' keeps it there";
  if (!shard.pin.empty() && shard.pin == shard.home) outlook = "it is pinned there";
  return fmt::format("shard {} of {} {} {}; {}\n", shard.shard, cell(shard.type),
                     shard.former.empty() ? "is on" : "moves to", cell(shard.home), outlook);
}

std::string pin_text(const management::Pins& pins, std::uint32_t shard) {
  for (const auto& [host, shards] : pins.by_host) {
    if (std::ranges::count(shards, shard) > 0)
      return fmt::format("shard {} of {} is pinned to {}\n", shard, cell(pins.type), cell(host));
  }
  return fmt::format("shard {} of {} has no pin\n", shard, cell(pins.type));
}

}  // namespace shoal::command
