#pragma once
// Status is a snapshot of a host. Its `describe` function (see fields.hpp) defines the document that GET
// /v1/status returns, that document's OpenAPI schema, the Prometheus metrics and their reference page.
//
// To add a metric, add a struct member and its line in `describe`, here or in one of the included headers,
// and fill the member in host/control/api/host_status.cpp. Names of fields, metrics and labels are public and
// stable.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/management/api/cluster_status.hpp"
#include "host/management/api/fields.hpp"
#include "host/management/api/health_issue.hpp"
#include "host/management/api/ingress_status.hpp"
#include "host/management/api/kafka_status.hpp"
#include "host/management/api/lane_status.hpp"
#include "host/management/api/replicas.hpp"

namespace shoal::management {

// A cumulative histogram bucket.
struct LatencyBucket {
  double bound_seconds = 0;
  std::uint64_t count = 0;
};

struct LatencyStatus {
  double p50_us = 0;
  double p99_us = 0;
  // The remaining members form a histogram of all Kafka records since the host started. Only the metrics show
  // this histogram.
  std::vector<LatencyBucket> buckets;  // sorted by ascending bound
  std::uint64_t count = 0;
  double sum_seconds = 0;
};

inline void describe(Fields& fields, LatencyStatus& latency) {
  fields.add("p50_us", latency.p50_us, "The median, in microseconds.");
  fields.add("p99_us", latency.p99_us, "The 99th percentile, in microseconds.");
}

struct ProcessStatus {
  double cpu_seconds_total = 0;
  std::uint64_t resident_memory_bytes = 0;
  std::uint64_t virtual_memory_bytes = 0;
  double start_time_seconds = 0;
  std::uint64_t open_fds = 0;
  std::uint64_t max_fds = 0;
  std::uint64_t threads = 0;
};

inline void describe(Fields& fields, ProcessStatus& process) {
  fields.name("Process", "The host's process. The metrics are named as in Prometheus' client libraries.");
  fields.add("cpu_seconds_total", process.cpu_seconds_total, "User and system CPU time.")
      .counter("process_cpu_seconds_total");
  fields.add("resident_memory_bytes", process.resident_memory_bytes, "Resident memory.")
      .gauge("process_resident_memory_bytes");
  fields.add("virtual_memory_bytes", process.virtual_memory_bytes, "Virtual memory.")
      .gauge("process_virtual_memory_bytes");
  fields.add("start_time_seconds", process.start_time_seconds, "When the process started, in Unix time.")
      .gauge("process_start_time_seconds");
  fields.add("open_fds", process.open_fds, "Open file descriptors.").gauge("process_open_fds");
  fields.add("max_fds", process.max_fds, "The limit on open file descriptors.").gauge("process_max_fds");
  fields.add("threads", process.threads, "Threads of the process.").gauge("process_threads");
}

struct MemoryStatus {
  std::uint64_t limit_bytes = 0;
  std::uint64_t used_bytes = 0;
  std::uint64_t reusable_bytes = 0;
  bool is_shedding = false;
  std::uint64_t shed_total = 0;
};

inline void describe(Fields& fields, MemoryStatus& memory) {
  fields.name("Memory", "Memory pressure. Near its limit, the host passivates entities.");
  fields
      .add("limit_bytes", memory.limit_bytes,
           "The memory limit. If there is none, the metric is 0 and the JSON field is null.")
      .null_if_empty()
      .gauge("shoal_memory_limit_bytes");
  fields
      .add("used_bytes", memory.used_bytes,
           "Resident memory minus the memory that stopped entities have freed for reuse.")
      .gauge("shoal_memory_used_bytes");
  fields.add("reusable_bytes", memory.reusable_bytes,
             "The memory that stopped entities have freed for reuse, as last measured.");
  fields
      .add("shedding", memory.is_shedding,
           "Whether the host is passivating entities because of memory pressure.")
      .gauge("shoal_memory_shedding");
  fields.add("shed_total", memory.shed_total, "Entities passivated because of memory pressure.");
}

struct StateStoreStatus {
  std::uint64_t entities = 0;
  std::uint64_t disk_bytes = 0;
  std::uint64_t backlog_bytes = 0;
  std::uint64_t rebuilds_total = 0;
  std::string beginning;
};

inline void describe(Fields& fields, StateStoreStatus& store) {
  fields.name("StateStore",
              "The state store, which keeps the state of passivated durable entities on the local disk.");
  fields.add("entities", store.entities, "The approximate number of states in the store.")
      .gauge("shoal_state_store_entities");
  fields.add("disk_bytes", store.disk_bytes, "The size of the store's files.")
      .gauge("shoal_state_store_disk_bytes");
  fields.add("backlog_bytes", store.backlog_bytes, "The size of the states that are waiting to be written.")
      .gauge("shoal_state_store_backlog_bytes");
  fields
      .add("rebuilds_total", store.rebuilds_total,
           "Shards whose stored states could not be trusted and were rebuilt from their logs.")
      .counter("shoal_state_store_rebuilds_total");
  fields
      .add("beginning", store.beginning,
           "How the host found the store at startup: intact (as_left), missing (made) or corrupt (damaged).")
      .one_of({"as_left", "made", "damaged"});
}

struct ReloadStatus {
  enum class Outcome : std::uint8_t { applied, refused };

