#pragma once
// LogBound rate-limits one kind of diagnostic log line. A lane may write `lines_max` such lines between two
// of its periodic ticks, and logs the number of suppressed lines at the tick. Only the owning lane uses the
// object.

#include <cstdint>
#include <utility>

namespace shoal::engine {

class LogBound {
 public:
  static constexpr std::uint64_t lines_max = 5;

  // Whether another line may be written.
  bool admits() { return count_++ < lines_max; }
  // Called at each tick. Returns the number of suppressed lines, and resets the count.
  std::uint64_t take_suppressed() {
    const std::uint64_t count = std::exchange(count_, 0);
    return count > lines_max ? count - lines_max : 0;
  }

 private:
  std::uint64_t count_ = 0;
};

}  // namespace shoal::engine
