#include "host/api/blockages.hpp"

namespace shoal::management {

void describe(Fields& fields, Skip& skip) {
  fields.name("Skip", "The blockages to skip.");
  fields.add("type", skip.type, "The entity type.");
  fields.add("names", skip.names,
             "The names of 1 to 256 blockages, as they are listed. Skip rejected emits one name at a time.");
  fields.add("apply", skip.applies, "If false, nothing changes, and the reply shows what would.").optional();
}

void describe(Fields& fields, Blockage& blockage) {
  fields.name("Blockage", "Work in one shard that keeps failing or waiting.");
  fields.add("id", blockage.id, "The name and the host, which are unique together.");
  fields.add("name", blockage.name, "Identifies the work. It never refers to work that arrives later.");
  fields.add("host", blockage.host, "The name of the shard's host.");
  fields.add("effect", blockage.effect, "What skipping it does.");
  fields.add("cause", blockage.cause, "Why it waits.");
  fields.add("skipped", blockage.skipped, "How many items this request has skipped.");
  fields.add("remaining", blockage.remaining,
             "How many items have yet to succeed or be skipped. Null in a listing.");
  fields.add("obstacle", blockage.obstacle, "Why the rest cannot be skipped, or null.").null_if_empty();
}

void describe(Fields& fields, BlockageList& list) {
  fields.name("BlockageList", "Blockages of a type.");
  fields.add("type", list.type, "The entity type.");
  fields.add("blockages", list.blockages,
             "Sorted by id. A listing has at most 100 of each kind from each shard.");
  fields.add("truncated", list.is_truncated, "Whether there are more than `limit`.");
  add_unanswered(fields, list.unanswered);
}

}  // namespace shoal::management
