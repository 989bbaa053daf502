#pragma once
// Membership implements one node's side of the membership protocol. It connects the components of this
// folder:
//
//   messages ─► updates ─► MemberTable ─► Agreement ─► leader actions ─┐
//                  ▲                                                   │
//                  ├──── FailureDetector: suspect, unreachable ◄── probes, responses
//                  ├──── Downing: down                                 │
//                  └───────────────────────────────────────────────────┘
//   changes ─► Rumours ─► piggybacked on every message, within its byte budget
//
// A node's view is the part of its table that gossip must converge on: the members' states, up numbers and
// reachability. Nodes whose tables differ a lot sync them by exchanging a digest (a list of hashes) and then
// the differing entries.
//
// The class is a pure state machine: it takes inputs and the time, and produces `Outputs`, so the same code
// runs in a host and in the simulator. Times are milliseconds of a steady clock. It is not thread-safe.
// [control]
// Requires: `tick` is called at `wakeup_ms`, or soon after.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "cluster/membership/agreement.hpp"
#include "cluster/membership/downing.hpp"
#include "cluster/membership/downing_timeouts.hpp"
#include "cluster/membership/failure_detector.hpp"
#include "cluster/membership/joiner.hpp"
#include "cluster/membership/leader_actions.hpp"
#include "cluster/membership/outputs.hpp"
#include "cluster/membership/relays.hpp"
#include "cluster/membership/ruling.hpp"
#include "cluster/membership/rumours.hpp"

namespace shoal::cluster {

struct GossipConfig {
  std::int64_t interval_ms = 200;  // the gossip interval, while there is something to gossip
  std::uint32_t fanout = 3;        // the number of recipients in each round
  double tellings_factor = 4;      // scales how often a change is sent; see rumours.hpp
  // This size fits a datagram. A table sync or a single long member entry may exceed it.
  std::size_t message_bytes_max = 1'200;
  std::size_t metrics_max = 8;               // the most members whose metrics one message carries
  std::size_t rumours_max = 128;             // if more members have changed, tables are synced instead
  std::size_t told_on_max = 16;              // the most changes from a table sync that are gossiped further
  std::int64_t compare_interval_ms = 2'000;  // the interval of comparisons with a random member
  std::int64_t sync_interval_ms = 1'000;     // the interval between two digests, while tables differ
  // a sync message is sent once its entries reach this size, which they may exceed by one hash bucket of the
  // table
  std::size_t sync_message_bytes = 16'384;
  std::size_t sync_bytes_max = 524'288;  // the limit for a reply to a digest, sent once per interval
};

struct MembershipConfig {
  JoinConfig join;
  DetectorConfig detector;
  GossipConfig gossip;
  DowningConfig downing;
  MembersMin members_min;
  Settings settings;          // these settings must be equal on all members
  Settings downing_settings;  // so must these, which a welcome also carries
  // If set, this node adopts the cluster's `downing_settings`, and this function turns them into its rule.
  std::function<DowningRule(const Settings&)> adopt_downing;
  bool has_unique_name = false;  // this node must not join beside a live member with its name
  // For each setting, the advice for a node whose value differs.
  std::map<std::string, std::string> advice;
  std::int64_t weakly_up_after_ms = 7'000;       // 0 means never
  std::int64_t leave_deadline_ms = 10'000;       // how long an exiting node waits for its removal
  std::int64_t tombstone_ms = 24 * 3'600'000LL;  // how long a removed incarnation is remembered
  bool holds_leave = false;                      // if true, this node stays `leaving` until `release_leave`
};

class Membership final : private DetectorActions, private JoinActions {
 public:
  // `self` must have a uid that no process had before. `seed` initializes the random generator.
  Membership(const std::shared_ptr<const Profile>& self, MembershipConfig config,
             std::unique_ptr<const DowningStrategy> strategy, std::uint64_t seed);

  void start(std::int64_t now_ms, Outputs& outputs);
  void receive(const Message& message, const std::string& from_address, std::int64_t now_ms,
               Outputs& outputs);
  void tick(std::int64_t now_ms, Outputs& outputs);
  // See Joiner for these two functions.
  void set_seeds(Seeds seeds, std::int64_t now_ms) {
    joiner_.set_seeds(std::move(seeds), self_->address, now_ms);
  }
  bool force_form(std::int64_t now_ms, Outputs& outputs);
  // Starts a graceful leave: leaving, exiting, removed. Returns false if there is no such live member.
  bool leave(Uid member, std::int64_t now_ms, Outputs& outputs);
  // Called when this node has finished its work, and may move from leaving to exiting.
  void release_leave(std::int64_t now_ms, Outputs& outputs);
  // Marks a member as down, for example at an operator's request. Returns false if there is no such live
  // member.
  bool down(Uid member, std::int64_t now_ms, Outputs& outputs);
  void obey(const Ruling& ruling, std::int64_t now_ms, Outputs& outputs);
  // Called when the connection to a member has closed. The member is probed at once.
  void connection_lost(Uid member, std::int64_t now_ms, Outputs& outputs);
  // Publishes this node's metrics, filling in uid and sequence. Does nothing if the node is not a member.
  void publish(NodeMetrics metrics, Outputs& outputs);
  // Notes traffic from a member, which proves that the member is alive.
  void on_traffic(Uid member, std::int64_t now_ms) { detector_.on_contact(member, now_ms); }

