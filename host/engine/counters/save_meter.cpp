#include "host/engine/counters/save_meter.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ctime>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::int64_t second_ns = 1'000'000'000;
constexpr std::uint32_t saves_per_timed_save = 16;
// A window ends when the lane has been busy for a second, or after this time.
constexpr std::int64_t window_ns_max = 10 * second_ns;
constexpr std::int64_t near_limit_warning_ns = 600 * second_ns;

}  // namespace

std::int64_t SaveMeter::thread_cpu_ns() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * second_ns + time.tv_nsec;
}

void SaveMeter::note(std::string_view entity, std::size_t bytes, std::size_t bytes_max) {
  if (std::exchange(is_next_timed_, false)) saving_ns_ += (cpu_ns_() - began_ns_) * saves_per_timed_save;
  if (bytes >= large_bytes_min) {
    is_next_timed_ = ++large_saves_ % saves_per_timed_save == 0;
    if (bytes > largest_.bytes) largest_ = {std::string(entity), bytes, bytes_max};
  }
  if (bytes >= bytes_max / 4 * 3) {
    near_limit_ = {std::string(entity), bytes, bytes_max};
    near_limit_until_ns_ = 0;
  } else if (entity == near_limit_.entity) {
    near_limit_ = {};
  }
  is_watching_ = is_next_timed_ || near_limit_.bytes > 0;
}

void SaveMeter::end_window(std::int64_t now_ns) {
  const std::int64_t cpu_ns = cpu_ns_();
  const std::int64_t busy_ns = cpu_ns - window_cpu_ns_;
  if (busy_ns < second_ns && now_ns - window_ns_ < window_ns_max) return;
  slow_saves_.clear();
  if (const std::int64_t whole_ns = std::max(busy_ns, second_ns); 2 * saving_ns_ > whole_ns) {
    slow_saves_ = fmt::format("saving states of up to {} bytes after each turn takes {} % of a lane's time",
                              largest_.bytes, std::min<std::int64_t>(saving_ns_ * 100 / whole_ns, 100));
  }
  window_ns_ = now_ns;
  window_cpu_ns_ = cpu_ns;
  saving_ns_ = 0;
  largest_ = {};
}

std::string SaveMeter::warning(std::int64_t now_ns) {
  if (largest_.bytes > 0 || !slow_saves_.empty()) end_window(now_ns);
  if (near_limit_until_ns_ == 0) near_limit_until_ns_ = now_ns + near_limit_warning_ns;
  if (near_limit_.bytes == 0 || now_ns >= near_limit_until_ns_) return slow_saves_;
  return fmt::format("the state of entity {} has {} bytes, and its turns fail above {}", near_limit_.entity,
                     near_limit_.bytes, near_limit_.bytes_max);
}

}  // namespace shoal::engine
