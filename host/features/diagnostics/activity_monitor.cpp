#include "host/features/diagnostics/activity_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

void ActivityMonitor::poll() {
  const std::int64_t now_ms = process::unix_ms();
  const std::lock_guard lock(mutex_);
  if (meter_.is_due(now_ms)) sample();
  changes_.follow(options_.loading->status().deployments(), now_ms);
  follow_moves();
}

management::HostReport ActivityMonitor::report() {
  const std::lock_guard lock(mutex_);
  sample();
  return meter_.report();
}

std::vector<management::PeriodTotals> ActivityMonitor::history() const {
  const std::lock_guard lock(mutex_);
  return meter_.history();
}

std::vector<management::TimelineEvent> ActivityMonitor::changes() const {
  const std::lock_guard lock(mutex_);
  return changes_.events();
}

std::vector<management::TypeHomes> ActivityMonitor::homes() const {
  using management::TypeHomes;
  std::vector<TypeHomes> all;
  if (const auto view = options_.shards->view()) {
    for (const auto& [number, type] : view->table->types()) {
      TypeHomes& shown = all.emplace_back(TypeHomes{type.spec.name, {}});
      for (const sharding::Home& home : type.homes)
        shown.homes.push_back({home.owner.member.value, home.owner.exists(), home.former.exists()});
    }
  } else if (!options_.config->get()->cluster.is_on()) {
    for (const auto& type : options_.types->all()) {
      if (!options_.lanes->has_closed(*type))
        all.push_back({type->name, std::vector<TypeHomes::Home>(type->shard_count)});
    }
  }
  std::ranges::sort(all, {}, &TypeHomes::type);
  return all;
}

void ActivityMonitor::sample() {
  const std::int64_t now_ms = process::steady_ms();
  if (!meter_.accepts(now_ms)) return;
  management::ActivitySample sample{now_ms, process::unix_ms(), options_.health->status(),
                                    options_.loading->runtime().list()};
  for (const auto& type : options_.types->all()) {
    sample.shards[type->name] = shard_counters(*type);
    add_edges(*type, sample);
  }
  node::LoadSample load;
  load.at = std::chrono::steady_clock::now();
  for (const management::LaneStatus& lane : sample.status.lanes)
    load.lanes.push_back({options_.lanes->lane(LaneIndex{lane.lane}).cpu_seconds(), lane.turn_seconds});
  sample.busy_percent = (load_.measure(std::move(load)).lanes_permille + 5U) / 10U;
  meter_.add(std::move(sample));
}

std::vector<management::ShardCounters> ActivityMonitor::shard_counters(const engine::OpenType& type) const {
  std::vector<management::ShardCounters> all;
  for (const engine::ShardLoad& load : *type.loads)
    all.push_back({!options_.config->get()->cluster.is_on(), load.work_ns, load.entities,
                   load.stored_entities, load.log_bytes});
  const auto view = options_.shards->view();
  if (!view) return all;
  for (const auto& [key, shard] : view->shards) {
    if (key.type.value == type.number.value && key.shard.value < all.size())
      all[key.shard.value].is_open = shard.phase == sharding::Phase::open;
  }
  return all;
}

void ActivityMonitor::add_edges(const engine::OpenType& type, management::ActivitySample& sample) const {
  using Kind = management::Edge::Kind;
  const auto outputs = options_.outputs->get();
  for (const auto& counters : type.counters) {
    counters->edges.messages.for_each([&](std::uint32_t number, std::uint64_t count) {
      const std::string receiver = options_.types->name_of(engine::TypeNumber{number});
      if (!receiver.empty()) sample.edges[{type.name, Kind::messages, receiver}] += count;
    });
    counters->edges.records.for_each([&](engine::OutputIndex output, std::uint64_t count) {
      if (output < outputs->names.size() && !outputs->names.is_dead_letters(output))
        sample.edges[{type.name, Kind::records, outputs->names[output]}] += count;
    });
    for (const auto& count : counters->dead_letters) {
      if (count > 0) sample.edges[{type.name, Kind::dead_letters}] += count;
    }
  }
}

// The first table that has a type shows where its shards are, but not how they got there.
void ActivityMonitor::follow_moves() {
  const auto view = options_.shards->view();
  const auto before = std::exchange(followed_, view);
  if (!view || !before || before->table == view->table) return;
  for (const auto& [number, type] : view->table->types()) {
    const sharding::HomeTable::Type* earlier = before->table->find(number);
    if (earlier == nullptr || earlier->homes.size() != type.homes.size()) continue;
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      const sharding::Owner& from = earlier->homes[shard].owner;
      const sharding::Home& home = type.homes[shard];
      if (from.member == home.owner.member) continue;
      const auto cause = static_cast<std::size_t>(home.cause);
      changes_.add(
          {process::unix_ms(), type.spec.name, from.exists() ? name_in(*before, from.member).name : "",
           home.owner.exists() ? name_in(*view, home.owner.member).name : "",
           cause < sharding::cause_names.size() ? sharding::cause_names.at(cause) : "unknown", shard});
    }
  }
}

}  // namespace shoal::control
