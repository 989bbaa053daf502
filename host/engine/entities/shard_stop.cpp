#include "host/engine/entities/shard_stop.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace shoal::engine {

namespace {

// The entity's last turn waits for a thread.
bool stops_already(const Attachment& attachment) {
  return std::any_of(attachment.own.begin(), attachment.own.end(),
                     [](const OwnTurn& own) { return std::holds_alternative<LastTurn>(own); });
}

}  // namespace

bool ShardStop::send_stop_messages(Turn& turn, const std::function<bool()>& may_go_on) {
  if (!context_.policy.stop_message || !context_.may<Work::stop_message>()) return true;
  for (; next_untold_block_ < entities_.block_count(); ++next_untold_block_) {
    if (!may_go_on()) return false;
    Entity* entity = entities_.in_block(next_untold_block_);
    if (entity == nullptr) continue;
    if (const Attachment* attachment = entities_.attachment_of(*entity)) {
      if (attachment->retries > 0) continue;  // the stop message must not overtake its retried turn
      // Its current work runs first.
      if (attachment->mode == EntityMode::replaying || attachment->in_pool || !attachment->own.empty())
        return false;
      if (attachment->mode != EntityMode::running) continue;
      if (!attachment->waiting.empty()) return false;
    }
    const WatchedTurn watch = context_.watched(entity->id());
    context_.begin(turn, SHOAL_PHASE_STOP, *entity);
    life_.leave(turn, *entity, SHOAL_STOP_REASON_PASSIVATED);
  }
  for (; next_block_ < entities_.block_count(); ++next_block_) {
    const Entity* entity = entities_.in_block(next_block_);
    const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (!may_go_on() || (attachment != nullptr && attachment->mode == EntityMode::stopping)) return false;
  }
  return true;
}

void ShardStop::begin(shoal_stop_reason reason, DropWaiting drop) {
  context_.flags().is_closing = true;
  reason_ = reason;
  drop_ = std::move(drop);
  next_block_ = 0;
}

bool ShardStop::stop_some(Turn& turn, const std::function<bool()>& may_go_on) {
  for (; next_block_ < entities_.block_count(); ++next_block_) {
    if (!may_go_on()) return false;
    Entity* entity = entities_.in_block(next_block_);
    if (entity == nullptr) continue;
    if (!context_.is_open()) {
      discard(*entity, drop_);
    } else if (context_.blocks()) {
      stop_on_thread(*entity);
    } else {
      stop(turn, *entity);
    }
  }
  return entities_.size() == 0;
}

void ShardStop::stop(Turn& turn, Entity& entity) {
  if (!entities_.is_active(entity) || context_.is_suspended()) return discard(entity, drop_);
  if (Attachment* attachment = entities_.attachment_of(entity)) waiting_.drop(*attachment, drop_);
  const WatchedTurn watch = context_.watched(entity.id());
  context_.begin(turn, SHOAL_PHASE_STOP, entity);
  life_.last_turn(turn, entity, reason_);
  life_.erase(entity);
}

bool ShardStop::stop_on_thread(Entity& entity) {
  Attachment& attachment = *entities_.attachment_of(entity);
  // A suspended entity may have been taken off the ready queue, and may have other turns before its last one.
  if (attachment.in_pool || (stops_already(attachment) && !context_.is_suspended())) return false;
  waiting_.drop(attachment, drop_);
  life_.cancel_own_turns(attachment);
  if (has_object(attachment.mode)) {
    attachment.stop_message_due = false;
    life_.queue_last_turn(entity, reason_);
  } else {
    life_.erase(entity);
  }
  return true;
}

void ShardStop::end_stand_in() {
  const std::string_view id = context_.worker()->stand_in_id();
  context_.memory->unpark(id);
  Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr || context_.flags().is_closing) return;
  const WatchedState watch = context_.watched_state(id);
  if (!context_.blocks()) return discard(*entity, drop_);
  stop_on_thread(*entity);
}

bool ShardStop::discard_attached(const std::function<bool()>& may_go_on) {
  constexpr std::uint32_t blocks_per_check = 64;
  for (; entities_.has_attachments(); ++next_attached_block_) {
    if (next_attached_block_ % blocks_per_check == 0 && !may_go_on()) return false;
    if (next_attached_block_ >= entities_.block_count()) next_attached_block_ = 0;
    Entity* entity = entities_.in_block(next_attached_block_);
    if (entity != nullptr && entities_.attachment_of(*entity) != nullptr) discard(*entity, drop_);
  }
  return true;
}

void ShardStop::discard_all(const DropWaiting& drop) {
  for (Entity* entity : entities_.all()) discard(*entity, drop);
}

void ShardStop::discard(Entity& entity, const DropWaiting& drop) {
  if (Attachment* attachment = entities_.attachment_of(entity)) waiting_.drop(*attachment, drop);
  if (entities_.is_made(entity)) life_.destroy_object(entity);
  life_.erase(entity);
}

}  // namespace shoal::engine
