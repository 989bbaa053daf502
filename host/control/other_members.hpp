#pragma once
// OtherMembers: the cluster as management needs it: the table of homes, and calls of members over the channel
// `management`. It answers their calls from its start to its end, so it ends before what the routes ask.
// [any-thread]

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "host/management/member_calls.hpp"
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
  std::uint64_t unreadable_total() const { return unreadable_.load(std::memory_order_relaxed); }

 private:
  management::MemberCalls::Options call_options();
  void take(const management::MemberCalls::Receive& receive);
  void name_unreadable(const management::MemberName& from, const Error& why);

  node::ClusterNode& node_;
  const ViewOfShards view_;
  management::Routes routes_;
  std::atomic<std::uint64_t> unreadable_{0};
  std::chrono::steady_clock::time_point next_warning_{};  // [member-calls]
  management::MemberCalls calls_;                         // last: its thread uses all of the above
};

}  // namespace shoal::control
