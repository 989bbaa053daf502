#pragma once
// This file declares the HTTP endpoints behind the dashboard and `shoal top`. Each of them describes the
// whole cluster in one small document. Rates are per second. The host that gets a request asks the other
// members for their parts, and always replies, even if it is not a member yet.

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/endpoint.hpp"
#include "host/api/event_time.hpp"
#include "host/api/health_issue.hpp"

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

void describe(Fields& fields, Totals& totals);

struct SourceActivity {
  std::string name;
  std::string type;
  std::string state;
  double records_in = 0;
  std::uint64_t lag = 0;
  std::uint64_t lag_ms = 0;
  std::vector<std::string> topics{};
};

void describe(Fields& fields, SourceActivity& source);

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
  std::uint64_t memory_bytes = 0;
  std::uint64_t disk_bytes = 0;
  std::uint64_t stored_entities = 0;
  std::uint64_t journal_bytes = 0;
};

void describe(Fields& fields, TypeActivity& type);

struct SinkActivity {
  std::string name;
  std::string topic;
  double emitted = 0;
};

void describe(Fields& fields, SinkActivity& sink);

// An edge of the pipeline that begins at an entity type.
struct Edge {
  enum class Kind : std::uint8_t { messages, records, dead_letters };

  std::string from;
  Kind kind = Kind::messages;
  std::string to{};

  std::strong_ordering operator<=>(const Edge&) const = default;
};

struct EdgeActivity {
  Edge edge;
  double rate = 0;
};

void describe(Fields& fields, EdgeActivity& activity);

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

void describe(Fields& fields, ShardActivity& shard);

struct HostActivity {
  std::string name;
  std::string status;
  std::optional<std::uint64_t> busy_percent{};
  std::uint64_t entities = 0;
  double turns = 0;
  std::string cells{};
  std::string zone{};
  std::vector<std::string> cell_names{};
};

void describe(Fields& fields, HostActivity& host);

struct OverviewQuery {
  enum class Measure : std::uint8_t { lag, work, entities };
  static constexpr std::array<std::string_view, 3> measure_names{"lag", "work", "entities"};

  Measure by = Measure::lag;
  std::string host{};
};

void describe(Fields& fields, OverviewQuery& query);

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
  EventTimeStatus event_time{};
  std::vector<EdgeActivity> edges{};
  std::uint32_t cluster_version = 1;
  bool is_rejecting = false;
};

void describe(Fields& fields, Overview& overview);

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

void describe(Fields& fields, TotalsHistory& history);

struct TimelineEvent {
  enum class Kind : std::uint8_t { member, move, deployment, dead_letter };

  std::int64_t time_ms = 0;
  Kind kind = Kind::member;
  std::string about{};
  std::string message{};
  std::string detail{};
};

void describe(Fields& fields, TimelineEvent& event);

struct Timeline {
  std::vector<TimelineEvent> events{};
  std::vector<UnansweredMember> unanswered{};
};

void describe(Fields& fields, Timeline& timeline);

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
