#pragma once
// OtherMembers gives the management API access to the cluster's shard table, and to calls between members on
// the transport channel `management`. It serves incoming calls for its whole lifetime, and so must be
// destroyed before the objects that the handlers use. [any-thread]

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "host/http/member_calls.hpp"
#include "host/http/router.hpp"
#include "host/node/channel_reader.hpp"
#include "host/node/cluster_node.hpp"
#include "host/services/member_method.hpp"
#include "host/sharding/sharding_view.hpp"

namespace shoal::control {

using ViewOfShards = std::function<std::shared_ptr<const host_sharding::ShardingView>()>;

class OtherMembers {
 public:
  OtherMembers(node::ClusterNode& node, ViewOfShards view, const management::RouteTable& routes);
  ~OtherMembers();
  OtherMembers(const OtherMembers&) = delete;
  OtherMembers& operator=(const OtherMembers&) = delete;

  std::shared_ptr<const host_sharding::ShardingView> view() const { return view_(); }
  management::MemberCalls& calls() { return calls_; }
  // Registers the handler for a method that only members can call. The handler runs on the member-calls
  // thread, and must outlive this object.
  template <class Method>
  void serve(const Method& method, typename Method::Handler handler) {
    const std::lock_guard lock(mutex_);
    handlers_.emplace(method.name, std::bind_front(&Method::dispatch, std::move(handler)));
  }

  std::uint64_t unreadable_total() const { return messages_.dropped(); }

 private:
  using Handler = std::function<void(const management::MemberRequest&, const management::Deliver&)>;

  management::MemberCalls::Options call_options();
  management::Handling handle(const management::MemberRequest& request, const management::Deliver& deliver);
  void take(const management::MemberCalls::Receive& receive);

  node::ClusterNode& node_;
  const ViewOfShards view_;
  management::Router routes_;
  std::mutex mutex_;                                              // guards `handlers_`
  std::map<std::string, Handler> handlers_;                       // keyed by method
  node::ChannelReader messages_{transport::Channel::management};  // [member-calls]
  // Declared last, because its thread uses all the other fields.
  management::MemberCalls calls_;
};

// Looks up a member's name and address. An unknown uid gets the name "a former member".
management::MemberName name_in(const host_sharding::ShardingView& view, cluster::Uid member);

}  // namespace shoal::control
