#pragma once
// FailureDetector detects members that have stopped responding, with SWIM (Das, Gupta, Motivala, 2002) and
// its Lifeguard extensions. Each member is probed by a few other members, its watchers. A watcher that
// suspects the member is called an observer. A mediator is a member that probes indirectly, on a watcher's
// behalf.
//
//   idle ──probe_interval──► ping sent ──probe_timeout──► indirect pings sent ──probe_deadline──► suspect
//   suspect ──two observers, suspicion timeout──► unreachable ──quarantine_after_ms──► quarantined
//
// Any message from the member ends a probe. A suspect or unreachable member recovers by refuting the
// suspicion.
// - A watcher probes a member at once when another node suspects that member.
// - A watcher also probes at once when its connection to the member closes. In that case it waits only
//   `lost_deadline_ms`, and after that only for a second observer, because a live process would reconnect.
// - A node whose probes mostly fail probes the whole cluster, so that an isolated node notices its isolation
//   quickly.
// - A node that wakes up late does not blame other members for the responses that it missed.
// - Unreachable members are still probed. A watcher quarantines such a member (permanently unreachable)
//   after `quarantine_after_ms` if the last `quarantine_probes_min` probes failed. A watcher that reaches at
//   most half of the members does not do so, because it may itself be isolated.
//
// Times are milliseconds of a steady clock. Each node has one detector. [control]

#include <cstdint>
#include <map>
#include <vector>

#include "cluster/membership/local_health.hpp"
#include "cluster/membership/member_table.hpp"
#include "cluster/membership/phi.hpp"
#include "cluster/membership/suspicion.hpp"
#include "cluster/membership/watch_ring.hpp"
#include "cluster/random.hpp"

namespace shoal::cluster {

// `off` selects plain SWIM for comparative measurements: no local health, a fixed suspicion timeout, and no
// early notification of the suspect.
enum class Lifeguard : std::uint8_t { on, off };

struct DetectorConfig {
  std::int64_t probe_interval_ms = 500;
  std::int64_t probe_timeout_ms = 300;   // the wait before indirect probes start; scaled by LocalHealth
  std::int64_t probe_deadline_ms = 900;  // the wait before the member is suspected; scaled by LocalHealth
  std::int64_t lost_deadline_ms = 250;   // replaces probe_deadline_ms if the connection closed; scaled too
  std::uint32_t watchers_max = 5;        // how many watchers each member has
  std::uint32_t mediators = 3;           // how many members probe indirectly for this node
  // The observers needed for `unreachable`, if that many watchers exist.
  std::uint32_t observers_min = 2;
  std::uint32_t local_health_worst = 4;  // see local_health.hpp
  Lifeguard lifeguard = Lifeguard::on;
  std::int64_t quarantine_after_ms = 120'000;  // how long a member must be continuously unreachable
  std::uint32_t quarantine_probes_min = 10;    // how many consecutive probes of one watcher must fail
  // If this node wakes up this late, its pending probes are excused.
  std::int64_t stall_ms = 300;
  // The probes per interval, while most of this node's probes fail.
  std::uint32_t sweep_probes_max = 64;
  SuspicionConfig suspicion;
};

// Returns the settings for a cluster whose journal settles partitions. There a false suspicion costs only a
// move of shards, so a silent member is unreachable after about 2 s. Nobody is quarantined.
DetectorConfig eager_detector();

// The commands that the detector gives to its owner.
class DetectorActions {
 public:
  virtual void ping(Uid to, std::uint32_t sequence) = 0;
  virtual void ping_through(Uid mediator, Uid subject, std::uint32_t sequence) = 0;
  virtual void suspect(Uid subject) = 0;
  virtual void declare_unreachable(Uid subject) = 0;
  virtual void quarantine(Uid subject) = 0;

 protected:
  ~DetectorActions() = default;
};

class FailureDetector {
 public:
  FailureDetector(const DetectorConfig& config, Uid self, std::uint64_t seed);

  // Must be called when a member, including this node, was added, removed or changed.
  void table_changed(const MemberTable& table, Uid uid, std::int64_t now_ms, DetectorActions& actions);

