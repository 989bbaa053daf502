#pragma once
// This file declares the HTTP endpoints behind the dashboard and `shoal top`. Each of them describes the
// whole cluster in one small document. Rates are per second. The host that gets a request asks the other
// members for their parts, and always replies, even if it is not a member yet.

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/endpoint.hpp"
#include "host/management/api/health_issue.hpp"

namespace shoal::management {

struct Totals {
  // Adds the totals of another host.
  void add(const Totals& other) {
    records_in += other.records_in;
    records_done += other.records_done;
    messages += other.messages;
    dead_letters += other.dead_letters;
    lag += other.lag;
    lag_ms = std::max(lag_ms, other.lag_ms);
    p99_us = std::max(p99_us, other.p99_us);
  }

  double records_in = 0;
  double records_done = 0;
  double messages = 0;
  double dead_letters = 0;
  std::uint64_t lag = 0;
  std::uint64_t lag_ms = 0;
  std::uint64_t p99_us = 0;
};

template <class TotalsOrLists>
void add_totals(Fields& fields, TotalsOrLists& totals) {
  fields.add("records_in", totals.records_in, "Records read from Kafka, per second.");
  fields.add("records_done", totals.records_done, "Records processed, per second.");
  fields.add("messages", totals.messages, "Tells and asks handled, per second.");
  fields.add("dead_letters", totals.dead_letters, "Records and messages that were rejected, per second.");
  fields.add("lag", totals.lag, "The consumer lag, in records.");
  fields.add("lag_ms", totals.lag_ms, "How late the latest partition is.");
  fields.add("p99_us", totals.p99_us, "The 99th percentile of the record latency on the slowest host.");
}

inline void describe(Fields& fields, Totals& totals) {
  fields.name("Totals", "The activity of all hosts that replied.");
  add_totals(fields, totals);
}

struct SourceActivity {
  std::string name;
  std::string type;
  std::string state;
  double records_in = 0;
  std::uint64_t lag = 0;
  std::uint64_t lag_ms = 0;
};

inline void describe(Fields& fields, SourceActivity& source) {
  fields.add("name", source.name, "The name of the source.");
  fields.add("type", source.type, "The entity type that receives its records.");
  fields.add("state", source.state, "As in the status. It is `running` only if it runs on every host.");
  fields.add("records_in", source.records_in, "Records read, per second.");
  fields.add("lag", source.lag, "The consumer lag, in records.");
  fields.add("lag_ms", source.lag_ms, "How late its latest partition is.");
}

struct TypeActivity {
  std::string name;
  std::string module{};
  std::string version{};
  std::string next_version{};
  std::uint64_t share = 0;
  std::uint64_t entities = 0;
  std::uint64_t parked = 0;
  std::uint64_t shards = 0;
  std::uint64_t unassigned = 0;
};

inline void describe(Fields& fields, TypeActivity& type) {
  fields.add("name", type.name, "The entity type.");
  fields.add("module", type.module, "Its module. Null if no host that replied runs it.").null_if_empty();
  fields.add("version", type.version, "The version of that module.").null_if_empty();
  fields.add("next_version", type.next_version, "The version that is replacing it.").null_if_empty();
  fields.add("share", type.share, "The percentage of the entities that `next_version` runs.");
  fields.add("entities", type.entities, "Entities active in memory.");
  fields.add("parked", type.parked, "Parked entities.");
  fields.add("shards", type.shards, "Its shards. 0 for a type that is local to each member.");
  fields.add("unassigned", type.unassigned, "Its shards without a home.");
}

struct SinkActivity {
  std::string name;
  std::string topic;
  double emitted = 0;
};

inline void describe(Fields& fields, SinkActivity& sink) {
  fields.add("name", sink.name, "The name of the sink.");
  fields.add("topic", sink.topic, "The topic that it produces to.");
  fields.add("emitted", sink.emitted, "Records emitted, per second.");
}

struct ShardActivity {
  enum class State : std::uint8_t { open, opening, moving, unknown };

  std::string type;
  std::uint32_t shard = 0;
  std::uint64_t lag = 0;
  std::uint64_t lag_ms = 0;
  std::uint64_t work_us = 0;
  std::uint64_t entities = 0;
  State state = State::open;
};

inline void describe(Fields& fields, ShardActivity& shard) {
  fields.add("type", shard.type, "The entity type.");
  fields.add("shard", shard.shard, "The shard's number.");
  fields.add("state", shard.state, "`unknown` if its home did not reply. Only an open shard is measured.")
      .one_of({"open", "opening", "moving", "unknown"});
  fields.add("lag", shard.lag, "The consumer lag of its partitions, in records.");
  fields.add("lag_ms", shard.lag_ms, "How late its latest partition is.");
  fields.add("work_us", shard.work_us, "Its load, in microseconds of lane time per second.");
  fields.add("entities", shard.entities, "Its active entities.");
}

struct HostActivity {
  std::string name;
  std::string status;
  std::optional<std::uint64_t> busy_percent{};
  std::uint64_t entities = 0;
  double turns = 0;
  std::string cells{};
};

inline void describe(Fields& fields, HostActivity& host) {
  fields.add("name", host.name, "The host's name.");
  fields.add("status", host.status, "Its membership state, such as `Up`, or `Unreachable`.");
  fields.add("busy_percent", host.busy_percent, "The time its lanes were busy. Null if it did not reply.");
  fields.add("entities", host.entities, "Entities active in memory.");
  fields.add("turns", host.turns, "Records and messages processed, per second.");
  fields.add("cells", host.cells,
             "One character for each of its shards, with a space between types: the level from `0` to `4`, "
             "`o` for opening, `m` for moving, or `?` for unknown.");
}

struct OverviewQuery {
  enum class Measure : std::uint8_t { lag, work, entities };
  static constexpr std::array<std::string_view, 3> measure_names{"lag", "work", "entities"};

