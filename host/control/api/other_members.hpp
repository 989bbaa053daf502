#pragma once
// OtherMembers: the cluster as management needs it: the table of homes, and calls of members over the channel
// `management`. It answers their calls from its start to its end, so it ends before what the routes ask.
// [any-thread]

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "host/management/http/member_calls.hpp"
#include "host/management/routes/routes.hpp"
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
  // Answers the calls with that method, which only members can make: no route of the management port has it.
  // The handler runs on the thread of the calls, and has to outlive this.
  using Handler = std::function<void(const management::MemberRequest&, const management::Deliver&)>;
  void serve(const std::string& method, Handler handler);
  // For handlers. The body of an error is its message.
  static management::Response response_of(Result<std::string> body);
  static void answer(const management::Deliver& deliver, Result<std::string> body);
  static void reject(const management::Deliver& deliver);
  static std::optional<std::uint64_t> number_in(std::string_view text);

  std::uint64_t unreadable_total() const { return messages_.dropped(); }

 private:
  management::MemberCalls::Options call_options();
  management::Handling handle(const management::MemberRequest& request, const management::Deliver& deliver);
  void take(const management::MemberCalls::Receive& receive);

  node::ClusterNode& node_;
  const ViewOfShards view_;
  management::Routes routes_;
  std::mutex mutex_;                                              // of the handlers
  std::map<std::string, Handler> handlers_;                       // by method
  node::ChannelReader messages_{transport::Channel::management};  // [member-calls]
  management::MemberCalls calls_;                                 // last: its thread uses all of the above
};

management::MemberName name_in(const host_sharding::ShardingView& view, cluster::Uid member);

}  // namespace shoal::control
