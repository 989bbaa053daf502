#include "cluster/sharding/health/member_health.hpp"

#include <utility>

namespace shoal::sharding {

bool MemberHealth::follow_log(Log log, std::int64_t now_ms) {
  if (log_idle_ms_ <= now_ms - timeout_ms_ / 2) log_suspected_until_ms_ = now_ms + timeout_ms_;
  if (log == Log::idle) log_idle_ms_ = now_ms;
  const bool is_suspected = now_ms < log_suspected_until_ms_;
  return std::exchange(is_log_suspected_, is_suspected) != is_suspected;
}

bool MemberHealth::set_sidelined(const std::vector<Uid>& members) {
  return std::exchange(sidelined_, members) != members;
}

bool MemberHealth::set_skewed(const std::map<Uid, std::int64_t>& members) {
  return std::exchange(skewed_, members) != members;
}

Stalls MemberHealth::suspected(const Fitness& member) const {
  Stalls all = member.suspected;
  all.bits |= member.stalled.bits;
  if (is_log_suspected_) all.add(Stall::journal);
  return all;
}

bool MemberHealth::is_fitter(const Fitness& one, const Fitness& other) const {
  return other.stalled.includes(one.stalled) &&
         (!suspected(one).includes(other.stalled) || (other.is_on_probation && !one.is_on_probation));
}

}  // namespace shoal::sharding