  std::int64_t time_ms = 0;
  Outcome result = Outcome::refused;
  std::string reason;
  std::vector<std::string> changed;
  std::vector<std::string> needs_restart;
};

inline void describe(Fields& fields, ReloadStatus& reload) {
  fields.name("Reload", "The outcome of a configuration reload.");
  fields.add("time_ms", reload.time_ms, "When the host reloaded its configuration, in Unix time.");
  fields.add("result", reload.result, "Whether the new configuration was applied.")
      .one_of({"applied", "refused"});
  fields.add("reason", reload.reason, "Why it was refused, or null if it was applied.").null_if_empty();
  fields.add("changed", reload.changed, "The keys whose new values are in effect.");
  fields.add("needs_restart", reload.needs_restart,
             "The changed keys that take effect only after a restart.");
}

struct ConfigStatus {
  std::optional<ReloadStatus> last_reload;
};

inline void describe(Fields& fields, ConfigStatus& config) {
  fields.add("last_reload", config.last_reload, "The outcome of the last SIGHUP, or null if there was none.");
}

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

inline void describe(Fields& fields, DeploymentStatus& deployment) {
  fields.name("Deployment", "The deployment of a module, as applied on this host.");
  fields.add_metric_only(deployment.module).label("module");
  fields.add_metric_only(deployment.number, "The sequence number of the deployment.")
      .gauge("shoal_deployment_number");
  fields.add_metric_only(deployment.generations, "Loaded generations of the module: 2 during a replacement.")
      .gauge("shoal_deployment_generations");
  fields.add_metric_only(deployment.share, "The percentage of entity ids assigned to the newest generation.")
      .gauge("shoal_deployment_share_percent");
  fields
      .add_metric_only(deployment.stuck_entities, "Entities that cannot switch to their assigned generation.")
      .gauge("shoal_deployment_stuck_entities");
}

// A counter or gauge that a module has registered.
struct ModuleMetric {
  std::string module;
  std::uint64_t generation = 0;
  std::string name;
  std::string help;
  bool is_counter = false;
  std::int64_t value = 0;
};

struct IssueCount {
  std::string code;
  std::string severity;
  std::uint64_t count = 0;
};

inline void describe(Fields& fields, IssueCount& issues) {
  fields.name("HealthIssues", "The issues that `shoal why` shows. A code has a sample only while it occurs.");
  fields.add_metric_only(issues.code).label("code");
  fields.add_metric_only(issues.severity).label("severity");
  fields.add_metric_only(issues.count, "The health issues that this host reports.")
      .gauge("shoal_health_issues");
}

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
  std::vector<ReplicaStatus> replicas;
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
  ConfigStatus config;
  std::vector<DeploymentStatus> deployments;
  std::vector<ModuleMetric> module_metrics;
};

inline void describe(Fields& fields, Status& status) {
  fields.name("Status", "The host as a whole.");
  fields.add("ready", status.ready, "Whether the host can do its part, as in /readyz.").gauge("shoal_ready");
  fields.add("healthy", status.healthy, "Whether all checks pass, as in /healthz.").gauge("shoal_healthy");
  fields.add("reasons", status.reasons, "The name and the message of each failed check.");
  fields.add("issues", status.issues, "The health issues that this host reports, worst first.");
  fields.add("node", status.node, "The name of the host (node.name).");
  fields.add("version", status.version, "The version of Shoal.");
  fields.add("entities", status.entities, "Entities active in memory.");
  fields.add("record_latency", status.record_latency,
             "The time from reading a record's batch to the end of its turns, over the last few seconds.");
  fields.add("sources", status.sources, "The Kafka sources.");
  fields.add("sinks", status.sinks, "The Kafka sinks.");
  fields.add("types", status.types, "The entity types that are loaded on this host.");
  fields.add("replicas", status.replicas, "The replicas that the types of this host read.");
  fields.add("lanes", status.lanes, "The lanes.");
  fields
      .add("message_dead_letters", status.message_dead_letters,
           "Tells, asks and replies that were dropped, by reason.")
      .counter("shoal_message_dead_letters_total")
      .by("reason");
  fields
      .add("record_dead_letters", status.record_dead_letters,
           "Source records that were rejected as dead letters, by reason.")
      .counter("shoal_record_dead_letters_total")
      .by("reason");
  fields.add("process", status.process, "The host's process.");
  fields
      .add("log_lines_lost_total", status.log_lines_lost,
           "Log lines dropped because stderr was too slow or could not be written.")
      .counter("shoal_log_lines_lost_total");
  fields
      .add("journal_foreign_records_total", status.journal_foreign_records,
           "Records from other producers that were skipped in the journal's topics.")
      .counter("shoal_journal_foreign_records_total");
  fields.add("memory", status.memory, "Memory use and its limit.");
  fields.add("state_store", status.state_store, "Null if the states of durable entities stay in memory.");
  fields.add("cluster", status.cluster, "Null on a standalone host.");
  fields.add("sharding", status.sharding,
             "Null on a standalone host, and until the host has joined its cluster.");
  fields.add("ingress", status.ingress, "Null if the host has no ingress.");
  fields.add("config", status.config, "The state of the configuration.");
  fields.add_metric_only(status.deployments);
  fields.add_metric_only(count_issues(status.issues));
}

}  // namespace shoal::management
