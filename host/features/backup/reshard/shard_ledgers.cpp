#include "host/features/backup/reshard/shard_ledgers.hpp"

#include <variant>

namespace shoal::backup {
namespace {

// `Items` is journal::Effects or journal::CheckpointPart.
template <class Items>
void replay_items(ShardLedgers& ledgers, const Items& items) {
  for (const auto& source : items.sources) ledgers.positions.add_logged(source);
  for (const journal::TellBlock& block : items.tells) ledgers.tells.replay(block);
  for (const journal::LetterMark& mark : items.letters) {
    ledgers.letters.apply(mark);
    if (mark.event == journal::LetterEvent::settled) ledgers.emits.drop_letters(mark);
  }
  ledgers.asks.replay(items.asks);
}

}  // namespace

void ShardLedgers::replay(const journal::Record& record) {
  if (const journal::Effects* effects = effects_of(record.body)) {
    std::uint32_t index = 0;
    for (const journal::Emit& emit : effects->emits) emits.replay({record.header.sequence, index++}, emit);
    replay_items(*this, *effects);
    emits.replay_done(effects->emits_done);
  } else if (const auto* part = std::get_if<journal::CheckpointPart>(&record.body)) {
    for (const journal::PendingEmit& pending : part->emits) emits.replay(pending.id, pending.emit);
    replay_items(*this, *part);
  } else if (const auto* renew = std::get_if<journal::Renew>(&record.body)) {
    emits.replay_done(renew->emits_done);
  } else if (const auto* producer = std::get_if<journal::Producer>(&record.body)) {
    is_transactional = !producer->transactional_id.empty();
  } else if (const auto* logged = std::get_if<journal::Crashes>(&record.body)) {
    crashes.merge_encoded(logged->crashes);
  } else if (const auto* newest = std::get_if<journal::Watermarks>(&record.body)) {
    watermarks = *newest;
  } else if (const auto* annotation = std::get_if<journal::Annotation>(&record.body)) {
    if (annotation->kind == journal::AnnotationKind::resets &&
        annotation->value != annotations.value(annotation->kind))
      last_reset = record.header.sequence;
    annotations.replay(*annotation);
  }
}

void ShardLedgers::recovered() {
  tells.recovered();
  emits.recovered();
}

}  // namespace shoal::backup
