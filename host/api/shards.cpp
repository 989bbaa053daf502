#include "host/api/shards.hpp"

namespace shoal::management {

void describe(Fields& fields, MemberName& member) {
  fields.name("MemberName", "A host.");
  fields.add("name", member.name, "Its name.");
  fields.add("address", member.address, "Null for a standalone host or a former member.").null_if_empty();
}

void describe(Fields& fields, sharding::ReaderStatus& reader) {
  fields.name("Reader", "A host that reads ahead in the log of a shard that another host runs.");
  fields.add("host", reader.host, "The host's name.");
  fields.add("state", reader.state, "It is caught up if it is less than 1 MiB or 200 ms behind.")
      .one_of(sharding::reader_state_names);
  fields.add("lag_bytes", reader.lag_bytes, "How much of the log it has not read. An estimate for Kafka.");
  fields.add("lag_ms", reader.lag_ms, "How long ago the log ended at the position that it has reached.");
  fields.add("problem", reader.problem, "Why it is blocked, if that is known.").optional();
}

void describe(Fields& fields, ShardRow& shard) {
  fields.name("Shard", "The location and state of a shard.");
  fields.add("type", shard.type, "The entity type.");
  fields.add("shard", shard.shard, "The shard's number.");
  fields.add("home", shard.home, "The host that it is allocated to.");
  fields.add("former", shard.former, "The previous home, while it may still have the shard open.");
  fields.add("phase", shard.phase, "Its state.")
      .one_of(
          {"homeless", "moving", "opening", "open", "closing", "closed", "waiting", "refused", "unknown"});
  fields.add("since_ms", shard.since_ms, "When it entered this phase, in Unix time.").null_if_empty();
  fields.add("entities", shard.entities, "Its active entities. Null if unknown.");
  fields.add("cause", shard.cause, "Why it got this home.").one_of(sharding::cause_names).null_if_empty();
  fields.add("reason", shard.reason, "Why it has no home, what its move waits for, or why it moved.")
      .null_if_empty();
  fields.add("pin", shard.pin, "The host that it is pinned to.").null_if_empty();
  add_readers(fields, shard);
}

void describe(Fields& fields, ShardList& list) {
  fields.name("Shards", "This host's table of homes, with the state that each home reports.");
  fields.add("coordinator", list.coordinator, "Null if none is known, or on a standalone host.");
  fields.add("shards", list.shards, "The shards, sorted by type and number.");
  fields.add("issues", list.issues,
             "What prevents shards from running or slows their failover, with the next step.");
  fields.add("unanswered", list.unanswered, "The members that did not reply.");
}

void describe(Fields& fields, ShardPath& path) {
  add_type(fields, path.type);
  fields.add("shard", path.shard, "The shard's number.").identifies("shard");
}

void describe(Fields& fields, PlaceShard& request) {
  describe(fields, static_cast<ShardPath&>(request));
  fields.add("host", request.host, "A member's name or address.");
}

void describe(Fields& fields, Pins& pins) {
  fields.name("Pins", "The pinned shards of a type.");
  fields.add("type", pins.type, "The entity type.");
  fields.add("pins", pins.by_host, "The shard numbers for each host.");
}

void describe(Fields& fields, ReplacePins& request) {
  describe(fields, static_cast<TypePath&>(request));
  fields.add("type", request.pins.type, "If present, it must equal the type in the path.").optional();
  fields.add("pins", request.pins.by_host,
             "The shard numbers for each host. An empty object removes all pins.");
}

void describe(Fields& fields, sharding::Explanation::Member& member) {
  fields.add("name", member.name, "The member's name.");
  fields.add("why_not", member.why_not, "Why it is not eligible. Null if it is.").null_if_empty();
}

void describe(Fields& fields, sharding::Explanation::Move& move) {
  fields.name("PastMove", "A move of a shard. A time is null if the coordinator has not seen that step.");
  fields.add("from", move.from, "The previous home.").null_if_empty();
  fields.add("to", move.to, "The new home.").null_if_empty();
  fields.add("cause", move.cause, "What triggered the move.").one_of(sharding::cause_names).null_if_empty();
  fields.add("reason", move.reason, "The details.").null_if_empty();
  fields.add("decided_at_ms", move.decided_at_ms, "When the move was decided.").null_if_empty();
  fields.add("closed_at_ms", move.closed_at_ms, "When the wait for the previous home ended.").null_if_empty();
  fields.add("opened_at_ms", move.opened_at_ms, "When the new home opened the shard.").null_if_empty();
}

void describe(Fields& fields, sharding::Explanation& shard) {
  fields.name("ShardExplanation", "Where a shard is, and why. Times are in Unix time.");
  fields.add("type", shard.type, "The entity type.");
  fields.add("shard", shard.shard, "The shard's number.");
  fields.add("home", shard.home, "The host that it is allocated to.").null_if_empty();
  fields.add("former", shard.former, "The previous home, while it may still have the shard.").null_if_empty();
  fields.add("since_ms", shard.since_ms, "When it got this home.").null_if_empty();
  fields.add("cause", shard.cause, "Why it got this home.").one_of(sharding::cause_names).null_if_empty();
  fields.add("reason", shard.reason, "The details.").null_if_empty();
  add_choice(fields, shard.choice);
  fields.add("pin", shard.pin, "The host that it is pinned to.").null_if_empty();
  fields.add("cooldown_until_ms", shard.cooldown_until_ms, "The strategy does not move it before this time.")
      .null_if_empty();
  fields.add("target", shard.target, "The host that it will move to.").null_if_empty();
  fields.add("target_reason", shard.target_reason, "Why it will move.").null_if_empty();
  fields.add("waits_for", shard.waits_for, "What its move waits for.").null_if_empty();
  add_shard_load(fields, shard);
  fields.add("members", shard.members, "Whether each member is eligible as its home.");
  fields.add("moves", shard.moves, "Its last 20 moves, oldest first.");
  add_readers(fields, shard);
}

}  // namespace shoal::management
