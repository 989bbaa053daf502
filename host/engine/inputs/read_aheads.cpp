#include "host/engine/inputs/read_aheads.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string_view>

#include "host/base/backoff.hpp"
#include "host/engine/inputs/crash_run.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t read_ahead_records_per_clock_check = 32;
constexpr std::int64_t read_ahead_slice_ns_max = 2'000'000;
constexpr std::size_t read_ahead_backlog_share = 4;  // readers may queue 1/4 as much as the lane's own shards
constexpr std::uint64_t ticks_per_write = 10;        // a busy entity's states replace each other meanwhile
// An owner's deletion can overtake any reader once, so this many failures in a row are not yet a problem.
constexpr std::uint32_t quiet_failures = 2;
constexpr Backoff read_ahead_pauses{1'000, 60'000};

using ReaderState = ReadAheadProgress::State;

bool awaits_store(Shard& shard) {
  return shard.states().ledger().has_store() && !shard.states().is_store_open();
}

}  // namespace

void ReadAheads::start(const journal::LogShard& shard, std::shared_ptr<ReadAheadStatus> status,
                       StoppedReaders earlier) {
  if (ctx_.is_draining()) return status->end();
  SHOAL_ASSERT(ctx_.log != nullptr && ctx_.log->follower() != nullptr);
  const auto [at, is_new] = readers_.try_emplace(shard, Reader{std::move(status), std::move(earlier)});
  SHOAL_ASSERT(is_new);
  begin(shard, at->second);
}

// Does nothing if the reader has to wait.
void ReadAheads::begin(const journal::LogShard& shard, Reader& reader) {
  const LaneType& type = *ctx_.shards.find(shard.type);
  const std::int64_t now_ns = ctx_.steady_ns();
  if (now_ns < reader.start_at_ns || !have_ended(reader.earlier) || type.memory->generations.empty()) return;
  std::unique_ptr<ShardJournal> journal = ctx_.make_journal(type, shard.shard);
  journal->begin_reading_ahead();
  reader.shard = &ctx_.shards.add_reader(shard.type, shard.shard, std::move(journal), now_ns);
  reader.has_epochs = false;
  ctx_.log->follower()->follow(
      type.name->log_name, shard.shard,
      reader.distrusts_store ? journal::ReadFrom{} : reader.shard->states().find_start());
}

void ReadAheads::retire(Reader& reader) {
  if (reader.shard == nullptr) return;
  const journal::LogShard shard = reader.shard->journal()->log_shard();
  ctx_.log->follower()->unfollow(shard);
  if (current_ && current_->shard == shard) current_.reset();
  ctx_.shards.remove_reader(*std::exchange(reader.shard, nullptr));
}

void ReadAheads::stop(const journal::LogShard& shard) {
  auto node = readers_.extract(shard);
  if (!node) return;
  Reader& reader = node.mapped();
  retire(reader);
  reader.status->end();
  if (!reader.in_store) return;
  ctx_.store->close(*reader.in_store);
  closing_stores_.emplace_back(*reader.in_store, std::move(reader.status));
}

void ReadAheads::stop_all() {
  while (!readers_.empty()) stop(journal::LogShard(readers_.begin()->first));
}

// The log continues behind what has been taken from it, so the current result is replayed to its end.
bool ReadAheads::hand_over(const journal::LogShard& shard) {
  const auto at = readers_.find(shard);
  if (at == readers_.end()) return false;
  Shard* reading = at->second.shard;
  bool continues = reading != nullptr && !awaits_store(*reading);
  if (continues && current_ && current_->shard == shard) {
    ctx_.begin_turns(ctx_.steady_ns());
    continues = replay(*reading, INT64_MAX).has_value();
    current_.reset();
  }
  if (!continues || awaits_store(*reading) || reading->journal()->committed() == 0 || !check(at->second)) {
    stop(shard);
    return false;
  }
  ctx_.log->follower()->hand_over(shard);
  at->second.status->end();
  readers_.erase(at);
  return true;
}

