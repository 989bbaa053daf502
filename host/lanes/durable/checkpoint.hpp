#pragma once
// Checkpoint: decides when a shard rewrites its whole state, so that its older log can be deleted, and writes
// everything except the entities. The shard appends their snapshots between `begin` and `try_end`.
//
// Owned by the shard's journal and used only on its lane. checkpoints.md has the rules.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "host/lanes/durable/log_appender.hpp"
#include "host/lanes/durable/log_ownership.hpp"
#include "host/lanes/durable/open_asks.hpp"
#include "host/lanes/durable/pending_emits.hpp"
#include "host/lanes/durable/shard_requests.hpp"
#include "host/lanes/durable/shard_tells.hpp"
#include "host/lanes/ledgers/remembered.hpp"
#include "host/lanes/ledgers/reminders.hpp"
#include "host/lanes/ledgers/source_positions.hpp"

namespace shoal::lanes {

// A checkpoint is due after this many bytes of a shard's log.
inline constexpr std::size_t checkpoint_bytes_default = 4 * 1024 * 1024;

class Checkpoint {
 public:
  // All of these outlive the checkpoint.
  struct Needs {
    LogAppender& log;
    const LogOwnership& ownership;
    SourcePositions& positions;
    const PendingEmits& emits;
    ShardTells& tells;
    const OpenAsks& asks;
    ShardRequests& requests;
    Reminders& reminders;
    Remembered* remembered;  // null unless the type remembers entities
  };

  Checkpoint(const Needs& needs, std::size_t interval_bytes_min)
      : needs_(needs), interval_bytes_min_(interval_bytes_min), interval_bytes_(interval_bytes_min) {}

  void claimed(const journal::Claimed& outcome);
  // Abandons a checkpoint that is under way.
  void revoke();

  // Whether the log has grown enough since the last checkpoint, under this owner or earlier ones.
  bool is_due() const {
    return needs_.ownership.is_open() && !begin_ && needs_.log.new_bytes() >= interval_bytes_;
  }
  // Makes a checkpoint due regardless of the log's size, unless one is in progress or not yet committed.
  void request();
  // The size of the last checkpoint, or of the one under way if that is larger already.
  std::size_t bytes() const { return std::max(last_bytes_, needs_.log.repeated_bytes()); }

  // Estimates what a new owner has to replay: everything from the start of the last complete checkpoint.
  std::size_t log_bytes() const {
    return earlier_bytes_ + needs_.log.new_bytes() + (begin_ ? needs_.log.repeated_bytes() : 0);
  }

  void begin();
  bool is_under_way() const { return begin_.has_value(); }
  // No checkpoint is under way, and the last one is committed.
  bool is_committed() const { return !begin_ && needs_.ownership.committed() >= last_end_; }
  std::optional<journal::Sequence> first_record() const { return begin_; }
  // Takes the next step after all entities have been written. Returns false if more steps are needed: for
  // remembered entities, reminders or requests, or until the emits from before the checkpoint are
  // acknowledged.
  bool try_end();
  // Appends the open asks with their remaining timeouts.
  void append_asks() const;

 private:
  std::size_t step_bytes() const;
  bool append_remembered() const;
  bool append_reminders() const;
  bool append_answers() const;
  void append_positions() const;
  void append_emits() const;

  Needs needs_;
  std::size_t interval_bytes_min_;
  std::size_t interval_bytes_;  // new bytes that make the next checkpoint due
  std::optional<journal::Sequence> begin_;
  // The size and the last record of the last complete checkpoint.
  std::size_t last_bytes_ = 0;
  std::uint64_t last_end_ = 0;
  // the part of `log_bytes` that is neither new nor in the current checkpoint
  std::size_t earlier_bytes_ = 0;
};

}  // namespace shoal::lanes
