#pragma once
// ClusterNode: a host's part in a cluster. It runs a `cluster::Membership` on a thread of its own,
// "membership", behind a transport, so that neither a module that loads nor a lane that is blocked delays an
// answer to a probe.
//
//   transport ──arrived, changed──► wake ─► messages, lost connections, orders, tick ─► send
//   orders of other threads ──────►  ▲                     │
//                 Membership::wakeup_ms                    └─► ClusterHistory (view, events) · the log
//
// Bounds: `commands_max` orders wait, more are refused; what the transport holds is its own.

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include "cluster/membership/membership.hpp"
#include "cluster/transport/transport.hpp"
#include "host/management/api/cluster_api.hpp"
#include "host/management/api/cluster_status.hpp"
#include "host/node/channel_reader.hpp"
#include "host/node/cluster_history.hpp"
#include "host/node/members.hpp"

namespace shoal::node {

struct ClusterNodeOptions {
  std::string cluster_name;
  std::string bind;             // HOST:PORT
  bool takes_any_port = false;  // where the port of `bind` is taken
  std::string advertise;        // HOST:PORT; empty: what is bound
  std::string name;             // of this host
  cluster::Uid uid;             // that no process had before; 0: one is drawn
  std::vector<std::string> roles;
  std::optional<transport::Security> security;
  std::int64_t spin_us = transport::Limits{}.spin_us;
  cluster::MembershipConfig membership;  // without seeds it waits for `join`
  std::unique_ptr<const cluster::DowningStrategy> strategy;
  // Hears of every change of the members and of the agreement on them. It must not wait. [membership]
  std::function<void(Members)> on_members;
};

// The others act as if this node were gone: downed, or removed, which is all that it may hear of that.
inline bool is_unwanted(cluster::StopReason reason) {
  return reason == cluster::StopReason::downed || reason == cluster::StopReason::removed;
}

class ClusterNode final : public management::ClusterApi {
 public:
  static constexpr std::size_t commands_max = 256;

  // The transport's errors: bad_config, unavailable.
  static Result<std::unique_ptr<ClusterNode>> start(ClusterNodeOptions options);
  // bad_config, as above; nothing is bound.
  static Result<void> check(const ClusterNodeOptions& options);
  // Leaves without a word where it has not left before.
  ~ClusterNode() override;
  ClusterNode(const ClusterNode&) = delete;
  ClusterNode& operator=(const ClusterNode&) = delete;

  const std::string& address() const { return self_->address; }  // [any-thread]
  cluster::Uid uid() const { return self_->uid; }                // [any-thread]
  // For the owners of the other channels. It lives as long as this. [any-thread]
  transport::Transport& transport() { return *transport_; }
  // Calls `arrived` now, and on the transport's thread whenever `Transport::take` has something of the
  // channel; never two calls at a time. It must not wait. Empty: no call follows the return. Requires: the
  // channel is not that of the membership. [any-thread]
  void listen(transport::Channel channel, std::function<void()> arrived);
  // Why this node's part is over, with words for the log; empty while it is not. [any-thread]
  std::optional<cluster::Stop> ended() const;
  // An operator wants this host to leave. It stays `leaving` until `leave` is called. [any-thread]
  bool is_told_to_leave() const {
    const auto known = history_->view();
    return known->self.status == "Leaving" || known->self.status == "Exiting";
  }
  // Makes this host `leaving`, as an operator would. A host that is no member has ended then; one that has
  // just asked to join first waits for the answer. [any-thread]
  void begin_leave();
  // The host has no shards any more, and goes; `ended` says when. [any-thread]
  void leave();
  // Sets this host's numbers of itself; nothing where it is no member. [any-thread]
  void tell(cluster::NodeMetrics metrics);
  // Reads the keys that are let in again. [any-thread]
  Result<void> reload_allow_list() { return transport_->reload_allow_list(); }
  management::ClusterStatus status() const;  // [any-thread]

  std::shared_ptr<const management::ClusterView> view() override { return history_->view(); }
  management::ClusterEventPage events(std::optional<std::uint64_t> after, std::size_t limit) override {
    return history_->events(after, limit);
  }
  management::ClusterEventPage initial_events() override { return history_->initial_events(); }
  void change_member(std::string node, management::MemberOperation operation,
                     management::Callback<management::ClusterMember> done) override;
  void join(std::string address, management::Callback<void> done) override;
  void explain(std::string node, management::Callback<management::MemberExplanation> done) override;

 private:
  // A table's hashes, whether it is agreed on, and whether this node is a member or was one.
  using Signature = std::tuple<std::uint64_t, std::uint64_t, bool, bool, bool>;

  explicit ClusterNode(ClusterNodeOptions options);
  Result<void> open();
  void wake() const;
  void tell_owner(transport::Channel channel);
  bool put(std::function<void()> order);

  // [membership]
  void run();
  void begin(std::vector<std::string> seeds);
  void run_commands();
  void take_leave();
  void take_signs_and_changes();
  Result<void> take_message(const transport::Received& received, std::string_view bytes);
  void tick();
  void follow();
  void send(const cluster::Send& send);
  void note(const cluster::MemberEvent& event);
  void end(cluster::Stop stop);
  void forget_former();
  void publish();
  void tell_members();
  void wait() const;
  std::string words_of(const cluster::Stop& stop) const;
  management::MemberExplanation explanation_of(const std::string& node) const;

  ClusterNodeOptions options_;
  const int wake_fd_;
  std::unique_ptr<transport::Transport> transport_;
  std::shared_ptr<const cluster::Profile> self_;
  std::optional<ClusterHistory> history_;

  std::mutex owners_mutex_;  // held while an owner is called
  std::array<std::function<void()>, transport::channels> owners_;

  mutable std::mutex mutex_;  // of the orders and of what has ended
  std::deque<std::function<void()>> commands_;
  std::optional<cluster::Stop> ended_;
  std::atomic<bool> begins_leave_{false};
  std::atomic<bool> releases_leave_{false};
  std::atomic<bool> is_stopping_{false};

  // [membership]
  std::unique_ptr<cluster::Membership> membership_;  // null until it is to join
  cluster::Outputs outputs_;
  ChannelReader messages_{transport::Channel::membership};
  std::int64_t welcome_due_ms_ = 0;  // until then a leave waits for the answer to a request to join
  std::vector<transport::Change> changes_;
  std::vector<transport::LifeSign> signs_;
  std::vector<management::ClusterEvent> events_;     // since the last `publish`
  std::vector<cluster::MemberEvent> untold_events_;  // since the last `tell_members`
  std::tuple<std::uint64_t, bool, bool> told_{};     // the view's hash, acknowledged, would go on
  std::map<cluster::Uid, cluster::MemberState> states_;
  std::map<std::string, std::shared_ptr<transport::Link>> links_;
  std::map<std::string, std::int64_t> forget_ms_;  // addresses of no members: when they are forgotten
  std::string bytes_;
  Signature published_{};
  bool has_new_metrics_ = false;
  std::int64_t next_metrics_ms_ = 0;  // when the view may be published for their sake alone
  std::thread thread_;                // last: it uses all of the above
};

}  // namespace shoal::node
