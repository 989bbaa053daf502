#include "host/engine/shard_log/checkpoint.hpp"

#include <utility>

namespace shoal::engine {

namespace {

constexpr std::size_t checkpoint_part_bytes = 256 * 1024;  // of one table, in one step
constexpr std::size_t short_log_intervals = 2;             // a log below so many is cheap to tidy

}  // namespace

void Checkpoint::claimed(const journal::Claimed& outcome) {
  last_end_ = 0;
  has_former_owners_ = outcome.epochs.size() > 1;
}

void Checkpoint::replayed(const journal::RecordHeader& header, std::size_t bytes) {
  using enum journal::RecordKind;
  const journal::RecordKind kind = header.kind;
  if (kind == checkpoint_begin) {
    count_begin(header.sequence);
    is_replaying_ = true;
  }
  const bool is_repeated = kind == snapshot || kind == checkpoint_begin || kind == checkpoint_part ||
                           kind == checkpoint_end || kind == change_times || kind == entity_started;
  is_replaying_&& is_repeated ? needs_.log.replayed_repeated(bytes) : needs_.log.replayed(bytes);
  if (kind == checkpoint_end && std::exchange(is_replaying_, false)) count_end();
  if (kind == light_end) light_end_bytes_ = needs_.log.total_bytes();
}

void Checkpoint::resume(const journal::LogSummary& summary) {
  needs_.log.load(summary);
  last_bytes_ = summary.checkpoint_bytes;
  earlier_bytes_ = summary.earlier_bytes;
  is_replaying_ = summary.is_checkpointing;
  is_resumed_ = true;
}

journal::LogSummary Checkpoint::summary() const {
  journal::LogSummary summary{
      .checkpoint_bytes = last_bytes_, .earlier_bytes = earlier_bytes_, .is_checkpointing = is_unfinished()};
  needs_.log.save(summary);
  return summary;
}

// Claims of former owners retain their files even if nothing was written. A checkpoint releases both.
void Checkpoint::recovered() {
  const bool is_wanted = is_replaying_ || (has_former_owners_ && !is_resumed_ && !is_large());
  is_required_ = is_replaying_ || (is_wanted && log_bytes() / short_log_intervals < interval_bytes_min_);
  interval_bytes_ = is_wanted ? 0 : std::max(interval_bytes_min_, 2 * last_bytes_);
  if (std::exchange(is_replaying_, false)) earlier_bytes_ += needs_.log.repeated_bytes();
}

void Checkpoint::revoke() {
  begin_.reset();
  earlier_bytes_ = 0;
  last_begin_ = {};
  is_replaying_ = is_resumed_ = false;
  needs_.log.revoke();
}

void Checkpoint::request() {
  if (!is_committed()) return;
  interval_bytes_ = 0;
  is_required_ = true;
}

// The log has the whole state, which bounds the harm of an estimate that is too high.
void Checkpoint::postpone(std::size_t estimated_bytes) {
  estimated_bytes = std::min(estimated_bytes, log_bytes());
  if (2 * estimated_bytes <= growth_bytes()) return;
  last_bytes_ = estimated_bytes;
  interval_bytes_ = std::max(interval_bytes_min_, 2 * last_bytes_);
}

void Checkpoint::count_begin(journal::Sequence begin) {
  last_begin_ = begin;
  earlier_bytes_ += needs_.log.new_bytes();
  needs_.log.reset_new_bytes();
  needs_.log.reset_repeated_bytes();
  needs_.log.checkpoint_begins();
}

void Checkpoint::count_end() {
  needs_.log.checkpoint_ended();
  earlier_bytes_ = last_bytes_ = needs_.log.repeated_bytes();
}

void Checkpoint::begin() {
  begin_ = needs_.log.next();
  is_required_ = false;
  count_begin(*begin_);
  needs_.log.append_repeated(journal::CheckpointBegin{});
  needs_.tables.begin_checkpoint(writer(*begin_));
}

bool Checkpoint::try_end() {
  if (!needs_.tables.write_checkpoint(writer(*begin_))) return false;
  needs_.log.append_repeated(journal::CheckpointEnd{*begin_});
  begin_.reset();
  last_end_ = needs_.ownership.appended();
  count_end();
  // Large checkpoints are less frequent, so that they are at most a third of all writes.
  interval_bytes_ = std::max(interval_bytes_min_, 2 * last_bytes_);
  return true;
}

// Overlapping checkpoints share the tables' walks. The later start restarts them, so both get all items.
void Checkpoint::begin_light(const journal::LightBegin& record) {
  const std::size_t repeated = needs_.log.repeated_bytes();
  light_begin_ = needs_.log.next();
  needs_.log.append_repeated(record);
  needs_.tables.begin_checkpoint(light_writer());
  needs_.log.count_as_new(needs_.log.repeated_bytes() - repeated);
}

bool Checkpoint::try_end_light() {
  const std::size_t repeated = needs_.log.repeated_bytes();
  const bool is_complete = needs_.tables.write_checkpoint(light_writer());
  if (is_complete) needs_.log.append_repeated(journal::LightEnd{light_begin_});
  if (is_complete) light_end_bytes_ = needs_.log.total_bytes();
  needs_.log.count_as_new(needs_.log.repeated_bytes() - repeated);
  return is_complete;
}

CheckpointWriter Checkpoint::writer(journal::Sequence begin) const {
  return {.append = [&log = needs_.log](const journal::RecordBody& body) { log.append_repeated(body); },
          .first_record = begin,
          .step_bytes = std::min(checkpoint_part_bytes, needs_.log.record_bytes_max() / 2)};
}

CheckpointWriter Checkpoint::light_writer() const {
  CheckpointWriter light = writer(light_begin_);
  light.is_light = true;
  return light;
}

}  // namespace shoal::engine
