#pragma once
// AskWindow limits how many unanswered asks the entities of a lane may have before the lane stops consuming
// Kafka records. The backlog of a slow receiver thus stays in Kafka, where the waiting does not count against
// the asks' timeouts.
//
// The window's size adapts to the reply latency, like a delay-based congestion window (Brakmo and Peterson,
// "TCP Vegas", 1995). The window grows while replies take less than a quarter of the timeout, and shrinks
// otherwise. One lane owns the object, which does no I/O.

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace shoal::engine {

class AskWindow {
 public:
  // The limits of the window's size, counted in asks of full weight (see `open`).
  static constexpr std::size_t size_min = 256;
  static constexpr std::size_t size_max = 64 * 1024;

  // The part of the window that one ask occupies. A default-constructed Share occupies nothing.
  struct Share {
    std::uint64_t weight = 0;
    // A reply at or after this time counts as slow, and shrinks the window.
    std::int64_t late_from_ns = 0;
  };

  // Adds an ask to the window. An ask with a timeout above 5 s can afford a longer queue, and so has
  // proportionally less than the full weight.
  Share open(std::int64_t now_ns, std::int64_t deadline_ns) {
    const std::int64_t timeout_ns = deadline_ns - now_ns;
    const auto capped_ns = static_cast<std::uint64_t>(std::max(timeout_ns, full_weight_timeout_ns));
    const Share share{unit * full_weight_timeout_ns / capped_ns, now_ns + timeout_ns / 4};
    load_ += share.weight;
    return share;
  }
  void close(const Share& share) { load_ -= share.weight; }
  // Called when the ask has its reply or has timed out, before `close`. An underused window does not grow.
  void adapt(const Share& share, std::int64_t now_ns) {
    if (now_ns >= share.late_from_ns) {
      size_ = std::max(size_ - share.weight, size_min * unit);
    } else if (used() >= size_ / 4) {
      size_ = std::min(size_ + share.weight / 2, size_max * unit);
    }
  }

  std::size_t size() const { return size_ / unit; }
  // Sets the number of asks that entities have made but that have not been passed to `open` yet, such as
  // those that wait for a commit. They have the full weight.
  void set_unopened(std::size_t count) { unopened_ = count; }
  bool is_full() const { return used() >= size_; }

 private:
  std::uint64_t used() const { return load_ + unopened_ * unit; }

  static constexpr std::uint64_t unit = 1 << 16;
  static constexpr std::int64_t full_weight_timeout_ns = 5'000'000'000;

  std::uint64_t load_ = 0;
  std::size_t unopened_ = 0;
  std::uint64_t size_ = size_min * unit;
};

}  // namespace shoal::engine
