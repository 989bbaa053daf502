#include "host/engine/entities/memory/passivation.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

constexpr std::uint32_t swept_at_once = 4096;
constexpr std::uint32_t eviction_tries = 1024;
constexpr std::uint32_t referenced_spared_max = 32;  // for one victim
constexpr std::uint32_t blocks_dropped_at_once = 256;
constexpr std::uint32_t spare_blocks = 1024;  // for the activations of one round
constexpr std::uint64_t unknown_entity_bytes = 64 * 1024;
constexpr std::uint64_t pressure_floor_min = 2;

bool is_busy(const Attachment* attachment) {
  return attachment != nullptr &&
         (attachment->mode != EntityMode::running || attachment->in_pool || !attachment->own.empty() ||
          attachment->has_queued() || !attachment->stash.empty());
}

std::size_t unwritten_bytes_of(const ShardSharedState& lane) {
  return lane.store_backlog + lane.recovered_backlog + lane.read_ahead_backlog;
}

}  // namespace

void Passivation::passivate_idle(Turn& turn, const HasCapacity& has_capacity) {
  IdleSweep* idle = activity_.idle();
  if (idle == nullptr || context_.is_suspended()) return;
  const std::uint32_t now = IdleSweep::tick_of(turn.steady_now_ns());
  idle->sweep(now, swept_at_once, [&](std::uint32_t block) {
    if (has_capacity()) passivate(turn, *entities_.in_block(block));
  });
}

void Passivation::passivate_expired(Turn& turn, const HasCapacity& has_capacity) {
  Rows& rows = context_.journal->rows();
  const TypePolicy& policy = context_.policy;
  const bool must_run = policy.has_workers || policy.remembers() || policy.stop_message;
  for (const std::string& id : rows.take_emptied()) {
    Entity* entity = entities_.find(id, hash_of(id));
    if (must_run || entity == nullptr || !entities_.is_active(*entity) || !may_shed(*entity) ||
        ShardEntities::durable(*entity).revision > 0 || rows.has(id))
      continue;
    if (!has_capacity() || !passivate(turn, *entity)) rows.note_emptied(id);
  }
}

std::uint32_t Passivation::evict(Turn& turn, std::uint32_t& tries, const HasCapacity& has_capacity) {
  activity_.unlisted();
  if (!activity_.active_max()) return 0;
  std::uint32_t gone = 0;
  for (std::uint32_t own = std::min(tries, eviction_tries); own > 0 && !context_.is_suspended();
       --own, --tries) {
    const auto block = activity_.victim();
    if (!block) return gone;
    if (!has_capacity()) break;
    if (passivate(turn, *entities_.in_block(*block))) ++gone;
  }
  activity_.note_over_limit();
  return gone;
}

std::uint32_t Passivation::shed(Turn& turn, std::uint32_t more, const HasCapacity& has_capacity) {
  const std::uint32_t owed = activity_.owed();
  activity_.set_owed(0);
  std::uint32_t steps = 0;
  for (; steps < owed + more && has_excess() && has_capacity(); ++steps) {
    if (!shed_one(turn)) return steps;  // the next activation or command lists the shard again
  }
  if (!has_excess()) return steps;
  activity_.set_owed(owed - std::min(owed, steps));
  activity_.note_over_limit();
  return steps;
}

// Returns false if it could neither evict an entity nor drop a free block.
bool Passivation::shed_one(Turn& turn) {
  if (context_.is_suspended()) return false;
  std::uint32_t dropped = 0;
  while (dropped < blocks_dropped_at_once && is_oversized() && entities_.drop_last_block()) ++dropped;
  if (dropped > 0) entities_.free_empty_chunks();
  Entity* victim = dropped == blocks_dropped_at_once ? nullptr : next_victim();
  if (victim == nullptr) return dropped > 0;
  const std::uint64_t hash = victim->hash();
  const std::size_t before = unwritten_bytes_of(*context_.shared_state);
  if (!passivate(turn, *victim)) return false;
  entities_.shrink_index(hash);
  context_.memory->entity_shed();
  if (const std::size_t after = unwritten_bytes_of(*context_.shared_state); after > before) {
    state_bytes_ = state_bytes_ == 0 ? after - before : (15 * state_bytes_ + after - before) / 16;
    apply_pressure_max();
  }
  return true;
}

Entity* Passivation::next_victim() {
  const std::uint32_t blocks = entities_.block_count();
  if (is_oversized()) {
    Entity* last = entities_.in_block(blocks - 1);
    if (last != nullptr && may_shed(*last)) return last;
  }
  if (activity_.size() <= activity_.pressure_max()) return nullptr;
  std::uint32_t spared = 0;
  for (std::uint32_t left = 2 * std::min(blocks, eviction_tries); left > 0; --left) {
    if (hand_ >= blocks) hand_ = 0;
    Entity* entity = entities_.in_block(hand_++);
    if (entity == nullptr || !may_shed(*entity)) continue;
    if (!entity->take_referenced() || ++spared > referenced_spared_max) return entity;
  }
  return nullptr;
}

bool Passivation::may_shed(const Entity& entity) const {
  const Attachment* attachment = entities_.attachment_of(entity);
  if (attachment == nullptr) return true;
  const bool has_timers = !attachment->timers.empty() || attachment->receive_timeout.count() > 0;
  return !is_busy(attachment) && !(has_timers && context_.policy.keeps_timers);
}

// The last block may hold an entity that is in use. A non-durable one would lose its state.
bool Passivation::is_oversized() const {
  const std::uint64_t limit = activity_.pressure_max();
  return entities_.block_count() > limit + limit / 16 + spare_blocks && context_.journal != nullptr &&
         !context_.flags().is_closing;
}

double Passivation::pressure_max() const {
  return pressure_max_ ? std::max<double>(*pressure_max_, activity_.pressure_max()) : activity_.size();
}

void Passivation::set_pressure_max(std::optional<double> limit, std::uint64_t floor_bytes) {
  pressure_max_ = limit;
  floor_bytes_ = floor_bytes;
  apply_pressure_max();
  if (has_excess()) activity_.note_over_limit();
}

// An object is assumed to take twice as much as its saved state.
void Passivation::apply_pressure_max() {
  const std::uint64_t floor = std::max(
      floor_bytes_ / (state_bytes_ == 0 ? unknown_entity_bytes : 2 * state_bytes_), pressure_floor_min);
  const double limit = std::max(pressure_max_.value_or(UINT32_MAX), static_cast<double>(floor));
  activity_.set_pressure_max(static_cast<std::uint32_t>(std::min<double>(limit, UINT32_MAX)));
}

// Returns whether the entity is passivated.
bool Passivation::passivate(Turn& turn, Entity& entity) {
  // An entity whose log is still being replayed may have a partial state, so it gets no last turn.
  if (!context_.is_open()) {
    life_.unload(turn, entity);
    return true;
  }
  if (is_busy(entities_.attachment_of(entity)) || !context_.may<Work::passivation>()) {
    activity_.touch(turn, entity);
    return false;
  }
  const WatchedTurn watch = context_.watched(entity.id());
  context_.begin(turn, SHOAL_PHASE_STOP, entity);
  life_.leave(turn, entity, SHOAL_STOP_REASON_PASSIVATED);
  return true;
}

}  // namespace shoal::engine
