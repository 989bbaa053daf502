#include "host/command/output/shards_text.hpp"

#include <vector>

#include "host/command/output/json_table.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

std::string host_text(const Json& host) {
  return cell_of(host, "name") + " (" + cell_of(host, "address") + ")";
}

std::string why_text(const Json& shard) {
  const Json& former = member_of(shard, "former");
  if (former.is_null()) return cell_of(shard, "reason");
  const std::string waits = "waits for " + host_text(former);
  return member_of(shard, "reason").is_null() ? waits : waits + ": " + cell_of(shard, "reason");
}

}  // namespace

std::string shards_text(const Json& document) {
  std::string text;
  if (const Json& coordinator = member_of(document, "coordinator"); !coordinator.is_null())
    text = "coordinator: " + host_text(coordinator) + "\n";
  for (const Json& issue : member_of(document, "issues")) text += "  " + cell_of(issue, "message") + "\n";
  Rows rows{{"TYPE", "SHARD", "HOME", "ADDRESS", "PHASE", "SINCE", "ENTITIES", "PIN", "REASON"}};
  for (const Json& shard : member_of(document, "shards")) {
    const Json& home = member_of(shard, "home");
    rows.push_back({cell_of(shard, "type"), cell_of(shard, "shard"), cell_of(home, "name"),
                    cell_of(home, "address"), cell_of(shard, "phase"), time_of(shard, "since_ms"),
                    cell_of(shard, "entities"), cell_of(shard, "pin"), why_text(shard)});
  }
  return text + (text.empty() ? "" : "\n") + (rows.size() == 1 ? "no shards\n" : to_table(rows));
}

std::string unanswered_text(const Json& document) {
  std::string text;
  for (const Json& member : member_of(document, "unanswered")) {
    text += (text.empty() ? "no answer of " : "; of ") + host_text(member) + ": " + cell_of(member, "reason");
  }
  return text;
}

std::string list_note(const Json& document) {
  std::string note = unanswered_text(document);
  if (member_of(document, "truncated") == true)
    note.append(note.empty() ? "" : "; ").append("there are more: raise --limit");
  return note;
}

}  // namespace shoal::command
