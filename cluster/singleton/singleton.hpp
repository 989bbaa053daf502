#pragma once
// SingletonManager implements one node's side of a cluster singleton, which runs on the oldest member that is
// up and has the role. A member that becomes the oldest asks all other members with the role to hand over,
// the youngest first and the possible holder last. Each of these members stops its instance before it
// confirms.
//
//   idle ──is the oldest──► asking ──all confirmed──► running ──asked──► stopping ──stopped()──► idle
//    ▲                        │
//    └────────────────────────┘ no longer the oldest, or an older member asks
//
// An unanswered request is retried every `hand_over_retry_ms`, indefinitely. A downed member cannot answer,
// so after its removal it gets `removal_margin_ms` to stop itself, like the losing side of a split. The
// instance can therefore run twice only if a downing strategy keeps two sides, or if a node outlives the
// margin, for example because its machine was suspended.
//
// Two nodes that both ask never both run the instance. Each needs the other's confirmation, and the node that
// confirms later has abandoned its own attempt in order to confirm.
//
// The class does no I/O, and times are milliseconds of a steady clock. There is one manager per singleton and
// node. Memory is proportional to the members with the role, including their tombstones. [control]

#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/membership/member_table.hpp"
#include "cluster/singleton/singleton_message.hpp"

namespace shoal::cluster {

struct SingletonConfig {
  std::string name;
  std::string role;                         // if empty, any member may run the singleton
  std::int64_t hand_over_retry_ms = 1'000;  // the interval of requests to a member that has not answered
  // How long a removed member is assumed to keep running the instance. It must be at least
  // DowningConfig::stable_after_ms, and at least MembershipConfig::leave_deadline_ms.
  std::int64_t removal_margin_ms = 20'000;
};

struct SingletonOutputs {
  std::vector<SingletonMessage> sends;
  std::vector<std::string> deliveries;  // messages for the local instance
  bool start = false;
  bool stop = false;  // call `stopped` once the instance has stopped

  void clear() {
    sends.clear();
    deliveries.clear();
    start = stop = false;
  }
};

// Whether membership gossip has converged (`agreed`) or not (`open`). A node starts the instance only after
// it has seen convergence while up, because until then it may not know all members that it has to ask.
enum class ViewIs : std::uint8_t { agreed, open };

class SingletonManager {
 public:
  enum class State : std::uint8_t { idle, asking, running, stopping };

  SingletonManager(SingletonConfig config, Uid self);

  // Must be called after each step of the membership, and at `wakeup_ms`.
  void follow(const MemberTable& table, ViewIs view, std::int64_t now_ms, SingletonOutputs& outputs);
  void receive(const SingletonMessage& message, SingletonOutputs& outputs);
  // Call this when the local instance has stopped.
  void stopped(SingletonOutputs& outputs);

  std::int64_t wakeup_ms() const;
  State state() const { return state_; }
  const SingletonConfig& config() const { return config_; }
  // The number of request rounds in the current attempt.
  std::uint32_t rounds() const { return rounds_; }
  // The number of messages that arrived while the instance was not running here.
  std::uint64_t refused() const { return refused_; }

 private:
  static constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();

  struct Other {
    std::uint64_t up_number;
    std::string address;
    MemberState state;
  };

  void update_members(const MemberTable& table, std::int64_t now_ms);
  void update_removed(const MemberTable& table, std::int64_t now_ms);
  std::int64_t last_gone_ms() const;  // the time until which a removed member may still run the instance
  bool is_younger(const Other& other) const;
  void on_hand_over(const SingletonMessage& message, SingletonOutputs& outputs);
  void ask(SingletonOutputs& outputs);
  void send(SingletonMessageKind kind, Uid to, std::uint32_t attempt, SingletonOutputs& outputs) const;

  SingletonConfig config_;
  Uid self_;
  State state_ = State::idle;
  bool is_oldest_ = false;
  bool knows_all_ = false;  // this node has seen gossip converge while it was up
  std::uint64_t own_up_number_ = 0;
  std::string own_address_;
  std::uint64_t content_seen_ = 0;
  std::size_t removed_seen_ = 0;
  std::map<Uid, Other> others_;           // the members with the role that are or were up
  std::map<Uid, std::int64_t> gone_ms_;   // for each removed member, when its margin ends
  std::set<Uid> words_;                   // the members that have confirmed this attempt
  std::map<Uid, std::uint32_t> waiting_;  // the members that wait for the local stop, with their attempts
  std::uint32_t attempt_ = 0;
  std::uint32_t rounds_ = 0;
  std::int64_t next_ask_ms_ = never_ms;
  std::uint64_t refused_ = 0;
};

}  // namespace shoal::cluster