void ReadAheads::vacate(TypeNumber type) {
  const LaneType& of = *ctx_.shards.find(type);
  const Generations& generations = of.memory->generations;
  const bool keeps_store =
      of.plan.policy.durability == Durability::state && generations.are_two() && generations.store_alike();
  for (auto& [shard, reader] : readers_) {
    if (shard.type != type) continue;
    retire(reader);
    reader.distrusts_store = reader.distrusts_store || !keeps_store;
    reader.start_at_ns = 0;
    reader.progress = {};
    show(reader);
  }
  ctx_.shards.destroy_removed(type);
}

Shard* ReadAheads::find(const journal::LogShard& shard) const {
  const auto at = readers_.find(shard);
  return at == readers_.end() ? nullptr : at->second.shard;
}

bool ReadAheads::is_backlog_full() const {
  return ctx_.shared_state.are_rows_full || read_ahead_backlog_share * ctx_.shared_state.read_ahead_backlog >
                                                ctx_.options.store_backlog_bytes_max;
}

// Readers get half as much time as the lane's other work has had since their last slice.
bool ReadAheads::run_slice() {
  if (ctx_.is_draining()) {
    stop_all();
    return true;
  }
  bool has_worked = false;
  std::int64_t until_ns = 0;
  do {
    if (!current_) {
      if (is_backlog_full() || ctx_.shared_state.is_store_stuck) break;
      current_ = ctx_.log->follower()->take();
      replayed_bytes_ = 0;
      if (!current_) break;
    }
    if (until_ns == 0) {
      const std::int64_t now_ns = ctx_.steady_ns();
      ctx_.begin_turns(now_ns);
      const std::int64_t share_ns = std::min((now_ns - slice_ended_ns_) / 2, read_ahead_slice_ns_max);
      until_ns = now_ns + std::max(ctx_.options.replay_slice.count(), share_ns);
    }
    if (!advance(readers_.at(current_->shard), until_ns)) break;
    has_worked = true;
    slice_ended_ns_ = ctx_.steady_ns();
  } while (slice_ended_ns_ < until_ns);
  if (has_worked && 2 * read_ahead_backlog_share * ctx_.shared_state.read_ahead_backlog >
                        ctx_.options.store_backlog_bytes_max)
    write_states();
  return has_worked;
}

// Takes the next step with the current result. Returns false if that has to wait for the store.
bool ReadAheads::advance(Reader& reader, std::int64_t until_ns) {
  Shard& shard = *reader.shard;
  if (!current_->problem.empty()) {
    fail(reader, Retry::at_once, "cannot read the shard's log: " + current_->problem);
    return true;
  }
  if (!std::exchange(reader.has_epochs, true) && shard.states().ledger().has_store()) {
    const bool is_emptied = std::exchange(reader.distrusts_store, false);
    reader.in_store =
        shard.states().open_store_ahead(is_emptied ? std::vector<journal::OwnedEpoch>() : current_->epochs);
  }
  Result<void> outcome = success();
  if (replayed_bytes_ < current_->records.size()) {
    if (awaits_store(shard)) return false;
    outcome = replay(shard, until_ns);
    if (outcome && replayed_bytes_ < current_->records.size()) return true;
  }
  if (outcome) outcome = check(reader);
  if (!outcome) {
    fail(reader, Retry::later, outcome.error().message);
    return true;
  }
  if (current_->complete_at_ns) reader.failures = 0;
  // A reader that has failed repeatedly stays blocked until it has caught up.
  if (reader.failures <= quiet_failures && (current_->complete_at_ns || !current_->records.empty()))
    reader.progress = {ReaderState::reading, current_->lag_bytes};
  show(reader, current_->complete_at_ns);
  current_.reset();
  return true;
}

