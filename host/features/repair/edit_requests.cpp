// Passes an operator's edits and erasures to their shards on this host.

#include <functional>
#include <utility>

#include "host/api/edit_parts.hpp"
#include "host/engine/lane.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "host/features/repair/repair.hpp"
#include "host/features/repair/routes/repair_routes.hpp"

namespace shoal::control {

namespace {

void route_edits(const HostParts& host, management::EditBatch batch,
                 management::Callback<management::EditOutcomes> done) {
  const auto open = host.shards.find_open(batch.type);
  if (!open) return done(open.error());
  const engine::OpenType& type = *open.value();
  const auto locate = [&](const management::Edit& edit) -> Result<ShardId> {
    SHOAL_TRYV(check_entity_id(edit.id, type.name, *type.placement));
    return type.placement->home(to_bytes(edit.id));
  };
  const auto send = [&](ShardId number, management::EditBatch part, const engine::OnEdited& edited) {
    host.lanes.on_shard(type, number, edited,
                        [part = std::move(part), edited](engine::Lane& lane, engine::Shard* shard) {
                          engine::edit_entities(lane.core().ctx, lane.core().outflow, shard, part, edited);
                        });
  };
  management::scatter_edits<ShardId>(std::move(batch), locate, send, std::move(done));
}

void erase_entity(const HostParts& host, const management::EntityPath& entity,
                  const management::Responder<management::Nothing>& respond) {
  const management::Callback<void> done = respond.acknowledge();
  host.on_entity(entity, done, [id = entity.id, done](engine::Lane& lane, engine::Shard* shard) {
    engine::erase_entity(lane.core().ctx, lane.core().outflow, shard, id, done);
  });
}

}  // namespace

void add_edits(HostParts& host, const management::DescribeType& describe_type) {
  host.routes.begin_section(management::Section::entities);
  host.routes.add(management::endpoints::erase_entity, std::bind_front(erase_entity, std::cref(host)));
  add_edit_routes(host.routes, std::bind_front(route_edits, std::cref(host)), describe_type);
}

}  // namespace shoal::control
