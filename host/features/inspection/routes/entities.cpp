// The handlers that list entities, and show one.

#include "host/api/entities.hpp"

#include <utility>

#include "host/api/body_codec.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"
#include "host/http/truncating.hpp"

namespace shoal::management {

namespace {

Result<EntityState> state_of(const EntityPath& entity, EntityState shown) {
  Result<std::string> state = to_json(shown.state, SHOAL_CODEC_JSON);
  if (!state)
    return error(ErrorCode::failed, "the module described the entity, but {}", state.error().message);
  shown.type = entity.type;
  shown.id = entity.id;
  shown.state = std::move(state).value();
  return shown;
}

}  // namespace

void add_entity_routes(RouteTable& routes,
                       const Async<std::vector<std::string>, std::string, std::size_t>& list,
                       const Async<EntityState, EntityPath>& describe) {
  routes.begin_section(Section::entities);
  routes.add(endpoints::list_entities, [list](const ListQuery& query, const Responder<EntityList>& respond) {
    list(query.type, query.limit + 1, truncating<std::string>(query, respond));
  });
  routes.add(endpoints::show_entity,
             [describe](const EntityPath& entity, const Responder<EntityState>& respond) {
               describe(entity, respond.with<EntityState>(std::bind_front(state_of, entity)));
             });
}

void add_history_route(RouteTable& routes, const Async<EntityHistory, EntityPath, HistoryQuery>& read) {
  routes.begin_section(Section::entities);
  routes.add(
      endpoints::show_history, [read](const HistoryRequest& request, const Responder<HistoryPage>& respond) {
        const auto convert = [request](const EntityHistory& history) {
          return HistoryPage{request.type, request.id, history.records(), history.next};
        };
        read({request.type, request.id}, {request.from, request.limit}, respond.with<EntityHistory>(convert));
      });
}

}  // namespace shoal::management
