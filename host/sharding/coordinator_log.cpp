#include "host/sharding/coordinator_log.hpp"

#include <fmt/core.h>
#include <string_view>
#include <utility>
#include <variant>

#include "shoal/base/assert.hpp"

namespace shoal::host_sharding {

namespace {

// A large coordinator record is split into pieces, one per journal record. This is the overhead of each
// piece.
constexpr std::size_t piece_overhead_bytes = 128;

journal::LogShard coordinator_shard() { return {journal::type_number(coordinator_type), ShardId{0}}; }

}  // namespace

void CoordinatorLog::carry_out(const sharding::LogCommand& command) {
  using Kind = sharding::LogCommand::Kind;
  if (command.kind == Kind::claim) {
    wanted_ = command.attempt;
    answer_.reset();
  } else if (wanted_ != command.attempt) {
    return;
  } else if (command.kind == Kind::release) {
    wanted_.reset();
    answer_.reset();
  } else {
    write(command);
  }
  advance();
}

// Closes the log if its attempt was released, and claims the log for the latest attempt.
void CoordinatorLog::advance() {
  if (state_ == State::owned && !is_wanted()) {
    state_ = State::closing;
    log_->close(coordinator_shard());
  }
  if (state_ != State::idle || !wanted_) return;
  state_ = State::claiming;
  served_ = *wanted_;
  awaited_.reset();
  log_->claim({coordinator_type, ShardId{0}, std::nullopt, 0});
}

// A piece's `revision` is its 1-based index, and its `version` is the index of the last piece.
void CoordinatorLog::write(const sharding::LogCommand& command) {
  SHOAL_ASSERT(state_ == State::owned && is_wanted() && !awaited_ && !command.records.empty());
  const journal::LogShard shard = coordinator_shard();
  const bool is_checkpoint = command.kind == sharding::LogCommand::Kind::checkpoint;
  const journal::Sequence begin =
      is_checkpoint ? log_->append(shard, journal::CheckpointBegin{}) : journal::Sequence{};
  const std::size_t capacity = log_->record_bytes_max() - piece_overhead_bytes;
  for (const std::string_view record : command.records) {
    const auto last = static_cast<std::uint32_t>(record.size() / capacity + 1);
    for (std::uint32_t index = 0; index < last; ++index) {
      const journal::StoredState piece{"homes", index + 1, last, record.substr(index * capacity, capacity)};
      awaited_ = is_checkpoint ? log_->append(shard, journal::Snapshot{piece, {}})
                               : log_->append(shard, journal::States{{&piece, 1}, {}});
    }
  }
  if (is_checkpoint) awaited_ = log_->append(shard, journal::CheckpointEnd{begin});
  log_->submit();
}

bool CoordinatorLog::poll(sharding::Sharding& sharding) {
  const sharding::Attempt attempt = wanted_.value_or(sharding::Attempt{});
  std::optional<Answer> answer = poll();
  if (!answer) return false;
  switch (answer->kind) {
    case Answer::Kind::claimed:
      sharding.log_claimed(attempt, answer->epoch, answer->records);
      break;
    case Answer::Kind::committed:
      sharding.log_committed(attempt);
      break;
    case Answer::Kind::lost:
      sharding.log_lost(attempt, std::move(answer->why));
      break;
  }
  return true;
}

std::optional<CoordinatorLog::Answer> CoordinatorLog::poll() {
  while (log_->poll(*this)) advance();
  return std::exchange(answer_, std::nullopt);
}

void CoordinatorLog::claimed(const journal::Claimed& outcome) {
  state_ = is_wanted() ? State::reading : State::owned;
  if (!is_wanted()) return;
  read_ = {.kind = Answer::Kind::claimed, .epoch = outcome.epoch.value};
  log_->read(outcome.shard, journal::Sequence{1});
}

void CoordinatorLog::read_chunk(const journal::ReadChunk& chunk) {
  std::string_view rest = chunk.bytes;
  while (const std::optional<std::string_view> bytes = journal::take_record(rest)) {
    const Result<const journal::Record*> record = decoder_.decode(*bytes);
    if (record) {
      take(record.value()->body);
    } else {
      lose(fmt::format("it cannot be read: {}", record.error().message));
    }
  }
  log_->give_back(chunk);
}

// A crash may leave a checkpoint or a multi-piece record incomplete. Incomplete data was never committed, and
// is skipped.
void CoordinatorLog::take(const journal::RecordBody& body) {
  if (const auto* states = std::get_if<journal::States>(&body)) {
    for (const journal::StoredState& piece : states->entities) take_piece(piece, read_.records);
  }
  if (std::holds_alternative<journal::CheckpointBegin>(body)) checkpoint_.clear();
  if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) take_piece(snapshot->state, checkpoint_);
  if (std::holds_alternative<journal::CheckpointEnd>(body)) read_.records = std::exchange(checkpoint_, {});
}

void CoordinatorLog::take_piece(const journal::StoredState& piece, std::vector<std::string>& records) {
  if (piece.revision == 1) pieces_.clear();
  pieces_ += piece.bytes;
  if (piece.revision == piece.version) records.push_back(std::exchange(pieces_, {}));
}

void CoordinatorLog::read_end(const journal::ReadEnd&) {
  state_ = State::owned;
  Answer read = std::exchange(read_, {});
  if (is_wanted()) answer_ = std::move(read);
}

void CoordinatorLog::committed(const journal::Committed& outcome) {
  if (!awaited_ || outcome.through < *awaited_) return;
  awaited_.reset();
  if (is_wanted()) answer_ = Answer{.kind = Answer::Kind::committed};
}

void CoordinatorLog::claim_refused(const journal::ClaimRefused& outcome) {
  state_ = State::idle;
  lose(outcome.message);
}

void CoordinatorLog::failed(const journal::Failed& outcome) {
  state_ = State::idle;
  lose(outcome.message);
}

void CoordinatorLog::shard_closed(journal::LogShard) { state_ = State::idle; }

void CoordinatorLog::lose(const std::string& why) {
  if (!is_wanted()) return;
  wanted_.reset();
  answer_ = Answer{.kind = Answer::Kind::lost, .why = why};
}

}  // namespace shoal::host_sharding
