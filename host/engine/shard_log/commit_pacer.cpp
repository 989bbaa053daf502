#include "host/engine/shard_log/commit_pacer.hpp"

#include <algorithm>

#include "host/engine/shard_log/shard_journal.hpp"

namespace shoal::engine {

namespace {

using journal::CommitPriority;

constexpr std::int64_t wake_delay_ns = 2 * ns_per_ms;  // a lane sleeps for whole milliseconds
constexpr std::int64_t commit_time_decay = 16;         // each commit takes off one part in so many

bool is_urgent(const CommitSchedule& schedule) {
  return schedule.intervals.for_wait_ns(schedule.wait) == 0 || schedule.bytes >= CommitPacer::shard_bytes_max;
}

}  // namespace

void CommitPacer::add(ShardJournal& journal, CommitWait wait) {
  CommitSchedule& own = journal.schedule();
  own.wait = std::min(own.wait, wait);
  if (!std::exchange(own.is_listed, true)) listed_.push_back(&journal);
}

void CommitPacer::run() {
  if (!is_pacing()) return submit_all();
  const std::int64_t now_ns = clock_.steady_ns();
  for (ShardJournal* journal : listed_) schedule(*journal, now_ns);
  listed_.clear();
  if (bytes_ >= lane_bytes_max) hurry();
  if (!std::exchange(has_news_, false) && now_ns < wake_ns_.value_or(INT64_MAX)) return;
  const ClockReading now = clock_.read_all();  // before the submit: the lease starts no later
  wake_ns_.reset();
  for (auto next = due_.begin(); next != due_.end();) {
    const std::int64_t due_ns = next->first.first;
    ShardJournal& journal = *(next++)->second;
    if (due_ns > now.steady_ns && !is_hurried_) {
      wake_at(due_ns);
      break;
    }
    CommitSchedule& own = journal.schedule();
    if (is_hurried_ || now.steady_ns - due_ns >= queued_ns_max) own.wait = CommitWait::caller;
    if (is_urgent(own)) {
      if (!try_submit(journal, CommitPriority::urgent, now) && due_ns > now.steady_ns)
        add(journal, CommitWait::caller);  // it is due from now on
    } else if (!try_submit(journal, CommitPriority::paced, now)) {
      wake_at(due_ns + queued_ns_max);
    }
  }
  is_hurried_ = false;
}

void CommitPacer::submit_all() {
  const ClockReading now = clock_.read_all();  // before the submit: the lease starts no later
  log_->submit();
  for (ShardJournal* journal : listed_) {
    if (journal->is_open()) journal->log_ownership().handed_over(now);
    journal->schedule().is_listed = false;
  }
  listed_.clear();
}

// The end of a backlog is committed as promptly as outputs, so that the backlog is seen to be over. It has
// not ended while more work arrives, or a small commit would follow each full one.
void CommitPacer::schedule(ShardJournal& journal, std::int64_t now_ns) {
  CommitSchedule& own = journal.schedule();
  own.is_listed = false;
  if (!journal.has_unsubmitted()) return unschedule(journal);
  const bool goes_on = own.bytes > own.counted_bytes && own.due_ns > now_ns;
  bytes_ += own.bytes - std::exchange(own.counted_bytes, own.bytes);
  const bool is_tail = own.was_full && own.wait == CommitWait::state;
  if (own.was_full && !is_tail) own.wait = std::min(own.wait, CommitWait::outputs);
  std::int64_t due_ns = now_ns;
  if (is_urgent(own)) {
    has_news_ = true;
  } else if (own.submitted_ns) {
    due_ns = paced_due_ns(own, now_ns);
  }
  if (is_tail) due_ns = std::min(due_ns, now_ns + own.intervals.latency_ns);
  if (own.due_ns && *own.due_ns <= due_ns && !(is_tail && goes_on)) return;
  if (own.due_ns) due_.erase({*own.due_ns, journal.log_shard()});
  own.due_ns = due_ns;
  due_.emplace(std::pair(due_ns, journal.log_shard()), &journal);
  wake_at(due_ns);
}

// Emits skip a commit if the next one still reaches the same transaction. That one usually follows a fetch,
// and the result is its deadline in case no more records come.
std::int64_t CommitPacer::paced_due_ns(const CommitSchedule& own, std::int64_t now_ns) const {
  const std::int64_t due_ns = std::max(now_ns, *own.submitted_ns + own.intervals.for_wait_ns(own.wait));
  const std::int64_t last_ns = transaction_ns_ - commit_ns_ - wake_delay_ns;
  if (own.wait != CommitWait::transaction || due_ns + own.intervals.latency_ns > last_ns) return due_ns;
  return std::clamp(*own.submitted_ns + own.intervals.acknowledgement_ns, due_ns, last_ns);
}

void CommitPacer::committed(ShardJournal& journal) {
  if (const auto from_ns = std::exchange(journal.schedule().timed_from_ns, std::nullopt))
    commit_ns_ = std::max(clock_.steady_ns() - *from_ns, commit_ns_ - commit_ns_ / commit_time_decay);
}

bool CommitPacer::try_submit(ShardJournal& journal, CommitPriority priority, const ClockReading& now) {
  if (journal.has_unsubmitted()) {
    if (!shard_commits_->try_submit(journal.log_shard(), priority)) return false;
    journal.log_ownership().handed_over(now);
    CommitSchedule& own = journal.schedule();
    own.submitted_ns = now.steady_ns;
    if (priority == CommitPriority::paced) own.timed_from_ns = own.due_ns;
    own.was_full = is_hurried_ || own.bytes >= shard_bytes_max;
  }
  unschedule(journal);
  return true;
}

void CommitPacer::unschedule(ShardJournal& journal) {
  CommitSchedule& own = journal.schedule();
  if (own.due_ns) due_.erase({*std::exchange(own.due_ns, std::nullopt), journal.log_shard()});
  bytes_ -= std::exchange(own.counted_bytes, 0);
  own.bytes = 0;
  if (!own.is_listed) own.wait = CommitWait::state;
}

void CommitPacer::submit_now(ShardJournal& journal) {
  if (is_pacing()) {
    try_submit(journal, CommitPriority::forced, clock_.read_all());
  } else if (journal.has_unsubmitted()) {
    add(journal, CommitWait::caller);
    submit_all();
  }
}

void CommitPacer::forget(ShardJournal& journal) {
  unschedule(journal);
  std::erase(listed_, &journal);
}

std::int64_t CommitPacer::queued_ns(std::int64_t now_ns) const {
  return due_.empty() ? 0 : std::max<std::int64_t>(0, now_ns - due_.begin()->first.first);
}

}  // namespace shoal::engine
