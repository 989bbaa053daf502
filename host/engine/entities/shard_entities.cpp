#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint32_t blocks_to_shrink_min = 1024;

EntityTable::SlotLayout layout_of(const modules::EntityType& type) {
  return {type.behaviour.slot_bytes(), type.behaviour.slot_alignment()};
}

}  // namespace

ShardEntities::ShardEntities(const ShardContext& context)
    : EntityTable(layout_of(context.generations().old_type()), context.generations().old_side(),
                  context.journal ? sizeof(DurableState) : 0),
      is_durable_(context.journal != nullptr) {
  if (context.generations().are_two()) add_side(context.generations());
}

void ShardEntities::add_side(const Generations& generations) {
  EntityTable::add_side(layout_of(generations[generations.new_side()]));
}

std::vector<Entity*> ShardEntities::all() const {
  std::vector<Entity*> found;
  found.reserve(size());
  for_each([&found](Entity& entity) {
    found.push_back(&entity);
    return true;
  });
  return found;
}

bool ShardEntities::free_erased() {
  if (erasures_ == 0 || block_count() < blocks_to_shrink_min) return false;
  if (size() > 0 && (8 * erasures_ < block_count() || 4 * size() > block_count())) return false;
  erasures_ = 0;
  shrink();
  return true;
}

Attachment& ShardEntities::attach(Entity& entity) {
  if (entity.attachment == Entity::no_attachment) {
    if (free_attachments_.empty()) {
      free_attachments_.push_back(static_cast<std::uint32_t>(attachments_.size()));
      attachments_.push_back(nullptr);
    }
    entity.attachment = free_attachments_.pop_back();
    attachments_[entity.attachment] = std::make_unique<Attachment>();
  }
  return *attachments_[entity.attachment];
}

void ShardEntities::detach(Entity& entity) {
  attachments_[entity.attachment].reset();
  free_attachments_.push_back(entity.attachment);
  entity.attachment = Entity::no_attachment;
}

}  // namespace shoal::engine
