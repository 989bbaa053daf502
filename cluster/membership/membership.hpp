#pragma once
// Membership: one node's side of the membership protocol. It connects the components of this folder:
//
//   messages ─► updates ─► MemberTable ─► Agreement ─► leader actions ─┐
//                  ▲                                                   │
//                  ├──── FailureDetector: suspect, unreachable ◄── probes, responses
//                  ├──── Downing: down                                 │
//                  └───────────────────────────────────────────────────┘
//   changes ─► Rumours ─► piggybacked on every message, within its byte budget
//
// It is a pure state machine: it takes inputs and the time, and produces `Outputs`, so the same code runs in
// a host and in the simulator. Times are milliseconds of a steady clock. [control]; not thread-safe.
// Requires: `tick` is called at `wakeup_ms`, or soon after.

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "cluster/membership/agreement.hpp"
#include "cluster/membership/downing.hpp"
#include "cluster/membership/failure_detector.hpp"
#include "cluster/membership/joiner.hpp"
#include "cluster/membership/leader_actions.hpp"
#include "cluster/membership/outputs.hpp"
#include "cluster/membership/relays.hpp"
#include "cluster/membership/rumours.hpp"

namespace shoal::cluster {

struct GossipConfig {
  std::int64_t interval_ms = 200;  // while there is something to gossip
  std::uint32_t fanout = 3;        // recipients per round
  double tellings_factor = 4;      // rumours.hpp
  std::size_t message_bytes_max =
      1'200;                      // fits a datagram; a table sync or a single long record may exceed it
  std::size_t metrics_max = 8;    // members' metrics per message
  std::size_t rumours_max = 128;  // changed members; beyond this, tables are synchronized instead
  std::size_t told_on_max = 16;   // changes from a table sync that are gossiped further
  std::int64_t compare_interval_ms = 2'000;  // between two comparisons with a random member
  std::int64_t sync_interval_ms = 1'000;     // between two digests, while tables differ
  std::size_t sync_message_bytes = 16'384;   // records per sync message, plus at most one bucket
  std::size_t sync_bytes_max = 524'288;      // per reply to a digest; one reply per interval
};

struct MembershipConfig {
  JoinConfig join;
  DetectorConfig detector;
  GossipConfig gossip;
  DowningConfig downing;
  MembersMin members_min;
  Settings settings;                             // must be equal on all members
  std::map<std::string, std::string> advice;     // by setting: the advice for a node whose value differs
  std::int64_t weakly_up_after_ms = 7'000;       // 0: never
  std::int64_t leave_deadline_ms = 10'000;       // how long an exiting node waits for its removal
  std::int64_t tombstone_ms = 24 * 3'600'000LL;  // how long a removed incarnation is remembered
  bool holds_leave = false;                      // this node stays `leaving` until `release_leave`
};

class Membership final : private DetectorActions, private JoinActions {
 public:
  // `self` must have a uid that no process had before. `seed` initializes the random generator.
  Membership(std::shared_ptr<const Profile> self, MembershipConfig config,
             std::unique_ptr<const DowningStrategy> strategy, std::uint64_t seed);

  void start(std::int64_t now_ms, Outputs& outputs);
  void receive(const Message& message, const std::string& from_address, std::int64_t now_ms,
               Outputs& outputs);
  void tick(std::int64_t now_ms, Outputs& outputs);
  // Starts a graceful leave: leaving, exiting, removed. Returns false if there is no such live member.
  bool leave(Uid member, std::int64_t now_ms, Outputs& outputs);
  // This node has finished its work, and may move from leaving to exiting.
  void release_leave(std::int64_t now_ms, Outputs& outputs);
  // Marks a member as down, for example at an operator's request. Returns false if there is no such live
  // member.
  bool down(Uid member, std::int64_t now_ms, Outputs& outputs);
  // The connection to a member closed, so it is probed at once.
  void connection_lost(Uid member, std::int64_t now_ms, Outputs& outputs);
  // Publishes this node's metrics, filling in uid and sequence. Does nothing if the node is not a member.
  void publish(NodeMetrics metrics, Outputs& outputs);
  // Any traffic from a member proves that it is alive.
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
  bool would_go_on() const { return downing_.would_keep(self_->uid, table_, agreement_.acknowledged()); }
  // How long an isolated member may keep running after it was downed. It needs at most the slowest probe plus
  // the longest suspicion to mark others unreachable, and terminates at most 1.75 · stable_after_ms later. A
  // downing strategy has already waited one stable_after_ms of that, but an operator has not. Without
  // `down_all_when_unstable` there is no bound, and this is an estimate.
  std::int64_t removal_margin_ms() const;
  std::int64_t stable_after_ms() const { return config_.downing.stable_after_ms; }
  const Agreement& agreement() const { return agreement_; }
  const FailureDetector& detector() const { return detector_; }
  const Downing& downing() const { return downing_; }
  // The latest metrics of each member.
  const MetricsBoard& metrics() const { return metrics_; }
  // Returns synthetic events that describe the current state to a new listener.
  std::vector<MemberEvent> initial_events() const;

 private:
  // How a change reaches the other nodes: as a rumour, or when they compare their tables with this node's.
  enum class Spread : std::uint8_t { told, compared };

  // DetectorActions and JoinActions.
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
  Joiner joiner_;
  Relays relays_;
  Rumours rumours_;
  MetricsBoard metrics_;
  std::uint32_t metrics_published_ = 0;
  std::uint64_t agreed_view_hash_ = 0;  // the view that `agreement_` refers to
  std::uint32_t view_tellings_ = 0;     // how many more times to gossip the acknowledgements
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

  // Valid while an input is processed.
  std::int64_t now_ms_ = 0;
  Outputs* outputs_ = nullptr;
};

}  // namespace shoal::cluster
