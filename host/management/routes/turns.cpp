// The handler that watches an entity.

#include "host/management/api/captured_turns.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {

void add_turns_route(Router& router, HostApi& host) {
  router.add(endpoints::watch_entity, [&host](const TurnsRequest& request,
                                              const Responder<TurnsPage>& respond) {
    const Result<TurnCursor> cursor = read_turn_cursor(request.cursor);
    if (!cursor) return respond.fail(cursor.error());
    host.watch_entity({{request.type, request.id}, cursor.value()},
                      respond.with<CapturedTurns>([](const CapturedTurns& turns) { return page_of(turns); }));
  });
}

}  // namespace shoal::management
