#include "host/engine/partitions/source_reader.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/engine/partitions/offsets_to_commit.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::chrono::milliseconds commit_retry{1'000};
constexpr std::chrono::milliseconds unchanged_timeout{1'000};  // for a final commit of unchanged offsets
constexpr std::uint32_t replica_timeout_ticks = 30;

std::string name_of(const PartitionPlan& plan) {
  return plan.topic + "/" + std::to_string(plan.partition.value);
}

}  // namespace

SourceReader::SourceReader(SourcePlan plan, std::unique_ptr<kafka::PartitionReader> consumer,
                           OnPartitionEvent on_issue, const LaneClock& clock)
    : plan_(std::move(plan)),
      consumer_(std::move(consumer)),
      on_issue_(std::move(on_issue)),
      clock_(clock),
      records_(batch_records_max) {}

Result<void> SourceReader::assign(std::span<const PartitionPlan> partitions,
                                  const std::function<Shard&(Partition)>& shard_of) {
  std::vector<kafka::PartitionStart> starts;
  starts.reserve(partitions.size());
  for (const PartitionPlan& partition : partitions) {
    if (!partition.needs_start) starts.push_back({partition.topic, partition.partition, partition.start});
  }
  SHOAL_TRY(slots, consumer_->assign(starts));
  auto slot = slots.begin();
  for (const PartitionPlan& plan : partitions) {
    LanePartition& partition = *partitions_.emplace_back(std::make_unique<LanePartition>(
        plan, plan.needs_start ? LanePartition::no_slot : *slot++, shard_of(plan.partition), ++assignments_));
    if (plan.needs_start) {
      plan.counters->reading = plan_.assignment ? Reading::elsewhere : Reading::not_yet;
    } else {
      begin(partition);
    }
    if (plan.is_topic_recreated) reset_topic(plan.topic, plan.partition, plan.start);
  }
  schedule_commit();
  return success();
}

void SourceReader::begin(LanePartition& partition) {
  if (partition.begin(plan_)) commit_due_ = clock_.now();
}

std::optional<SourceReader::Batch> SourceReader::take() {
  for (std::size_t tried = 0; tried < partitions_.size(); ++tried) {
    LanePartition& partition = *partitions_[next_partition_];
    next_partition_ = next_partition_ + 1 == partitions_.size() ? 0 : next_partition_ + 1;
    if (partition.is_joined()) continue;
    if (const auto batch = take_from(partition)) return batch;
  }
  return std::nullopt;
}

std::optional<SourceReader::Batch> SourceReader::take_from(LanePartition& partition,
                                                           std::size_t records_max) {
  if (!blockers(partition).empty()) return std::nullopt;
  if (const std::int64_t until_ms = partition.readable_until_ms(); until_ms != INT64_MAX) [[unlikely]] {
    const auto next = consumer_->peek(partition.slot()).timestamps_ms;
    const auto later = std::ranges::find_if(next, [until_ms](std::int64_t ms) { return ms > until_ms; });
    records_max = std::min(records_max, static_cast<std::size_t>(later - next.begin()));
    if (next.empty()) partition.note_empty();
    if (records_max == 0) return std::nullopt;
  }
  std::span<shoal_record> taken(records_.data(), std::min(records_max, partition.shard().record_capacity()));
  taken = taken.first(consumer_->take(partition.slot(), taken));
  if (partition.proof() && !taken.empty()) [[unlikely]] {
    taken = after_proof(partition, taken);
    if (taken.empty()) consumer_->release();
  }
  if (taken.empty()) {
    partition.note_empty();
    return std::nullopt;
  }
  batch_is_out_ = true;
  partition.consumed(taken.back(), taken.size());
  return Batch{&partition, taken};
}

kafka::Preview SourceReader::peek(LanePartition& partition) {
  kafka::Preview next = consumer_->peek(partition.slot());
  while (partition.proof() && !next.timestamps_ms.empty()) {
    take_from(partition, 1);  // it only verifies the topic
    next = partition.has_failed() ? kafka::Preview{} : consumer_->peek(partition.slot());
  }
  if (next.timestamps_ms.empty()) partition.note_empty();
  return next;
}

// Returns the records to run. There are none if they only verify the topic, or show that it is another one.
std::span<shoal_record> SourceReader::after_proof(LanePartition& partition, std::span<shoal_record> taken) {
  const RecordMark known = *partition.proof();
  const shoal_record& first = taken.front();
  if (std::string why = why_other_topic(known, partition.proof_step(), first); !why.empty()) {
    partition.set_proof(known, ProofStep::failed);
    fail(partition, std::move(why));
    return {};
  }
  if (partition.proof_step() == ProofStep::successor) {
    partition.set_proof(known, ProofStep::again);
  } else {
    partition.set_proof(std::nullopt);
    if (first.offset == known.offset.value && first.offset + 1 == partition.position().value)
      return taken.subspan(1);
  }
  reassign(partition);  // at the proof's offset, or at its position, which differs from that
  return {};
}

