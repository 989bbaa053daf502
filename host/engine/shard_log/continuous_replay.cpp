#include "host/engine/shard_log/continuous_replay.hpp"

#include <variant>

namespace shoal::engine {

namespace {

// An answer takes more log than this, so superseded answers are dropped faster than new ones arrive.
constexpr std::size_t log_bytes_per_checked_answer = 8;

}  // namespace

void ContinuousReplay::replay(const journal::Record& record, std::size_t bytes) {
  last_ = record.header;
  needs_.answers.drop_superseded(bytes / log_bytes_per_checked_answer);
  if (last_.kind == journal::RecordKind::checkpoint_begin || last_.kind == journal::RecordKind::light_begin) {
    checkpoint_ = Begun{last_.sequence, needs_.answers.begin_generation()};
    needs_.emits.replay_checkpoint_begin(last_.sequence);
  }
  if (!checkpoint_) return;
  if (const auto* part = std::get_if<journal::CheckpointPart>(&record.body)) {
    for (const journal::SourceProgress& progress : part->sources)
      checkpoint_->positions.emplace(progress.last.source, Partition{progress.last.partition});
  } else if (const auto* end = std::get_if<journal::CheckpointEnd>(&record.body)) {
    if (end->begin == checkpoint_->sequence) end_checkpoint();
  } else if (const auto* light_end = std::get_if<journal::LightEnd>(&record.body)) {
    if (light_end->begin == checkpoint_->sequence) end_checkpoint();
  }
}

void ContinuousReplay::end_checkpoint() {
  needs_.emits.replay_checkpoint_end();
  needs_.tells.drop_acknowledged_replayed();
  needs_.positions.erase_if([this](const SourcePositions::Position& position) {
    return !checkpoint_->positions.contains({position.source, position.partition});
  });
  needs_.answers.supersede_before(checkpoint_->answer_generation);
  checkpoint_.reset();
}

}  // namespace shoal::engine
