#include "host/engine/entities/durability/light_checkpoint.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace shoal::engine {

namespace {

constexpr std::size_t light_step_bytes = 256 * 1024;
constexpr std::size_t light_block_bytes = 64;  // what a block counts for in a step, besides its state
// A shard is idle if its log has grown by less than that in so many ticks.
constexpr std::size_t idle_log_bytes_max = 4 * 1024;
constexpr std::uint32_t idle_log_ticks = 20;

}  // namespace

// An entity whose state only the log has needs all of the log. During a module replacement, the store must
// not get states in a format that a rollback could not read.
bool LightCheckpoint::is_possible() const {
  const ShardContext& context = needs_.context;
  const Generations& generations = context.generations();
  const bool has_two_formats =
      generations.are_two() && !generations.is_standby() &&
      generations[0].behaviour.state_version() != generations[1].behaviour.state_version();
  return !needs_.unrecovered.needs_whole_log() && !context.flags().is_closing && !has_two_formats;
}

bool LightCheckpoint::is_mostly_stored() const {
  ShardJournal& journal = *needs_.context.journal;
  return journal.tables().has_holes() || needs_.states.ledger().stored_count() > 2 * needs_.entities.size();
}

// It costs about as much as the shard has in memory, so it pays only if most of the shard is in the store.
bool LightCheckpoint::is_due(const Tick& tick) {
  ShardJournal& journal = *needs_.context.journal;
  const Checkpoint& full = journal.checkpoint();
  const std::size_t log_bytes = journal.log().total_bytes();
  const bool tests = tick.number >= tested_tick_ + idle_log_ticks;
  if (tests) tested_tick_ = tick.number;
  const bool is_idle = tests && log_bytes - std::exchange(earlier_log_bytes_, log_bytes) < idle_log_bytes_max;
  const bool is_wanted = tick.shared_log || tick.fixed_interval || is_mostly_stored();
  if (!is_wanted || journal.committed() < full.last_begin().value) return false;
  if (const auto& shared = tick.shared_log) {
    retained_bytes_ = std::min(retained_bytes_, shared->retained_bytes);
    if (shared->retained_bytes - retained_bytes_ >= shared->interval_bytes) return true;
  }
  const std::size_t interval =
      tick.fixed_interval.value_or(2 * std::max<std::uint64_t>(full.interval_bytes_min(), tick.memory_bytes));
  const journal::ResumePoint& last = needs_.states.resume_point();
  if (!last.is_set()) return tick.shared_log || full.log_bytes() >= interval;
  // The end of a full checkpoint deletes the log before its start.
  return last.begin < full.last_begin() || full.bytes_since_light() >= (is_idle ? interval / 8 : interval);
}

void LightCheckpoint::tick(const Tick& tick) {
  ShardJournal& journal = *needs_.context.journal;
  if (is_under_way() || !needs_.states.is_store_open() || needs_.states.awaits_light_checkpoint()) return;
  if (!is_due(tick) || !is_possible()) return;
  retained_bytes_ = tick.shared_log.value_or(SharedLog{}).retained_bytes;
  const std::size_t log_bytes = journal.log().total_bytes();
  begin({.point = journal.begin_light_checkpoint(), .log_bytes = log_bytes});
}

void LightCheckpoint::replay(const journal::Record& record, const std::string& bookmark) {
  const journal::RecordHeader& header = record.header;
  if (!needs_.states.ledger().has_store()) return;
  if (!std::exchange(has_replayed_, true)) has_base_ = header.kind != journal::RecordKind::checkpoint_begin;
  if (header.kind == journal::RecordKind::checkpoint_end) has_base_ = true;
  if (const auto* begin = std::get_if<journal::LightBegin>(&record.body)) {
    const ShardJournal& journal = *needs_.context.journal;
    begun_ = {header.sequence, begin->settings, bookmark, journal.checkpoint().summary()};
  } else if (const auto* end = std::get_if<journal::LightEnd>(&record.body)) {
    if (begun_ && begun_->begin == end->begin && end->begin > needs_.states.resume_point().begin)
      replayed_ = Pass{*begun_, header.sequence};
  }
}

void LightCheckpoint::begin(Pass pass) {
  pass_ = std::move(pass);
  for (RowWriteBack* table : needs_.context.journal->tables().write_backs()) table->begin_flush();
}

bool LightCheckpoint::step() {
  if (!is_under_way()) return false;
  ShardJournal& journal = *needs_.context.journal;
  if (!is_possible() || (journal.has_read_ahead() && !needs_.recovery.problem().empty())) {
    pass_.reset();
    replayed_.reset();
    return false;
  }
  if (!pass_) begin(*std::exchange(replayed_, std::nullopt));
  if (pass_->end.value == 0) {
    if (!journal.is_open()) return false;
    const std::uint64_t last_record = journal.appended();
    if (!journal.try_end_light_checkpoint()) return journal.appended() != last_record;
    pass_->end = journal::Sequence{journal.appended()};
    last_bytes_ = journal.log().total_bytes() - pass_->log_bytes;
  }
  if (!pass_->reloads) return write_entities();
  if (needs_.reloads.finished() < *pass_->reloads ||
      std::ranges::any_of(journal.tables().write_backs(), &RowWriteBack::is_flushing))
    return false;
  needs_.states.light_checkpoint_ended(std::move(pass_->point), pass_->end);
  pass_.reset();
  needs_.states.write();
  return true;
}

// An entity that is activated meanwhile comes from the store, and one that is passivated goes there.
bool LightCheckpoint::write_entities() {
  const StoredStates& stored = needs_.states.ledger();
  // The pass goes as fast as the store takes its states, but at least as fast as the log grows.
  const std::size_t log_bytes = needs_.context.journal->log().total_bytes();
  if (!stored.given_out(pass_->puts) && log_bytes < pass_->log_bytes + light_step_bytes) return false;
  pass_->log_bytes = pass_->block == 0 ? log_bytes : std::min(log_bytes, pass_->log_bytes + light_step_bytes);
  std::size_t bytes = 0;
  for (; bytes < light_step_bytes && pass_->block < needs_.entities.block_count(); ++pass_->block) {
    Entity* entity = needs_.entities.in_block(pass_->block);
    bytes +=
        light_block_bytes +
        (entity == nullptr ? 0 : needs_.snapshots.append_active(*entity, EntitySnapshots::Target::store));
  }
  if (bytes < light_step_bytes) pass_->reloads = needs_.reloads.wanted();
  pass_->puts = stored.puts();
  needs_.states.write();
  return true;
}

void LightCheckpoint::clear() {
  pass_.reset();
  begun_.reset();
  replayed_.reset();
  retained_bytes_ = 0;
  has_replayed_ = has_base_ = false;
}

}  // namespace shoal::engine
