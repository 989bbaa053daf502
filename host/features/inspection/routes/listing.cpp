// The handler that lists all entities of a type.

#include "host/api/listing.hpp"

#include <utility>

#include "host/features/inspection/routes/inspection_routes.hpp"
#include "host/http/forwarding.hpp"

namespace shoal::management {

// The host supplies the finished body, because formatting a page here would delay this thread's asks.
void add_listing_route(RouteTable& routes, const Async<std::string, ListingRequest, ListingCursor>& scan) {
  routes.begin_section(Section::entities);
  routes.add_plain(endpoints::scan_entities,
                   [&routes, scan](const ListingRequest& request, const RouteCall& call) {
                     const Result<ListingCursor> cursor = read_listing_cursor(request.cursor);
                     if (!cursor) return call.refuse(cursor.error());
                     return at_shard_home(routes.shards(), call, request.type, cursor.value().shard, [&] {
                       scan(request, cursor.value(), [context = call.context](Result<std::string> found) {
                         context.deliver([context, page = std::move(found)]() mutable {
                           if (!page) return context.failure(page.error());
                           Response response = json_response(200, std::move(page).value());
                           response.content_type = context.operation->content_type;
                           return response;
                         });
                       });
                       return wait_for(call.timeout);
                     });
                   });
}

}  // namespace shoal::management
