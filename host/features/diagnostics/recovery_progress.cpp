#include "host/features/diagnostics/recovery_progress.hpp"

namespace shoal::control {

namespace {

constexpr std::int64_t estimate_lifetime_ms = 30'000;  // without progress

}  // namespace

void RecoveryProgress::add(const Sample& sample) {
  if (last_.shards == 0) {
    began_ms_ = sample.now_ms;
    replayed_ = 0;
  } else if (sample.unreplayed < last_.unreplayed) {
    if (replayed_ == 0) replay_began_ms_ = last_.now_ms;
    replayed_ += last_.unreplayed - sample.unreplayed;
    progressed_ms_ = sample.now_ms;
  }
  last_ = sample;
}

std::optional<management::RecoveryStatus> RecoveryProgress::status() const {
  if (last_.shards == 0) return std::nullopt;
  management::RecoveryStatus status{.shards = last_.shards,
                                    .seconds = static_cast<double>(last_.now_ms - began_ms_) / 1e3};
  if (replayed_ == 0) return status;
  status.percent = static_cast<std::uint32_t>(100 * replayed_ / (replayed_ + last_.unreplayed));
  if (last_.now_ms - progressed_ms_ < estimate_lifetime_ms)
    status.seconds_left =
        static_cast<double>(last_.now_ms - replay_began_ms_) / 1e3 * last_.unreplayed / replayed_;
  return status;
}

}  // namespace shoal::control
