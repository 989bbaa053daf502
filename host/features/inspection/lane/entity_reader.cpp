#include "host/features/inspection/lane/entity_reader.hpp"

#include <utility>

#include "host/api/json_text.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t entity_wait_ns = 10'000 * ns_per_ms;

EntityReader::Line line_of(const EntityReader::Position& at, Result<std::string> description,
                           std::uint32_t state_version) {
  using Kind = EntityReader::Line::Kind;
  if (!description) return {at, Kind::failed, description.error().message};
  return {at, Kind::described, std::move(description).value(), state_version};
}

}  // namespace

ScanStep EntityReader::visit(Shard& shard, const Turn& turn, const Position& at,
                             const std::optional<journal::ReadState>& stored, std::optional<Line>& line) {
  const ScanStep step = find(shard, turn, at, stored, line);
  if (step == ScanStep::ended) cancel();
  return step;
}

ScanStep EntityReader::read(Shard& shard, const Turn& turn, const Position& at, std::optional<Line>& line) {
  const std::uint64_t hash = hash_of(at.id);
  const auto stored = shard.is_inactive(at.id) ? shard.states().read_now(at.id, hash) : std::nullopt;
  if (!stored) return visit(shard, turn, at, stored, line);
  cancel();
  const Generations& generations = shard.generations();
  line = line_of(at, shard.describe(turn, *stored),
                 generations[generations.side_of(hash)].behaviour.state_version());
  return ScanStep::ended;
}

ScanStep EntityReader::find(Shard& shard, const Turn& turn, const Position& at,
                            const std::optional<journal::ReadState>& stored, std::optional<Line>& line) {
  const std::uint64_t hash = hash_of(at.id);
  const Entity* entity = shard.entities().find(at.id, hash);
  const bool is_active = entity != nullptr && shard.entities().is_active(*entity);
  const Side side = is_active ? entity->side() : shard.generations().side_of(hash);
  const auto list = [&](const auto& describe) {
    const std::uint32_t version = shard.generations()[side].behaviour.state_version();
    line = wants_ == Wants::ids ? Line{at} : line_of(at, describe(), version);
    return ScanStep::ended;
  };
  if (is_active) {
    if (wants_ == Wants::stored_states && shard.is_durable() && ShardEntities::durable(*entity).revision == 0)
      return ScanStep::ended;
    if (!shard.blocks() || wants_ == Wants::ids) return list([&] { return shard.describe(at.id); });
    if (from_pool_ == nullptr) {
      from_pool_ = std::make_shared<std::optional<Result<std::string>>>();
      shard.describe(at.id, [slot = from_pool_](Result<std::string> found) { *slot = std::move(found); });
    }
    if (!*from_pool_)
      return wait(turn, {at, Line::Kind::failed, "the entity or its thread pool is busy with a long turn"},
                  line);
    Result<std::string>& found = **from_pool_;
    if (!found && found.error().code == ErrorCode::not_found) return ScanStep::ended;
    return list([&] { return std::move(found); });
  }
  if (!shard.is_durable()) return ScanStep::ended;
  if (const FailureBudget::Parked* unreadable = shard.unrecovered().find(at.id))
    return list([&] { return error(ErrorCode::failed, unreadable->reason); });
  if (entity != nullptr && shard.entities().is_reloading(*entity)) {
    if (wants_ == Wants::ids) return list([] { return std::string(); });
    const char* why = "the entity has failed, and its state is still being read from the log";
    return wait(turn, {at, Line::Kind::failed, why}, line);
  }
  const StoredStates& states = shard.states().ledger();
  if (const auto state = states.peek(at.id, hash); state && state->revision > 0)
    return list([&] { return shard.describe(turn, journal::copy_of(*state)); });
  if (states.is_in_store(at.id, hash))
    return stored ? list([&] { return shard.describe(turn, *stored); }) : ScanStep::ended;
  if (wants_ == Wants::stored_states) return ScanStep::ended;
  if (shard.journal()->rows().has(at.id) || shard.journal()->reminders().has(at.id)) line = Line{at};
  return ScanStep::ended;
}

// One stuck entity must not hide all that follow it. The first call counts as work, because the lane must run
// another round to submit a request to the pool.
ScanStep EntityReader::wait(const Turn& turn, Line failure, std::optional<Line>& line) {
  if (!waits_since_ns_) {
    waits_since_ns_ = turn.steady_now_ns();
    return ScanStep::worked;
  }
  if (turn.steady_now_ns() - *waits_since_ns_ < entity_wait_ns) return ScanStep::waits;
  line = std::move(failure);
  return ScanStep::ended;
}

bool check_description(EntityReader::Line& line) {
  using Kind = EntityReader::Line::Kind;
  if (line.kind != Kind::described) return false;
  if (line.text.empty()) return true;
  const Result<void> checked = management::check_json(line.text, SIZE_MAX);
  if (checked) return true;
  line.kind = Kind::failed;
  line.text = "the module's description cannot be read: " + checked.error().message;
  return false;
}

}  // namespace shoal::engine
