#pragma once
// These functions register the health checks, warnings and status of the host's own parts, and the routes
// that show and explain them. [control]

#include "host/api/dead_letters.hpp"
#include "host/engine/group/turn_watchdog.hpp"
#include "host/features/diagnostics/lag_monitor.hpp"
#include "host/kafka/credential_watch.hpp"
#include "host/services/host_parts.hpp"
#include "host/services/http_ports.hpp"
#include "host/storage/lane_stores.hpp"
#include "host/storage/shard_logs.hpp"

namespace shoal::control {

struct JournalParts {
  const ShardLogs* logs = nullptr;     // null without a journal
  const LaneStores* stores = nullptr;  // null if states stay in memory
};

// The probes, the status and the metrics.
void add_probes(HostParts& host);
void add_lane_health(HostParts& host, const engine::TurnWatchdog& watchdog);
void add_lane_status(HostParts& host, const engine::TurnWatchdog& watchdog);
void add_journal_health(HostParts& host, const JournalParts& journal);
// Circuit breakers, and the rate of dead letters.
void add_rejections(HostParts& host);
// The lag of partitions, and `shoal why`.
const LagMonitor& add_lag(HostParts& host);
// The HTTP ports, the Kafka credentials and the sources. `credentials` may be null.
void add_connections(HostParts& host, const HttpPorts& ports, const kafka::CredentialWatch* credentials);
void add_overview(HostParts& host, const management::ReadDeadLetters& dead_letters);

}  // namespace shoal::control
