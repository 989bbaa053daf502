#include "host/control/other_members.hpp"

#include <utility>

namespace shoal::control {

OtherMembers::OtherMembers(node::ClusterNode& node, ViewOfShards view, management::HostApi& host)
    : node_(node), view_(std::move(view)), routes_(host, {}), calls_(call_options()) {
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
  options.serve = [this](const management::MemberRequest& request, const management::Deliver& deliver) {
    return routes_.handle(request, deliver);
  };
  return options;
}

// A node that was never let into the cluster may ask nothing.
void OtherMembers::take(const management::MemberCalls::Receive& receive) {
  const auto take_one = [&](const transport::Received& received, std::string_view bytes) -> Result<void> {
    const transport::Node& from = *received.from;
    if (view()->find(from.uid) == nullptr) return success();
    return receive({from.uid.value, from.name, from.address}, bytes);
  };
  messages_.take_all(node_.transport(), take_one);
}

}  // namespace shoal::control
