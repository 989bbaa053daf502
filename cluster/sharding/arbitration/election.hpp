#pragma once
// Election decides which shard coordinator this host follows, and when this host tries to become coordinator
// itself. In a cluster with a journal, the coordinator stores its decisions in a log. Without such a log, a
// new coordinator reconstructs them from the members' reports of their shards. Safety does not depend on the
// election: if two hosts try, either the log or the reports fence one of them.
//
// The coordinator's role is vacant while its holder is not up or is unreachable. In a cluster with a log, it
// is also vacant once the holder has been silent for `silence_ms`. The oldest candidate then tries at once,
// the next after 1 s, and the others after 2, 4, 8 … s, so even a slow takeover eventually succeeds. A host
// that has lost the role backs off for 1 s, doubling up to 16 s. In a cluster without a log, a holder that is
// leaving the cluster keeps the role while any member is unreachable, and until its successor has the table
// of shard assignments. If there is an Arbiter, a candidate whose turn has come also needs its consent.

#include <cstdint>
#include <optional>
#include <set>

#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"

namespace shoal::sharding {

class Election {
 public:
  // Whether a message came from the current coordinator, from a newer one, or from one that was replaced.
  enum class Announcement : std::uint8_t { known, new_epoch, superseded };

  // `table` is this host's copy. All arguments must outlive the election.
  Election(const Config& config, const MemberList& member_list, const HomeTable& table)
      : config_(config), member_list_(member_list), table_(table) {}

  // Called when a member has sent a message as the coordinator of `epoch` (a coordinator's term).
  Announcement on_announcement(Uid speaker, std::uint64_t epoch, std::int64_t now_ms);
  // Called when this host has lost the role, or has failed to acquire it.
  void lost(std::int64_t now_ms);
  void reset_backoff() { backoff_ms_ = 0; }
  bool is_backing_off(std::int64_t now_ms) const { return now_ms < backoff_until_ms_; }
  // Sets the members that should neither take nor keep the role. See LinkWatch::deferring.
  void set_deferring(const std::set<Uid>& members) { deferring_ = members; }
  // Returns the time at which this host should try to become coordinator, or should call this function again.
  // Requires: this host is not the coordinator.
  std::int64_t due_ms(std::int64_t now_ms);

  Uid holder() const { return holder_; }
  std::uint64_t epoch() const { return epoch_; }
  bool has_holder(std::int64_t now_ms) const;
  // When the holder last sent a heartbeat or an update. Requires: `has_holder`.
  std::int64_t announced_ms() const { return silent_at_ms_ - config_.silence_ms; }
  // Whether the member should lose the role even if it keeps renewing its claim.
  bool is_replaceable(Uid member) const;
  // Whether any member can become coordinator, now or once it is up.
  bool has_candidate() const;
  // Whether this host must stop acting as coordinator, because it is leaving and another member can take
  // over. This applies only without a log. The successor then learns only of the shards that are open. If
  // this host went on moving shards, the successor would miss the Kafka offsets that the closed shards had
  // handed over.
  bool must_yield() const;

 private:
  bool has_role(Uid member) const;
  // Whether a new coordinator in a cluster without a log would have to wait before it could decide anything.
  // It waits for the reports of unreachable members. If it has no table yet, it also waits for members that
  // it has never seen.
  bool would_successor_wait() const;
  std::optional<std::uint32_t> rank() const;

  const Config& config_;
  const MemberList& member_list_;
  const HomeTable& table_;
  std::set<Uid> deferring_;
  Uid holder_;
  std::uint64_t epoch_ = 0;
  std::int64_t silent_at_ms_ = 0;
  std::optional<std::int64_t> vacant_since_ms_;
  std::int64_t backoff_ms_ = 0;
  std::int64_t backoff_until_ms_ = 0;
};

}  // namespace shoal::sharding
