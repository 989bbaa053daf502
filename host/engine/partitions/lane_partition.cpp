#include "host/engine/partitions/lane_partition.hpp"

#include <algorithm>
#include <atomic>

#include "host/engine/partitions/partition_time.hpp"
#include "host/engine/partitions/pending_forwards.hpp"

namespace shoal::engine {

LanePartition::LanePartition(PartitionPlan plan, kafka::PartitionSlot slot, Shard& shard,
                             std::uint64_t assignment_id)
    : plan_(std::move(plan)),
      shard_(&shard),
      source_number_(shard.is_durable() ? journal::source_number(plan_.topic, plan_.offsets_name) : 0),
      slot_(slot),
      assignment_id_(assignment_id) {}

Blockers LanePartition::blockers(const SourcePlan& source) const {
  Blockers found = shard_->blockers<Work::record>();
  if (source.is_held || source.is_paused || shard_->is_resetting()) found.add(Blocker::source_paused);
  if (has_failed()) found.add(Blocker::partition_failed);
  if (is_leaving_) found.add(Blocker::partition_leaving);
  if (format_wait() != nullptr) found.add(Blocker::format_waiting);
  // Records that are queued for another reason are counted too, but pause the partition only during a read.
  if (retained_records_ >= partition_store_reads_max && shard_->states().awaits_states())
    found.add(Blocker::store_reads_full);
  if (!is_assigned() || claim_ == Claim::revoked) found.add(Blocker::unassigned);
  if (shard_->outstanding_bytes() >= source.waiting_bytes_max) found.add(Blocker::outstanding_full);
  if (awaits_receivers(source)) found.add(Blocker::tell_window_full);
  if (ledger_.window() >= source.in_flight_records_max) found.add(Blocker::in_flight_full);
  if (retained_memory() >= source.waiting_bytes_max || retained_bytes_ >= partition_retained_bytes_max)
    found.add(Blocker::retained_full);
  if (found.has_any(partition_limits) && awaits_retries()) found.add(Blocker::retries_full);
  if (admitted_until_ms() == INT64_MIN) found.add(Blocker::aligned);
  return found;
}

// --- Assignment

void LanePartition::start_found(const FoundStart& found) {
  plan_.start = found.start;
  plan_.lost_reason = found.lost_reason;
  plan_.needs_start = false;
  floor_ = found.floor;
}

// The consumer does not report the outcome of a commit from the former assignment.
void LanePartition::reassigned(kafka::PartitionSlot slot) {
  if (is_committing()) commit_again();
  slot_ = slot;
  end_.reset();
  commit_ = has_commit_failed() ? Commit::failed : Commit::idle;
}

// The next reader meets a failure again, even if it is this one.
void LanePartition::unassigned(std::uint64_t next_assignment_id) {
  if (is_assigned()) can_resume_ = shard_->is_durable() && !has_failed();
  slot_ = no_slot;
  assignment_id_ = next_assignment_id;
  claim_ = Claim::none;
  plan_.needs_start = true;
  counters().forget_offsets();
  failure_ = Failure::none;
  is_topic_gone_ = false;
  commit_ = Commit::idle;
  resume_from_ = end_ = std::nullopt;
  end_format_wait();
}

// --- Position

void LanePartition::set_position(Offset position) {
  position_ = position;
  counters().position.store(position.value, std::memory_order_relaxed);
}

void LanePartition::publish_committable() const {
  counters().next_commit.store(ledger_.committable().value, std::memory_order_relaxed);
}

bool LanePartition::begin(const SourcePlan& source) {
  set_position(position_);
  publish_committable();
  if (!source.follows_shards && !source.assignment) return false;
  counters().reading = Reading::here;
  requested_ = confirmed_ = no_offset;
  return true;
}

void LanePartition::consumed(const shoal_record& last, std::size_t records) {
  count(counters().in, records);
  order_.forwards_own = order_.reads_ahead || own_window() != nullptr;
  order_.unread_until_ms = limit_before(last.timestamp_ms);
  set_position(Offset{last.offset + 1});
  counters().last_timestamp.store(last.timestamp_ms, std::memory_order_relaxed);
}

void LanePartition::give_back(Offset first, std::size_t records) {
  set_position(first);
  order_.unread_until_ms = admits_none;
  counters().in.fetch_sub(records, std::memory_order_release);
}

bool LanePartition::skip_to(Offset to) {
  if (to <= position_) return false;
  // One ledger entry covers the gap, so that the offset advances once the earlier records have finished.
  ledger_.add(Offset{to.value - 1}, 0, RecordEnd::done);
  set_position(to);
  publish_committable();
  return true;
}

void LanePartition::restart_at(Offset at, const std::optional<RecordMark>& last) {
  set_proof(last);
  forget_unfinished(at);
  position_ = at;
  order_.restart();
  plan_.needs_start = false;
}

void LanePartition::prepare_seek(Offset at) {
  failure_ = Failure::none;
  is_topic_gone_ = false;
  resume_from_ = recreated_start_ = std::nullopt;
  counters().last_timestamp.store(unknown_offset, std::memory_order_relaxed);
  replayed_up_to_ = at;
  floor_ = Offset{0};
  requested_ = confirmed_ = no_offset;
}

void LanePartition::forget_unfinished(Offset at) {
  ledger_ = OffsetLedger(at);
  retained_records_ = awaited_messages_ = retained_bytes_ = rejected_emits_ = 0;
  misplaced_ = skipped_ = no_offset;
  has_stashed_ = false;
  end_format_wait();
  counters().in = counters().done + counters().dead_letters;
}

void LanePartition::high_watermark_seen(Offset end) {
  counters().high_watermark.store(end.value, std::memory_order_relaxed);
  if (!first_end_) first_end_ = end;
}

// --- Failures

bool LanePartition::fail(Failure failure) {
  if (failure <= failure_) return false;
  failure_ = failure;
  return true;
}

bool LanePartition::unblock() {
  if (failure_ != Failure::blocked || rejected_emits_ > 0 || misplaced_ != no_offset || is_leaving_)
    return false;
  failure_ = Failure::none;
  return true;
}

void LanePartition::topic_recreated(Offset first) {
  fail(Failure::held);
  recreated_start_ = first;
  requested_ = confirmed_ = no_offset;
  counters().next_commit.store(first.value, std::memory_order_relaxed);
}

void LanePartition::request_resume(Offset at) {
  if (has_failed() && at >= position_) resume_from_ = at;
}

bool LanePartition::resume_if_requested() {
  if (!resume_from_ || is_leaving_) return false;
  const Offset at = *resume_from_;
  resume_from_.reset();
  if (failure_ == Failure::stopped || recreated_start_) return false;
  proof_.reset();
  if (at > position_) count(counters().lost, static_cast<std::uint64_t>(at.value - position_.value));
  skip_to(at);
  failure_ = Failure::none;
  is_topic_gone_ = false;
  return true;
}

// --- Offset commits

void LanePartition::commit_started(Offset next) {
  requested_ = next;
  commit_ = has_commit_failed() ? Commit::retrying : Commit::in_flight;
}

bool LanePartition::commit_succeeded(Offset next) {
  const bool had_failed = has_commit_failed();
  if (recreated_start_ && next != *recreated_start_) {  // it was requested earlier
    commit_ = had_failed ? Commit::failed : Commit::idle;
    return false;
  }
  commit_ = Commit::idle;
  confirmed_ = std::max(confirmed_, next);  // an older commit may be reported after a newer one
  counters().committed.store(confirmed_.value, std::memory_order_relaxed);
  count(counters().commits);
  return had_failed;
}

// The offset is still committable, so the next commit includes it.
void LanePartition::commit_failed() {
  requested_ = no_offset;
  commit_ = Commit::failed;
}

void LanePartition::committed_last(Offset next) {
  requested_ = confirmed_ = next;
  counters().committed.store(next.value, std::memory_order_relaxed);
}

// --- Forwarding

const TellWindows::Window* LanePartition::own_window() const {
  if (forward_bytes() == 0) return nullptr;
  const TellWindows& windows = shard_->tells().windows();
  for (const std::string_view type : {shared_forward_type, std::string_view(forward_type_)}) {
    const TellWindows::Window* window = windows.find_forward(type, shard_->id());
    if (window == nullptr || window->queue.empty()) continue;
    const TellMark mark{.source = window->source, .peer_shard = shard_->id()};
    if (std::cmp_less(shard_->tells().arrivals().low_of(mark).value, window->next())) return window;
  }
  return nullptr;
}

// After a recovery, it has to consume its unfinished records again, which the forwarded ones may wait for.
bool LanePartition::awaits_receivers(const SourcePlan& source) const {
  const std::size_t bytes = forward_bytes();
  if (bytes == 0 || is_replaying()) return false;
  if (bytes >= std::min(source.waiting_bytes_max, forward_bytes_max)) return true;
  if (!order_.reads_ahead) return own_window() != nullptr;
  if (shard_->tells().windows().shared_forward_bytes() == 0) return false;
  // Partitions that read ahead would put their records into the shared windows in any order.
  bool can_drain = false;
  for_each_window([&can_drain](const auto& window) { can_drain |= window.wait != ForwardWait::stashed; });
  return can_drain;
}

// --- Event time

void LanePartition::restore_time(const SourcePlan& source) {
  if (!source.time.is_on()) return;
  time_ = std::make_shared<PartitionTime>(
      source, shard_->journal()->positions().watermark_of(source_number_, plan_.partition), counters());
}

// The shard's next log record stores the same prefix, so a recovery never goes back behind the result.
std::int64_t LanePartition::watermark_ms() const {
  if (time_ == nullptr || !shard_->is_open()) return no_watermark;
  time_->watermark().finish_below(ledger_.committable());
  return std::min(time_->watermark().at_ms(ledger_.committable()), forwarded_watermark_ms(*this));
}

// While the memory for rows is full, windows that open far ahead would be evicted. A small lead remains,
// which covers the commits that the pipeline's watermark needs to advance.
std::int64_t LanePartition::admitted_until_ms() const {
  if (time_ == nullptr) return INT64_MAX;
  const ShardWatermarks& known = shard_->journal()->watermarks();
  const AlignmentWindow& recent = time_->alignment();
  const bool is_ahead =
      (known.is_memory_full() ? recent.narrow_ms() : recent.oldest_ms()) > known.pipeline_ms();
  return is_ahead ? admitted_until_ms_ : INT64_MAX;
}

// --- Progress

std::uint32_t LanePartition::starved_ticks() const {
  const std::int64_t end = counters().probed_end.load(std::memory_order_relaxed);
  const bool is_starved = is_assigned() ? was_empty_ && position_ == ticked_position_ && end > position_.value
                                        : end == unanswered_offset;
  return is_starved ? starved_ticks_ + 1 : 0;
}

void LanePartition::end_tick() {
  starved_ticks_ = starved_ticks();
  ticked_position_ = position_;
  ticked_committable_ = ledger_.committable();
  was_empty_ = false;
}

}  // namespace shoal::engine
