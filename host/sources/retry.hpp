#pragma once
// Retry schedules retries with exponential backoff. The caller passes the time and the random numbers. The
// class is not thread-safe.

#include <chrono>
#include <cstdint>

#include "host/base/backoff.hpp"

namespace shoal::sources {

class Retry {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Retry(engine::Backoff backoff) : backoff_(backoff) {}

  // The time of the next attempt. The first attempt is due immediately.
  Clock::time_point due() const { return due_; }
  bool is_due(Clock::time_point now) const { return now >= due_; }

  void failed(Clock::time_point now, std::uint64_t random) {
    if (failures_ < UINT32_MAX) ++failures_;
    due_ = now + std::chrono::milliseconds(backoff_.pause_ms(failures_, random));
  }
  // Resets the backoff.
  void succeeded() {
    failures_ = 0;
    due_ = {};
  }
  // Makes the next attempt due immediately, without resetting the backoff.
  void hurry() { due_ = {}; }

 private:
  engine::Backoff backoff_;
  std::uint32_t failures_ = 0;
  Clock::time_point due_{};
};

}  // namespace shoal::sources
