#include "host/features/expiry/lane/expiry_run.hpp"

#include <algorithm>
#include <set>

#include "host/engine/partitions/pending_forwards.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t ticks_a_sweep = 100;  // so each entity is examined every 10 s
constexpr std::size_t examined_a_tick_min = 256;
// A round of turns creates a few thousand entities at most.
constexpr std::size_t erasures_a_round = 4'096;
constexpr std::size_t erasures_a_step_min = 16;

// How many of the type's sources have partitions for this shard.
std::size_t sources_feeding(const LaneType& type, ShardId shard) {
  const auto feeds = [&](std::uint32_t partition) { return partition % type.shards.size() == shard.value; };
  std::size_t sources = type.plan.policy.source_count;
  for (const auto& partitions : type.plan.policy.partial_sources) {
    if (std::ranges::any_of(partitions, feeds)) ++sources;
  }
  return sources;
}

}  // namespace

void ExpiryRun::tick() {
  jobs_.clear();
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.policy.erase_after) plan(type);
  }
}

// An entity expires once all input that was due within `erase_after` of its last change has had its turn.
void ExpiryRun::plan(const LaneType& type) {
  const std::chrono::milliseconds erase_after = *type.plan.policy.erase_after;
  const std::int64_t steady_ns = ctx_.steady_ns();
  const std::int64_t wall_ns = steady_ns + ctx_.wall_clock_ahead_ns;
  ExpiryClock& clock = clocks_.try_emplace(type.name->number, erase_after).first->second;
  const std::int64_t now_ms = clock.read_ns(steady_ns, wall_ns) / ns_per_ms;
  type.for_each_shard([&](const Shard& shard) {
    if (!shard.is_open()) return;
    LastChanges& changes = *shard.journal()->last_changes();
    changes.set_time(wall_ns / ns_per_ms);
    // When the memory for rows is full, the backlog may itself be waiting for these erasures.
    const std::int64_t input_ms = input_time_ms(type, shard);
    std::int64_t done_ms = shard.journal()->rows().is_over_budget() ? now_ms : std::min(now_ms, input_ms);
    if (const auto due = shard.journal()->reminders().due_by_clock(done_ms))
      done_ms = std::min(done_ms, due->due_ms);
    const std::size_t count = std::max(changes.size() / ticks_a_sweep, examined_a_tick_min);
    if (changes.size() > 0)
      jobs_.push_back({shard.type_number(), shard.id(), {done_ms - erase_after.count(), count}});
  });
}

// Returns a Unix time before which all Kafka records for the shard have reached their entities. A source that
// has not started yet may have any backlog.
std::int64_t ExpiryRun::input_time_ms(const LaneType& type, const Shard& shard) const {
  std::set<SourceIndex> started;
  std::int64_t time_ms = sources_.forwarded_until_ms(shard);
  sources_.for_each_partition(shard, [&](const SourceReader& reader, LanePartition& partition) {
    started.insert(reader.plan().source);
    time_ms = std::min(time_ms, delivered_until_ms(reader, partition));
  });
  const std::size_t started_count = started.size() + sources_.sources_without_partition(shard);
  return started_count < sources_feeding(type, shard.id()) ? 0 : time_ms;
}

bool ExpiryRun::run_jobs() {
  if (ctx_.is_draining()) return false;
  const Outflow::Turns turns(outflow_);
  const std::size_t erasures_max = std::max(erasures_a_round / jobs_.size(), erasures_a_step_min);
  bool worked = false;
  for (Job& job : jobs_) {
    if (!outflow_.prepare_own_turn()) break;
    Shard* shard = ctx_.shards.find(job.type, job.shard);
    if (shard == nullptr || !shard->may<Work::reminder>()) {
      job.sweep.count = 0;
      continue;
    }
    shard->expiry().step(ctx_.turn, job.sweep, erasures_max);
    worked = true;
  }
  std::erase_if(jobs_, [](const Job& job) { return job.sweep.count == 0; });
  return worked;
}

}  // namespace shoal::lanes
