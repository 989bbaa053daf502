#pragma once
// Checkpoint decides when a shard writes its whole state to its log again, so that the older log records can
// be deleted. This class has the shard's tables write themselves. The shard appends the snapshots of its
// entities between `begin` and `try_end`. A light checkpoint has only the tables that the state store lacks,
// and may overlap a full one in any way.
//
// An instance is owned by the shard's journal and used only on the shard's lane. checkpoints.md describes the
// rules.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_log/log_ownership.hpp"
#include "host/engine/shard_log/shard_tables.hpp"

namespace shoal::engine {

// By default, a checkpoint is due when a shard's log has grown by this many bytes.
inline constexpr std::size_t checkpoint_bytes_default = 4 * 1024 * 1024;

class Checkpoint {
 public:
  // These objects must outlive the Checkpoint.
  struct Needs {
    LogAppender& log;
    const LogOwnership& ownership;
    ShardTables& tables;
  };

  Checkpoint(const Needs& needs, std::size_t interval_bytes_min)
      : needs_(needs), interval_bytes_min_(interval_bytes_min), interval_bytes_(interval_bytes_min) {}

  void claimed(const journal::Claimed& outcome);
  // Called for each log record or fragment of a recovery, with its encoded size.
  void replayed(const journal::RecordHeader& header, std::size_t bytes);
  // Called when a recovery starts at a light checkpoint, with the `summary` of that time.
  void resume(const journal::LogSummary& summary);
  journal::LogSummary summary() const;
  void recovered();
  // Abandons the checkpoints that are under way.
  void revoke();

  // Whether the log has grown enough since the last checkpoint, counting what earlier owners of the log
  // wrote. The tells that this owner has logged count only a quarter, because replaying them runs no entity.
  bool is_due() const { return needs_.ownership.is_open() && !begin_ && growth_bytes() >= interval_bytes_; }
  // Whether a checkpoint that is due would serve only to shorten the log, and is worth an estimate. An
  // erasure is complete only when the entity's log records are deleted.
  bool may_postpone() const {
    return !is_required_ && !needs_.log.has_erasures() && log_bytes() >= postponed_bytes_min;
  }
  // Postpones the checkpoint until the log has grown by twice its estimated size.
  // Requires: `may_postpone()`.
  void postpone(std::size_t estimated_bytes);
  // Makes a checkpoint due regardless of the log's size. Does nothing while a checkpoint is under way or not
  // yet committed.
  void request();
  // Like `request`, for a shard whose next checkpoint will be much smaller than its last one. Does nothing if
  // there is little to gain.
  void request_smaller() {
    if (last_bytes_ >= interval_bytes_min_) request();
  }
  std::size_t interval_bytes_min() const { return interval_bytes_min_; }
  // The size of the last checkpoint, whether written or postponed, or of the one under way if that is larger.
  std::size_t bytes() const { return std::max(last_bytes_, needs_.log.repeated_bytes()); }

  // Estimates what a new owner has to replay: everything from the start of the last complete checkpoint.
  std::size_t log_bytes() const {
    return earlier_bytes_ + needs_.log.new_bytes() + (is_unfinished() ? needs_.log.repeated_bytes() : 0);
  }
  // Whether rewriting the shard costs too much to do it merely for tidiness.
  bool is_large() const { return log_bytes() / large_shard_intervals >= interval_bytes_min_; }

  void begin();
  bool is_under_way() const { return begin_.has_value(); }
  // How many more bytes the shard's turns have appended since the checkpoint under way began than the
  // checkpoint itself has.
  std::size_t lag_bytes() const {
    return begin_ ? needs_.log.new_bytes() - std::min(needs_.log.new_bytes(), needs_.log.repeated_bytes())
                  : 0;
  }
  // Whether the last checkpoint is committed and no other checkpoint is under way.
  bool is_committed() const { return !begin_ && needs_.ownership.committed() >= last_end_; }
  std::optional<journal::Sequence> first_record() const { return begin_; }
  // Writes the next part of the checkpoint; call it after all entities have been written. Returns false if it
  // must be called again, either because parts of tables remain to be written, or because Kafka has yet to
  // acknowledge records that were emitted before the checkpoint began. Requires: no turn is staged.
  bool try_end();

  // --- Light checkpoints
  // The first record of the latest full checkpoint that was begun or replayed, or 0.
  journal::Sequence last_begin() const { return last_begin_; }
  // How much the log has grown since the last light checkpoint.
  std::size_t bytes_since_light() const { return needs_.log.total_bytes() - light_end_bytes_; }
  // These two functions are like `begin` and `try_end`.
  void begin_light(const journal::LightBegin& record);
  bool try_end_light();

 private:
  static constexpr std::size_t large_shard_intervals = 16;
  static constexpr std::size_t postponed_bytes_min = 1024 * 1024;

  std::size_t growth_bytes() const { return needs_.log.new_bytes() - needs_.log.new_tell_bytes() / 4 * 3; }
  bool is_unfinished() const { return begin_ || is_replaying_; }
  void count_begin(journal::Sequence begin);
  void count_end();
  CheckpointWriter writer(journal::Sequence begin) const;
  CheckpointWriter light_writer() const;

  Needs needs_;
  std::size_t interval_bytes_min_;
  std::size_t interval_bytes_;  // the next checkpoint is due when the log has grown by this much
  std::optional<journal::Sequence> begin_;
  // The size of the last complete checkpoint, and the sequence number of its last log record.
  std::size_t last_bytes_ = 0;
  std::uint64_t last_end_ = 0;
  // The value of `log_bytes()` without the bytes that the LogAppender is still counting: the log's growth
  // since the latest checkpoint began, and that checkpoint itself if it is incomplete.
  std::size_t earlier_bytes_ = 0;
  journal::Sequence last_begin_;
  journal::Sequence light_begin_;
  std::size_t light_end_bytes_ = 0;  // LogAppender::total_bytes after the last light checkpoint
  bool is_replaying_ = false;        // the recovery has passed a checkpoint's start, but not its end
  bool is_required_ = false;         // the next checkpoint must not be postponed
  bool is_resumed_ = false;
  bool has_former_owners_ = false;
};

}  // namespace shoal::engine
