#pragma once
// ClockWatch finds the members whose wall clocks are skewed: more than `skew_ms_max` from the median of all
// members. With an even number of members, the middle value that is closer to the coordinator's clock is
// used.
//
// Every member reads every other member's clock with a query and a reply, as in Cristian's algorithm. A slow
// round trip is discarded, so a delay or a pause is never mistaken for skew. The object holds one reading per
// member.

#include <cstdint>
#include <map>
#include <optional>

#include "cluster/sharding/protocol/member_list.hpp"
#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::sharding {

class ClockWatch {
 public:
  static constexpr std::int64_t skew_ms_max = 5'000;
  static constexpr std::int64_t query_interval_ms = 5'000;
  // With more peers the interval grows, so that a member's traffic does not.
  static constexpr std::int64_t peers_per_interval = 8;
  // The longest accepted round trip. Smaller changes of a clock are treated as noise.
  static constexpr std::int64_t precision_ms = 1'000;

  // `member_list` must outlive this object.
  explicit ClockWatch(const MemberList& member_list) : member_list_(member_list) {}

  // Ignores the kinds of messages that do not concern clocks. Requires: the sender is a living member.
  void take(Uid from, const Message& message);
  // Makes the next step send the queries that are due. Call it at least once a second.
  void poll() { has_work_ = true; }
  void step(Uid coordinator, Now now, Outputs& outputs);

  // For each skewed member, by how many milliseconds its clock is ahead. The value is negative if it is
  // behind.
  const std::map<Uid, std::int64_t>& skewed() const { return skewed_; }

 private:
  struct Peer {
    std::optional<ClockQuery> query;        // received since the last step
    std::optional<ClockReply> reply;        // received since the last step
    std::optional<std::int64_t> offset_ms;  // its wall clock minus this host's steady clock
    std::int64_t query_due_ms = 0;
    bool has_queried = false;
  };

  void exchange(Uid member, Now now, Outputs& outputs);
  void judge(std::int64_t own_offset_ms);

  const MemberList& member_list_;
  std::map<Uid, Peer> peers_;
  Uid coordinator_;
  bool has_work_ = false;
  std::optional<std::int64_t> own_offset_ms_;
  std::int64_t judge_from_ms_ = 0;
  std::map<Uid, std::int64_t> skewed_;
};

}  // namespace shoal::sharding
