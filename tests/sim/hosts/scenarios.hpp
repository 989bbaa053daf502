#pragma once
// Scenarios: what happens to the hosts of a run. A run with the same seed is the same to the bit.

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "tests/sim/hosts/clients.hpp"

namespace shoal::sim::hosts {

struct Scenario {
  const char* name;
  void (*play)(HostsWorld& hosts, Clients& clients);
  std::uint64_t seeds;  // without a sanitizer
  std::size_t nodes;    // 0: three to five, by seed
  bool has_journal = true;
  Workload workload = Workload::messages;
  bool replaces_module = false;
  std::int64_t handover_ms = handover_timeout_ms;
  bool has_workers = false;
  bool has_replicas = false;
  bool warms_up = true;  // a random run does so for half of the seeds
  bool has_fragments = false;
  bool has_stores = true;  // a random run with a journal has them for half of the seeds
};

inline Scenario without_stores(Scenario scenario) {
  scenario.has_stores = false;
  return scenario;
}

inline Scenario without_warm_ups(Scenario scenario) {
  scenario.warms_up = false;
  return scenario;
}

const std::vector<Scenario>& random_runs();
const std::vector<Scenario>& stories();
const std::vector<Scenario>& pipeline_runs();  // random ones
const std::vector<Scenario>& pipeline_stories();
const std::vector<Scenario>& replacement_runs();  // random ones
const std::vector<Scenario>& worker_runs();       // random ones
const std::vector<Scenario>& replica_runs();      // random ones
const std::vector<Scenario>& replica_stories();

struct Outcome {
  std::vector<std::string> breaches;
  std::uint64_t hash = 0;
  std::uint64_t messages = 0;
  std::uint64_t answers = 0;
  std::uint64_t lost = 0;
  std::uint64_t lane_changes = 0;
  bool was_blocked = false;
  std::uint64_t replacements = 0;  // that have ended
  StoreCoverage coverage{};
};

// Every other seed has Kafka logs. `trace` gets what happens.
Outcome run(const Scenario& scenario, std::uint64_t seed, HostsBug bug, std::ostream* trace = nullptr);

// Starts the first so many hosts, and waits until all shards are open. False, with a breach, where they are
// not.
bool begin_with(std::size_t nodes, HostsWorld& hosts, Clients& clients);

}  // namespace shoal::sim::hosts
