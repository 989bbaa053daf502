// The handlers that are compatible with Akka Management and Pekko Management.

#include "host/api/akka.hpp"

#include <algorithm>
#include <set>

#include "host/api/json_codec.hpp"
#include "host/features/cluster_admin/routes/cluster_routes.hpp"

namespace shoal::management {
namespace {

// An empty address stays empty.
std::string akka_node(const std::string& cluster_name, const std::string& address) {
  return address.empty() ? "" : fmt::format("shoal://{}@{}", cluster_name, address);
}

AkkaMember akka_member(const ClusterView& view, const ClusterMember& member) {
  return {akka_node(view.cluster, member.address), member.uid, member.status, member.roles};
}

AkkaMembers akka_members(const ClusterView& view) {
  const auto node = [&](const std::string& address) { return akka_node(view.cluster, address); };
  AkkaMembers all{node(view.self.address), {}, {}, node(view.leader), node(view.oldest), {}};
  for (const ClusterMember& member : view.members) {
    all.members.push_back(akka_member(view, member));
    if (member.is_reachable) continue;
    all.unreachable.push_back({node(member.address), {}});
    for (const std::string& observer : member.observers)
      all.unreachable.back().observed_by.push_back(node(observer));
  }
  for (const auto& [role, oldest] : view.oldest_per_role) all.oldest_per_role[role] = node(oldest);
  return all;
}

Result<AkkaMember> find_member(const ClusterView& view, const std::string& node) {
  const std::size_t at = node.rfind('@');
  const std::string address = at == std::string::npos ? node : node.substr(at + 1);
  for (const ClusterMember& member : view.members) {
    if (member.address == address || member.name == node) return akka_member(view, member);
  }
  return error(ErrorCode::not_found, "Member [{}] not found", node);
}

// The operation is case-insensitive.
void handle_member_change(const FindCluster& find_cluster, ChangeMember request,
                          const Responder<AkkaMessage>& respond) {
  for (char& letter : request.operation) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  const bool is_leave = request.operation == "leave";
  if (!is_leave && request.operation != "down")
    return respond.fail(error(ErrorCode::invalid_argument, "\"operation\" must be leave or down"));
  const Result<ClusterApi*> api = find_cluster();
  if (!api) return respond.fail(api.error());
  const auto convert = [is_leave, name = api.value()->view()->cluster](const ClusterMember& member) {
    return AkkaMessage{
        fmt::format("{} {}", is_leave ? "Leaving" : "Downing", akka_node(name, member.address))};
  };
  api.value()->change_member(request.node, is_leave ? MemberOperation::leave : MemberOperation::down,
                             respond.with<ClusterMember>(convert));
}

// A Server-Sent Event with Akka's data.
std::string server_sent_event(const ClusterView& view, const ClusterEvent& event) {
  const auto json = [](const auto& value) { return write_json(value_of(value)); };
  std::string data;
  if (const std::optional<ClusterMember>& member = event.member) {
    data = fmt::format(R"("member":{{"uniqueAddress":{{"address":{},"longUid":{}}},"status":{},"roles":{},)"
                       R"("dataCenter":"default"}},)",
                       json(akka_node(view.cluster, member->address)), member->uid, json(member->status),
                       json(member->roles));
  }
  if (!event.leader.empty())
    data += fmt::format(R"("address":{},)", json(akka_node(view.cluster, event.leader)));
  if (!event.previous_status.empty())
    data += fmt::format(R"("previousStatus":{},)", json(event.previous_status));
  return fmt::format("data:{{{}\"type\":{}}}\nevent:{}\n\n", data, json(event.type), event.type);
}

// Sends the current state as events, then every change. The stream ends if the client falls behind the
// retained events; it then reconnects and gets the state again.
class MembershipStream {
 public:
  MembershipStream(ClusterApi& api, const EventFilter& filter)
      : api_(api), types_(filter.types.begin(), filter.types.end()) {}

  std::optional<std::string> next() {
    const ClusterEventPage page = last_ ? api_.events(last_, page_limit_default) : api_.initial_events();
    if (page.missed > 0) return std::nullopt;
    last_ = page.last;
    const auto view = api_.view();
    std::string text;
    for (const ClusterEvent& event : page.events) {
      if (is_wanted(event.type)) text += server_sent_event(*view, event);
    }
    return text;
  }

 private:
  bool is_wanted(const std::string& type) const {
    return types_.empty() || types_.contains(type) || types_.contains("ClusterDomainEvent") ||
           (type.starts_with("Member") && types_.contains("MemberEvent")) ||
           (type.ends_with("Member") && types_.contains("ReachabilityEvent"));
  }

  ClusterApi& api_;
  std::set<std::string> types_;
  std::optional<std::uint64_t> last_;
};

AkkaShards open_shards(const std::vector<ShardHere>& shards) {
  AkkaShards open;
  for (const ShardHere& shard : shards) {
    if (shard.phase == "open") open.shards.push_back({shard.shard, shard.entities});
  }
  return open;
}

}  // namespace

void add_akka_routes(RouteTable& routes, const FindCluster& find_cluster) {
  routes.begin_section(Section::akka);
  using Acknowledge = Responder<AkkaMessage>;
  routes.add(endpoints::list_members, [find_cluster](Nothing) -> Result<AkkaMembers> {
    SHOAL_TRY(api, find_cluster());
    return akka_members(*api->view());
  });
  routes.add(endpoints::join_cluster, [find_cluster](const JoinCluster& request, const Acknowledge& respond) {
    const Result<ClusterApi*> api = find_cluster();
    if (!api) return respond.fail(api.error());
    api.value()->join(request.address,
                      respond.with<void>([request] { return AkkaMessage{"Joining " + request.address}; }));
  });
  routes.add(endpoints::show_member, [find_cluster](const MemberPath& path) -> Result<AkkaMember> {
    SHOAL_TRY(api, find_cluster());
    return find_member(*api->view(), path.node);
  });
  routes.add(endpoints::change_member,
             [find_cluster](const ChangeMember& request, const Acknowledge& respond) {
               handle_member_change(find_cluster, request, respond);
             });
  routes.add(endpoints::leave_cluster, [find_cluster](const MemberPath& path, const Acknowledge& respond) {
    handle_member_change(find_cluster, {path, "leave"}, respond);
  });
  routes.add_plain(endpoints::stream_cluster_events,
                   [find_cluster](const EventFilter& filter, const RouteCall& call) {
                     const Result<ClusterApi*> api = find_cluster();
                     if (!api) return call.refuse(api.error());
                     Response response;
                     response.content_type = call.context.operation->content_type;
                     response.next = [stream = std::make_shared<MembershipStream>(*api.value(), filter)] {
                       return stream->next();
                     };
                     return answer(std::move(response));
                   });
  routes.add(endpoints::list_sharded_types, [&routes](Nothing) -> Result<AkkaShardTypes> {
    SHOAL_TRY(table, routes.shards().table(""));
    std::set<std::string> types;
    for (const ShardHome& shard : table.shards) types.insert(shard.type);
    return AkkaShardTypes{{types.begin(), types.end()}};
  });
  routes.add(endpoints::list_open_shards,
             [&routes](const TypePath& path, const Responder<AkkaShards>& respond) {
               if (const Result<ShardTable> table = routes.shards().table(path.type); !table)
                 return respond.fail(table.error());
               routes.shards().shards_here(path.type, respond.with<std::vector<ShardHere>>(open_shards));
             });
}

}  // namespace shoal::management
