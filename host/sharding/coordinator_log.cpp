#include "host/sharding/coordinator_log.hpp"

#include <fmt/core.h>
#include <string_view>
#include <utility>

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
    expected_ = command.expected;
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
  // Of several hosts that claim with the same number, only the first succeeds.
  std::optional<journal::Decision> number;
  if (expected_) number = journal::Decision{0, expected_->claim + 1};
  log_->claim({coordinator_type, ShardId{0}, number, 0});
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

Result<sharding::LogContents> CoordinatorLog::contents_of(const Result<journal::ObservedLog>& observed) {
  if (!observed) return observed.error();
  const journal::ObservedLog& log = observed.value();
  RecordAssembler assembler;
  SHOAL_TRYV(assembler.add(log.records));
  return sharding::LogContents{
      {log.decision.number, log.next.value}, cluster::Uid{log.owner.value}, assembler.finish()};
}

std::optional<CoordinatorLog::Answer> CoordinatorLog::poll() {
  while (log_->poll(*this)) advance();
  return std::exchange(answer_, std::nullopt);
}

void CoordinatorLog::claimed(const journal::Claimed& outcome) {
  if (expected_ && outcome.next.value != expected_->sequence)
    lose("its owner has renewed its claim meanwhile");
  state_ = is_wanted() ? State::reading : State::owned;
  if (!is_wanted()) return;
  epoch_ = outcome.epoch.value;
  assembler_.finish();
  log_->read(outcome.shard, journal::Sequence{1});
}

void CoordinatorLog::read_chunk(const journal::ReadChunk& chunk) {
  if (const Result<void> added = assembler_.add(chunk.bytes); !added)
    lose(fmt::format("it cannot be read: {}", added.error().message));
  log_->give_back(chunk);
}

void CoordinatorLog::read_end(const journal::ReadEnd&) {
  state_ = State::owned;
  if (is_wanted()) answer_ = Answer{Answer::Kind::claimed, epoch_, assembler_.finish()};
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
