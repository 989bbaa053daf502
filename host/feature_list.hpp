#pragma once
// The list of a host's features. host/lanes/lane_parts.cpp lists their parts on the lanes. [control]

#include "host/control/api/application_requests.hpp"
#include "host/control/api/crash_monitor.hpp"
#include "host/control/api/diagnostics.hpp"
#include "host/control/api/replica_monitor.hpp"
#include "host/control/memory/memory_shedder.hpp"
#include "host/tracing/exporter.hpp"

namespace shoal::host {

// The objects of the features that the host creates itself, because its lanes or its startup need them.
struct EarlyParts {
  control::ApplicationRequests& application;
  const lanes::TurnWatchdog& watchdog;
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
