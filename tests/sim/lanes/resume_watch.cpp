#include "tests/sim/lanes/resume_watch.hpp"

#include <fmt/core.h>

#include <variant>

#include "host/engine/shard_tables/row_keys.hpp"
#include "journal/record_header.hpp"

namespace shoal::sim {

namespace {

std::optional<journal::Sequence> first_sequence(std::string_view records) {
  const auto record = journal::take_record(records);
  return record ? std::optional(journal::header_of(*record)->sequence) : std::nullopt;
}

std::string key_in_store(const journal::Reminder& row) {
  return engine::stored_key(engine::RowTable::rows, row.entity, row.name);
}

}  // namespace

void ResumeWatch::claimed(const journal::Claimed& outcome) {
  own_[outcome.shard] = {};
  listener_->claimed(outcome);
}

// The store has validated its mark before a recovery reads. A read-ahead may be behind the mark.
void ResumeWatch::read(LogShard shard, journal::ReadFrom from) {
  Own& own = own_[shard];
  const auto mark = store_.mark(shard).value();
  const bool continues = handed_over_.erase(shard) > 0;
  own.reads.push_back(
      {mark && !continues ? mark->resume.begin : journal::Sequence{}, !std::exchange(own.has_read, true)});
  if (shared_.bug == LaneBug::ignores_resume_point && !continues) from = journal::Sequence{1};
  if (shared_.bug == LaneBug::recovers_cold_from_light && !mark && shared_.light_begins.contains(shard))
    from = shared_.light_begins.at(shard);
  log_->read(shard, std::move(from));
}

void ResumeWatch::read_chunk(const journal::ReadChunk& chunk) {
  std::deque<Read>& reads = own_[chunk.shard].reads;
  const auto first = first_sequence(chunk.bytes);
  if (first && !reads.empty() && !std::exchange(reads.front().has_begun, true)) {
    const Read& read = reads.front();
    StoreCoverage& coverage = shared_.coverage;
    if (*first == read.marked) ++(read.is_recovery ? coverage.resumed_recoveries : coverage.resumed_reloads);
    if (*first < read.marked) {
      shared_.breach(fmt::format("before the mark: a {} reads record {}, although the store covers {}",
                                 read.is_recovery ? "recovery" : "reload", first->value, read.marked.value));
    }
  }
  listener_->read_chunk(chunk);
}

void ResumeWatch::read_end(const journal::ReadEnd& outcome) {
  if (std::deque<Read>& reads = own_[outcome.shard].reads; !reads.empty()) reads.pop_front();
  listener_->read_end(outcome);
}

void ResumeWatch::follow(const std::string& type, ShardId shard, journal::ReadFrom from) {
  followed_[{journal::type_number(type), shard}] = from.sequence;
  log_->follower()->follow(type, shard, std::move(from));
}

void ResumeWatch::hand_over(LogShard shard) {
  handed_over_.insert(shard);
  log_->follower()->hand_over(shard);
}

std::optional<journal::Followed> ResumeWatch::take() {
  std::optional<journal::Followed> followed = log_->follower()->take();
  if (const auto first = followed ? first_sequence(followed->records) : std::nullopt) {
    const auto wanted = followed_.extract(followed->shard);
    if (wanted && wanted.mapped() == *first && first->value > 1) ++shared_.coverage.resumed_standbys;
  }
  return followed;
}

journal::Sequence ResumeWatch::append(LogShard shard, const journal::RecordBody& body) {
  if (const auto* end = std::get_if<journal::LightEnd>(&body)) {
    ++shared_.coverage.light_checkpoints;
    shared_.light_begins[shard] = end->begin;
  }
  return shared_.bug == LaneBug::none ? log_->append(shard, body) : log_->append(shard, spoiled(shard, body));
}

journal::RecordBody ResumeWatch::spoiled(LogShard shard, journal::RecordBody body) {
  if (shared_.bug == LaneBug::deletes_log_at_light) {
    if (std::holds_alternative<journal::LightBegin>(body)) return journal::CheckpointBegin{};
    if (const auto* end = std::get_if<journal::LightEnd>(&body)) return journal::CheckpointEnd{end->begin};
  }
  if (shared_.bug == LaneBug::stores_uncommitted_rows) {
    if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) store_uncommitted(shard, turn->effects);
    if (const auto* states = std::get_if<journal::States>(&body)) store_uncommitted(shard, states->effects);
  }
  auto* part = std::get_if<journal::CheckpointPart>(&body);
  if (shared_.bug != LaneBug::checkpoints_stored_rows || part == nullptr) return body;
  spoiled_rows_.assign(part->reminders.begin(), part->reminders.end());
  for (journal::Reminder& row : spoiled_rows_) {
    const std::string* stored = row.is_row() ? store_.find_row(shard, key_in_store(row)) : nullptr;
    if (stored != nullptr && stored->size() <= row.payload.size()) row.payload = *stored;
  }
  part->reminders = spoiled_rows_;
  return body;
}

// Only rows that the store has are written, so that their owner does not notice.
void ResumeWatch::store_uncommitted(LogShard shard, const journal::Effects& effects) {
  std::vector<journal::RowWrite> rows;
  for (const journal::Reminder& row : effects.reminders) {
    if (row.due_ms == journal::row_put && store_.find_row(shard, key_in_store(row)) != nullptr)
      rows.push_back({key_in_store(row), std::string(row.payload)});
  }
  if (!rows.empty()) (void)store_.write(shard, {.rows = rows}, *store_.mark(shard).value());
}

}  // namespace shoal::sim