void SourceReader::finished(LanePartition& partition, RecordEnd end, std::uint64_t records) {
  if (records == 0) return;
  PartitionCounters& counters = partition.counters();
  counters.next_commit.store(partition.ledger().committable().value, std::memory_order_relaxed);
  count(end == RecordEnd::done ? counters.done : counters.dead_letters, records);
  if (finished_since_commit_ == 0) schedule_commit();
  finished_since_commit_ += records;
}

// A commit in flight could move the group's offset back after another reader has the partition.
bool SourceReader::has_committed(const LanePartition& partition) const {
  const auto next = committable_offset(plan_, partition);
  return !partition.is_committing() && (!next || *next <= partition.confirmed());
}

PartitionPlan SourceReader::leave(LanePartition& partition) {
  PartitionPlan plan = partition.plan();
  plan.start = partition.recreated_start().value_or(partition.ledger().committable());
  plan.is_stopped = partition.failure() == LanePartition::Failure::stopped;
  plan.is_topic_recreated = partition.recreated_start().has_value();
  if (partition.failure() == LanePartition::Failure::blocked)
    notify(partition, PartitionEvent::Kind::unblocked, "");  // its next reader meets the cause again
  if (plan_.follows_shards) {
    const std::optional<Offset> end = reached_offset(plan_, partition);
    plan.needs_start = !end;
    plan.counters->forget_offsets();
    on_issue_({PartitionEvent::Kind::left, plan_.source, plan.topic, plan.partition, end.value_or(no_offset),
               "", partition.assignment_id()});
  }
  partition.forget_unfinished(plan.start);
  if (const auto unassigned = unassign(partition); !unassigned)
    spdlog::error("source {}: {}: {}", plan_.name, name_of(partition.plan()), unassigned.error().message);
  std::erase_if(partitions_, [&partition](const auto& one) { return one.get() == &partition; });
  next_partition_ = 0;
  return plan;
}

void SourceReader::suspend(LanePartition& partition, PartitionEvent::Kind kind) {
  const std::optional<Offset> end = reached_offset(plan_, partition);
  if (const auto unassigned = unassign(partition); !unassigned)
    spdlog::error("source {}: {}: {}", plan_.name, name_of(partition.plan()), unassigned.error().message);
  partition.unassigned(++assignments_);
  on_issue_({kind, plan_.source, partition.plan().topic, partition.plan().partition,
             end ? std::max(*end, partition.floor()) : no_offset, ""});
}

void SourceReader::resume_after_revoke(LanePartition& partition, const std::optional<RecordMark>& last) {
  partition.forget_revoked_position();
  partition.set_proof(last);
  skip(partition, partition.floor());
  begin(partition);
  reassign(partition);
}

Result<void> SourceReader::unassign(const LanePartition& partition) {
  const kafka::PartitionSlot slot = partition.slot();
  return partition.is_assigned() ? consumer_->unassign(std::span(&slot, 1)) : success();
}

void SourceReader::ask_for_start(const LanePartition& partition) const {
  notify(partition, PartitionEvent::Kind::start_wanted, "");
}

void SourceReader::schedule_commit() {
  commit_due_ = std::min(commit_due_, clock_.now() + plan_.commit_interval);
}

void SourceReader::fail(LanePartition& partition, std::string reason) {
  report(partition, PartitionEvent::Kind::stopped, std::move(reason));
}

void SourceReader::report(LanePartition& partition, PartitionEvent::Kind kind, std::string reason) {
  using Failure = LanePartition::Failure;
  Failure failure = kind == PartitionEvent::Kind::stopped ? Failure::stopped : Failure::held;
  if (kind == PartitionEvent::Kind::blocked) failure = Failure::blocked;
  if (!partition.fail(failure)) return;
  spdlog::error("source {}: {} is held at offset {}: {}", plan_.name, name_of(partition.plan()),
                partition.ledger().committable().value, reason);
  notify(partition, kind, std::move(reason));
}

void SourceReader::notify(const LanePartition& partition, PartitionEvent::Kind kind,
                          std::string reason) const {
  const bool is_missing = partition.proof() && partition.proof_step() != ProofStep::record;
  on_issue_({kind, plan_.source, partition.plan().topic, partition.plan().partition, partition.position(),
             std::move(reason), partition.assignment_id(), partition.misplaced() != no_offset,
             is_missing ? std::optional(partition.proof()->timestamp_ms) : std::nullopt});
}

