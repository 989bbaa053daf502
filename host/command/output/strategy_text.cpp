#include "host/command/output/strategy_text.hpp"

#include <algorithm>
#include <array>

#include "host/command/output/json_table.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

bool has(const Json& object, const char* name) { return !member_of(object, name).is_null(); }

std::uint64_t amount_of(const Json& object, const char* name) {
  const Json& value = member_of(object, name);
  return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
}

std::string tenths_text(std::uint64_t tenths) {
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
}

// Of one lane's time.
std::string work_text(const Json& object, const char* name = "work_us") {
  return tenths_text((amount_of(object, name) + 500) / 1'000) + "%";
}

std::string size_text(std::uint64_t bytes) {
  constexpr std::array units{" KiB", " MiB", " GiB", " TiB"};
  if (bytes < 1'024) return std::to_string(bytes) + " B";
  std::size_t unit = 0;
  for (; bytes >= 1'024 * 1'024 && unit + 1 < units.size(); ++unit) bytes /= 1'024;
  return tenths_text((bytes * 10 + 512) / 1'024) + units.at(unit);
}

std::string counted(std::uint64_t count, const std::string& thing) {
  return std::to_string(count) + " " + thing + (count == 1 ? "" : "s");
}

std::string choice_text(const Json& object) {
  std::string settings;
  if (const Json& all = member_of(object, "settings"); all.is_object()) {
    for (const auto& [key, value] : all.items())
      settings += (settings.empty() ? "" : " ") + printable(key + "=" + value.dump());
  }
  return cell_of(object, "strategy") + (settings.empty() ? "" : " (" + settings + ")");
}

// `before` and the member; nothing where that is null.
std::string if_there(const std::string& before, const Json& object, const char* name) {
  return has(object, name) ? before + cell_of(object, name) : "";
}

// With an empty line before it; nothing where it has only its heading.
std::string table_below(const Rows& rows) { return rows.size() == 1 ? "" : "\n" + to_table(rows); }

std::string type_notes(const Json& type) {
  std::string text;
  const auto add = [&](const std::string& note) { text += cell_of(type, "name") + ": " + note + "\n"; };
  if (const Json& failure = member_of(type, "failure"); !failure.is_null()) {
    add(cell_of(type, "strategy") + " has failed " + counted(amount_of(failure, "count"), "time") + " (" +
        cell_of(failure, "fault") + "): " + cell_of(failure, "text") +
        (has(failure, "retry_at_ms") ? "; it is asked again at " + time_of(failure, "retry_at_ms") : ""));
  }
  if (!list_of(type, "lacking").empty()) {
    add(cell_of(type, "strategy") + " is missing on " + cell_of(type, "lacking") +
        ": run 'shoal module load' there");
  }
  std::string files;
  for (const Json& file : list_of(type, "files"))
    files += (files.empty() ? "" : "; ") + choice_text(file) + " on " + cell_of(file, "hosts");
  if (!files.empty()) add("the files differ, and count once they are alike: " + files);
  if (has(type, "files_refused")) add("what the files say is refused: " + cell_of(type, "files_refused"));
  if (has(type, "waits_for")) add("no shard moves for balance now: " + cell_of(type, "waits_for"));
  return text;
}

std::string plan_hosts_text(const Json& plan) {
  Rows rows{{"HOST", "LANES", "SHARDS", "WORK", "OTHER WORK"}};
  for (const Json& host : list_of(plan, "hosts")) {
    const Json& before = member_of(host, "before");
    const Json& after = member_of(host, "after");
    rows.push_back({cell_of(host, "name"), cell_of(host, "lanes"),
                    cell_of(before, "shards") + " -> " + cell_of(after, "shards"),
                    work_text(before) + " -> " + work_text(after), work_text(host, "other_work_us")});
  }
  return table_below(rows);
}

std::string plan_moves_text(const Json& plan) {
  Rows rows{{"SHARD", "FROM", "TO", "WORK", "MEMORY", "LOG", "REASON"}};
  std::uint64_t memory_bytes = 0;
  std::uint64_t log_bytes = 0;
  for (const Json& move : list_of(plan, "moves")) {
    memory_bytes += amount_of(move, "memory_bytes");
    log_bytes += amount_of(move, "log_bytes");
    rows.push_back({cell_of(move, "shard"), cell_of(move, "from"), cell_of(move, "to"), work_text(move),
                    size_text(amount_of(move, "memory_bytes")), size_text(amount_of(move, "log_bytes")),
                    cell_of(move, "reason")});
  }
  if (rows.size() == 1) return "\nno moves\n";
  return table_below(rows) + "\n" + counted(rows.size() - 1, "move") + ": " + size_text(memory_bytes) +
         " of memory, " + size_text(log_bytes) + " of log to read\n";
}

std::string shard_name(const Json& shard) {
  return "shard " + cell_of(shard, "shard") + " of " + cell_of(shard, "type");
}

// How long after the decision a phase of a move was reached.
std::string phase_text(const Json& move, const char* name) {
  const std::uint64_t decided_ms = amount_of(move, "decided_at_ms");
  if (!has(move, name) || decided_ms == 0) return time_of(move, name);
  return "+" + std::to_string(std::max(amount_of(move, name), decided_ms) - decided_ms) + " ms";
}

std::string shard_facts_text(const Json& shard) {
  Rows rows;
  const auto add = [&](const char* label, const std::string& text) {
    if (!text.empty()) rows.push_back({label, text});
  };
  add("home:", (has(shard, "home") ? cell_of(shard, "home") : "none") +
                   (has(shard, "since_ms") ? ", since " + time_of(shard, "since_ms") : ""));
  add("leaves:", if_there("", shard, "former"));
  add("cause:", cell_of(shard, "cause") + if_there(": ", shard, "reason"));
  add("strategy:", choice_text(shard));
  add("pinned:", if_there("to ", shard, "pin"));
  if (has(shard, "cooldown_until_ms")) add("rests:", "until " + time_of(shard, "cooldown_until_ms"));
  if (has(shard, "target"))
    add("goes to:", cell_of(shard, "target") + if_there(": ", shard, "target_reason"));
  add("waits:", if_there("", shard, "waits_for"));
  add("load:", work_text(shard) + " of a lane, " + size_text(amount_of(shard, "memory_bytes")) +
                   " of memory, " + size_text(amount_of(shard, "log_bytes")) + " of log");
  return to_table(rows);
}

}  // namespace

std::string strategies_text(const Json& strategies) {
  Rows offered{{"STRATEGY", "VERSION", "HOSTS"}};
  for (const Json& one : list_of(strategies, "strategies"))
    offered.push_back({cell_of(one, "name"), cell_of(one, "version"), cell_of(one, "hosts")});
  Rows types{{"TYPE", "STRATEGY", "SET BY", "SINCE", "PINS", "MOVES LEFT", "PAUSED UNTIL"}};
  std::string notes;
  for (const Json& type : list_of(strategies, "types")) {
    types.push_back({cell_of(type, "name"), choice_text(type), cell_of(type, "set_by"),
                     time_of(type, "set_at_ms"), cell_of(type, "pins"), cell_of(type, "moves_left"),
                     time_of(type, "paused_until_ms")});
    notes += type_notes(type);
  }
  return "coordinator: " + cell_of(strategies, "coordinator") + "\n" + table_below(offered) +
         table_below(types) + (notes.empty() ? "" : "\n" + notes);
}

std::string pauses_text(const Json& strategies, const std::string& type) {
  std::string text;
  for (const Json& one : list_of(strategies, "types")) {
    if (!type.empty() && member_of(one, "name") != type) continue;
    text += cell_of(one, "name") + ": " +
            (has(one, "paused_until_ms") ? "paused until " + time_of(one, "paused_until_ms") : "not paused") +
            "\n";
  }
  return text.empty() ? "no types\n" : text;
}

std::string trial_text(const Json& plan, const std::string& file) {
  return plan_text(plan) + "next: shoal module load " + file + " on each host, then shoal strategy use " +
         cell_of(plan, "type") + " " + cell_of(plan, "strategy") +
         (member_of(plan, "settings").empty() ? "\n" : " with the same --set\n");
}

std::string plan_text(const Json& plan) {
  const std::string number = cell_of(plan, "number");
  std::string text = "plan " + number + " for " + cell_of(plan, "type") + ": " + choice_text(plan) + "\n" +
                     plan_hosts_text(plan) + plan_moves_text(plan);
  for (const Json& note : list_of(plan, "notes")) text += cell_of(note) + "\n";
  if (member_of(plan, "applied") == true) {
    return text + "plan " + number + " is applied" +
           (list_of(plan, "moves").empty() ? "\n"
                                           : "; 'shoal strategy list' shows the moves that are left\n");
  }
  const bool may_apply = member_of(plan, "may_apply") == true;
  return text + "nothing has changed" + (may_apply ? "; next: shoal strategy apply " + number : "") + "\n";
}

std::string shard_text(const Json& explanation, const std::string& id) {
  Rows hosts{{"HOST", "COULD HAVE IT"}};
  for (const Json& host : list_of(explanation, "members"))
    hosts.push_back(
        {cell_of(host, "name"), has(host, "why_not") ? "no: " + cell_of(host, "why_not") : "yes"});
  Rows moves{{"DECIDED", "CLOSED", "OPENED", "FROM", "TO", "CAUSE", "REASON"}};
  for (const Json& move : list_of(explanation, "moves")) {
    moves.push_back({time_of(move, "decided_at_ms"), phase_text(move, "closed_at_ms"),
                     phase_text(move, "opened_at_ms"), cell_of(move, "from"), cell_of(move, "to"),
                     cell_of(move, "cause"), cell_of(move, "reason")});
  }
  return (id.empty() ? "" : id + " is in ") + shard_name(explanation) + "\n" + shard_facts_text(explanation) +
         table_below(hosts) + table_below(moves);
}

std::string move_text(const Json& explanation) {
  const std::string text = shard_name(explanation) + (has(explanation, "former") ? " moves to " : " is on ") +
                           cell_of(explanation, "home");
  if (has(explanation, "pin") && member_of(explanation, "pin") == member_of(explanation, "home"))
    return text + "; it is pinned there\n";
  if (!has(explanation, "cooldown_until_ms"))
    return text + "; the strategy may move it again at once: 'shoal shard pin' keeps it there\n";
  return text + "; the strategy leaves it there until " + time_of(explanation, "cooldown_until_ms") + "\n";
}

std::string pin_text(const Json& pins, std::uint64_t shard) {
  const std::string name = "shard " + std::to_string(shard) + " of " + cell_of(pins, "type");
  for (const auto& [host, shards] : member_of(pins, "pins").items()) {
    if (std::find(shards.begin(), shards.end(), shard) != shards.end())
      return name + " is pinned to " + printable(host) + "\n";
  }
  return name + " has no pin\n";
}

}  // namespace shoal::command
