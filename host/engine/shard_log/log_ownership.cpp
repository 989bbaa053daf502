#include "host/engine/shard_log/log_ownership.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t clock_drift = 16;  // a host's clock is assumed to be slow by at most 1/16

}  // namespace

void LogOwnership::claim() {
  SHOAL_ASSERT(phase_ == Phase::lost);
  phase_ = Phase::claiming;
}

void LogOwnership::claimed(const journal::Claimed& outcome, std::int64_t now_ns) {
  SHOAL_ASSERT(phase_ == Phase::claiming);
  phase_ = Phase::recovering;
  if (!has_read_ahead_) was_empty_ = true;
  next_ = outcome.next.value;
  committed_ = next_ - 1;
  uncommitted_from_ = next_;
  first_read_ = 0;
  // The former owner may reply for as long as its lease lasts, which a `leave` does not change.
  answers_from_ns_ = std::max(answers_from_ns_, now_ns + outcome.earlier_lease_ms * ns_per_ms);
  lease_start_.reset();
}

void LogOwnership::recovered() {
  SHOAL_ASSERT(phase_ == Phase::recovering);
  phase_ = Phase::open;
}

void LogOwnership::revoke() {
  phase_ = Phase::lost;
  is_leaving_ = false;
  has_read_ahead_ = false;
  ++number_;
  lease_start_.reset();
  handed_over_.clear();
  fragmented_.clear();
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

void LogOwnership::handed_over(const ClockReading& now) {
  if (!has_uncommitted()) return;
  handed_over_.push_back({next_ - 1, now});
  uncommitted_from_ = next_;
}

void LogOwnership::count_through(journal::Sequence through) {
  if (!fragmented_.empty()) [[unlikely]] {
    std::erase_if(fragmented_, [through](const Fragments& record) { return record.last <= through.value; });
    if (!fragmented_.empty()) through.value = std::min(through.value, fragmented_.front().first - 1);
  }
  committed_ = std::max(committed_, through.value);
  while (!handed_over_.empty() && handed_over_.front().sequence <= committed_) {
    lease_start_ = handed_over_.front().at;
    handed_over_.pop_front();
  }
}

// A wall clock that was set back can no longer tell how much time has passed, so that ends the lease too.
bool LogOwnership::has_lease(const ClockReading& now) const {
  if (!lease_start_ || now.wall_ns < lease_start_->wall_ns) return false;
  const std::int64_t elapsed_ns =
      std::max({now.steady_ns - lease_start_->steady_ns, now.boot_ns - lease_start_->boot_ns,
                now.wall_ns - lease_start_->wall_ns});
  return elapsed_ns < lease_ns_ - lease_ns_ / clock_drift;
}

}  // namespace shoal::engine