  Measure by = Measure::lag;
  std::string host{};
};

inline void describe(Fields& fields, OverviewQuery& query) {
  fields.add("by", query.by, "What the levels of the cells show.")
      .one_of(OverviewQuery::measure_names)
      .optional();
  fields.add("host", query.host, "Also list the shards of the host with this name.").optional();
}

struct Overview {
  std::int64_t time_ms = 0;
  std::string cluster{};
  std::string host{};
  std::vector<HealthIssue> issues{};
  std::uint64_t issues_omitted = 0;
  Totals totals{};
  std::vector<SourceActivity> sources{};
  std::vector<TypeActivity> types{};
  std::vector<SinkActivity> sinks{};
  std::vector<HostActivity> hosts{};
  std::vector<std::uint64_t> levels{};
  std::vector<ShardActivity> shards{};
  std::vector<UnansweredMember> unanswered{};
};

inline void describe(Fields& fields, Overview& overview) {
  fields.name("Overview", "The whole cluster at a glance. Rates cover the last 1 to 10 seconds.");
  fields.add("time_ms", overview.time_ms, "When the members were asked, in Unix time.");
  fields.add("cluster", overview.cluster, "The cluster's name. Null unless this host has joined one.")
      .null_if_empty();
  fields.add("host", overview.host, "The name of the host that answered.");
  fields.add("issues", overview.issues, "The worst health issues of all members, worst first.");
  fields.add("issues_omitted", overview.issues_omitted,
             "Whether `GET /v1/why` has more, and about how many.");
  fields.add("totals", overview.totals, "The cluster's totals.");
  fields.add("sources", overview.sources, "The Kafka sources.");
  fields.add("types", overview.types, "The entity types.");
  fields.add("sinks", overview.sinks, "The Kafka sinks.");
  fields.add("hosts", overview.hosts, "The members.");
  fields.add("levels", overview.levels,
             "The values of `lag_ms`, `work_us` or `entities` at which the levels 1 to 4 begin.");
  fields.add("shards", overview.shards, "The shards of the requested host, in the order of its cells.");
  fields.add("unanswered", overview.unanswered, "The members that did not reply within a second.");
}

struct TotalsHistory {
  std::vector<std::int64_t> time_ms;
  std::vector<double> records_in;
  std::vector<double> records_done;
  std::vector<double> messages;
  std::vector<double> dead_letters;
  std::vector<std::uint64_t> lag;
  std::vector<std::uint64_t> lag_ms;
  std::vector<std::uint64_t> p99_us;
  std::vector<UnansweredMember> unanswered;
};

inline void describe(Fields& fields, TotalsHistory& history) {
  fields.name("TotalsHistory",
              "The last hour in periods of 10 s, as lists of equal length. Each member contributes its own "
              "totals since it started. Rates are means, and the other values are maxima.");
  fields.add("time_ms", history.time_ms, "The end of each period, in Unix time.");
  add_totals(fields, history);
  fields.add("unanswered", history.unanswered, "The members that did not reply within a second.");
}

struct TimelineEvent {
  enum class Kind : std::uint8_t { member, move, deployment, dead_letter };

  std::int64_t time_ms = 0;
  Kind kind = Kind::member;
  std::string about{};
  std::string message{};
  std::string detail{};
};

inline void describe(Fields& fields, TimelineEvent& event) {
  fields.add("time_ms", event.time_ms, "When it happened, in Unix time.");
  fields.add("kind", event.kind, "What happened.").one_of({"member", "move", "deployment", "dead_letter"});
  fields.add("about", event.about, "The subject, as `GET /v1/why` takes it.").null_if_empty();
  fields.add("message", event.message, "What happened, for people. The wording may change.");
  fields.add("detail", event.detail, "The reason.").null_if_empty();
}

struct Timeline {
  std::vector<TimelineEvent> events{};
  std::vector<UnansweredMember> unanswered{};
};

inline void describe(Fields& fields, Timeline& timeline) {
  fields.name("Timeline",
              "The changes that this host has seen since it started, and the members' dead letters.");
  fields.add("events", timeline.events, "The last 100 events of each kind, newest first.");
  fields.add("unanswered", timeline.unanswered, "The members whose dead letters are missing.");
}

namespace endpoints {

inline constexpr Endpoint<OverviewQuery, Overview> show_overview{{
    .method = Method::get,
    .path = "/v1/overview",
    .id = "overview",
    .summary = "Show the whole cluster at a glance",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::any_member,
}};

inline constexpr Endpoint<Nothing, TotalsHistory> show_totals_history{{
    .method = Method::get,
    .path = "/v1/overview/history",
    .id = "overviewHistory",
    .summary = "Show the cluster's totals over the last hour",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::any_member,
}};

inline constexpr Endpoint<Nothing, Timeline> show_timeline{{
    .method = Method::get,
    .path = "/v1/timeline",
    .id = "timeline",
    .summary = "List recent moves, membership changes, deployments and dead letters",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::any_member,
}};

}  // namespace endpoints
}  // namespace shoal::management