  // Does the work that is due. `actions` may change the table and call `table_changed`. Returns true if this
  // node woke up so late that pending probes were excused.
  bool tick(const MemberTable& table, std::int64_t now_ms, DetectorActions& actions);
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

  // Called when the connection to a member was closed by the peer or timed out.
  void connection_lost(const MemberTable& table, Uid uid, std::int64_t now_ms, DetectorActions& actions);
  // Notes that a message from the member arrived at `now_ms`, which may be in the past, so the member was
  // alive at that time.
  void on_contact(Uid from, std::int64_t now_ms);
  // Called when `subject` has acknowledged the probe with that sequence number.
  void answered(Uid subject, std::uint32_t sequence, std::int64_t now_ms);
  // Called when a mediator reports that it got no response either, so this node is not the isolated node.
  void not_answered(std::uint32_t sequence);
  // Called when other nodes have suspected this node, and this node has refuted the suspicion.
  void on_suspected() { local_health_.worsen(1); }

  // Returns the member's phi accrual value, which is only shown to operators (see phi.hpp).
  double phi(Uid subject, std::int64_t now_ms) const;
  bool watches(Uid subject) const;
  std::int64_t health_factor() const { return local_health_.factor(); }
  std::size_t probes_under_way() const { return probes_.size(); }

 private:
  struct Probe {
    std::uint32_t sequence;
    Uid subject;
    std::int64_t sent_ms;
    std::int64_t timeout_ms;   // when indirect probes start
    std::int64_t deadline_ms;  // when the subject becomes suspect
    std::uint32_t asked = 0;   // the number of mediators that were asked
    std::uint32_t nacks = 0;
  };
  struct Suspicion {
    std::uint32_t refutation;
    std::int64_t since_ms;
  };
  struct Contact {
    std::int64_t last_contact_ms = -1;
    bool is_lost = false;          // the member's connection closed, and nothing has arrived since
    std::uint32_t unanswered = 0;  // the number of consecutive unanswered probes
    Phi phi;
  };

  void forgive(std::int64_t late_ms);
  void watch_again();
  void probe_next(const MemberTable& table, std::int64_t now_ms, DetectorActions& actions);
  void sweep(const MemberTable& table, std::int64_t now_ms, DetectorActions& actions);
  void probe(Uid subject, std::int64_t now_ms, DetectorActions& actions);
  void follow_probes(const MemberTable& table, std::int64_t now_ms, DetectorActions& actions);
  void ask_others(const MemberTable& table, Probe& probe, DetectorActions& actions);
  void fail(const Probe& probe, const MemberTable& table, DetectorActions& actions);
  void follow_suspicions(const MemberTable& table, std::int64_t now_ms, DetectorActions& actions);
  void follow_unreachable(const MemberTable& table, std::int64_t now_ms, DetectorActions& actions);
  bool has_enough_observers(const MemberTable& table, const Member& member) const;
  bool is_probing(Uid subject) const;
  bool is_lost(Uid subject) const;
  std::int64_t allowed_ms(const MemberTable& table, const Member& member) const;
  void note_outcome(bool answered);
  void plan_wakeup(const MemberTable& table, std::int64_t now_ms);

  DetectorConfig config_;
  Uid self_;
  Random random_;
  LocalHealth local_health_;
  WatchRing ring_;
  bool ring_changed_ = false;
  std::vector<Uid> watched_;  // the members that this node watches, in this round's probe order
  std::size_t next_watched_ = 0;
  std::vector<Probe> probes_;
  std::uint32_t last_sequence_ = 0;
  std::uint8_t outcomes_ = 0xff;  // one bit for each of the last 8 probes, set if it was answered
  std::map<Uid, Suspicion> suspicions_;
  std::map<Uid, std::int64_t> unreachable_since_ms_;
  std::map<Uid, Contact> contacts_;  // the members that are watched or probed
  std::int64_t next_probe_ms_ = 0;
  std::int64_t wakeup_ms_ = 0;
};

}  // namespace shoal::cluster
