// The handler that pauses the hosts for an export of the journal.

#include "host/management/api/journal.hpp"

#include <algorithm>

#include "host/management/http/forwarding.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {

// A member that does not reply must not use up the pause of the others.
void add_journal_routes(Router& router, HostApi& host) {
  router.add_plain(endpoints::pause_journal, [&host](const JournalPause& pause, const RouteCall& call) {
    const std::chrono::milliseconds duration{pause.duration_ms};
    const auto run_here = [&] {
      host.pause_turns(duration, Responder<JournalPaused>(call).with<void>([] { return JournalPaused{}; }));
      return wait_for(call.timeout);
    };
    if (!call.context.deliver) return call.no_capacity();
    return at_all_members(host.shards(), call, first_reply_merger(), run_here,
                          std::max(duration / 4, std::chrono::milliseconds(250)));
  });
}

}  // namespace shoal::management
