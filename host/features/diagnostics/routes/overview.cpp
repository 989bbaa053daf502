// The handlers for the overview, its history and the timeline.

#include "host/api/overview.hpp"

#include <chrono>
#include <memory>

#include "cluster/version.hpp"
#include "host/api/json_codec.hpp"
#include "host/features/diagnostics/overview/cluster_activity.hpp"
#include "host/features/diagnostics/overview/report_wire.hpp"
#include "host/features/diagnostics/overview/timeline.hpp"
#include "host/features/diagnostics/routes/diagnostics_routes.hpp"

namespace shoal::management {
namespace {

struct OverviewHost {
  ActivityApi& activity;
  FindCluster cluster;
  ReadDeadLetters dead_letters;
};

std::int64_t wall_clock_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::shared_ptr<const ClusterView> joined_view(const OverviewHost& host) {
  const Result<ClusterApi*> cluster = host.cluster();
  return cluster ? cluster.value()->view() : nullptr;
}

// Adds an endpoint whose document is merged from the members' parts.
// - `own_part` returns this host's part.
// - `prepare` reads what else the document needs from the host, and returns the function that merges the
//   replies. That function must not use the host, which may be stopping by then.
// - `reply` derives a viewer's reply from the document.
template <class Document, class In, class Out, class OwnPart, class Prepare, class MakeReply>
void add_gathered(RouteTable& routes, const OverviewHost& host, const Endpoint<In, Out>& endpoint,
                  OwnPart own_part, Prepare prepare, MakeReply reply) {
  const auto start = [host, &routes, &endpoint, own_part,
                      prepare](typename Gathering<Document>::Finish finish) {
    const auto own = [&]() -> MemberReply {
      const auto view = joined_view(host);
      return {{view ? view->self.uid : 0, host.activity.host_name(), ""}, own_part()};
    };
    ask_members(routes.shards(), endpoint.operation.path, own,
                [finish, merge = prepare()](const MemberReplies& replies) { finish(merge(replies)); });
  };
  const auto gathering = std::make_shared<Gathering<Document>>();
  routes.add_plain(endpoint, [=](const In& request, const RouteCall& call) {
    if (call.asker == Asker::member) return answer({200, "application/octet-stream", {}, own_part()});
    if (!call.context.deliver) return call.no_capacity();
    const auto convert = [reply, request](const auto& document) { return reply(*document, request); };
    gathering->get(Responder<Out>(call).template with<std::shared_ptr<const Document>>(convert), start);
    return wait_for(call.timeout);
  });
}

std::string own_dead_letters(const OverviewHost& host) {
  const DeadLetterPage page = host.dead_letters(std::nullopt, page_limit_default);
  return write_json(value_of(Timeline{dead_letter_events(page.dead_letters, host.activity.host_name())}));
}

std::vector<TimelineEvent> observed_events(const OverviewHost& host) {
  std::vector<TimelineEvent> events;
  if (const Result<ClusterApi*> cluster = host.cluster())
    events = member_events(cluster.value()->events(std::nullopt, page_limit_max).events);
  for (TimelineEvent& change : host.activity.changes()) events.push_back(std::move(change));
  return events;
}

}  // namespace

void add_overview_routes(RouteTable& routes, ActivityApi& activity, const FindCluster& find_cluster,
                         const ReadDeadLetters& dead_letters) {
  routes.begin_section(Section::overview);
  const OverviewHost host{activity, find_cluster, dead_letters};
  const auto whole = [](const auto& document, Nothing) { return document; };
  add_gathered<ClusterActivity>(
      routes, host, endpoints::show_overview, [host] { return encode_report(host.activity.report()); },
      [host] {
        ClusterLayout layout{wall_clock_ms(), host.activity.host_name(), joined_view(host),
                             host.activity.homes(), cluster::active_version()};
        return [layout = std::move(layout)](const MemberReplies& replies) {
          return ClusterActivity(layout, replies);
        };
      },
      [](const ClusterActivity& all, const OverviewQuery& query) { return all.overview(query); });
  add_gathered<TotalsHistory>(
      routes, host, endpoints::show_totals_history,
      [host] { return encode_history(host.activity.history()); },
      [] {
        return
            [now = wall_clock_ms()](const MemberReplies& replies) { return merge_histories(replies, now); };
      },
      whole);
  add_gathered<Timeline>(
      routes, host, endpoints::show_timeline, [host] { return own_dead_letters(host); },
      [host] {
        return [own = observed_events(host)](const MemberReplies& replies) {
          return merge_timeline(own, replies);
        };
      },
      whole);
}

}  // namespace shoal::management
