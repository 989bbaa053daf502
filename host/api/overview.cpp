#include "host/api/overview.hpp"

namespace shoal::management {

void describe(Fields& fields, Totals& totals) {
  fields.name("Totals", "The activity of all hosts that replied.");
  add_totals(fields, totals);
}

void describe(Fields& fields, SourceActivity& source) {
  fields.add("name", source.name, "The name of the source.");
  fields.add("type", source.type, "The entity type that receives its records.");
  fields.add("topics", source.topics, "The topics that it reads.");
  fields.add("state", source.state, "As in the status. It is `running` only if it runs on every host.");
  fields.add("records_in", source.records_in, "Records read, per second.");
  fields.add("lag", source.lag, "The consumer lag, in records.");
  fields.add("lag_ms", source.lag_ms, "How late its latest partition is.");
}

void describe(Fields& fields, TypeActivity& type) {
  fields.add("name", type.name, "The entity type.");
  fields.add("module", type.module, "Its module. Null if no host that replied runs it.").null_if_empty();
  fields.add("version", type.version, "The version of that module.").null_if_empty();
  fields.add("next_version", type.next_version, "The version that is replacing it.").null_if_empty();
  fields.add("share", type.share, "The percentage of the entities that `next_version` runs.");
  fields.add("entities", type.entities, "Entities active in memory.");
  fields.add("parked", type.parked, "Parked entities.");
  fields.add("shards", type.shards, "Its shards. 0 for a type that is local to each member.");
  fields.add("unassigned", type.unassigned, "Its shards without a home.");
  fields.add("memory_bytes", type.memory_bytes,
             "An estimate of its memory on all hosts, including standbys.");
  fields.add("disk_bytes", type.disk_bytes, "An estimate of its space in their state stores.");
  fields
      .add("stored_entities", type.stored_entities,
           "An estimate of a durable type's entities, active or not.")
      .optional();
  fields
      .add("journal_bytes", type.journal_bytes,
           "The size of its shards' logs, from their last checkpoints on.")
      .optional();
}

void describe(Fields& fields, SinkActivity& sink) {
  fields.add("name", sink.name, "The name of the sink.");
  fields.add("topic", sink.topic, "The topic that it produces to.");
  fields.add("emitted", sink.emitted, "Records emitted, per second.");
}

void describe(Fields& fields, EdgeActivity& activity) {
  fields.add("from", activity.edge.from, "The entity type.");
  fields.add("kind", activity.edge.kind, "Tells and asks to a type, records to a sink, or rejected input.")
      .one_of({"messages", "records", "dead_letters"});
  fields.add("to", activity.edge.to, "The type or the sink. Null for dead letters.").null_if_empty();
  fields.add("rate", activity.rate, "How many, per second.");
}

void describe(Fields& fields, ShardActivity& shard) {
  fields.add("type", shard.type, "The entity type.");
  fields.add("shard", shard.shard, "The shard's number.");
  fields.add("state", shard.state, "`unknown` if its home did not reply. Only an open shard is measured.")
      .one_of({"open", "opening", "moving", "unknown"});
  fields.add("lag", shard.lag, "The consumer lag of its partitions, in records.");
  fields.add("lag_ms", shard.lag_ms, "How late its latest partition is.");
  fields.add("work_us", shard.work_us, "Its load, in microseconds of lane time per second.");
  fields.add("entities", shard.entities, "Its active entities.");
}

void describe(Fields& fields, HostActivity& host) {
  fields.add("name", host.name, "The host's name.");
  fields.add("status", host.status, "Its membership state, such as `Up`, or `Unreachable`.");
  fields.add("zone", host.zone, "Its `node.zone`, if it has one.").null_if_empty();
  fields.add("busy_percent", host.busy_percent, "The time its lanes were busy. Null if it did not reply.");
  fields.add("entities", host.entities, "Entities active in memory.");
  fields.add("turns", host.turns, "Records and messages processed, per second.");
  fields.add("cells", host.cells,
             "One character for each of its shards, with a space between types: the level from `0` to `4`, "
             "`o` for opening, `m` for moving, or `?` for unknown.");
  fields.add("cell_names", host.cell_names,
             "The shard of each cell, as `TYPE/NUMBER`. Empty if the cluster has more than 256 shards.");
}

void describe(Fields& fields, OverviewQuery& query) {
  fields.add("by", query.by, "What the levels of the cells show.")
      .one_of(OverviewQuery::measure_names)
      .optional();
  fields.add("host", query.host, "Also list the shards of the host with this name.").optional();
}

void describe(Fields& fields, Overview& overview) {
  fields.name("Overview", "The whole cluster at a glance. Rates cover the last 1 to 10 seconds.");
  fields.add("time_ms", overview.time_ms, "When the members were asked, in Unix time.");
  fields.add("cluster", overview.cluster, "The cluster's name. Null unless this host has joined one.")
      .null_if_empty();
  fields.add("cluster_version", overview.cluster_version, "The active cluster version.");
  fields.add("host", overview.host, "The name of the host that answered.");
  fields.add("issues", overview.issues, "The worst health issues of all members, worst first.");
  fields.add("rejecting", overview.is_rejecting, "Whether there was a dead letter in the last minute.")
      .optional();
  fields.add("issues_omitted", overview.issues_omitted,
             "Whether `GET /v1/why` has more, and about how many.");
  fields.add("totals", overview.totals, "The cluster's totals.");
  fields.add("sources", overview.sources, "The Kafka sources.");
  fields.add("types", overview.types, "The entity types.");
  fields.add("sinks", overview.sinks, "The Kafka sinks.");
  fields.add("edges", overview.edges, "Where each type has sent something since its hosts started.");
  fields.add("event_time", overview.event_time, "The timed types and their sources.");
  fields.add("hosts", overview.hosts, "The members.");
  fields.add("levels", overview.levels,
             "The values of `lag_ms`, `work_us` or `entities` at which the levels 1 to 4 begin.");
  fields.add("shards", overview.shards, "The shards of the requested host, in the order of its cells.");
  fields.add("unanswered", overview.unanswered, "The members that did not reply within a second.");
}

void describe(Fields& fields, TotalsHistory& history) {
  fields.name("TotalsHistory",
              "The last hour in periods of 10 s, as lists of equal length. Each member contributes its own "
              "totals since it started. Rates are means, and the other values are maxima.");
  fields.add("time_ms", history.time_ms, "The end of each period, in Unix time.");
  add_totals(fields, history);
  fields.add("unanswered", history.unanswered, "The members that did not reply within a second.");
}

void describe(Fields& fields, TimelineEvent& event) {
  fields.add("time_ms", event.time_ms, "When it happened, in Unix time.");
  fields.add("kind", event.kind, "What happened.").one_of({"member", "move", "deployment", "dead_letter"});
  fields.add("about", event.about, "The subject, as `GET /v1/why` takes it.").null_if_empty();
  fields.add("message", event.message, "What happened, for people. The wording may change.");
  fields.add("detail", event.detail, "The reason.").null_if_empty();
}

void describe(Fields& fields, Timeline& timeline) {
  fields.name("Timeline",
              "The changes that this host has seen since it started, and the members' dead letters.");
  fields.add("events", timeline.events, "The last 100 events of each kind, newest first.");
  fields.add("unanswered", timeline.unanswered, "The members whose dead letters are missing.");
}

}  // namespace shoal::management
