#pragma once
// ClusterNode makes a host a member of a cluster. It runs a `cluster::Membership` over a transport on a
// dedicated thread, "membership", so that neither a slow module load nor a blocked worker thread delays the
// reply to a failure detector's probe.
//
// The thread wakes up when the transport has a message or a connection change, when another thread queues a
// command, or when the state machine's next timeout is due. It feeds these inputs to the state machine, sends
// the resulting messages, and publishes membership changes to the ClusterHistory and the log.
//
// Bounds: at most `commands_max` commands are queued, and further commands are rejected. The transport has
// its own bounds.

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
#include "host/api/cluster_api.hpp"
#include "host/api/cluster_status.hpp"
#include "host/node/channel_reader.hpp"
#include "host/node/cluster_history.hpp"
#include "host/node/members.hpp"
#include "host/node/seed_discovery.hpp"

namespace shoal::node {

struct ClusterNodeOptions {
  std::string cluster_name;
  std::string bind;             // HOST:PORT
  bool takes_any_port = false;  // use any free port if the port of `bind` is in use
  std::string advertise;        // HOST:PORT; if empty, the bound address is used
  std::string name;             // this host's name
  cluster::Uid uid;             // unique to this process; if 0, a random uid is drawn
  std::vector<std::string> roles;
  std::optional<NamesByAddress> former_members;  // set if this host has been a member before
  std::optional<transport::Security> security;
  std::optional<transport::SharedKey> shared_key;  // set unless `security` is
  // How long the transport's thread busy-polls before it sleeps.
  std::int64_t spin_us = transport::Limits{}.spin_us;
  cluster::MembershipConfig membership;  // without seeds or a journal, the node waits for `join`
  std::unique_ptr<const cluster::DowningStrategy> strategy;
  // Called whenever the members change, or the state of gossip convergence does. The callback must not block.
  // [membership]
  std::function<void(Members)> on_members;
};

// True if the other members treat this node as gone. A downed node may learn only of its removal.
inline bool is_unwanted(cluster::StopReason reason) {
  return reason == cluster::StopReason::downed || reason == cluster::StopReason::removed;
}

class ClusterNode final : public management::ClusterApi {
 public:
  static constexpr std::size_t commands_max = 256;

  // Fails with the transport's errors, which are bad_config and unavailable.
  static Result<std::unique_ptr<ClusterNode>> start(ClusterNodeOptions options);
  // Checks for the bad_config errors of `start`, without binding the address.
  static Result<void> check(const ClusterNodeOptions& options);
  // Disconnects without notice if the node has not left yet.
  ~ClusterNode() override;
  ClusterNode(const ClusterNode&) = delete;
  ClusterNode& operator=(const ClusterNode&) = delete;

  const std::string& address() const { return self_->address; }  // [any-thread]
  cluster::Uid uid() const { return self_->uid; }                // [any-thread]
  // The transport, for the components that own the other channels. It lives as long as this object.
  // [any-thread]
  transport::Transport& transport() { return *transport_; }
  // Calls `arrived` now, and later on the transport's thread whenever `Transport::take` has messages for the
  // channel. The calls never overlap and must not block. Passing an empty function unregisters the callback,
  // which is not called again once `listen` has returned.
  // Requires: `channel` is not the membership channel. [any-thread]
  void listen(transport::Channel channel, std::function<void()> arrived);
  // Returns why this node's membership has ended, with a text for the log, or nullopt while the membership
  // lasts. [any-thread]
  std::optional<cluster::Stop> ended() const;
  // True if an operator has asked this host to leave. The host stays `leaving` until `leave` is called.
  // [any-thread]
  bool is_told_to_leave() const {
    const auto known = history_->view();
    return known->self.status == "Leaving" || known->self.status == "Exiting";
  }
  // Marks this host as `leaving`, as an operator would. If the host is not a member, the membership ends at
  // once, except that a host with a pending join request first waits for the reply. [any-thread]
  void begin_leave();
  // Completes the leave. Call it once the host has no shards left; `ended` reports when the leave is done.
  // [any-thread]
  void leave();
  // Applies a ruling of the journal. It is never rejected, since rulings arrive only a few times a second.
  // [any-thread]
  void obey(cluster::Ruling ruling);
  // Publishes this host's load to the other members. Does nothing if the host is not a member. [any-thread]
  void publish_metrics(cluster::NodeMetrics metrics);
  // Says what a host that is not a member yet is waiting for. [any-thread]
  std::string join_status() const { return seeds_->status(); }
  // Reloads the list of allowed keys. [any-thread]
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
  // The values that tell whether the published state is outdated: the member table's hashes, whether gossip
  // has converged, and whether this node is or was a member.
  using Signature = std::tuple<std::uint64_t, std::uint64_t, bool, bool, bool>;

  explicit ClusterNode(ClusterNodeOptions options);
  Result<void> open();
  void wake() const;
  void notify_owner(transport::Channel channel);
  bool put(std::function<void()> command);

  // [membership]
  void run();
  void begin(std::vector<std::string> seeds);
  bool is_joining() const { return membership_ && !membership_->is_member() && !membership_->is_over(); }
  void run_commands();
  void take_leave();
  void take_signs_and_changes();
  Result<void> take_message(const transport::Received& received, std::string_view bytes);
  void introduce(const std::string& address, const std::string& name);
  void tick();
  void follow();
  void send(const cluster::Send& send);
  void note(const cluster::MemberEvent& event);
  void end(cluster::Stop stop);
  void forget_former();
  void publish();
  void publish_members();
  void wait() const;
  management::MemberExplanation explanation_of(const std::string& node) const;

  ClusterNodeOptions options_;
  const int wake_fd_;
  std::unique_ptr<transport::Transport> transport_;
  std::shared_ptr<const cluster::Profile> self_;
  std::optional<ClusterHistory> history_;
  std::optional<SeedDiscovery> seeds_;

  std::mutex owners_mutex_;  // held while a callback from `listen` runs
  std::array<std::function<void()>, transport::channels> owners_;

  mutable std::mutex mutex_;  // guards `commands_` and `ended_`
  std::deque<std::function<void()>> commands_;
  std::optional<cluster::Stop> ended_;
  std::atomic<bool> begins_leave_{false};
  std::atomic<bool> releases_leave_{false};
  std::atomic<bool> is_stopping_{false};

  // [membership]
  std::unique_ptr<cluster::Membership> membership_;  // null until the join starts
  cluster::Outputs outputs_;
  ChannelReader messages_{transport::Channel::membership};
  std::int64_t welcome_due_ms_ = 0;  // until this time, a leave waits for the reply to a join request
  std::vector<transport::Change> changes_;
  std::vector<transport::LifeSign> signs_;
  std::vector<management::ClusterEvent> events_;          // the events since the last `publish`
  std::vector<cluster::MemberEvent> unpublished_events_;  // the events since the last `publish_members`
  // The values that `on_members` was last given: the view hash, is_acknowledged, would_survive and
  // may_form_cluster.
  std::tuple<std::uint64_t, bool, bool, bool> told_{};
  std::map<cluster::Uid, cluster::MemberState> states_;
  std::map<std::string, std::shared_ptr<transport::Link>> links_;
  std::map<std::string, std::int64_t> forget_ms_;  // when each non-member's address will be forgotten
  std::string bytes_;
  Signature published_{};
  bool has_new_metrics_ = false;
  std::int64_t next_metrics_ms_ = 0;  // new metrics alone are not published before this time
  std::thread thread_;                // declared last, because the thread uses all the other fields
};

}  // namespace shoal::node
