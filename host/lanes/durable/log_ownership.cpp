#include "host/lanes/durable/log_ownership.hpp"

#include <algorithm>

#include "host/lanes/messages/lane_clock.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

constexpr std::int64_t clock_drift = 16;  // a host's clock runs slower by one part in so many at most

}  // namespace

void LogOwnership::claim() {
  SHOAL_ASSERT(phase_ == Phase::lost);
  phase_ = Phase::claiming;
}

void LogOwnership::claimed(const journal::Claimed& outcome, std::int64_t now_ns) {
  SHOAL_ASSERT(phase_ == Phase::claiming);
  phase_ = Phase::recovering;
  was_empty_ = true;
  next_ = outcome.next.value;
  counted_ = next_ - 1;
  uncommitted_from_ = next_;
  // The former owner may answer for as long as its lease runs, which a `leave` does not change.
  answers_from_ns_ = std::max(answers_from_ns_, now_ns + outcome.earlier_lease_ms * ns_per_ms);
  lease_until_ns_ = 0;
}

void LogOwnership::recovered() {
  SHOAL_ASSERT(phase_ == Phase::recovering);
  phase_ = Phase::open;
}

void LogOwnership::revoke() {
  phase_ = Phase::lost;
  is_leaving_ = false;
  ++number_;
  lease_until_ns_ = 0;
  handed_over_.clear();
}

void LogOwnership::give_up() {
  SHOAL_ASSERT(phase_ == Phase::lost);
  phase_ = Phase::given_up;
}

void LogOwnership::leave() {
  SHOAL_ASSERT(phase_ == Phase::open || phase_ == Phase::recovering);
  revoke();
  is_leaving_ = true;
  phase_ = Phase::closing;
}

void LogOwnership::handed_over(std::int64_t now_ns) {
  if (!has_uncommitted()) return;
  handed_over_.push_back({next_ - 1, now_ns});
  uncommitted_from_ = next_;
}

void LogOwnership::count_through(journal::Sequence through) {
  counted_ = std::max(counted_, through.value);
  while (!handed_over_.empty() && handed_over_.front().sequence <= counted_) {
    lease_until_ns_ = handed_over_.front().at_ns + lease_ns_ - lease_ns_ / clock_drift;
    handed_over_.pop_front();
  }
}

}  // namespace shoal::lanes
