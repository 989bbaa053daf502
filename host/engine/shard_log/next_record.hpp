#pragma once
// NextRecord assembles a shard's next log record. It stages (collects) the effects of turns, where a turn is
// the handling of one message, and estimates the log record's size. The effects are the positions (partitions
// and offsets) of consumed Kafka records, emitted Kafka records, tells, asks, answers, rows, reminders
// and erasures. A Recorder adds the events or states.
//
// An instance is owned by the shard's journal and used only on the shard's lane. Emitted records are not
// copied. They stay in the open batch of HeldOutputs, so the log record has to be appended before that batch
// is sealed.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/shard_log/held_outputs.hpp"
#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_log/open_asks.hpp"
#include "host/engine/shard_log/pending_emits.hpp"
#include "host/engine/shard_log/positions.hpp"
#include "host/engine/shard_log/shard_requests.hpp"
#include "host/engine/shard_log/shard_tells.hpp"
#include "host/engine/shard_log/staged_rows.hpp"
#include "host/engine/shard_tables/reminders.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

// An upper bound on the overhead of one turn's effects in a log record.
inline constexpr std::size_t effects_bytes_beside = 96;

// Whether the turn has refused its Kafka record, but the dead letter has not been emitted yet. The record's
// position must not be logged before the dead letter.
inline bool lacks_dead_letter(const Turn& turn) {
  if (!turn.dead_lettered() || turn.has_sent_dead_letter()) return false;
  const DurableTurn& recorded = *turn.durable();
  return recorded.record() != nullptr && output_of_letter(*recorded.source().plan, *recorded.record());
}

class NextRecord {
 public:
  // These objects must outlive the NextRecord.
  struct Needs {
    LogAppender& log;
    Positions& positions;
    PendingEmits& emits;
    ShardTells& tells;
    OpenAsks& asks;
    ShardRequests& requests;
    Reminders& reminders;
    HeldOutputs* held;
    const SinkNames* outputs;
    const std::string& module_version;
  };

  explicit NextRecord(const Needs& needs) : needs_(needs) {}

  // Whether something is staged that has to be appended before the current batch of turns ends.
  bool has_content() const {
    return state_bytes_ > 0 || !emits_.empty() || !rows_.empty() || !erased_.empty() ||
           needs_.tells.staged_bytes() > 0 || needs_.asks.has_staged() || needs_.requests.has_staged() ||
           needs_.positions.needs_record(bytes_max());
  }
  std::size_t bytes() const {
    return state_bytes_ + effect_bytes_ + needs_.positions.staged_bytes() + needs_.tells.staged_bytes();
  }
  const LogAppender& log() const { return needs_.log; }
  std::size_t bytes_max() const { return needs_.log.record_bytes_max(); }
  void add_state_bytes(std::size_t more) { state_bytes_ += more; }
  void add_effect_bytes(std::size_t more) { effect_bytes_ += more; }

  journal::Sequence sequence() const { return needs_.log.next(); }
  std::uint32_t emit_count() const { return emit_count_; }
  ShardLetters& letters() const { return needs_.requests.letters(); }

  // Numbers the turn's emits within this log record. Returns the tag that will identify these emits in
  // Kafka's delivery reports.
  std::uint64_t number_emits(DurableTurn& recorded) const {
    recorded.number_emits(needs_.emits.log_name(), needs_.log.next().value, emit_count_);
    return needs_.emits.next_tag();
  }

  // Whether the turn needs a log record even if the entity's state has not changed.
  bool is_needed_by(const Turn& turn) const {
    return turn.emits() + turn.durable()->tells() > 0 || turn.durable()->changes_rows_or_reminders() ||
           turn.durable()->needs_record() || turn.erases() || needs_.tells.is_finished_by(turn);
  }
  // Called for a turn that has nothing to log. The position of its Kafka record is kept for a later log
  // record.
  void skip_turn(const Turn& turn) const;
  // Stages all effects of a turn of the entity `id`.
  void add_turn(Turn& turn, std::string_view id) {
    const DurableTurn& recorded = *turn.durable();
    add_emits(turn);
    if (recorded.changes_rows_or_reminders()) add_rows_and_reminders(recorded, id);
    if (turn.erases()) add_erasure(id);
    if (needs_.tells.is_finished_by(turn)) add_tell(turn.message()->tell_mark());
    if (recorded.record() != nullptr && !turn.stashes())
      needs_.positions.stage(recorded.source(), *recorded.record());
    if (recorded.tells() > 0) needs_.tells.collect(turn);
    if (recorded.message_bytes() > 0) add_requests(turn);
  }
  // Sets the Unix time of a log record that has no turn.
  void set_time(std::int64_t now_ns) { now_ns_ = now_ns; }
  // Stages only the turn's time and emits.
  void add_emits(const Turn& turn) {
    now_ns_ = turn.abi()->now_ns;
    if (const std::uint32_t count = turn.emits(); count > 0) {
      emits_.push_back({turn.sending_from().records, count});
      emit_count_ += count;
    }
  }
  // Stages the erasure of an entity, and drops the entity's staged rows and reminders.
  void add_erasure(std::string_view id);
  // Stages the fact that a received reliable (retransmitted) tell has been handled.
  void add_tell(const TellMark& tell) const;
  // Called once the turn that was given to `add_turn` is sure to be appended. The turn's changes to
  // reminders, and the deduplication of its tell or request, take effect immediately, so that the same input
  // does not run again while the log record waits for its commit.
  void accept_turn(const Turn& turn, std::string_view id) const {
    const DurableTurn& recorded = *turn.durable();
    for (std::size_t i = 0; i < recorded.reminders(); ++i) needs_.reminders.apply(id, recorded.reminder(i));
    if (needs_.tells.is_finished_by(turn)) needs_.tells.hold(turn.message()->tell_mark());
    // A turn that erases its entity still stores its own reply.
    if (turn.erases()) needs_.requests.erase_replies(id);
    if (recorded.message_bytes() == 0) return;
    needs_.requests.accept();
    letters().accept(turn);
    if (recorded.ended_ask() != 0) needs_.asks.accept_end(recorded.ended_ask());
  }

  // Returns the staged effects, for the body of the log record. The result points into internal buffers, and
  // is valid until `append` or `discard`. The caller must call one of these two next.
  journal::Effects effects();
  bool fits(const journal::RecordBody& body) const { return needs_.log.fits(body); }
  // Appends `body`, which must contain the result of `effects()`, and begins a new log record.
  void append(const journal::RecordBody& body);
  // Discards everything that is staged.
  void discard();

 private:
  struct StagedEmits {
    Outbox::Mark from;
    std::size_t count;
  };

  void add_rows_and_reminders(const DurableTurn& recorded, std::string_view id);
  void add_requests(Turn& turn);
  std::size_t notes_max() const;
  void view_emits();
  void view_emit(OutboxRecord record);
  void clear();

  Needs needs_;
  std::size_t state_bytes_ = 0;
  std::size_t effect_bytes_ = 0;
  std::int64_t now_ns_ = 0;  // the time of the last staged turn
  std::uint32_t emit_count_ = 0;
  std::vector<StagedEmits> emits_;
  StagedRows rows_;
  std::vector<std::string> erased_;
  // These buffers hold the result of `effects()`, and are reused for each log record.
  std::vector<journal::Emit> emit_views_;
  std::vector<journal::Header> header_views_;
  std::vector<std::string_view> erased_views_;
};

}  // namespace shoal::engine
