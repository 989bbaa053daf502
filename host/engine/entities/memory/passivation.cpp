#include "host/engine/entities/memory/passivation.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

constexpr std::uint32_t swept_at_once = 4096;
constexpr std::uint32_t eviction_tries = 1024;

}  // namespace

void Passivation::passivate_idle(Turn& turn) {
  IdleSweep* idle = activity_.idle();
  if (idle == nullptr || context_.is_suspended()) return;
  const std::uint32_t now = IdleSweep::tick_of(turn.steady_now_ns());
  idle->sweep(now, swept_at_once, [&](std::uint32_t block) { passivate(turn, *entities_.in_block(block)); });
}

std::uint32_t Passivation::evict(Turn& turn, std::uint32_t& tries) {
  activity_.unlisted();
  if (!activity_.active_max()) return 0;
  std::uint32_t gone = 0;
  for (std::uint32_t own = std::min(tries, eviction_tries); own > 0 && !context_.is_suspended();
       --own, --tries) {
    const auto block = activity_.victim();
    if (!block) return gone;
    if (passivate(turn, *entities_.in_block(*block))) ++gone;
  }
  activity_.note_over_limit();
  return gone;
}

bool Passivation::shed(Turn& turn, std::uint32_t block) {
  return !context_.is_suspended() && passivate(turn, *entities_.in_block(block));
}

// Returns whether the entity is passivated.
bool Passivation::passivate(Turn& turn, Entity& entity) {
  // An entity whose log is still being replayed may have a partial state, so it gets no last turn.
  if (!context_.is_open()) {
    life_.unload(turn, entity);
    return true;
  }
  const Attachment* attachment = entities_.attachment_of(entity);
  const bool is_busy = attachment != nullptr &&
                       (attachment->mode != EntityMode::running || attachment->in_pool ||
                        !attachment->own.empty() || attachment->has_queued() || !attachment->stash.empty());
  if (is_busy || !context_.may<Work::passivation>()) {
    activity_.touch(turn, entity);
    return false;
  }
  const WatchedTurn watch = context_.watched(entity.id());
  context_.begin(turn, SHOAL_PHASE_STOP, entity);
  life_.leave(turn, entity, SHOAL_STOP_REASON_PASSIVATED);
  return true;
}

}  // namespace shoal::engine
