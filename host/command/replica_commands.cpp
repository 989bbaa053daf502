// `shoal replica`: shows the replicas of a replicated type.

#include <fmt/core.h>

#include "host/api/replicas.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {

namespace {

Frame replicas_frame(const management::ReplicaList& list) {
  Rows rows{{"HOST", "ENTITIES", "BYTES", "AGE", "OBSTACLE"}};
  for (const management::MemberReplica& replica : list.replicas) {
    rows.push_back({replica.id, std::to_string(replica.entities), std::to_string(replica.bytes),
                    replica.age_seconds ? fmt::format("{:.1f} s", *replica.age_seconds) : "incomplete",
                    cell(replica.obstacle)});
  }
  return {to_table(rows), 0, unanswered_text(list.unanswered)};
}

}  // namespace

void add_replica_commands(const Command& root) {
  const Command list = root.group("replica", "Inspect the replicas of replicated types")
                           .add("list", "Show the size and age of a type's replica on each host");
  auto& query = list.state<management::ListQuery>();
  query.limit = management::page_limit_max;
  add_entity_type(list, query.type);
  const Client& client = add_client(list);
  const Watch& watch = add_watch(list);
  list.action([&] { return client.print(endpoints::list_replicas, query, replicas_frame, watch); });
}

}  // namespace shoal::command
