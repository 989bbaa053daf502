// The handler that pauses the hosts for an export of the journal.

#include "host/api/journal.hpp"

#include <algorithm>

#include "host/features/backup/routes/backup_routes.hpp"
#include "host/http/forwarding.hpp"

namespace shoal::management {

// A member that does not reply must not use up the pause of the others.
void add_journal_routes(RouteTable& routes, const Async<void, std::chrono::milliseconds>& pause_turns) {
  routes.begin_section(Section::journal);
  routes.add_plain(endpoints::pause_journal,
                   [&routes, pause_turns](const JournalPause& pause, const RouteCall& call) {
                     const std::chrono::milliseconds duration{pause.duration_ms};
                     const auto run_here = [&] {
                       pause_turns(duration, Responder<JournalPaused>(call).acknowledge());
                       return wait_for(call.timeout);
                     };
                     if (!call.context.deliver) return call.no_capacity();
                     return at_all_members(routes.shards(), call, first_reply_merger(), run_here,
                                           std::max(duration / 4, std::chrono::milliseconds(250)));
                   });
}

}  // namespace shoal::management
