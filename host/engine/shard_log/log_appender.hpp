#pragma once
// LogAppender appends a shard's log records to the log of the shard's lane; no other code does. It counts the
// appended bytes, which decide when a checkpoint (a full copy of the shard's state) is due. It also tracks
// the newest format version of the states and events in the log, and shows each new log record to the shard's
// LastChanges and ChangedIds.
//
// An instance is owned by the shard's journal and used only on that lane.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <variant>

#include "host/engine/shard_log/changed_ids.hpp"
#include "host/engine/shard_log/commit_schedule.hpp"
#include "host/engine/shard_log/log_ownership.hpp"
#include "host/engine/shard_tables/last_changes.hpp"
#include "journal/fragments.hpp"
#include "journal/lane_log.hpp"
#include "journal/store_mark.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

struct TurnLimit {
  static constexpr std::size_t highest_bytes_max = 32 * 1024 * 1024;
  // Completes the sentence "... exceeds", and names the remedy.
  static constexpr std::string_view description = "journal.turn_size_max: raise that key";

  std::size_t bytes_max = 16 * 1024 * 1024;  // journal.turn_size_max
};

class LogAppender {
 public:
  // The arguments must outlive this object. `last_changes` is null unless the type's entities expire.
  LogAppender(journal::LaneLog* log, journal::LogShard shard, LogOwnership& ownership,
              LastChanges* last_changes = nullptr, const TurnLimit& limit = {})
      : log_(log), shard_(shard), ownership_(ownership), last_changes_(last_changes), limit_(limit) {}

  // `changed` may be null, and must outlive this object.
  void report_to(ChangedIds* changed) { changed_ids_ = changed; }

  journal::LogShard shard() const { return shard_; }
  CommitSchedule& schedule() { return schedule_; }
  journal::Sequence next() const { return journal::Sequence{ownership_.next()}; }
  // The size up to which log records are filled.
  std::size_t record_bytes_max() const { return log_->record_bytes_max(); }
  // The limit for a turn, for an entity's state, and for the rows that a turn changes. A log record that is
  // well above `record_bytes_max` is written in fragments.
  std::size_t turn_bytes_max() const { return limit_.bytes_max; }
  // The limit for the successor of a stored state. One that was stored under a higher limit keeps the
  // highest.
  std::size_t state_bytes_max(std::size_t stored_bytes) const {
    return stored_bytes > limit_.bytes_max ? TurnLimit::highest_bytes_max : limit_.bytes_max;
  }
  // A state may have grown by events, or under a higher limit.
  std::size_t snapshot_bytes_max() const { return journal::joined_record_bytes_max - record_bytes_max(); }
  bool fits(const journal::RecordBody& body) const {
    const std::size_t bytes_max = turn_bytes_max();
    return journal::encoded_bytes_max(body) <= bytes_max || journal::encoded_bytes(body) <= bytes_max;
  }
  static bool can_append(const journal::RecordBody& body) {
    return journal::encoded_bytes(body) <= journal::joined_record_bytes_max;
  }

  // Requires: `can_append(body)`.
  void append(const journal::RecordBody& body) {
    new_bytes_ += write(body);
    for (const journal::TellBlock& block : journal::tells_sent_by(body))
      new_tell_bytes_ += block.tells.size();
    if (!journal::erased_by(body).empty()) note_erasure(journal::time_ms_of(body));
    if (last_changes_ != nullptr) last_changes_->apply(body);
    if (changed_ids_ != nullptr) changed_ids_->apply(body);
  }
  // Called for each erasure that is replayed or appended.
  void note_erasure(std::int64_t unix_ms) {
    if (erased_ms_ == 0) erased_ms_ = std::max<std::int64_t>(unix_ms, 1);
  }
  // Whether an entity may have been erased since the latest checkpoint began.
  bool has_erasures() const { return erased_ms_ > 0; }
  // The Unix time of the first erasure whose entity's records a new owner would still read, or 0 for none.
  std::int64_t erased_ms() const {
    return earlier_erased_ms_ == 0 || is_checkpoint_committed() ? erased_ms_ : earlier_erased_ms_;
  }
  // Appends a log record of a checkpoint, which repeats data that the log already has. Requires:
  // `can_append(body)`.
  void append_repeated(const journal::RecordBody& body) { repeated_bytes_ += write(body); }
  // These two functions count replayed log records like appended ones.
  void replayed(std::size_t bytes) {
    new_bytes_ += bytes;
    total_bytes_ += bytes;
  }
  void replayed_repeated(std::size_t bytes) {
    repeated_bytes_ += bytes;
    total_bytes_ += bytes;
  }
  // Counts that much of `repeated_bytes` as new, because it belongs to no full checkpoint.
  void count_as_new(std::size_t bytes) {
    repeated_bytes_ -= bytes;
    new_bytes_ += bytes;
  }
  // Copy this object's part of the summary.
  void save(journal::LogSummary& to) const {
    to.new_bytes = new_bytes_;
    to.repeated_bytes = repeated_bytes_;
    to.state_version = state_version_;
    to.earlier_state_version = checkpoint_end_ == 0 ? earlier_state_version_ : 0;
    to.erased_ms = erased_ms_;
    to.earlier_erased_ms = checkpoint_end_ == 0 ? earlier_erased_ms_ : 0;
  }
  void load(const journal::LogSummary& from) {
    new_bytes_ = from.new_bytes;
    repeated_bytes_ = from.repeated_bytes;
    state_version_ = from.state_version;
    earlier_state_version_ = from.earlier_state_version;
    erased_ms_ = from.erased_ms;
    earlier_erased_ms_ = from.earlier_erased_ms;
  }

