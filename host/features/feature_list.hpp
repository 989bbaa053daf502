#pragma once
// The list of a host's features. host/features/lane_parts.cpp lists their parts on the lanes. [control]

#include "host/features/applications/application_requests.hpp"
#include "host/features/crashes/crash_monitor.hpp"
#include "host/features/diagnostics/diagnostics.hpp"
#include "host/features/memory/memory_shedder.hpp"
#include "host/features/replicas/replica_monitor.hpp"
#include "host/features/tracing/exporter.hpp"

namespace shoal::host {

// The objects of the features that the host creates itself, because its lanes or its startup need them.
struct EarlyParts {
  control::ApplicationRequests& application;
  control::ModuleRuntime& runtime;
  const engine::TurnWatchdog& watchdog;
  control::JournalParts journal;
  control::CrashMonitor& crashes;
  const control::ReplicaMonitor& replicas;
  const control::MemoryShedder& shedder;
  const control::HttpPorts& ports;
  const kafka::CredentialWatch* credentials;  // may be null
  const tracing::Exporter* traces;            // null if tracing is off
};

void add_features(control::HostParts& host, const EarlyParts& early);

}  // namespace shoal::host
