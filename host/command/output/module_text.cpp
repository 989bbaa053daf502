#include "host/command/output/module_text.hpp"

#include <cstddef>

#include "host/command/output/json_table.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t short_hash_digits = 12;

std::uint64_t natural_of(const Json& object, const char* member) {
  const Json& value = member_of(object, member);
  return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
}

bool has_phase(const Json& module, const char* phase) { return cell_of(module, "phase") == phase; }

std::string last_hash_of(const Json& module) {
  const Json& generations = list_of(module, "generations");
  return generations.empty() ? "" : cell_of(generations.back(), "sha256");
}

std::string generations_table(const Json& module) {
  Rows rows{{"VERSION", "SHA256", "ENTITIES", "TURNS", "FAILED TURNS"}};
  for (const Json& generation : list_of(module, "generations")) {
    rows.push_back({cell_of(generation, "version"),
                    std::string(first_columns(cell_of(generation, "sha256"), short_hash_digits)),
                    cell_of(generation, "entities"), cell_of(generation, "turns"),
                    cell_of(generation, "failed_turns")});
  }
  return rows.size() == 1 ? "no generation runs\n" : to_table(rows);
}

std::string remarks_of(const Json& module) {
  std::string text;
  if (!member_of(module, "note").is_null()) text += "note: " + cell_of(module, "note") + "\n";
  for (const Json& member : list_of(module, "members")) {
    if (!member_of(member, "error").is_null())
      text += "member " + cell_of(member, "name") + ": " + cell_of(member, "error") + "\n";
  }
  if (!list_of(module, "unanswered").empty())
    text += "no answer from " + cell_of(module, "unanswered") + "\n";
  return text;
}

}  // namespace

bool is_in_progress(const Json& module) {
  return has_phase(module, "loading") || has_phase(module, "switching");
}

bool is_stuck(const Json& module) { return has_phase(module, "stuck"); }

std::uint64_t entity_count_of(const Json& module) {
  std::uint64_t count = 0;
  for (const Json& generation : list_of(module, "generations")) count += natural_of(generation, "entities");
  return count;
}

ModuleTarget target_of(const Json& answer, std::uint32_t share) {
  const Json& generations = list_of(answer, "generations");
  if (share == 0 && !generations.empty()) return {cell_of(generations.front(), "sha256"), share};
  return {last_hash_of(answer), share};
}

// While two generations run it is share 0. Later the former file is the new generation, with share 100.
ModuleTarget rollback_target_of(const Json& answer) {
  return target_of(answer, natural_of(answer, "share") == 0 ? 0 : 100);
}

std::string shortfall_of(const Json& module, const ModuleTarget& target) {
  const bool has_share = has_phase(module, "canary") && natural_of(module, "share") == target.share;
  if ((has_share || has_phase(module, "steady")) && last_hash_of(module) == target.sha256) return "";
  const std::string id = cell_of(module, "id");
  if (is_stuck(module)) {
    const std::string share = "`shoal module share " + id + " " + cell_of(module, "share");
    return "module " + id + ": " + cell_of(module, "stuck_count") +
           " stuck, so both generations keep running: " + share + "` retries, " + share +
           " --allow reset` gives up on their state" +
           (natural_of(module, "share") == 0 ? "" : ", `shoal module rollback " + id + "` goes back");
  }
  const bool has_note = !member_of(module, "note").is_null();
  return "module " + id + " is not as asked: " +
         (has_note ? cell_of(module, "note")
                   : "another command has changed it; see `shoal module show " + id + "`");
}

std::string module_progress_text(const Json& module) {
  std::string text = cell_of(module, "id") + ": " + cell_of(module, "phase");
  const Json& generations = list_of(module, "generations");
  if (generations.size() == 2 && !has_phase(module, "loading")) {
    text += ", share " + cell_of(module, "share") + " %, " + cell_of(generations.back(), "entities") +
            " of " + std::to_string(entity_count_of(module)) + " entities on " +
            cell_of(generations.back(), "version");
  }
  if (natural_of(module, "stuck_count") > 0) text += ", " + cell_of(module, "stuck_count") + " stuck";
  return text;
}

std::string module_text(const Json& module) {
  const std::string stuck =
      table_of(module, "stuck", {{"STUCK TYPE", "type"}, {"ENTITY", "id"}, {"REASON", "reason"}});
  return module_progress_text(module) + "\n" + generations_table(module) +
         (stuck.empty() ? "" : "\n" + stuck) + remarks_of(module);
}

}  // namespace shoal::command