void SourceReader::resume_at(const std::string& topic, Partition number, Offset at) {
  if (LanePartition* partition = find(topic, number)) partition->request_resume(at);
}

// Requires: no batch is out, since its records precede the skipped ones.
void SourceReader::skip(LanePartition& partition, Offset to) {
  if (partition.skip_to(to)) schedule_commit();
}

void SourceReader::reset_topic(const std::string& topic, Partition number, Offset first) {
  LanePartition* partition = find(topic, number);
  if (partition == nullptr) return;
  partition->topic_recreated(first);
  schedule_commit();
}

void SourceReader::commit_again() {
  for (const auto& partition : partitions_) partition->commit_again();
  schedule_commit();
}

void SourceReader::commit_soon(Clock::time_point now) {
  commit_due_ = now;
  tick(now);
}

void SourceReader::start_commit(Clock::time_point now) {
  if (now >= commit_again_due_) {
    commit_again();
    commit_again_due_ = now + plan_.commit_again_interval;
  }
  const auto positions = offsets_to_commit(plan_, partitions_, &LanePartition::requested);
  if (positions.empty()) {
    finished_since_commit_ = 0;
    commit_due_ = commit_again_due_;
    return;
  }
  if (consumer_->commit(positions) == kafka::CommitStart::busy) return;  // its events bring us here again
  for (const kafka::CommitPosition& position : positions) find(position.slot)->commit_started(position.next);
  finished_since_commit_ = 0;
  commit_due_ = now + plan_.commit_interval;
}

void SourceReader::tick(Clock::time_point now) {
  consumer_->poll(events_);
  commit_failures(events_);
  for (const kafka::ConsumerEvent& event : events_) handle(event);
  events_.clear();
  if (!plan_.is_paused || unfinished() > 0) active_at_ = now;
  const bool due = now >= commit_due_ || finished_since_commit_ >= plan_.commit_records;
  if (due && now >= commit_not_before_) start_commit(now);
  for (const auto& partition : partitions_) {
    if (!batch_is_out_ && partition->resume_if_requested()) reassign(*partition);
    if (!batch_is_out_ && partition->unblock()) {
      notify(*partition, PartitionEvent::Kind::unblocked, "");
      if (partition->is_assigned()) reassign(*partition);
      commit_again();
    }
    if (!batch_is_out_ && !partition->has_held_records()) {
      // A partition that is leaving may have consumed records that get no turn here.
      const std::optional<Offset> end = partition->take_end();
      if (end && !partition->has_failed() && !partition->is_leaving()) skip(*partition, *end);
    }
    partition->counters().blocker.store(blockers(*partition).first(), std::memory_order_relaxed);
    if (!partition->is_assigned()) continue;
    // A source is held at its first truncated partition, but the advice must name the others too.
    if (plan_.is_held && !batch_is_out_ && !partition->has_failed() &&
        !consumer_->is_suspended(partition->slot()))
      consumer_->peek(partition->slot());
    if (!batch_is_out_ && partition->starved_ticks() >= replica_timeout_ticks)
      consumer_->fetch_from_leader(partition->slot());
    partition->counters().avoided_replica.store(consumer_->avoided_replica(partition->slot()),
                                                std::memory_order_relaxed);
    if (const auto end = consumer_->high_watermark(partition->slot()))
      partition->high_watermark_seen(Offset{*end});
  }
}

LanePartition* SourceReader::find(const std::string& topic, Partition number) {
  for (const auto& partition : partitions_) {
    if (partition->plan().topic == topic && partition->plan().partition == number) return partition.get();
  }
  return nullptr;
}

LanePartition* SourceReader::find(kafka::PartitionSlot slot) {
  for (const auto& partition : partitions_) {
    if (partition->slot() == slot) return partition.get();
  }
  return nullptr;
}

// A failed commit is logged once for all partitions, and not at all if the previous one failed too. The next
// commit is delayed, however short the interval is.
void SourceReader::commit_failures(const std::vector<kafka::ConsumerEvent>& events) {
  std::size_t failures = 0;
  const kafka::ConsumerEvent* first = nullptr;
  for (const kafka::ConsumerEvent& event : events) {
    if (event.kind != kafka::ConsumerEvent::Kind::commit_failed || failures++ > 0) continue;
    first = &event;
  }
  if (first == nullptr) return;
  commit_not_before_ = clock_.now() + commit_retry;
  if (find(first->slot)->has_commit_failed()) return;
  spdlog::warn("source {}: the offsets of {} partitions could not be committed, retrying: {}", plan_.name,
               failures, first->message);
}

