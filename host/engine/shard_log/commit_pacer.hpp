#pragma once
// CommitPacer decides when the durable shards of one lane submit their log records. A shard commits when
// somebody is waiting, and only as soon as they need it; see pacing.md.
//
// A log that commits all its shards together is not paced.
//
// The object has at most one entry for each shard. [lane]

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/shard_log/commit_schedule.hpp"
#include "journal/lane_log.hpp"

namespace shoal::engine {

class ShardJournal;

class CommitPacer {
 public:
  // A shard with this much work commits at once, and so do all shards if the lane has `lane_bytes_max`.
  static constexpr std::size_t shard_bytes_max = 512 * 1024;
  static constexpr std::size_t lane_bytes_max = 4 * 1024 * 1024;
  // A paced commit becomes urgent when it has waited this long for the log.
  static constexpr std::int64_t queued_ns_max = 1'000'000'000;

  // `clock` must outlive this object.
  explicit CommitPacer(const LaneClock& clock) : clock_(clock) {}

  // The other functions require that the log has been set.
  void use_log(journal::LaneLog& log) {
    log_ = &log;
    shard_commits_ = log.shard_commits();
  }
  bool is_pacing() const { return shard_commits_ != nullptr; }

  // Notes that something waits for the log records that the shard has appended by the next `submit_due`.
  void add(ShardJournal& journal, CommitWait wait);
  // Makes all pending commits urgent, until they are submitted.
  void hurry() { is_hurried_ = has_news_ = !due_.empty() || !listed_.empty(); }
  // Called when the log has delivered results, and so may accept what it has refused.
  void log_progressed() { has_news_ = true; }
  // Called when a commit of the shard has succeeded.
  void committed(ShardJournal& journal);
  // See TransactionPort::next_transaction_ns.
  void expect_transaction(std::int64_t at_ns) { transaction_ns_ = at_ns; }
  void submit_due() {
    if (!listed_.empty() || !due_.empty()) run();
  }
  // Submits the shard's log records, whatever is in flight.
  void submit_now(ShardJournal& journal);
  // Must be called before the journal is destroyed, unless the lane has ended.
  void forget(ShardJournal& journal);

  // When `submit_due` has to be called next, on the steady clock.
  std::optional<std::int64_t> next_due_ns() const { return due_.empty() ? std::nullopt : wake_ns_; }
  // For how long the oldest commit that is due has been refused by the log.
  std::int64_t queued_ns(std::int64_t now_ns) const;

 private:
  void run();
  void submit_all();
  void schedule(ShardJournal& journal, std::int64_t now_ns);
  std::int64_t paced_due_ns(const CommitSchedule& own, std::int64_t now_ns) const;
  bool try_submit(ShardJournal& journal, journal::CommitPriority priority, const ClockReading& now);
  void unschedule(ShardJournal& journal);
  void wake_at(std::int64_t at_ns) { wake_ns_ = std::min(wake_ns_.value_or(at_ns), at_ns); }

  const LaneClock& clock_;
  journal::LaneLog* log_ = nullptr;
  journal::ShardCommits* shard_commits_ = nullptr;
  std::vector<ShardJournal*> listed_;
  std::map<std::pair<std::int64_t, journal::LogShard>, ShardJournal*> due_;  // by CommitSchedule::due_ns
  std::optional<std::int64_t> wake_ns_;  // when the next entry of `due_` becomes due
  std::int64_t transaction_ns_ = 0;
  std::int64_t commit_ns_ = 0;  // a decaying maximum of the time that paced commits take once they are due
  std::size_t bytes_ = 0;
  bool is_hurried_ = false;
  bool has_news_ = false;
};

}  // namespace shoal::engine
