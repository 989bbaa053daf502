#pragma once
// A Tenure decides what a coordinator writes about the cluster while it owns the log: the ClusterRecord, with
// the members that it downs, and the renewals of its claim. The Coordinator does the writing, one write at a
// time.

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/sharding/arbitration/leases.hpp"

namespace shoal::sharding {

// Whether the record lists a member that this host reaches, and so is about this host's cluster.
bool is_own_cluster(const ClusterRecord& record, const MemberList& member_list);

class Tenure {
 public:
  // Why this host may claim the log.
  struct Grounds {
    enum class Kind : std::uint8_t {
      majority,  // its side has the majority, so the claim is unconditional
      retry,     // the last claim is its own
      vacancy,   // the last claim is closed or has expired
      founding,  // the same, for a host that is not a member of any cluster yet
    };

    Kind kind = Kind::majority;
    // For all but `majority`, the log must still be at this position, which was first read at `since_ms`.
    std::optional<LogPosition> position{};
    std::int64_t since_ms = 0;
  };

  // All references must outlive the tenure.
  Tenure(const HostIdentity& identity, MemberList& member_list, Leases& leases, Grounds grounds);

  const Grounds& grounds() const { return grounds_; }
  // Passes the record that the claim found. Fails with `refused` if this host must release the log.
  Result<void> claimed(ClusterRecord found);
  // Called when this host has no shards and is about to leave, with no member to succeed it.
  void retire();

  // Requires for the next three functions: the log is claimed, and no write is in flight.
  bool is_write_due(std::int64_t now_ms);
  std::int64_t wakeup_ms() const { return began_.ms + renewal_interval_ms; }
  // Adds the ClusterRecord to the command if it has changed or the command is a checkpoint. Otherwise adds a
  // Renewal if the command is empty.
  void begin_write(LogCommand& command, Now now);
  void committed();

  // The valid record in the log; empty until the log is claimed.
  const ClusterRecord& record() const { return record_; }
  bool has_committed() const { return has_committed_; }
  // Whether this host may move shards although its side has no majority.
  bool prevails() const { return has_committed_ && (follows_vacancy_ || is_unchallenged()); }

 private:
  bool is_unchallenged() const { return unchallenged_ms_ >= claim_timeout_ms; }
  ClusterRecord draft(std::int64_t now_ms) const;
  bool has_terminated(const ListedMember& member) const;
  void publish_leaseholders();

  const HostIdentity& identity_;
  MemberList& member_list_;
  Leases& leases_;
  const Grounds grounds_;
  ClusterRecord record_;
  ClusterRecord next_;                     // the record that should be in the log
  std::optional<std::uint64_t> revision_;  // of the member list, when `next_` was drafted
  Now began_;                              // when the last write began
  std::int64_t write_gap_ms_ = 0;          // the time between the starts of the last two writes
  std::int64_t unchallenged_ms_ = 0;       // how long this host has renewed its claim without a majority
  bool follows_vacancy_;
  bool has_committed_ = false;
  bool is_retiring_ = false;
};

}  // namespace shoal::sharding
