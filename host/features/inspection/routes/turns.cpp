// The handler that watches an entity.

#include "host/api/captured_turns.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"

namespace shoal::management {

void add_turns_route(RouteTable& routes, const Async<CapturedTurns, TurnsQuery>& watch) {
  routes.begin_section(Section::entities);
  routes.add(endpoints::watch_entity,
             [watch](const TurnsRequest& request, const Responder<TurnsPage>& respond) {
               const Result<TurnCursor> cursor = read_turn_cursor(request.cursor);
               if (!cursor) return respond.fail(cursor.error());
               watch({{request.type, request.id}, cursor.value()},
                     respond.with<CapturedTurns>([](const CapturedTurns& turns) { return page_of(turns); }));
             });
}

}  // namespace shoal::management
