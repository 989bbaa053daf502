#pragma once
// Status is a snapshot of a host. Its `describe` function (see fields.hpp) defines the document that GET
// /v1/status returns, that document's OpenAPI schema, the Prometheus metrics and their reference page.
//
// To add a metric, add a struct member here or in one of the included headers, add its line to `describe` in
// that header's source, and fill the member with HostHealth::add_status. Names of fields, metrics and
// labels are public and stable.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/api/cluster_status.hpp"
#include "host/api/fields.hpp"
#include "host/api/health_issue.hpp"
#include "host/api/ingress_status.hpp"
#include "host/api/kafka_status.hpp"
#include "host/api/lane_status.hpp"
#include "host/api/replicas.hpp"

namespace shoal::management {

// A cumulative histogram bucket.
struct LatencyBucket {
  double bound_seconds = 0;
  std::uint64_t count = 0;
};

// A histogram since the host started. Only the metrics show it.
struct DurationHistogram {
  std::vector<LatencyBucket> buckets;  // sorted by ascending bound
  std::uint64_t count = 0;
  double sum_seconds = 0;
};

struct LatencyStatus : DurationHistogram {
  double p50_us = 0;
  double p99_us = 0;
};

void describe(Fields& fields, LatencyStatus& latency);

struct MessageStatus {
  std::string type;
  std::string message;
  std::uint64_t turns_total = 0;
  std::uint64_t failures_total = 0;
  DurationHistogram durations;
};

void describe(Fields& fields, MessageStatus& message);

struct TracingStatus {
  std::uint64_t exported_total = 0;
  std::map<std::string, std::uint64_t> dropped_total;
  std::string last_error;
};

void describe(Fields& fields, TracingStatus& tracing);

struct ProcessStatus {
  double cpu_seconds_total = 0;
  std::uint64_t resident_memory_bytes = 0;
  std::uint64_t virtual_memory_bytes = 0;
  double start_time_seconds = 0;
  std::uint64_t open_fds = 0;
  std::uint64_t max_fds = 0;
  std::uint64_t threads = 0;
};

void describe(Fields& fields, ProcessStatus& process);

struct MemoryStatus {
  std::uint64_t limit_bytes = 0;
  std::uint64_t used_bytes = 0;
  std::uint64_t reusable_bytes = 0;
  bool is_shedding = false;
  std::uint64_t shed_total = 0;
};

void describe(Fields& fields, MemoryStatus& memory);

struct StateStoreStatus {
  std::uint64_t entities = 0;
  std::uint64_t disk_bytes = 0;
  std::uint64_t backlog_bytes = 0;
  std::uint64_t rebuilds_total = 0;
  std::string beginning;
};

void describe(Fields& fields, StateStoreStatus& store);

struct ReloadStatus {
  enum class Outcome : std::uint8_t { applied, refused };

  std::int64_t time_ms = 0;
  Outcome result = Outcome::refused;
  std::string reason;
  std::vector<std::string> changed;
  std::vector<std::string> needs_restart;
};

void describe(Fields& fields, ReloadStatus& reload);

struct ConfigStatus {
  std::optional<ReloadStatus> last_reload;
};

void describe(Fields& fields, ConfigStatus& config);

struct DeploymentStatus {
  std::string module;
  std::uint64_t number = 0;
  std::uint64_t generations = 0;
  std::uint32_t share = 100;
  std::uint64_t stuck_entities = 0;
  // Only the overview shows the remaining members.
  std::string version{};       // empty if the module is unloaded
  std::string next_version{};  // empty unless entities are switching to it
  std::string note{};
};

void describe(Fields& fields, DeploymentStatus& deployment);

// A counter or gauge that a module has registered.
struct ModuleMetric {
  std::string module;
  std::uint64_t generation = 0;
  std::string name;
  std::string help;
  bool is_counter = false;
  std::int64_t value = 0;
};

// The metrics that a module keeps itself, in the JSON of sdk/ABI.md.
struct PublishedMetrics {
  std::string module;
  std::uint64_t generation = 0;
  std::function<std::string()> json;  // builds the document, which only the page of metrics needs
};

struct IssueCount {
  std::string code;
  std::string severity;
  std::uint64_t count = 0;
};

void describe(Fields& fields, IssueCount& issues);

inline std::vector<IssueCount> count_issues(const std::vector<HealthIssue>& issues) {
  std::map<std::pair<std::string, HealthIssue::Level>, std::uint64_t> counts;
  for (const HealthIssue& issue : issues) ++counts[{issue.code, issue.severity}];
  std::vector<IssueCount> all;
  all.reserve(counts.size());
  for (const auto& [key, count] : counts) all.push_back({key.first, name_of(level_names, key.second), count});
  return all;
}

struct Status {
  bool ready = false;
  bool healthy = false;
  std::vector<std::string> reasons;
  std::vector<HealthIssue> issues;
  std::string node;
  std::string version;
  std::uint64_t entities = 0;
  LatencyStatus record_latency;
  std::vector<SourceStatus> sources;
  std::vector<SinkStatus> sinks;
  std::vector<TypeStatus> types;
  std::vector<MessageStatus> messages;
  std::vector<ReplicaStatus> replicas;
  EventTimeStatus event_time;
  std::vector<LaneStatus> lanes;
  std::map<std::string, std::uint64_t> message_dead_letters;
  std::map<std::string, std::uint64_t> record_dead_letters;
  ProcessStatus process;
  std::uint64_t log_lines_lost = 0;
  std::uint64_t journal_foreign_records = 0;
  MemoryStatus memory;
  std::optional<StateStoreStatus> state_store;
  std::optional<ClusterStatus> cluster;
  std::optional<ShardingStatus> sharding;
  std::optional<IngressStatus> ingress;
  std::optional<TracingStatus> tracing;
  ConfigStatus config;
  std::vector<DeploymentStatus> deployments;
  std::vector<ModuleMetric> module_metrics;
  std::vector<PublishedMetrics> published_metrics;
};

void describe(Fields& fields, Status& status);

}  // namespace shoal::management