// Replays records of the current result until the time is up, but at least one.
Result<void> ReadAheads::replay(Shard& shard, std::int64_t until_ns) {
  ShardJournal& journal = *shard.journal();
  const modules::EntityType& type = shard.generations().with_newest_state();
  std::string_view rest = std::string_view(current_->records).substr(replayed_bytes_);
  journal::Epoch epoch;
  for (std::size_t taken = 0; !rest.empty(); ++taken) {
    if (taken % read_ahead_records_per_clock_check == 1 && ctx_.steady_ns() >= until_ns) break;
    const std::string_view bytes = *journal::take_record(rest);
    replayed_bytes_ += bytes.size();
    SHOAL_TRY(stored, decoder_.decode(bytes));
    if (std::exchange(epoch, stored->header.epoch) != stored->header.epoch) {
      const auto owned = std::ranges::find(current_->epochs, epoch, &journal::OwnedEpoch::epoch);
      SHOAL_ASSERT(owned != current_->epochs.end());
      shard.states().set_epoch(*owned);
    }
    journal.read_through(*stored, bytes.size());
    SHOAL_TRY(record, journal.joiner().add(*stored));
    if (record == nullptr) continue;
    journal.replayed(*record);
    if (journal.state_version() > type.behaviour.state_version()) {
      return error(ErrorCode::refused,
                   "its log has state version {}, but module {} {} reads only up to version {}: load a newer "
                   "module on this host",
                   journal.state_version(), type.module_id, type.module_version,
                   type.behaviour.state_version());
    }
    if (const auto* crashes = std::get_if<journal::Crashes>(&record->body))
      replay_crashes(ctx_, shard, *crashes);
    shard.recovery().replay(ctx_.turn, *record);
    shard.light_checkpoint().replay(*record, current_->bookmark);
  }
  shard.recovery().unload_reconstructed(ctx_.turn);
  return success();
}

// An entity that a reader skipped would be lost permanently, since the owner deletes the records.
Result<void> ReadAheads::check(Reader& reader) const {
  const std::string problem = reader.shard->recovery().problem();
  if (problem.empty()) return success();
  reader.distrusts_store = true;
  return error(ErrorCode::refused, problem);
}

void ReadAheads::fail(Reader& reader, Retry retry, const std::string& why) {
  const Shard& shard = *reader.shard;
  reader.failures = std::max(reader.failures, retry == Retry::later ? quiet_failures : 0) + 1;
  if (reader.failures > quiet_failures) {
    if (reader.progress.state != ReaderState::blocked)
      spdlog::warn("type {} shard {}: cannot read ahead: {}", shard.type().name, shard.id().value, why);
    reader.progress = {ReaderState::blocked, reader.progress.lag_bytes, 0, why};
    reader.start_at_ns =
        ctx_.steady_ns() + read_ahead_pauses.pause_ms(reader.failures - quiet_failures, 0) * ns_per_ms;
  } else {
    reader.progress.lag_bytes += shard.journal()->checkpoint().log_bytes();  // which is read again
  }
  show(reader);
  retire(reader);
}

void ReadAheads::show(const Reader& reader, std::optional<std::int64_t> complete_at_ns) const {
  ReadAheadProgress progress = reader.progress;
  if (ctx_.shared_state.is_store_stuck) {
    progress.state = ReaderState::blocked;
    progress.problem =
        "the state store cannot be written: free space on the disk of journal.state_store_directory";
  }
  reader.status->show(std::move(progress), complete_at_ns);
}

void ReadAheads::write_states() const {
  for (const auto& [shard, reader] : readers_) {
    if (reader.shard != nullptr) reader.shard->write_states();
  }
}

void ReadAheads::tick() {
  if (readers_.empty()) return;
  const std::uint64_t version = ctx_.options.crashes == nullptr ? 0 : ctx_.options.crashes->version();
  const bool has_new_crashes = std::exchange(crashes_version_, version) != version;
  for (auto& [shard, reader] : readers_) {
    if (reader.shard == nullptr) begin(shard, reader);
    if (reader.shard != nullptr && has_new_crashes) reader.shard->follow_crashes();
    show(reader);
  }
  if (++ticks_ % ticks_per_write == 0 || is_backlog_full()) write_states();
  ctx_.log->follower()->refresh(ctx_.steady_ns());
}

bool ReadAheads::store_closed(const journal::StoreClosed& outcome) {
  return std::erase_if(closing_stores_, [&](const auto& closing) { return closing.first == outcome.of; }) > 0;
}

bool ReadAheads::store_failed(const journal::StoreFailed& outcome) {
  if (find(outcome.of.shard) == nullptr) return false;
  fail(readers_.at(outcome.of.shard), Retry::at_once, "its state store has failed: " + outcome.message);
  return true;
}

}  // namespace shoal::engine