  // Called for each log record that is replayed or appended.
  void note_state_version(const journal::RecordBody& body) {
    if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
      if (!turn->events.empty()) note_state_version(turn->state_version);
    } else if (const auto* states = std::get_if<journal::States>(&body)) {
      for (const journal::StoredState& state : states->entities) note_state_version(state.version);
    } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) {
      note_state_version(snapshot->state.version);
    }
  }
  // The newest format version among the states and events that a new owner of the log would read, or 0 if
  // there are none. The result decreases when a checkpoint that contains only older versions is committed.
  std::uint32_t state_version() const {
    return is_checkpoint_committed() ? state_version_ : std::max(state_version_, earlier_state_version_);
  }
  // Called before the first and after the last log record of a checkpoint, respectively.
  void checkpoint_begins() {
    earlier_state_version_ = state_version();
    state_version_ = 0;
    earlier_erased_ms_ = erased_ms();
    erased_ms_ = 0;
    checkpoint_end_ = 0;
  }
  void checkpoint_ended() { checkpoint_end_ = ownership_.appended(); }
  // Called when the shard loses ownership of its log, and with it the uncommitted log records.
  void revoke() {
    checkpoint_begins();
    earlier_erased_ms_ = 0;
    reset_new_bytes();
  }

  std::size_t new_bytes() const { return new_bytes_; }
  // The part of `new_bytes` that is taken by appended tells.
  std::size_t new_tell_bytes() const { return new_tell_bytes_; }
  std::size_t repeated_bytes() const { return repeated_bytes_; }
  // All that has been replayed and appended.
  std::size_t total_bytes() const { return total_bytes_; }
  void reset_new_bytes() { new_bytes_ = new_tell_bytes_ = 0; }
  void reset_repeated_bytes() { repeated_bytes_ = 0; }

 private:
  bool is_checkpoint_committed() const {
    return checkpoint_end_ != 0 && ownership_.committed() >= checkpoint_end_;
  }
  void note_state_version(std::uint32_t version) { state_version_ = std::max(state_version_, version); }
  std::size_t write(const journal::RecordBody& body) {
    const std::size_t bytes = journal::encoded_bytes(body);
    if (bytes <= journal::with_headroom(record_bytes_max())) [[likely]] {
      store(body);
    } else {
      store_fragments(body);
    }
    note_state_version(body);
    schedule_.bytes += bytes;
    total_bytes_ += bytes;
    return bytes;
  }
  void store(const journal::RecordBody& body) {
    const journal::Sequence sequence = log_->append(shard_, body);
    SHOAL_ASSERT(sequence == next());
    ownership_.advance();
  }
  [[gnu::noinline]] void store_fragments(const journal::RecordBody& body) {
    const journal::Sequence first = next();
    journal::for_each_fragment({shard_, {}, first, journal::kind_of(body)}, body, record_bytes_max(),
                               [this](const journal::Fragment& fragment) { store(fragment); });
    ownership_.join_since(first);
  }

  journal::LaneLog* log_;
  journal::LogShard shard_;
  LogOwnership& ownership_;
  LastChanges* last_changes_;
  ChangedIds* changed_ids_ = nullptr;
  TurnLimit limit_;
  CommitSchedule schedule_;
  std::size_t new_bytes_ = 0;
  std::size_t new_tell_bytes_ = 0;
  std::size_t repeated_bytes_ = 0;
  std::size_t total_bytes_ = 0;
  std::uint32_t state_version_ = 0;          // the newest version since the last checkpoint began
  std::uint32_t earlier_state_version_ = 0;  // the newest version before that checkpoint
  // The sequence number of that checkpoint's last log record; 0 until it ends.
  std::uint64_t checkpoint_end_ = 0;
  std::int64_t erased_ms_ = 0;          // the first erasure since the last checkpoint began
  std::int64_t earlier_erased_ms_ = 0;  // the first one before that checkpoint
};

}  // namespace shoal::engine
