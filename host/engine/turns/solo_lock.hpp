#pragma once
// SoloLock lets one traced turn run alone on its host, so that a death of the process points to that turn.
// The lock expires, so a shard whose log has stalled does not block the others. [any-thread]

#include <atomic>
#include <cstdint>

namespace shoal::engine {

class SoloLock {
 public:
  bool is_held(std::int64_t now_ns) const { return now_ns < until_ns_; }
  // Returns the token for `release`, or 0 if the lock is held.
  std::int64_t acquire(std::int64_t now_ns) {
    std::int64_t until_ns = until_ns_;
    const std::int64_t token = now_ns + hold_ns;
    return now_ns >= until_ns && until_ns_.compare_exchange_strong(until_ns, token) ? token : 0;
  }
  // Like `acquire`, for a turn that is not a suspect. It succeeds only a few times after each pause in such
  // attempts: enough for a quiet host, while a busy host is neither slowed down nor likely to be killed
  // during a solo turn.
  std::int64_t acquire_spare(std::int64_t now_ns) {
    if (spares_due_ns_.exchange(now_ns + spare_pause_ns) <= now_ns) spares_taken_ = 0;
    return spares_taken_++ < spares_max ? acquire(now_ns) : 0;
  }
  void release(std::int64_t token) { until_ns_.compare_exchange_strong(token, 0); }

 private:
  static constexpr std::int64_t hold_ns = 2'000'000'000;
  static constexpr std::int64_t spare_pause_ns = 10'000'000'000;
  static constexpr std::uint64_t spares_max = 4;

  std::atomic<std::int64_t> until_ns_{0};
  std::atomic<std::int64_t> spares_due_ns_{0};
  std::atomic<std::uint64_t> spares_taken_{0};
};

}  // namespace shoal::engine
