#pragma once
// OtherMembers: the cluster as management needs it: the table of homes, and calls of members over the channel
// `management`. It answers their calls from its start to its end, so it ends before what the routes ask.
// [any-thread]

#include <cstdint>
#include <functional>
#include <memory>

#include "host/management/member_calls.hpp"
#include "host/node/channel_reader.hpp"
#include "host/node/cluster_node.hpp"
#include "host/sharding/sharding_view.hpp"

namespace shoal::control {

using ViewOfShards = std::function<std::shared_ptr<const host_sharding::ShardingView>()>;

class OtherMembers {
 public:
  OtherMembers(node::ClusterNode& node, ViewOfShards view, management::HostApi& host);
  ~OtherMembers();
  OtherMembers(const OtherMembers&) = delete;
  OtherMembers& operator=(const OtherMembers&) = delete;

  std::shared_ptr<const host_sharding::ShardingView> view() const { return view_(); }
  management::MemberCalls& calls() { return calls_; }
  std::uint64_t unreadable_total() const { return messages_.dropped(); }

 private:
  management::MemberCalls::Options call_options();
  void take(const management::MemberCalls::Receive& receive);

  node::ClusterNode& node_;
  const ViewOfShards view_;
  management::Routes routes_;
  node::ChannelReader messages_{transport::Channel::management};  // [member-calls]
  management::MemberCalls calls_;                                 // last: its thread uses all of the above
};

}  // namespace shoal::control
