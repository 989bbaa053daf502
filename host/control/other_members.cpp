#include "host/control/other_members.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace shoal::control {

namespace {

constexpr std::chrono::seconds unreadable_warning_interval{10};

}  // namespace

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
  options.unreadable = [this](const auto& from, const Error& why) { name_unreadable(from, why); };
  return options;
}

// A node that was never let into the cluster may ask nothing.
void OtherMembers::take(const management::MemberCalls::Receive& receive) {
  std::vector<transport::Received> all;
  node_.transport().take(transport::Channel::management, all);
  for (const transport::Received& received : all) {
    if (view()->find(received.from->uid) == nullptr) continue;
    const management::MemberName from{received.from->uid.value, received.from->name, received.from->address};
    for (const std::string_view bytes : received.batch) receive(from, bytes);
  }
}

void OtherMembers::name_unreadable(const management::MemberName& from, const Error& why) {
  const std::uint64_t count = unreadable_.fetch_add(1, std::memory_order_relaxed) + 1;
  const auto now = std::chrono::steady_clock::now();
  if (now < next_warning_) return;
  next_warning_ = now + unreadable_warning_interval;
  spdlog::warn("cluster: a message of {} is dropped ({} so far): {}", from.text(), count, why.message);
}

}  // namespace shoal::control
