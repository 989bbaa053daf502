#include "host/control/api/entity_routing.hpp"

#include <utility>

#include "host/lanes/lane.hpp"
#include "host/management/api/edit_parts.hpp"

namespace shoal::control {

Result<void> check_entity_id(const std::string& id, const std::string& type,
                             const lanes::Placement& placement) {
  if (id.empty() || id.size() > SHOAL_ENTITY_ID_BYTES_MAX) {
    return error(ErrorCode::invalid_argument, "an entity id must have 1 to 1024 bytes, but this one has {}",
                 id.size());
  }
  if (!placement.accepts(id)) return placement.refusal(type);
  return success();
}

void route_edits(lanes::LaneGroup& group, const lanes::OpenType& type, management::EditBatch batch,
                 management::Callback<management::EditOutcomes> done) {
  const auto locate = [&](const management::Edit& edit) -> Result<ShardId> {
    SHOAL_TRYV(check_entity_id(edit.id, type.name, *type.placement));
    return type.placement->home(to_bytes(edit.id));
  };
  const auto send = [&](ShardId shard, management::EditBatch part, const lanes::OnEdited& edited) {
    group.lane(type, shard)
        .put([number = type.number, shard, part = std::move(part), edited](lanes::Lane& lane) {
          lane.edit_entities(number, shard, part, edited);
        });
  };
  management::scatter_edits<ShardId>(std::move(batch), locate, send, std::move(done));
}

}  // namespace shoal::control
