#pragma once
// LogAppender: the only path by which a shard's records enter the lane's log. It counts their bytes, which
// decide when a checkpoint is due, and tracks the newest state version in them.
//
// Owned by the shard's journal and used only on its lane.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "host/lanes/durable/log_ownership.hpp"
#include "journal/lane_log.hpp"
#include "journal/record_codec.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

class LogAppender {
 public:
  // `log` and `ownership` outlive this.
  LogAppender(journal::LaneLog* log, journal::LogShard shard, LogOwnership& ownership)
      : log_(log), shard_(shard), ownership_(ownership) {}

  journal::LogShard shard() const { return shard_; }
  journal::Sequence next() const { return journal::Sequence{ownership_.next()}; }
  std::size_t record_bytes_max() const { return log_->record_bytes_max(); }
  bool fits(const journal::RecordBody& body) const {
    const std::size_t bytes_max = record_bytes_max();
    return journal::encoded_bytes_max(body) <= bytes_max || journal::encoded_bytes(body) <= bytes_max;
  }

  // Requires: the body fits.
  void append(const journal::RecordBody& body) { new_bytes_ += write(body); }
  // Appends a checkpoint record, which repeats what the log already has. Requires: the body fits.
  void append_repeated(const journal::RecordBody& body) { repeated_bytes_ += write(body); }
  // Records that are replayed during recovery count as new bytes.
  void replayed(std::size_t bytes) { new_bytes_ += bytes; }

  // Called for each record that is replayed or appended.
  void note_state_version(const journal::RecordBody& body) {
    if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
      if (!turn->events.empty()) note_state_version(turn->state_version);
    } else if (const auto* states = std::get_if<journal::States>(&body)) {
      for (const journal::StoredState& state : states->entities) note_state_version(state.version);
    } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) {
      note_state_version(snapshot->state.version);
    }
  }
  // The newest version of the states and events that a new owner would read, or 0 if there are none. It
  // decreases when a checkpoint without newer states is committed.
  std::uint32_t state_version() const {
    const bool is_committed = checkpoint_end_ != 0 && ownership_.committed() >= checkpoint_end_;
    return is_committed ? state_version_ : std::max(state_version_, earlier_state_version_);
  }
  // Called before the first and after the last record of a checkpoint.
  void checkpoint_begins() {
    earlier_state_version_ = state_version();
    state_version_ = 0;
    checkpoint_end_ = 0;
  }
  void checkpoint_ended() { checkpoint_end_ = ownership_.appended(); }
  // Called when the log is lost, together with its uncommitted records.
  void revoke() {
    checkpoint_begins();
    new_bytes_ = 0;
  }

  std::size_t new_bytes() const { return new_bytes_; }
  std::size_t repeated_bytes() const { return repeated_bytes_; }
  void reset_new_bytes() { new_bytes_ = 0; }
  void reset_repeated_bytes() { repeated_bytes_ = 0; }

 private:
  void note_state_version(std::uint32_t version) { state_version_ = std::max(state_version_, version); }
  std::size_t write(const journal::RecordBody& body) {
    const journal::Sequence sequence = log_->append(shard_, body);
    SHOAL_ASSERT(sequence == next());
    ownership_.advance();
    note_state_version(body);
    return journal::encoded_bytes(body);
  }

  journal::LaneLog* log_;
  journal::LogShard shard_;
  LogOwnership& ownership_;
  std::size_t new_bytes_ = 0;
  std::size_t repeated_bytes_ = 0;
  std::uint32_t state_version_ = 0;          // since the last checkpoint began
  std::uint32_t earlier_state_version_ = 0;  // before that
  std::uint64_t checkpoint_end_ = 0;         // its last record; 0: it has not ended
};

}  // namespace shoal::lanes
