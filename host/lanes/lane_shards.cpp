// How the shards of a lane open and close while it works.

#include <algorithm>
#include <utility>

#include "host/lanes/lane.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

constexpr std::int64_t ms = 1'000'000;  // ns
constexpr std::int64_t slice_ns = 5 * ms;
// Longer than a coordinator that has gone can delay a commit.
constexpr std::int64_t commit_timeout_ns = 12'000 * ms;
// What Kafka has acknowledged by then, the next owner does not send again.
constexpr std::int64_t reports_timeout_ns = 1'000 * ms;
constexpr std::size_t asks_at_once = 16'384;

}  // namespace

void Lane::open_shard(TypeIndex type, ShardId number) {
  Type& opened = types_[type.value];
  const TypePlan& plan = opened.plan;
  Shard& shard = shards_.add(std::make_unique<Shard>(
      Shard::Options{number, plan.index, plan.type, plan.placement, plan.policy, opened.memory.get(),
                     &surroundings_, opened.blocking.get(), make_journal(plan, number), steady_ns()}));
  if (!shard.is_durable()) return;
  show_closed(shard, 1);
  claim(shard);
}

void Lane::for_each_partition(const Shard& shard,
                              const std::function<void(SourceReader&, LanePartition&)>& visit) const {
  for (const auto& reader : readers_) {
    for (std::size_t i = reader->partitions().size(); i > 0; --i) {
      LanePartition& partition = *reader->partitions()[i - 1];
      if (partition.shard == &shard) visit(*reader, partition);
    }
  }
}

void Lane::close_shard(TypeIndex type, ShardId number, std::chrono::milliseconds limit, OnShardClosed done) {
  Shard* shard = find_shard(type, number);
  SHOAL_ASSERT(shard != nullptr);
  for_each_partition(
      *shard, [](SourceReader& reader, LanePartition& partition) { reader.begin_to_leave(partition); });
  if (shard->is_durable()) {
    if (!shard->is_open()) show_closed(*shard, -1);
    shards_.durable(*shard).is_closing = true;
    std::erase(surroundings_.lists[ShardList::to_claim], shard);
    take_up_waiting(*shard);
  }
  closing_.push_back({shard, CloseStep::finish, steady_ns() + limit.count() * ms, 0, std::move(done), {}});
}

bool Lane::run_closing() {
  if (closing_.empty()) return false;
  bool went_on = false;
  for (std::size_t i = 0; i < closing_.size();) {
    ClosingShard& closing = closing_[i];
    while (closing.step != CloseStep::gone && is_over(closing)) {
      closing.step = static_cast<CloseStep>(static_cast<std::uint8_t>(closing.step) + 1);
      went_on = true;
    }
    if (closing.step != CloseStep::gone) {
      ++i;
      continue;
    }
    ClosingShard closed = std::move(closing);
    closing_.erase(closing_.begin() + static_cast<std::ptrdiff_t>(i));
    remove(*closed.shard);
    closed.done(std::move(closed.closed));
  }
  return went_on;
}

// Does what the step consists of, or a slice of it.
bool Lane::is_over(ClosingShard& closing) {
  Shard& shard = *closing.shard;
  const std::int64_t now_ns = steady_ns();
  const bool is_late = now_ns >= closing.until_ns;
  switch (closing.step) {
    case CloseStep::finish:
      if (!has_finished(shard) && !is_late) return false;
      closing.until_ns = now_ns + commit_timeout_ns;
      return true;
    case CloseStep::commit:
      if (!has_committed(shard) && !is_late) return false;
      closing.closed = give_partitions_back(shard);
      shard.begin_stop(SHOAL_STOP_REASON_SHUTDOWN, [this](const Retained& retained) {
        if (retained.record() == nullptr)
          refuse(retained.envelope(), DeadLetterReason::no_shard, why_closing);
      });
      return true;
    case CloseStep::stop:
      closing.until_ns = now_ns + reports_timeout_ns;
      return stop_some(shard, now_ns + slice_ns);
    case CloseStep::count:
      return !shard.is_durable() || (!held_.has_part_of(*shard.journal()) &&
                                     (is_late || !shard.journal()->emits().awaits_reports()));
    case CloseStep::log:
      if (!shard.is_durable()) return true;
      if (!has_closed_log(shard, now_ns) || held_.has_part_of(*shard.journal())) return false;
      if (store_ != nullptr) shard.states().close_store();
      return true;
    case CloseStep::store:
      if (!shard.states().drop_some()) return false;
      return !shard.is_durable() || store_ == nullptr || shards_.durable(shard).is_store_closed;
    case CloseStep::asks:
      for (const Ask& ask : asks_.close_of(shard.type_index(), shard.id(), closing.next_ask, asks_at_once))
        surroundings_.timers.cancel(ask.deadline);
      closing.next_ask += asks_at_once;
      return closing.next_ask >= asks_.slot_count();
    case CloseStep::gone:
      break;
  }
  return false;
}

