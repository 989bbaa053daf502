// The handlers that list parked entities, and list and skip blockages.

#include "host/api/blockages.hpp"

#include <algorithm>

#include "host/features/repair/routes/repair_routes.hpp"
#include "host/http/forwarding.hpp"
#include "host/http/truncating.hpp"

namespace shoal::management {
namespace {

Callback<std::vector<Blockage>> respond_with_blockages(const Responder<BlockageList>& respond,
                                                       const ListQuery& query) {
  return respond.with<std::vector<Blockage>>([query](std::vector<Blockage> all) {
    std::ranges::sort(all, {}, &Blockage::id);
    const bool is_truncated = all.size() > query.limit;
    if (is_truncated) all.resize(query.limit);
    return BlockageList{query.type, std::move(all), is_truncated};
  });
}

}  // namespace

void add_parked_route(RouteTable& routes,
                      const Async<std::vector<ParkedEntity>, std::string, std::size_t>& list) {
  routes.begin_section(Section::entities);
  routes.add(endpoints::list_parked, [list](const ListQuery& query, const Responder<ParkedList>& respond) {
    list(query.type, query.limit + 1, truncating<ParkedEntity>(query, respond));
  });
}

void add_blockage_routes(RouteTable& routes, const Async<std::vector<Blockage>, Skip>& serve) {
  routes.begin_section(Section::types);
  routes.add(endpoints::list_blockages,
             [serve](const ListQuery& query, const Responder<BlockageList>& respond) {
               serve({query.type}, respond_with_blockages(respond, query));
             });
  routes.add_plain(endpoints::skip_blockages, [&routes, serve](const Skip& skip, const RouteCall& call) {
    if (skip.names.empty() || skip.names.size() > skipped_names_max)
      return call.refuse(error(ErrorCode::invalid_argument, "name 1 to {} blockages", skipped_names_max));
    const auto run_here = [&] {
      serve(skip, respond_with_blockages(Responder<BlockageList>(call), {skip.type, page_limit_max}));
      return wait_for(call.timeout);
    };
    return at_all_members(routes.shards(), call, list_merger("blockages", page_limit_max), run_here);
  });
}

}  // namespace shoal::management
