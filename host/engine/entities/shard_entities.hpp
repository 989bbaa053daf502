#pragma once
// ShardEntities is a shard's EntityTable, extended with the data that the host keeps outside the entities'
// objects: each entity's optional Attachment, and the DurableState of durable entities.
//
// An instance is owned by the shard and used only on the shard's lane. It only manages memory, and never
// calls an entity's code.

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "host/base/chunked_array.hpp"
#include "host/engine/entities/attachment.hpp"
#include "host/engine/entities/entity_table.hpp"
#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

class ShardEntities : private EntityTable {
 public:
  explicit ShardEntities(const ShardContext& context);

  using EntityTable::begin_move;
  using EntityTable::block_count;
  using EntityTable::bytes;
  using EntityTable::cancel_move;
  using EntityTable::drop_last_block;
  using EntityTable::drop_some;
  using EntityTable::find;
  using EntityTable::for_each;
  using EntityTable::for_each_id;
  using EntityTable::free_bytes;
  using EntityTable::free_empty_chunks;
  using EntityTable::in_block;
  using EntityTable::move;
  using EntityTable::move_empty;
  using EntityTable::prefetch;
  using EntityTable::prefetch_cell;
  using EntityTable::prefetch_entity;
  using EntityTable::remove_side;
  using EntityTable::renew;
  using EntityTable::shrink_index;
  using EntityTable::size;
  using EntityTable::slot;

  // Adds a side (a separate memory area) to the table, for the module version that was just added to
  // `generations`.
  void add_side(const Generations& generations);

  // Returns the entity, or null if the entity has ended or been recreated since `ref` was made.
  Entity* at(const EntityRef& ref) const { return EntityTable::at(ref.block, ref.incarnation); }
  // Returns all entities, for a caller that changes the table while it visits them.
  std::vector<Entity*> all() const;

  // Inserts an entity whose object has not been constructed yet. Requires: `id` is not in the table.
  Entity& insert(std::string_view id, std::uint64_t hash) {
    Entity& entity = EntityTable::insert(id, hash);
    if (is_durable_) durable(entity) = {};
    return entity;
  }
  // Requires: the entity has no object and no attachment.
  void erase(Entity& entity) {
    if (is_durable_) uncounted_ -= durable(entity).is_uncounted;
    EntityTable::erase(entity);
  }
  // Counts a durable entity that was erased while it was in the table. `free_erased` shrinks the table once
  // there have been enough of them to pay for that, and then returns true.
  void count_erasure() { ++erasures_; }
  bool free_erased();

  // Returns the entity's attachment, and creates it if necessary.
  Attachment& attach(Entity& entity);
  // Requires: the entity has an attachment, whose timers are cancelled.
  void detach(Entity& entity);
  bool has_attachments() const { return free_attachments_.size() < attachments_.size(); }
  Attachment* attachment_of(const Entity& entity) const {
    return entity.attachment == Entity::no_attachment ? nullptr : attachments_[entity.attachment].get();
  }
  // Whether the entity has a constructed object.
  bool is_made(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment == nullptr || has_object(attachment->mode);
  }
  // Whether the entity has an object that holds its complete state.
  bool is_active(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return is_made(entity) && (attachment == nullptr || attachment->mode != EntityMode::rebuilding);
  }
  // Whether the entity's state is being read from the log.
  bool is_reloading(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment != nullptr &&
           (attachment->mode == EntityMode::reloading || attachment->mode == EntityMode::rebuilding);
  }
  bool is_stopping(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment != nullptr && attachment->mode == EntityMode::stopping;
  }
  // Whether the entity's first queued turn waits for another attempt (see TurnRetries).
  bool is_retrying(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment != nullptr && attachment->retries > 0;
  }

  // Requires: the type is durable.
  static DurableState& durable(Entity& entity) { return *reinterpret_cast<DurableState*>(&entity + 1); }
  static const DurableState& durable(const Entity& entity) {
    return *reinterpret_cast<const DurableState*>(&entity + 1);
  }
  // These two are the only ways to change DurableState::is_uncounted. They return the former value.
  bool set_uncounted(Entity& entity, bool is_uncounted) {
    const bool was_uncounted = std::exchange(durable(entity).is_uncounted, is_uncounted);
    uncounted_ = uncounted_ + is_uncounted - was_uncounted;
    return was_uncounted;
  }
  DurableState set_durable(Entity& entity, const DurableState& state) {
    uncounted_ = uncounted_ + state.is_uncounted - durable(entity).is_uncounted;
    return std::exchange(durable(entity), state);
  }
  // The number of entities that have the flag.
  std::uint64_t uncounted() const { return uncounted_; }

 private:
  bool is_durable_;
  // The attachments, indexed by Entity::attachment. Null entries are free.
  ChunkedArray<std::unique_ptr<Attachment>> attachments_;
  ChunkedArray<std::uint32_t> free_attachments_;
  std::uint64_t uncounted_ = 0;
  std::uint64_t erasures_ = 0;  // since the table last shrank
};

}  // namespace shoal::engine