// The records that the shard took. Those that wait for their entities are read again, but for entities whose
// turns may block: there all wait.
bool Lane::has_finished(const Shard& shard) const {
  if (running_ && running_->partition->shard == &shard) return false;
  bool has_finished = true;
  for_each_partition(shard, [&](const SourceReader&, const LanePartition& partition) {
    const std::uint64_t may_wait = shard.blocks() ? 0 : partition.retained_records;
    has_finished = has_finished && (partition.failed || partition.ledger.unfinished() <= may_wait);
  });
  return has_finished;
}

bool Lane::has_committed(const Shard& shard) const {
  const Clock::time_point now = options_.clock.now();
  bool has_committed = true;
  for_each_partition(shard, [&](SourceReader& reader, const LanePartition& partition) {
    if (reader.has_committed(partition)) return;
    reader.commit_soon(now);
    has_committed = reader.has_committed(partition) && has_committed;
  });
  return has_committed;
}

ClosedShard Lane::give_partitions_back(const Shard& shard) {
  stop_batch_of(shard);
  ClosedShard closed;
  for (const auto& reader : readers_) {
    SourcePlan plan = reader->plan();
    for_each_partition(shard, [&](const SourceReader& of, LanePartition& partition) {
      if (&of != reader.get()) return;
      origins_.forget(partition.origin);
      plan.partitions.push_back(reader->leave(partition));
    });
    if (!plan.partitions.empty()) closed.sources.push_back(std::move(plan));
  }
  return closed;
}

// What was taken of it, and has had no turn, is read again.
void Lane::stop_batch_of(const Shard& shard) {
  if (!running_ || running_->partition->shard != &shard) return;
  running_->reader->release();
  running_.reset();
}

bool Lane::stop_some(Shard& shard, std::int64_t until_ns) {
  const TurnBatch batch(*this);
  return shard.stop_some(turn_, [this, until_ns] {
    if (must_release()) release();
    return room().for_own_turn() && steady_ns() < until_ns;
  });
}

// Nothing more comes of the shard's log. What is asked of it before ends first.
bool Lane::has_closed_log(Shard& shard, std::int64_t now_ns) {
  ShardJournal& journal = *shard.journal();
  switch (journal.phase()) {
    case ShardJournal::Phase::lost:
    case ShardJournal::Phase::given_up:
    case ShardJournal::Phase::closed:
      return true;
    case ShardJournal::Phase::recovering:
      recreate(shard);
      return false;
    case ShardJournal::Phase::open:
      if (journal.may_speak(now_ns) && !held_.has_part_of(journal)) journal.close(now_ns);
      return false;
    case ShardJournal::Phase::claiming:
    case ShardJournal::Phase::closing:
      break;
  }
  return false;
}

void Lane::remove(Shard& shard) {
  shard.throw_away([](const Retained&) { SHOAL_ASSERT(false); });
  std::erase_if(surroundings_.ready, [&shard](const EntityRef& ready) {
    return ready.type == shard.type_index() && ready.shard == shard.id();
  });
  if (shard.blocks()) types_[shard.type_index().value].blocking->forget(shard.id());
  shedding_.forget(shard);
  if (ShardJournal* journal = shard.journal()) {
    log_reads_.drop(journal->log_shard());
    origins_.forget(journal->emits().origin());
    journal->revoke();
  }
  shards_.remove(shard);
}

}  // namespace shoal::lanes
