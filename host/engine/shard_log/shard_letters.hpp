#pragma once
// ShardLetters numbers a shard's dead letters, deduplicates their replays, and supplies both for the shard's
// log. letters.md describes the protocol.
//
// An instance is owned by the shard's ShardRequests and used only on the shard's lane.

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "host/engine/shard_tables/checkpoint_writer.hpp"
#include "host/engine/shard_tables/letter_ledger.hpp"
#include "host/engine/turns/replayed_letter.hpp"
#include "host/engine/turns/turn.hpp"
#include "journal/lane_log.hpp"

namespace shoal::engine {

class ShardLetters {
 public:
  LetterLedger& ledger() { return ledger_; }
  bool is_settled(const LetterId& id) const { return ledger_.has(journal::LetterEvent::settled, id); }
  // Whether the turn replays a letter, and settles that letter if it succeeds.
  bool is_settled_by(const Turn& turn) const {
    return turn.letter() != nullptr && !turn.stashes() && !is_settled(turn.letter()->letter.id);
  }
  // Returns `id` for a new letter of a shard without a log, or a substitute if that id is settled already.
  LetterId unsettled(LetterId id) const;

  // --- For a shard with a log
  // Begins a series of ids that no other owner of any log has used.
  void claimed(const journal::Claimed& outcome);
  // The id of the shard's next dead letter, until it is reserved or issued.
  const LetterId& next_id() const { return next_id_; }
  void reserve(const LetterId& id) { next_id_.number += id.at_issuer() == next_id_ ? 1U : 0U; }
  // Logs that a letter exists. That log record must mark its input as processed.
  void issue(const LetterId& id);
  // Issues the letter in the log record of the current turn, or in `issue_after_failure` if there is none.
  void issue_with_turn(const LetterId& id);
  void issue_after_failure();
  // Applies the mark, and adds it to the next log record.
  void log(const journal::LetterMark& mark);
  bool has_marks() const { return !unlogged_.empty() || !staged_.empty(); }

  // Stages the turn's marks, if any. They take effect when the turn is accepted.
  void stage(const Turn& turn);
  void accept(const Turn& turn);
  void drop_staged() { staged_.clear(); }
  // Returns the marks for the next log record. The caller must call `drop_staged` next.
  std::span<const journal::LetterMark> collect();
  void appended() { unlogged_.clear(); }

  // --- See LoggedTable
  void begin_checkpoint(const CheckpointWriter&) { ledger_.begin_walk(); }
  bool write_checkpoint(const CheckpointWriter& writer);
  void clear();

 private:
  LetterLedger ledger_;
  LetterId next_id_{1, 0};
  std::optional<LetterId> of_turn_;            // see `issue_with_turn`
  std::vector<journal::LetterMark> unlogged_;  // unlike `staged_`, these outlast a discarded log record
  std::vector<journal::LetterMark> staged_;
};

}  // namespace shoal::engine