  std::int64_t wakeup_ms() const;
  const Profile& self() const { return *self_; }
  const MemberTable& table() const { return table_; }
  bool is_member() const { return joiner_.state() == Joiner::State::joined && !is_over_; }
  bool is_over() const { return is_over_; }
  // Whether all required members have seen this node's view, and no unreachable member blocks it.
  bool is_converged() const { return is_member() && agreement_.is_agreed(); }
  // Whether the downing strategy would keep this node if it decided now. During a split, this scans all
  // members.
  bool would_survive() const { return downing_.would_keep(self_->uid, table_, agreement_.acknowledged()); }
  // Returns how long an isolated member may keep running after the others have downed it. Such a member first
  // has to mark the others unreachable, which takes at most the slowest probe plus the longest suspicion
  // timeout. It then terminates itself within 1.75 · stable_after_ms. The result is that total minus one
  // stable_after_ms, which a downing strategy has already waited, but is at least stable_after_ms. It may
  // thus be too short if an operator downs the member. Without `down_all_when_unstable` there is no bound,
  // and the result is an estimate.
  std::int64_t removal_margin_ms() const;
  // The longest downing timeout for which any member may be waiting.
  std::int64_t stable_after_ms() const { return timeouts_.assumed_ms(now_ms_); }
  bool downs_by_journal() const { return config_.downing.is_by_journal; }
  // Whether this node has asked its seeds in vain, and waits for a ruling that lets it form a cluster.
  bool may_form_cluster() const { return joiner_.awaits_ruling() && !is_over_; }
  const Agreement& agreement() const { return agreement_; }
  const FailureDetector& detector() const { return detector_; }
  const Downing& downing() const { return downing_; }
  // The latest metrics of each member.
  const MetricsBoard& metrics() const { return metrics_; }

 private:
  // Says how a change reaches the other nodes: either it is gossiped, or they find it when they compare their
  // tables with this node's table.
  enum class Spread : std::uint8_t { told, compared };

  // These functions implement DetectorActions and JoinActions.
  void ping(Uid to, std::uint32_t sequence) override;
  void ping_through(Uid mediator, Uid subject, std::uint32_t sequence) override;
  void suspect(Uid subject) override;
  void declare_unreachable(Uid subject) override;
  void quarantine(Uid subject) override;
  void ask_seed(const std::string& address, std::uint32_t round) override;
  void request_join(const std::string& address) override;
  void form_cluster() override;
  void invite(const std::string& address) override;
  void give_up() override;

  // membership_join.cpp
  void receive_joining(const Message& message, const std::string& from_address);
  void answer_seed_query(const Message& query, const std::string& from_address);
  void admit(const Message& message, const std::string& from_address);
  void add_anybody(Message& welcome);
  void take_welcome(const Message& welcome);
  bool down_predecessors(const Profile& node);
  const Member* namesake_of(const Message& request) const;
  Settings all_settings() const;
  std::string difference_of(const Settings& theirs) const;

  // membership_gossip.cpp
  void answer(const Message& message);
  void on_view(const Message& message);
  void apply_all(const Message& message);
  void gossip();
  std::optional<Uid> draw_listener(const std::vector<Uid>& besides);
  Message message_of(MessageKind kind) const;
  void send(Uid to, Message message);
  void fill(Message& message);
  void on_metrics(const Message& message);

  // membership_sync.cpp
  void offer_sync(const Message& message);
  void answer_digest(const Message& message);
  void send_buckets(Uid to, std::uint64_t mask);
  void answer_records(const Message& message);
  void compare_with_anybody();

  // membership.cpp
  void begin(std::int64_t now_ms, Outputs& outputs);
  // Returns true if the table changed.
  bool apply(const Record& told, Spread spread);
  void tell_change(const Record& told, const MemberTable::Change& change);
  void refute();
  void settle();
  bool begin_exit(const Member& self);
  bool lead();
  void send_leave_notice(const Record& record);
  std::int64_t blind_ms() const;
  void follow_downing();
  void follow_leave();
  void stop(StopReason reason, std::string text);
  bool advance(Uid member, MemberState state, std::int64_t now_ms, Outputs& outputs);

  std::shared_ptr<const Profile> self_;
  MembershipConfig config_;
  Random random_;
  MemberTable table_;
  Agreement agreement_;
  FailureDetector detector_;
  Downing downing_;
  DowningTimeouts timeouts_{config_.downing.stable_after_ms};
  Joiner joiner_;
  Relays relays_;
  Rumours rumours_;
  MetricsBoard metrics_;
  std::uint32_t metrics_published_ = 0;
  std::uint64_t agreed_view_hash_ = 0;  // the hash of the view that `agreement_` refers to
  std::uint32_t view_tellings_ = 0;     // how many more messages must gossip which members have seen the view
  std::int64_t unagreed_since_ms_ = 0;
  std::int64_t next_gossip_ms_ = 0;
  std::int64_t next_sync_ms_ = 0;
  std::int64_t next_answer_ms_ = 0;
  std::int64_t next_compare_ms_ = 0;
  std::int64_t next_prune_ms_ = 0;
  std::int64_t exiting_since_ms_ = -1;
  bool holds_leave_ = config_.holds_leave;
  bool is_over_ = false;

  // The sender of the last message, and its address.
  Uid speaker_;
  std::string speaker_address_;

  std::int64_t now_ms_ = 0;     // of the latest input
  Outputs* outputs_ = nullptr;  // valid only while an input is being processed
};

}  // namespace shoal::cluster
