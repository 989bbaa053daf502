#pragma once
// ReadAheadStatus passes the progress of one read-ahead from its lane to other threads. The lane holds it for
// as long as the read-ahead may write to the state store. [any-thread]

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "host/engine/counters/read_ahead_progress.hpp"

namespace shoal::engine {

class ReadAheadStatus {
 public:
  // All times are on the steady clock.
  explicit ReadAheadStatus(std::int64_t now_ns) : complete_at_ns_(now_ns) {}

  // `progress.lag_ms` is ignored. `complete_at_ns` is when the log ended where it has now been applied.
  void show(ReadAheadProgress progress, std::optional<std::int64_t> complete_at_ns = std::nullopt) {
    const std::lock_guard lock(mutex_);
    progress_ = std::move(progress);
    complete_at_ns_ = complete_at_ns.value_or(complete_at_ns_);
  }
  void end() {
    const std::lock_guard lock(mutex_);
    progress_.reset();
  }
  // Returns nullopt after `end`.
  std::optional<ReadAheadProgress> progress(std::int64_t now_ns) const {
    const std::lock_guard lock(mutex_);
    std::optional<ReadAheadProgress> progress = progress_;
    const std::int64_t lag_ns = std::max<std::int64_t>(now_ns - complete_at_ns_, 0);
    if (progress) progress->lag_ms = static_cast<std::uint64_t>(lag_ns / 1'000'000);
    return progress;
  }

 private:
  mutable std::mutex mutex_;
  std::optional<ReadAheadProgress> progress_{std::in_place};
  std::int64_t complete_at_ns_;
};

// A shard's stopped read-aheads. Nobody else may open the shard in the state store until they have expired.
using StoppedReaders = std::vector<std::weak_ptr<const ReadAheadStatus>>;

inline bool have_ended(const StoppedReaders& readers) {
  return std::ranges::all_of(readers, [](const auto& reader) { return reader.expired(); });
}

}  // namespace shoal::engine
