#include "host/lanes/entities/shard_entities.hpp"

#include <algorithm>

namespace shoal::lanes {

namespace {

// The place behind the module's part of the slot.
std::uint64_t durable_offset_of(const modules::Behaviour& behaviour) {
  constexpr std::uint64_t alignment = alignof(DurableState);
  return (behaviour.slot_bytes() + alignment - 1) / alignment * alignment;
}

std::uint64_t slot_bytes_of(const ShardContext& context) {
  const modules::Behaviour& behaviour = context.type->behaviour;
  return context.journal ? durable_offset_of(behaviour) + sizeof(DurableState) : behaviour.slot_bytes();
}

std::uint64_t slot_alignment_of(const ShardContext& context) {
  const std::uint64_t alignment = context.type->behaviour.slot_alignment();
  return context.journal ? std::max<std::uint64_t>(alignment, alignof(DurableState)) : alignment;
}

}  // namespace

ShardEntities::ShardEntities(const ShardContext& context)
    : EntityTable(slot_bytes_of(context), slot_alignment_of(context)),
      durable_offset_(context.journal ? durable_offset_of(context.type->behaviour) : 0) {}

std::vector<Entity*> ShardEntities::all() const {
  std::vector<Entity*> found;
  found.reserve(size());
  for_each([&found](Entity& entity) {
    found.push_back(&entity);
    return true;
  });
  return found;
}

Attachment& ShardEntities::attach(Entity& entity) {
  if (entity.attachment == Entity::no_attachment) {
    if (free_attachments_.empty()) {
      free_attachments_.push_back(static_cast<std::uint32_t>(attachments_.size()));
      attachments_.emplace_back();
    }
    entity.attachment = free_attachments_.back();
    free_attachments_.pop_back();
    attachments_[entity.attachment] = std::make_unique<Attachment>();
  }
  return *attachments_[entity.attachment];
}

void ShardEntities::detach(Entity& entity) {
  attachments_[entity.attachment].reset();
  free_attachments_.push_back(entity.attachment);
  entity.attachment = Entity::no_attachment;
}

}  // namespace shoal::lanes
