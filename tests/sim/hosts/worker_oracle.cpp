#include "tests/sim/hosts/worker_oracle.hpp"

#include <algorithm>

namespace shoal::sim::hosts {

namespace {

constexpr std::int64_t tick_interval_ms = 200;
constexpr std::string_view tick_prefix = "worker ";

}  // namespace

std::vector<WorkerType> worker_types_of(const Plan& plan) {
  std::vector<WorkerType> types;
  if (plan.has_workers) types.assign(worker_types.begin(), worker_types.end());
  if (plan.has_replicas) types.push_back(mirror_type);
  return types;
}

const WorkerType* find_worker_type(std::string_view name) {
  if (name == mirror_type.name) return &mirror_type;
  const auto found = std::ranges::find(worker_types, name, &WorkerType::name);
  return found == worker_types.end() ? nullptr : &*found;
}

bool WorkerOracle::emitted(Uid host, std::string_view key, const SunkRecord& record) {
  if (key.starts_with("echo ")) {
    if (!has_ticked_.contains({host, record.value}))
      oracle_.breach("workers: a message of " + record.value + " to a local type has left its host");
    return true;
  }
  if (!key.starts_with(tick_prefix)) return false;
  const std::string worker(key.substr(tick_prefix.size()));
  ++ticks_[worker][host];
  has_ticked_.emplace(host, worker);
  if (find_worker_type(worker.substr(0, worker.find('/')))->durability == engine::Durability::none)
    return true;
  if (emit_ids_[worker].try_emplace(std::stoull(record.value), record.id).first->second != record.id)
    oracle_.breach("workers: " + worker + " has emitted " + record.value + " under two ids");
  return true;
}

void WorkerOracle::check_window(const std::string& worker, const std::set<Uid>& hosts) {
  const std::map<Uid, std::int64_t>& ticks = ticks_[worker];
  for (const Uid host : hosts) {
    if (!ticks.contains(host)) oracle_.breach("workers: " + worker + " does not run");
  }
  for (const auto& [host, count] : ticks) {
    // A tick from before the window may be committed within it.
    if (!hosts.contains(host) || count > window_ms / tick_interval_ms + 2)
      oracle_.breach("workers: " + worker + " runs twice");
  }
  const std::map<std::uint64_t, std::string>& ids = emit_ids_[worker];
  if (!ids.empty() && ids.rbegin()->first != ids.size())
    oracle_.breach("workers: a count of " + worker + " was never emitted");
}

}  // namespace shoal::sim::hosts
