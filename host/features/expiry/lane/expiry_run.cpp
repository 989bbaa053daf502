#include "host/features/expiry/lane/expiry_run.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "shoal/base/numbers.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint64_t ticks_between_notes = 10;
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

std::int64_t partition_finished_until_ms(const SourceReader& reader, LanePartition& partition) {
  if (!partition.is_assigned()) return 0;
  const PartitionCounters& counters = partition.counters();
  // The time is read first, so the end is at least as recent.
  const std::int64_t probed_ms = counters.probed_ms;
  const std::int64_t end = counters.probed_end;
  if (end != unknown_offset && end != unanswered_offset)
    partition.input_time().probed({probed_ms, Offset{end}});
  // Only the position passes the offsets without a record, such as those of transaction markers.
  const bool is_idle = !reader.has_batch_out() && partition.ledger().window() == 0;
  return partition.input_time().advance_ms(is_idle ? partition.position() : partition.ledger().committable());
}

// A restart resets the counters, so only the logs know of a receiver while its sender is paused.
void note_receivers(const LaneType& type, const Shard& shard) {
  const auto note = [&](std::uint32_t receiver, std::uint64_t) {
    shard.journal()->annotations().set({Annotations::Kind::receiver, std::to_string(receiver), 1});
  };
  type.memory->edges().messages.for_each(note);
  for (const auto& [target, window] : shard.tells().windows().all()) {
    if (!window.forwards()) note(journal::type_number(window.type).value, 0);
  }
}

void add_receivers(const LaneType& type, const Shard& shard, std::set<std::uint32_t>& receivers) {
  note_receivers(type, shard);
  for (const auto& [name, value] : shard.journal()->annotations().of(Annotations::Kind::receiver))
    receivers.insert(parse_number<std::uint32_t>(name).value_or(0));
}

}  // namespace

// Receivers are also noted while no type expires, since one may begin to when its sender is already paused.
void ExpiryRun::tick() {
  jobs_.clear();
  const bool notes_receivers = ++ticks_ % ticks_between_notes == 0;
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.policy.erase_after) plan(type);
    if (!notes_receivers || type.plan.policy.durability == Durability::none) continue;
    for (const auto& shard : type.shards) {
      if (shard == nullptr || !shard->is_open()) continue;
      note_receivers(type, *shard);
      if (shard->journal()->annotations().has_unlogged()) ctx_.shards.use(*shard);
    }
  }
}

// An entity expires once all input that was due within `erase_after` of its last change has had its turn.
void ExpiryRun::plan(const LaneType& type) {
  const std::chrono::milliseconds erase_after = *type.plan.policy.erase_after;
  const std::int64_t steady_ns = ctx_.steady_ns();
  const std::int64_t wall_ns = steady_ns + ctx_.wall_clock_ahead_ns;
  ExpiryClock& clock = clocks_.try_emplace(type.name->number, erase_after).first->second;
  const std::int64_t now_ms = clock.read_ns(steady_ns, wall_ns) / ns_per_ms;
  const std::int64_t horizon_ms =
      horizons_ms_.try_emplace(type.name->number, ctx_.options.input_horizon_ms).first->second;
  type.for_each_shard([&](const Shard& shard) {
    if (!shard.is_open()) return;
    LastChanges& changes = *shard.journal()->last_changes();
    changes.set_time(wall_ns / ns_per_ms);
    const std::int64_t done_ms = type.plan.policy.erases_by_clock
                                     ? now_ms
                                     : std::min(horizon_ms, finished_until_ms(type, shard, now_ms));
    const std::size_t count = std::max(changes.size() / ticks_a_sweep, examined_a_tick_min);
    if (changes.size() > 0)
      jobs_.push_back({shard.type_number(), shard.id(), {done_ms - erase_after.count(), count}});
  });
}

// Returns a Unix time before which the shard has finished all its Kafka records and reminders. A source that
// has not started yet may have any backlog.
std::int64_t ExpiryRun::finished_until_ms(const LaneType& type, const Shard& shard,
                                          std::int64_t now_ms) const {
  std::set<SourceIndex> started;
  std::int64_t time_ms = now_ms;
  sources_.for_each_partition(shard, [&](const SourceReader& reader, LanePartition& partition) {
    started.insert(reader.plan().source);
    // A consumer group may have given the partition to a client that is not a host.
    if (partition.is_assigned() || reader.plan().assignment == nullptr)
      time_ms = std::min(time_ms, partition_finished_until_ms(reader, partition));
  });
  if (started.size() + sources_.sources_without_partition(shard) < sources_feeding(type, shard.id()))
    return 0;
  if (!shard.is_durable()) return time_ms;
  Reminders& reminders = shard.journal()->reminders();
  if (const auto due = reminders.due_by_clock(time_ms)) return due->due_ms;
  return reminders.has_due_in_store(time_ms) ? 0 : time_ms;
}

InputReport ExpiryRun::report() const {
  InputReport report;
  const std::int64_t steady_ns = ctx_.steady_ns();
  const std::int64_t now_ms = (steady_ns + ctx_.wall_clock_ahead_ns) / ns_per_ms;
  for (const LaneType& type : ctx_.shards.types()) {
    InputReport::OfType& of_type = report.types[type.name->name];
    of_type.shard_count = type.plan.placement->shard_count();
    type.for_each_shard([&](const Shard& shard) {
      if (!shard.is_open()) return;
      of_type.open_shards.insert(shard.id().value);
      of_type.finished_until_ms = std::min(of_type.finished_until_ms, finished_until_ms(type, shard, now_ms));
      const std::int64_t age_ns = steady_ns - shard.tells().windows().drained_until_ns(steady_ns);
      of_type.tell_age_ms = std::max(of_type.tell_age_ms, age_ns / ns_per_ms);
      if (shard.is_durable()) add_receivers(type, shard, of_type.receivers);
    });
    report.tell_age_ms = std::max(report.tell_age_ms, of_type.tell_age_ms);
  }
  return report;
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

}  // namespace shoal::engine
