// The handlers that list and skip blockages.

#include "host/management/api/blockages.hpp"

#include <algorithm>

#include "host/management/http/forwarding.hpp"
#include "host/management/routes/routes.hpp"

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

void add_blockage_routes(Router& router, HostApi& host) {
  router.add(endpoints::list_blockages,
             [&host](const ListQuery& query, const Responder<BlockageList>& respond) {
               host.blockages({query.type}, respond_with_blockages(respond, query));
             });
  router.add_plain(endpoints::skip_blockages, [&host](const Skip& skip, const RouteCall& call) {
    if (skip.names.empty() || skip.names.size() > skipped_names_max)
      return call.refuse(error(ErrorCode::invalid_argument, "name 1 to {} blockages", skipped_names_max));
    const auto run_here = [&] {
      host.blockages(skip,
                     respond_with_blockages(Responder<BlockageList>(call), {skip.type, page_limit_max}));
      return wait_for(call.timeout);
    };
    return at_all_members(host.shards(), call, list_merger("blockages", page_limit_max), run_here);
  });
}

}  // namespace shoal::management
