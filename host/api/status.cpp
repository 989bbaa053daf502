#include "host/api/status.hpp"

namespace shoal::management {

void describe(Fields& fields, LatencyStatus& latency) {
  fields.add("p50_us", latency.p50_us, "The median, in microseconds.");
  fields.add("p99_us", latency.p99_us, "The 99th percentile, in microseconds.");
}

void describe(Fields& fields, MessageStatus& message) {
  fields.name("Turns", "The turns of one message of an entity type.");
  fields.add("type", message.type).label("type");
  fields.add("message", message.message).label("message");
  fields.add("turns_total", message.turns_total, "Calls of the message's handler.")
      .counter("shoal_turns_total");
  fields
      .add("failures_total", message.failures_total,
           "Calls that failed, made a dead letter or replied with an error.")
      .counter("shoal_turn_failures_total");
}

void describe(Fields& fields, TracingStatus& tracing) {
  fields.name("Tracing", "The export of spans to OpenTelemetry.");
  fields.add("exported_total", tracing.exported_total, "Spans that the collector has accepted.")
      .counter("shoal_spans_exported_total");
  fields.add("dropped_total", tracing.dropped_total, "Dropped spans, by reason: queue_full or export_failed.")
      .counter("shoal_spans_dropped_total")
      .by("reason");
  fields.add("last_error", tracing.last_error, "Why the last request to the collector failed, or null.")
      .null_if_empty();
}

void describe(Fields& fields, ProcessStatus& process) {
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

void describe(Fields& fields, MemoryStatus& memory) {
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

void describe(Fields& fields, StateStoreStatus& store) {
  fields.name("StateStore",
              "The state store, which keeps the states and rows of durable entities on the local disk.");
  fields.add("entities", store.entities, "The approximate number of stored states, rows and reminders.")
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

void describe(Fields& fields, ReloadStatus& reload) {
  fields.name("Reload", "The outcome of a configuration reload.");
  fields.add("time_ms", reload.time_ms, "When the host reloaded its configuration, in Unix time.");
  fields.add("result", reload.result, "Whether the new configuration was applied.")
      .one_of({"applied", "refused"});
  fields.add("reason", reload.reason, "Why it was refused, or null if it was applied.").null_if_empty();
  fields.add("changed", reload.changed, "The keys whose new values are in effect.");
  fields.add("needs_restart", reload.needs_restart,
             "The changed keys that take effect only after a restart.");
}

void describe(Fields& fields, ConfigStatus& config) {
  fields.add("last_reload", config.last_reload, "The outcome of the last SIGHUP, or null if there was none.");
}

void describe(Fields& fields, DeploymentStatus& deployment) {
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

void describe(Fields& fields, IssueCount& issues) {
  fields.name("HealthIssues", "The issues that `shoal why` shows. A code has a sample only while it occurs.");
  fields.add_metric_only(issues.code).label("code");
  fields.add_metric_only(issues.severity).label("severity");
  fields.add_metric_only(issues.count, "The health issues that this host reports.")
      .gauge("shoal_health_issues");
}

void describe(Fields& fields, Status& status) {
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
  fields.add("event_time", status.event_time, "The cluster's watermarks, and this host's holds and records.");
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
  fields.add("tracing", status.tracing, "Null if tracing is off.");
  fields.add("config", status.config, "The state of the configuration.");
  fields.add_metric_only(status.messages);
  fields.add_metric_only(status.deployments);
  fields.add_metric_only(count_issues(status.issues));
}

}  // namespace shoal::management
