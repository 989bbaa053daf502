#pragma once
// Leases keeps a shard without a log from running on two hosts (Gray and Cheriton, "Leases", 1989). Such a
// shard runs turns only while its host has a lease, and gets a new home only after that lease has expired.
// This class implements both sides: every member requests its lease, and the coordinator grants them.
//
// A lease ends `lease_ms` after a moment at which the grantor provably had no successor. That is the start
// of its last committed write or, while the journal is unavailable, the oldest of the last timestamps that
// the members have echoed. A member measures its lease from the time of its request, so clocks may differ
// in offset, and in rate by up to 12 %.

#include <cstdint>
#include <map>

#include "cluster/sharding/arbitration/election.hpp"
#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::sharding {

class Leases {
 public:
  static constexpr std::int64_t lease_ms = 8'000;

  // Both arguments must outlive this object.
  Leases(const MemberList& member_list, const Election& election)
      : member_list_(member_list), election_(election) {}

  void take(Uid from, const LeaseRequest& request) { requests_[from] = request; }
  void take(Uid from, const LeaseGrant& grant, std::int64_t now_ms);
  void step(Now now, Outputs& outputs);
  std::int64_t wakeup_ms() const { return next_request_ms_; }
  // The end of this host's lease. It has expired when either clock has reached it, because the steady clock
  // stops while a machine is suspended.
  Now end() const { return end_; }

  // Notes that another grantor may have proof of having been the coordinator at `valid_ms`.
  void note_other_grantor(std::int64_t valid_ms);
  // Called before `record` is written. Stops granting to the members that it drops or downs.
  void restrict_to(const ClusterRecord& record);
  // Called when a write that began at `began` is committed. `record` is the valid one.
  void committed(const ClusterRecord& record, Now began);
  // Whether all leases that this host or an earlier coordinator has granted to the member have expired.
  bool has_expired(Uid member, std::int64_t now_ms) const;

 private:
  struct Holder {
    bool is_downed = false;
    bool is_revoked = true;
    Now echo;
    std::int64_t expired_ms = 0;
  };

  void grant(Now now, Outputs& outputs);
  std::int64_t grantable_ms(Now now) const;

  const MemberList& member_list_;
  const Election& election_;

  Uid grantor_;
  Now echo_;  // the timestamp of the grantor's last grant
  Now end_;
  std::int64_t next_request_ms_ = never_ms;

  std::map<Uid, LeaseRequest> requests_;  // since the last step
  std::map<Uid, Holder> holders_;  // the members in the last committed record, and those that joined since
  Now last_write_;
  std::int64_t inherited_expired_ms_ = 0;  // when the leases of all other grantors have expired
};

}  // namespace shoal::sharding
