#pragma once
// The Arbiter consults the coordinator's log on the questions that gossip cannot settle: whether this host
// may start a cluster, whether it may become the coordinator, and whether its side of a network partition has
// lost. Its answers for the membership protocol appear in `Outputs::ruling`. README.md has the rules.
//
// A member of a healthy cluster never reads the log. Sharding owns the arbiter, and calls it on its thread.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "cluster/sharding/arbitration/log_watch.hpp"
#include "cluster/sharding/arbitration/tenure.hpp"

namespace shoal::sharding {

class Arbiter {
 public:
  // All references must outlive the arbiter.
  Arbiter(const HostIdentity& identity, MemberList& member_list, const Election& election)
      : identity_(identity), member_list_(member_list), election_(election) {}

  // Passes the result of `Outputs::reads_log`.
  void log_read(const Result<LogContents>& read, std::int64_t now_ms);
  void step(Now now, Outputs& outputs);
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

  // Begins a tenure if this host may claim the log now. `turn_ms` is when the election lets it try.
  bool try_begin_tenure(std::int64_t turn_ms, std::int64_t now_ms);
  void end_tenure(Now now, Outputs& outputs);
  // Null unless this host is the coordinator, or is trying to become it.
  Tenure* tenure() { return tenure_ ? &*tenure_ : nullptr; }
  // Called when this host has no shards and is about to leave, with no member to succeed it.
  void retire(std::int64_t now_ms);
  // Whether a retiring host should stay, so that it can close the claim after the other members have exited.
  bool delays_leave() const { return delays_leave_; }

  Leases& leases() { return leases_; }
  const Leases& leases() const { return leases_; }
  // Says why this host has not claimed the log.
  std::string blocker() const;

 private:
  using Observation = LogWatch::Observation;

  std::optional<Tenure::Grounds> grounds_to_found() const;
  std::optional<Tenure::Grounds> grounds_to_take_over() const;
  void judge_as_outsider(const Observation& log, cluster::Ruling& ruling);
  void judge_as_member(const Observation& log, std::int64_t now_ms, cluster::Ruling& ruling);
  void enforce(const ClusterRecord& record, cluster::Ruling& ruling);
  void watch_log(std::int64_t now_ms, Outputs& outputs);
  void follow_retirement(std::int64_t now_ms);
  void stop(cluster::StopReason reason, std::string text, cluster::Ruling& ruling);

  const HostIdentity& identity_;
  MemberList& member_list_;
  const Election& election_;
  LogWatch watch_;
  Leases leases_{member_list_, election_};
  std::optional<Tenure> tenure_;
  std::set<Uid> enforced_;                    // the live members that this host has been told to down
  std::uint64_t contested_epoch_ = 0;         // the last coordinator's epoch that this host has tried to end
  std::int64_t cut_off_since_ms_ = never_ms;  // since when this host has had no coordinator and no majority
  std::int64_t retired_ms_ = never_ms;        // when a retiring host leaves at the latest
  std::int64_t wakeup_ms_ = never_ms;
  bool has_read_ = false;  // since the last step
  bool wants_role_ = false;
  bool has_founded_ = false;
  bool has_stopped_ = false;
  bool delays_leave_ = false;
};

}  // namespace shoal::sharding