void SourceReader::handle(const kafka::ConsumerEvent& event) {
  using Kind = kafka::ConsumerEvent::Kind;
  if (event.kind == Kind::unreachable || event.kind == Kind::failed) {
    spdlog::warn("source {}: {}", plan_.name, event.message);
    if (event.kind == Kind::unreachable) return;
    for (const auto& partition : partitions_)
      notify(*partition, PartitionEvent::Kind::fetch_failed, event.message);
    return;
  }
  LanePartition* partition = find(event.slot);
  SHOAL_ASSERT(partition != nullptr);
  switch (event.kind) {
    case Kind::committed:
      if (partition->commit_succeeded(event.offset)) notify(*partition, PartitionEvent::Kind::committed, "");
      break;
    case Kind::commit_failed:
      partition->commit_failed();
      schedule_commit();
      notify(*partition, PartitionEvent::Kind::commit_failed, event.message);
      break;
    case Kind::offset_out_of_range:
      if (partition->proof() && partition->proof_step() != ProofStep::successor) {
        const bool has_expired = partition->proof_step() == ProofStep::again;
        partition->set_proof(has_expired ? std::nullopt : partition->proof(), ProofStep::successor);
        reassign(*partition);
        break;
      }
      if (event.offset < partition->position()) {  // the partition was truncated there, so it never resumes
        if (partition->fail(LanePartition::Failure::stopped))
          on_issue_({PartitionEvent::Kind::offset_gone, plan_.source, partition->plan().topic,
                     partition->plan().partition, event.offset, event.message, partition->assignment_id()});
        break;
      }
      report(*partition, PartitionEvent::Kind::offset_gone,
             fmt::format("offset {} is not in the topic", event.offset.value));
      partition->set_proof(std::nullopt);
      break;
    case Kind::topic_gone:
      partition->topic_gone();
      report(*partition, PartitionEvent::Kind::topic_gone, event.message);
      break;
    case Kind::misrouted:
      if (!partition->recreated_start()) reassign(*partition);
      break;
    case Kind::end_reached:
      partition->end_reached(event.offset);
      break;
    case Kind::damaged:
      // Fetch it once more, since it may have been corrupted in transit.
      if (!partition->note_damaged()) {
        reassign(*partition);
        break;
      }
      fail(*partition, fmt::format("the broker's copy of the next record is damaged ({}): {}", event.message,
                                   damaged_step));
      break;
    default:
      spdlog::warn("source {}: {}: {}", plan_.name, name_of(partition->plan()), event.message);
      notify(*partition, PartitionEvent::Kind::fetch_failed, event.message);
  }
}

void SourceReader::reassign(LanePartition& partition) {
  const bool wants_proof = partition.proof() && partition.proof_step() != ProofStep::successor;
  const Offset from = wants_proof ? partition.proof()->offset : partition.position();
  const kafka::PartitionStart start{partition.plan().topic, partition.plan().partition, from};
  if (const auto unassigned = unassign(partition); !unassigned)
    return fail(partition, unassigned.error().message);
  const auto slots = consumer_->assign(std::span(&start, 1));
  if (!slots) return fail(partition, slots.error().message);
  partition.reassigned(slots.value().front());
  schedule_commit();
}

void SourceReader::read_from(LanePartition& partition, Offset at, const std::optional<RecordMark>& last,
                             std::uint64_t origin) {
  partition.set_origin(origin);
  partition.restart_at(at, last);
  partition.restore_time(plan_);
  begin(partition);
  if (partition.has_failed()) return;  // if it resumes, it is assigned again then
  reassign(partition);
}

void SourceReader::seek(LanePartition& partition, Offset at) {
  partition.prepare_seek(at);
  read_from(partition, at, std::nullopt, partition.origin());
}

Result<void> SourceReader::commit_now(std::chrono::milliseconds timeout) {
  // A commit in flight may still fail, and somebody may have set the group's offsets meanwhile.
  const bool has_news = !offsets_to_commit(plan_, partitions_, &LanePartition::confirmed).empty();
  commit_again();
  const auto positions = offsets_to_commit(plan_, partitions_, &LanePartition::requested);
  if (positions.empty()) return success();
  const auto committed =
      consumer_->commit_now(positions, has_news ? timeout : std::min(timeout, unchanged_timeout));
  if (!committed) return has_news ? committed : success();
  for (const kafka::CommitPosition& position : positions) find(position.slot)->committed_last(position.next);
  return success();
}

std::uint64_t SourceReader::unfinished() const {
  std::uint64_t total = 0;
  for (const auto& partition : partitions_) total += partition->ledger().unfinished();
  return total;
}

}  // namespace shoal::engine
