#include "host/engine/shard_log/checkpoint.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t checkpoint_part_bytes = 256 * 1024;  // of one table, in one step

}  // namespace

void Checkpoint::claimed(const journal::Claimed& outcome) {
  last_end_ = 0;
  // Claims of former owners retain their files even if nothing was written. A checkpoint releases both.
  interval_bytes_ = outcome.epochs.size() > 1 ? 0 : interval_bytes_min_;
}

void Checkpoint::revoke() {
  begin_.reset();
  earlier_bytes_ = 0;
  needs_.log.revoke();
}

void Checkpoint::request() {
  if (is_committed()) interval_bytes_ = 0;
}

void Checkpoint::begin() {
  earlier_bytes_ += needs_.log.new_bytes();
  needs_.log.reset_new_bytes();
  needs_.log.reset_repeated_bytes();
  needs_.log.checkpoint_begins();
  begin_ = needs_.log.next();
  needs_.log.append_repeated(journal::CheckpointBegin{});
  needs_.tables.begin_checkpoint(writer());
}

bool Checkpoint::try_end() {
  if (!needs_.tables.write_checkpoint(writer())) return false;
  needs_.log.append_repeated(journal::CheckpointEnd{*begin_});
  begin_.reset();
  last_end_ = needs_.ownership.appended();
  needs_.log.checkpoint_ended();
  last_bytes_ = needs_.log.repeated_bytes();
  earlier_bytes_ = last_bytes_;
  // Large checkpoints are less frequent, so that they are at most a third of all writes.
  interval_bytes_ = std::max(interval_bytes_min_, 2 * last_bytes_);
  return true;
}

CheckpointWriter Checkpoint::writer() const {
  return {.append = [&log = needs_.log](const journal::RecordBody& body) { log.append_repeated(body); },
          .first_record = *begin_,
          .step_bytes = std::min(checkpoint_part_bytes, needs_.log.record_bytes_max() / 2)};
}

}  // namespace shoal::engine
