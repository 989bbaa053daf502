#include "host/features/feature_list.hpp"

#include <functional>

#include "host/features/backup/turn_pause.hpp"
#include "host/features/calls/entity_calls.hpp"
#include "host/features/cluster_admin/cluster_admin.hpp"
#include "host/features/dead_letters/dead_letters.hpp"
#include "host/features/event_time/event_time.hpp"
#include "host/features/expiry/expiry.hpp"
#include "host/features/following/following.hpp"
#include "host/features/inspection/entity_queries.hpp"
#include "host/features/memory/memory_health.hpp"
#include "host/features/repair/repair.hpp"
#include "host/features/topic_replicas/replica_check.hpp"
#include "host/features/type_jobs/type_jobs.hpp"

namespace shoal::host {

// The checks are reported in this order, and so are the endpoints within a section of the API's reference.
void add_features(control::HostParts& host, const EarlyParts& early) {
  add_probes(host);
  add_applications(host, early.application);
  const auto& calls = host.features.make<control::EntityCalls>(host);
  add_lane_health(host, early.watchdog);
  add_lane_status(host, early.watchdog);
  add_journal_health(host, early.journal);
  add_cluster_admin(host);
  add_crashes(host, early.crashes);
  add_rejections(host);
  const control::LagMonitor& lag = add_lag(host);
  host.features.on_poll(
      [&lag, &runtime = early.runtime](auto) { runtime.set_growing_lags(lag.growing_lags()); });
  add_event_time(host, lag);
  add_memory(host, early.shedder);
  add_replicas(host, early.replicas);
  add_connections(host, early.ports, early.credentials);
  if (const tracing::Exporter* traces = early.traces) {
    host.health.add_warnings(std::bind_front(&tracing::Exporter::add_warnings, traces));
    host.health.add_status([traces](management::Status& status) { status.tracing = traces->status(); });
  }
  add_expiry(host);
  add_backup(host);
  add_source_operations(host);
  const control::LetterParts& letters = add_dead_letters(host, calls);
  add_overview(host, recent_letters_of(host, letters));
  add_entity_queries(host);
  add_entity_history(host);
  add_parking(host);
  add_entity_listing(host);
  add_entity_watch(host);
  add_following(host);
  add_edits(host, std::bind_front(&control::EntityCalls::describe_type, &calls));
  add_resume(host, early.crashes.board());
  add_orphaned_rows(host);
  add_type_jobs(host);
  add_blockages(host, letters);
  add_replica_check(host);
}

}  // namespace shoal::host
