#include "host/command/shards_text.hpp"

#include <vector>

#include "host/command/json_table.hpp"
#include "host/command/text_table.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

// Null where it is missing.
const Json& part_of(const Json& object, const char* member) {
  static const Json none;
  const auto found = object.find(member);
  return found == object.end() ? none : *found;
}

std::string host_text(const Json& host) {
  return cell_of(host, "name") + " (" + cell_of(host, "address") + ")";
}

std::string why_text(const Json& shard) {
  const Json& former = part_of(shard, "former");
  if (former.is_null()) return cell_of(shard, "reason");
  const std::string waits = "waits for " + host_text(former);
  return part_of(shard, "reason").is_null() ? waits : waits + ": " + cell_of(shard, "reason");
}

}  // namespace

std::string shards_text(const Json& document) {
  std::string text;
  if (const Json& coordinator = part_of(document, "coordinator"); !coordinator.is_null())
    text = "coordinator: " + host_text(coordinator) + "\n";
  for (const Json& trouble : part_of(document, "troubles")) text += "  " + cell_of(trouble) + "\n";
  Rows rows{{"TYPE", "SHARD", "HOME", "ADDRESS", "PHASE", "SINCE", "ENTITIES", "REASON"}};
  for (const Json& shard : part_of(document, "shards")) {
    const Json& home = part_of(shard, "home");
    rows.push_back({cell_of(shard, "type"), cell_of(shard, "shard"), cell_of(home, "name"),
                    cell_of(home, "address"), cell_of(shard, "phase"), time_of(shard, "since_ms"),
                    cell_of(shard, "entities"), why_text(shard)});
  }
  return text + (text.empty() ? "" : "\n") + (rows.size() == 1 ? "no shards\n" : to_table(rows));
}

std::string unanswered_text(const Json& document) {
  std::string text;
  for (const Json& member : part_of(document, "unanswered")) {
    text += (text.empty() ? "no answer of " : "; of ") + host_text(member) + ": " + cell_of(member, "reason");
  }
  return text;
}

std::string list_note(const Json& document) {
  std::string note = unanswered_text(document);
  if (part_of(document, "truncated") == true)
    note.append(note.empty() ? "" : "; ").append("there are more: raise --limit");
  return note;
}

}  // namespace shoal::command
