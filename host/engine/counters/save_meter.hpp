#pragma once
// SaveMeter watches the states that one type's entities save after their turns on one lane. It detects the
// two signs that a state holds a collection which belongs in rows: saving takes most of the lane's processor
// time, or a state is near the size limit.
//
// Only large states are timed, and only some of them, so small states cost two comparisons. [lane]

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::engine {

class SaveMeter {
 public:
  // Returns the calling thread's processor time in nanoseconds.
  using CpuClock = std::int64_t (*)();
  static std::int64_t thread_cpu_ns();
  struct State {
    std::string entity;
    std::size_t bytes = 0;
    std::size_t bytes_max = 0;
  };

  explicit SaveMeter(CpuClock cpu_ns = thread_cpu_ns) : cpu_ns_(cpu_ns) {}

  // Call these two functions around each save. An erasure counts as an empty state.
  void begin() {
    if (is_next_timed_) [[unlikely]]
      began_ns_ = cpu_ns_();
  }
  void end(std::string_view entity, std::size_t bytes, std::size_t bytes_max) {
    if (is_watching_ || bytes >= large_bytes_min) [[unlikely]]
      note(entity, bytes, bytes_max);
  }

  // Call it at each tick, with the steady time. Returns what to warn about, or an empty string.
  std::string warning(std::int64_t now_ns);

 private:
  static constexpr std::size_t large_bytes_min = 1024;

  void note(std::string_view entity, std::size_t bytes, std::size_t bytes_max);
  void end_window(std::int64_t now_ns);

  CpuClock cpu_ns_;
  bool is_watching_ = false;  // the next save is timed, or a state is near its limit
  bool is_next_timed_ = false;
  std::uint32_t large_saves_ = 0;
  std::int64_t began_ns_ = 0;
  // The current window: where it began on both clocks, the estimated time of its saves, and its largest
  // state.
  std::int64_t window_ns_ = 0;
  std::int64_t window_cpu_ns_ = 0;
  std::int64_t saving_ns_ = 0;
  State largest_;
  std::string slow_saves_;  // the warning about the last window
  State near_limit_;
  std::int64_t near_limit_until_ns_ = 0;  // 0 until the next tick
};

}  // namespace shoal::engine
