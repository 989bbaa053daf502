#include "host/engine/shard_log/shard_letters.hpp"

#include <fmt/core.h>

#include <utility>

#include "journal/hex.hpp"

namespace shoal::engine {
namespace {

void append_mark(std::vector<journal::LetterMark>& marks, const journal::LetterMark& mark) {
  if (marks.empty() || marks.back().event != mark.event || marks.back().series != mark.series ||
      mark.first == 0 || marks.back().last != mark.first - 1)
    return marks.push_back(mark);
  marks.back().last = mark.last;
}

}  // namespace

LetterId ShardLetters::unsettled(LetterId id) const {
  while (is_settled(id)) id = derive_letter_id(text_of(id) + "/again");
  return id;
}

// The owner is random, so a journal that is restored from a backup does not repeat a series.
void ShardLetters::claimed(const journal::Claimed& outcome) {
  const std::uint64_t owner = outcome.epochs.empty() ? 0 : outcome.epochs.back().owner.value;
  next_id_ = derive_letter_id(fmt::format("{}/{}/{}/{}/{}/{}", journal::hex(outcome.journal),
                                          outcome.shard.type.value, outcome.shard.shard.value,
                                          outcome.epoch.value, outcome.next.value, owner));
  next_id_ = {next_id_.series | 1U, 0};
}

void ShardLetters::issue(const LetterId& id) {
  log(letter_mark(journal::LetterEvent::issued, id.at_issuer()));
  reserve(id);
}

void ShardLetters::issue_with_turn(const LetterId& id) {
  reserve(id);
  of_turn_ = id.at_issuer();
}

void ShardLetters::issue_after_failure() {
  if (const auto id = std::exchange(of_turn_, std::nullopt)) issue(*id);
}

void ShardLetters::log(const journal::LetterMark& mark) {
  ledger_.apply(mark);
  append_mark(unlogged_, mark);
}

void ShardLetters::stage(const Turn& turn) {
  // If a failed turn is run again, its earlier letter is never issued.
  if (!turn.has_sent_dead_letter() || turn.emits() > 0) of_turn_.reset();
  if (of_turn_) append_mark(staged_, letter_mark(journal::LetterEvent::issued, *of_turn_));
  if (is_settled_by(turn))
    append_mark(staged_, letter_mark(journal::LetterEvent::settled, turn.letter()->letter.id));
}

void ShardLetters::accept(const Turn& turn) {
  if (const auto id = std::exchange(of_turn_, std::nullopt))
    ledger_.apply(letter_mark(journal::LetterEvent::issued, *id));
  if (is_settled_by(turn))
    ledger_.apply(letter_mark(journal::LetterEvent::settled, turn.letter()->letter.id));
}

std::span<const journal::LetterMark> ShardLetters::collect() {
  staged_.insert(staged_.end(), unlogged_.begin(), unlogged_.end());
  return staged_;
}

bool ShardLetters::write_checkpoint(const CheckpointWriter& writer) {
  const std::vector<journal::LetterMark> marks = ledger_.walk(1 + writer.step_bytes / letter_mark_bytes);
  journal::CheckpointPart part;
  part.letters = marks;
  if (!marks.empty()) writer.append(part);
  return !ledger_.is_walking();
}

void ShardLetters::clear() {
  ledger_.clear();
  of_turn_.reset();
  unlogged_.clear();
  staged_.clear();
}

}  // namespace shoal::engine
