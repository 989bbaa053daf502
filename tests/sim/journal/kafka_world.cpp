#include "tests/sim/journal/kafka_world.hpp"

#include <array>
#include <utility>

namespace shoal::sim {
namespace {

constexpr std::uint32_t kafka_processes_max = 8;  // in all
constexpr std::uint64_t quiet_rounds_max = 10'000;

// Includes the deleted messages.
void trace_messages(std::ostream& trace, const MemoryKafka& kafka, std::uint32_t shard) {
  trace << "0   shard " << shard << " begins at " << kafka.low(shard) << "\n";
  for (std::int64_t offset = 0; offset < kafka.end(shard); ++offset) {
    const journal::KafkaMessage message = journal::decode_kafka_message(kafka.at(shard, offset)).value();
    const journal::KafkaHead& head = message.head;
    trace << "0     offset " << offset << ": kind " << static_cast<int>(head.kind) << ", attempt "
          << head.attempt << ", decision " << head.decision.coordinator_epoch << "." << head.decision.number
          << ", epoch " << head.epoch.value << ", " << head.count << " records from " << head.first.value
          << (message.marks.begins_checkpoint ? ", begins a checkpoint" : "")
          << (message.marks.ends_checkpoint ? ", ends a checkpoint\n" : "\n");
  }
}

}  // namespace

KafkaWorld::KafkaWorld(const KafkaPlan& plan, Chance& chance)
    : plan_(plan),
      chance_(chance),
      kafka_(plan.shards),
      oracles_(plan.shards, LogOracle(breaches_)),
      shared_state_{kafka_, chance, oracles_, decisions_, plan.bug, plan.has_early_ends, plan.trace} {
  shared_state_.foreign = plan.foreign;
  shared_state_.skips_scans = plan.skips_scans;
  shared_state_.may_hide_anchors = plan.has_early_ends || plan.has_undeletions;
  while (processes_.size() < plan.processes) start_process();
}

void KafkaWorld::start_process() {
  const std::uint32_t number = next_process_++;
  processes_.push_back(std::make_unique<KafkaProcess>(shared_state_, number, number));
}

void KafkaWorld::kill(std::size_t index) {
  processes_[index]->client().leave();
  processes_.erase(processes_.begin() + static_cast<std::ptrdiff_t>(index));
}

void KafkaWorld::land(KafkaProcess& process, std::uint32_t shard) {
  Landing landing = Landing::acknowledged;
  if (plan_.has_faults && chance_.once_in(8)) {
    constexpr std::array faults = {Landing::acknowledged_without_offset,
                                   Landing::acknowledged_without_offset,
                                   Landing::written_and_failed,
                                   Landing::failed,
                                   Landing::failed_and_stray,
                                   Landing::retried,
                                   Landing::written_and_retried,
                                   Landing::acknowledged_and_stray};
    landing = faults[chance_.below(faults.size())];
  }
  if (!process.client().land(shard, landing)) return;
  shared_state_.note(static_cast<std::uint64_t>(landing));
  if (plan_.trace == nullptr) return;
  *plan_.trace << process.number() << "   a message for shard " << shard
               << " lands: " << static_cast<int>(landing) << ", the end is " << kafka_.end(shard) << "\n";
}

void KafkaWorld::land_stray() {
  auto& strays = kafka_.strays;
  if (strays.empty()) return;
  const auto at = strays.begin() + static_cast<std::ptrdiff_t>(chance_.below(strays.size()));
  const MemoryKafka::Stray stray = *at;
  strays.erase(at);
  if (chance_.once_in(2)) return;  // never
  kafka_.append(stray.partition, stray.message);
  shared_state_.note(stray.partition);
  if (plan_.trace != nullptr) *plan_.trace << "0   a late message lands in shard " << stray.partition << "\n";
}

void KafkaWorld::undelete(std::uint32_t shard) {
  const auto low =
      static_cast<std::int64_t>(chance_.below(static_cast<std::uint64_t>(kafka_.low(shard)) + 1));
  kafka_.undelete_from(shard, low);
  if (plan_.trace != nullptr) *plan_.trace << "0   shard " << shard << " begins at " << low << " again\n";
}

void KafkaWorld::step(KafkaProcess& process, std::uint32_t shard) {
  using enum KafkaStep;
  if (process.is_idle(shard)) {
    constexpr std::array claims = {claim, claim_as_decided, claim_as_decided, claim_late};
    if (plan_.has_readers) process.read_ahead(shard);
    if (chance_.once_in(40)) process.step(claims[chance_.below(claims.size())], shard);
    return;
  }
  constexpr std::array steps = {append,     append,           append,         append,     commit,
                                commit,     commit,           append,         commit,     checkpoint,
                                read_again, begin_checkpoint, end_checkpoint, checkpoint, append};
  KafkaStep next = chance_.once_in(60) ? close : steps[chance_.below(steps.size())];
  const bool is_checkpoint = next == checkpoint || next == end_checkpoint;
  if (plan_.has_light_checkpoints && is_checkpoint && !chance_.once_in(10)) next = light_checkpoint;
  process.step(next, shard);
}

void KafkaWorld::act() {
  const std::uint64_t what = chance_.below(100);
  shared_state_.note(what);
  if (plan_.has_undeletions && chance_.once_in(30)) undelete(any_shard());
  if (what < 40) return step(any(), any_shard());
  if (what < 65) return land(any(), any_shard());
  if (what < 95) {
    any().poll();
    return;
  }
  if (what == 97 && plan_.has_foreign_records) {
    const char* value = chance_.once_in(2) ? "hello" : "";
    kafka_.append(any_shard(), value);
    return;
  }
  if (what < 98) return land_stray();
  if (!plan_.has_kills || !chance_.once_in(4) || next_process_ > kafka_processes_max) return;
  kill(chance_.below(processes_.size()));
  start_process();
}

// Where everything lands, everything that was asked for comes.
void KafkaWorld::finish() {
  for (int silent = 0; silent < 20; ++silent) {
    for (const auto& process : processes_) {
      bool came = process->poll();
      for (std::uint32_t shard = 0; shard < plan_.shards; ++shard) {
        came = process->client().land(shard, Landing::acknowledged) || came;
      }
      if (came) silent = 0;
    }
  }
  for (const auto& process : processes_) {
    for (std::uint32_t shard = 0; shard < plan_.shards; ++shard) {
      if (process->waits(shard)) breaches_.push_back("nothing comes of what was asked for");
    }
  }
}

// In quiet, two owners one after the other find all that counts.
void KafkaWorld::recover() {
  while (!kafka_.strays.empty()) land_stray();
  for (int times = 0; times < 2 && breaches_.empty(); ++times) {
    while (!processes_.empty()) kill(0);
    while (!kafka_.strays.empty()) land_stray();
    start_process();
    KafkaProcess& process = *processes_.front();
    std::uint64_t rounds = 0;
    for (std::uint32_t shard = 0; shard < plan_.shards; ++shard) {
      while (!process.is_open(shard) && ++rounds < quiet_rounds_max) {
        if (process.is_idle(shard)) process.step(KafkaStep::claim, shard);
        process.client().land(shard, Landing::acknowledged);
        process.poll();
      }
    }
    if (rounds >= quiet_rounds_max) breaches_.push_back("a shard cannot be had in quiet");
  }
}

// A copy is either refused and left as it is, or reads as the original does.
bool KafkaWorld::opens_copy(KafkaProcess& process, std::uint32_t shard, const Texts& original) {
  const std::int64_t low = kafka_.low(shard);
  const auto start =
      static_cast<std::int64_t>(chance_.once_in(2) ? 0 : chance_.below(static_cast<std::uint64_t>(low) + 4));
  if (plan_.trace != nullptr) *plan_.trace << "0   shard " << shard << " is copied to " << start << "\n";
  kafka_.mirror(shard, start);
  const std::int64_t end = kafka_.end(shard);
  process.step(KafkaStep::claim, shard);
  for (std::uint64_t round = 0; round < quiet_rounds_max && process.waits(shard); ++round) {
    process.client().land(shard, Landing::acknowledged);
    process.poll();
  }
  if (process.is_open(shard)) {
    if (process.texts(shard) != original) breaches_.push_back("a copy opens with other records");
    return true;
  }
  if (start == low) breaches_.push_back("a copy with the same offsets is refused");
  if (kafka_.low(shard) != start || kafka_.end(shard) > end)
    breaches_.push_back("a refused copy was changed");
  return false;
}

// Returns how many were refused. Requires: the only process has recovered all shards.
std::uint64_t KafkaWorld::claim_copies() {
  shared_state_.is_copy = true;
  start_process();
  std::uint64_t refused = 0;
  for (std::uint32_t shard = 0; shard < plan_.shards; ++shard) {
    if (!opens_copy(*processes_.back(), shard, processes_.front()->texts(shard))) ++refused;
  }
  return refused;
}

KafkaRun KafkaWorld::run() {
  for (std::uint64_t i = 0; i < plan_.steps && breaches_.empty(); ++i) act();
  if (breaches_.empty()) finish();
  if (breaches_.empty()) recover();
  KafkaRun run{{}, shared_state_.hash, 0, shared_state_.owners, 0};
  for (std::uint32_t shard = 0; shard < plan_.shards; ++shard) {
    if (plan_.trace != nullptr) trace_messages(*plan_.trace, kafka_, shard);
    run.known += oracles_[shard].texts_known();
    run.deleted += static_cast<std::uint64_t>(kafka_.low(shard));
  }
  if (breaches_.empty() && plan_.ends_with_copy) run.copies_refused = claim_copies();
  run.continued = shared_state_.continued;
  run.resumed = shared_state_.resumed;
  run.skipped = kafka_.bookmarks_read;
  run.breaches = breaches_;
  return run;
}

namespace {

KafkaPlan kafka_plan_of(std::uint64_t seed, std::ostream* trace) {
  KafkaPlan plan;
  plan.shards = 1 + seed % 2;
  plan.processes = 2 + seed / 2 % 2;
  plan.has_faults = seed % 4 != 0;
  plan.has_kills = seed % 3 != 0;
  plan.has_early_ends = seed % 5 == 0;
  plan.has_foreign_records = seed % 7 < 3;
  plan.ends_with_copy = !plan.has_early_ends;  // after an early end a claim is written before all is read
  plan.has_undeletions = !plan.has_early_ends && seed % 11 < 5;
  plan.trace = trace;
  return plan;
}

KafkaHistory foreign_history() {
  SeededChance chance(0);
  KafkaWorld world({.has_light_checkpoints = true, .first_process = kafka_processes_max + 10}, chance);
  world.run();
  return world.history();
}

}  // namespace

KafkaRun run_kafka_seed(std::uint64_t seed, KafkaBug bug, std::ostream* trace) {
  if (bug >= KafkaBug::trusts_bookmarks) return run_kafka_seed_with_bookmarks(seed, bug, trace);
  SeededChance chance(seed);
  KafkaPlan plan = kafka_plan_of(seed, trace);
  plan.bug = bug;
  return KafkaWorld(plan, chance).run();
}

KafkaRun run_kafka_seed_with_skips(std::uint64_t seed, std::ostream* trace) {
  SeededChance chance(seed);
  KafkaPlan plan = kafka_plan_of(seed, trace);
  plan.has_readers = seed % 13 < 6;
  plan.skips_scans = true;
  return KafkaWorld(plan, chance).run();
}

KafkaRun run_kafka_seed_with_readers(std::uint64_t seed, std::ostream* trace) {
  SeededChance chance(seed);
  KafkaPlan plan = kafka_plan_of(seed, trace);
  plan.has_readers = true;
  return KafkaWorld(plan, chance).run();
}

KafkaRun run_kafka_seed_with_bookmarks(std::uint64_t seed, KafkaBug bug, std::ostream* trace) {
  static const KafkaHistory foreign = foreign_history();
  SeededChance chance(seed);
  KafkaPlan plan = kafka_plan_of(seed, trace);
  plan.has_readers = seed % 13 < 6;
  plan.has_light_checkpoints = true;
  plan.foreign = &foreign;
  plan.bug = bug;
  return KafkaWorld(plan, chance).run();
}

}  // namespace shoal::sim
