#pragma once
// StateCopy holds a durable entity's state from before the current turn, so that the turn can fail without a
// read of the shard's log. It also limits what such copies cost, because most turns do not fail.
//
// Copies may take 2% of the lane's time. Each read of a log buys them about as much additional time as the
// read takes. However large a shard is, its failures therefore cost at most about as much as copying before
// every turn.
//
// The shards of one type on one lane share an instance. [lane]

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::engine {

class StateCopy {
 public:
  bool is_affordable(std::int64_t now_ns, std::size_t state_bytes) const {
    return credit_ns_ > 0 || (now_ns >= next_ns_ && state_bytes <= uncredited_bytes_max);
  }
  void charge(std::int64_t begin_ns, std::int64_t end_ns) {
    if (credit_ns_ > 0) {
      credit_ns_ -= end_ns - begin_ns;
    } else {
      next_ns_ = std::max(next_ns_, begin_ns - burst_ns) + (end_ns - begin_ns) * time_divisor;
    }
  }
  // Failures that share a read earn its credit once. A read takes about a nanosecond per byte.
  void credit_read(std::size_t log_bytes) {
    credit_ns_ = std::max(credit_ns_, static_cast<std::int64_t>(log_bytes));
  }

  std::vector<std::uint8_t> bytes;
  std::optional<std::uint32_t> version;  // nullopt unless `bytes` belong to the current turn

 private:
  static constexpr std::int64_t time_divisor = 50;
  static constexpr std::int64_t burst_ns = 100'000'000;  // unused time is saved up for so long
  // Copying a larger state would noticeably delay its turn.
  static constexpr std::size_t uncredited_bytes_max = 64 * 1024;

  std::int64_t credit_ns_ = 0;
  std::int64_t next_ns_ = 0;  // on the steady clock
};

}  // namespace shoal::engine
