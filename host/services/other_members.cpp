#include "host/services/other_members.hpp"

#include <utility>

#include "host/process/logging.hpp"

namespace shoal::control {

management::MemberName name_in(const host_sharding::ShardingView& view, cluster::Uid member) {
  const host_sharding::ShardingView::Member* known = view.find(member);
  if (known == nullptr) return {member.value, "a former member", ""};
  return {member.value, known->name, known->address};
}

OtherMembers::OtherMembers(node::ClusterNode& node, ViewOfShards view, const management::RouteTable& routes)
    : node_(node),
      view_(std::move(view)),
      routes_(routes, {.audit = process::log_audit}),
      calls_(call_options()) {
  node_.listen(transport::Channel::management, [this] { calls_.wake(); });
}

OtherMembers::~OtherMembers() { node_.listen(transport::Channel::management, {}); }

management::MemberCalls::Options OtherMembers::call_options() {
  management::MemberCalls::Options options;
  options.self = node_.uid().value;
  options.send = [this](const management::MemberName& to, std::string_view bytes) {
    return node_.transport()
        .send(to.address, transport::Channel::management, bytes, cluster::Uid{to.uid})
        .has_value();
  };
  options.take = [this](const management::MemberCalls::Receive& receive) { take(receive); };
  options.is_reachable = [this](std::uint64_t uid) {
    const auto now = view();
    const auto* member = now->find(cluster::Uid{uid});
    return member != nullptr && member->presence == sharding::Presence::reachable;
  };
  options.serve = std::bind_front(&OtherMembers::handle, this);
  return options;
}

management::Handling OtherMembers::handle(const management::MemberRequest& request,
                                          const management::Deliver& deliver) {
  std::unique_lock lock(mutex_);
  const auto found = handlers_.find(request.method);
  const Handler* handler = found == handlers_.end() ? nullptr : &found->second;
  lock.unlock();
  if (handler == nullptr) return routes_.handle(request, deliver);
  if (!deliver)
    return {member_response(error(ErrorCode::overloaded, "that member is handling too many calls"))};
  (*handler)(request, deliver);
  return {};
}

// Messages from a node that is not a known member are ignored.
void OtherMembers::take(const management::MemberCalls::Receive& receive) {
  const auto take_one = [&](const transport::Received& received, std::string_view bytes) -> Result<void> {
    const transport::Node& from = *received.from;
    if (view()->find(from.uid) == nullptr) return success();
    return receive({from.uid.value, from.name, from.address}, bytes);
  };
  messages_.take_all(node_.transport(), take_one);
}

}  // namespace shoal::control
