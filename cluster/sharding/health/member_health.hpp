#pragma once
// MemberHealth is what the coordinator knows about its members' health besides their reports. It decides
// whether one member is a better home than another.
//
// A shard's home is the host that runs it, and a review is a pass in which the coordinator reconsiders the
// homes. A member's problems are stalls of its journal, its Kafka sources or a worker thread. A member is on
// probation for a while after stalled shards were moved away from it.

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home.hpp"
#include "cluster/sharding/protocol/stall.hpp"

namespace shoal::sharding {

class MemberHealth {
 public:
  enum class Log : std::uint8_t { idle, busy };

  explicit MemberHealth(const Config& config) : timeout_ms_(config.stall_timeout_ms()) {}

  // The next three functions return true if the homes need a review.
  //
  // Must be called in each step of the coordinator, with the state of the coordinator's own log. While that
  // log is slow, or has just been, the journal is suspected on all members. Idle members would not notice.
  bool follow_log(Log log, std::int64_t now_ms);
  // See LinkWatch::sidelined.
  // These members must give up their shards because they cannot talk to another member.
  bool set_sidelined(const std::vector<Uid>& members);
  // See ClockWatch::skewed.
  bool set_skewed(const std::map<Uid, std::int64_t>& members);

  bool is_sidelined(Uid member) const { return std::ranges::count(sidelined_, member) > 0; }
  bool is_skewed(Uid member) const { return skewed_.contains(member); }
  // Returns the problems that a member has or may have.
  Stalls suspected(const Fitness& member) const;
  // Whether `one` has no problem that `other` lacks, and is known to be free of one of `other`'s problems or
  // of its probation. The relation has no cycles, so some member always remains.
  bool is_fitter(const Fitness& one, const Fitness& other) const;

 private:
  std::int64_t timeout_ms_;
  std::int64_t log_idle_ms_ = never_ms;
  std::int64_t log_suspected_until_ms_ = 0;
  bool is_log_suspected_ = false;
  std::vector<Uid> sidelined_;
  std::map<Uid, std::int64_t> skewed_;
};

}  // namespace shoal::sharding
