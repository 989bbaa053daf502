#pragma once
// ShardEntities: a shard's entity table, with the data outside the slots: attachments, and the revisions of
// durable entities.
//
// Owned by the shard and used only on its lane. It only manages memory, and calls no behaviour.

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "host/lanes/entities/attachment.hpp"
#include "host/lanes/entities/entity_table.hpp"
#include "host/lanes/entities/shard_context.hpp"

namespace shoal::lanes {

class ShardEntities : private EntityTable {
 public:
  explicit ShardEntities(const ShardContext& context);

  using EntityTable::begin_move;
  using EntityTable::block_count;
  using EntityTable::bytes;
  using EntityTable::cancel_move;
  using EntityTable::drop_some;
  using EntityTable::find;
  using EntityTable::for_each;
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
  using EntityTable::size;
  using EntityTable::slot;

  // Adds a side for the generation that was just added.
  void add_side(const Generations& generations);

  // Returns the entity, or null if that incarnation has ended.
  Entity* at(const EntityRef& ref) const { return EntityTable::at(ref.block, ref.incarnation); }
  // All entities, for a caller that changes the table while it visits them.
  std::vector<Entity*> all() const;

  // Inserts an entity whose slot is raw memory. Requires: `id` is not in the table.
  Entity& insert(std::string_view id, std::uint64_t hash) {
    Entity& entity = EntityTable::insert(id, hash);
    if (is_durable_) durable(entity) = {};
    return entity;
  }
  // Requires: the entity has no object and no attachment.
  using EntityTable::erase;

  // A closing shard creates no more entities. Its components check this before they create one.
  void begin_closing() { is_closing_ = true; }
  bool is_closing() const { return is_closing_; }

  // Returns the entity's attachment, and creates it if necessary.
  Attachment& attach(Entity& entity);
  // Requires: the entity has an attachment, whose timers are cancelled.
  void detach(Entity& entity);
  Attachment* attachment_of(const Entity& entity) const {
    return entity.attachment == Entity::no_attachment ? nullptr : attachments_[entity.attachment].get();
  }
  // Whether the entity has an object in its slot.
  bool is_made(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment == nullptr || has_object(attachment->mode);
  }
  // Whether it has an object with its complete state.
  bool is_active(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return is_made(entity) && (attachment == nullptr || attachment->mode != EntityMode::rebuilding);
  }

  // Requires: the type is durable.
  static DurableState& durable(Entity& entity) { return *reinterpret_cast<DurableState*>(&entity + 1); }
  static const DurableState& durable(const Entity& entity) {
    return *reinterpret_cast<const DurableState*>(&entity + 1);
  }

 private:
  bool is_durable_;
  std::vector<std::unique_ptr<Attachment>> attachments_;  // by number; null: free
  std::vector<std::uint32_t> free_attachments_;
  bool is_closing_ = false;
};

}  // namespace shoal::lanes
