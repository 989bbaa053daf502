#pragma once
// RepeatedFailures recognizes the connection failures that were logged within the last 30 s. While all
// brokers are down, each Kafka client bootstraps again up to 20 times a second, which defeats librdkafka's
// own suppression. [any-thread]

#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace shoal::journal {

class RepeatedFailures {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  static constexpr std::size_t failures_max = 256;  // further ones are not remembered

  // `text` is librdkafka's log line. The duration at its end is ignored.
  bool is_repeated(std::string_view text, TimePoint now) {
    const std::string failure(text.substr(0, text.rfind(" (after ")));
    const std::lock_guard lock(mutex_);
    std::erase_if(logged_at_,
                  [now](const auto& one) { return now - one.second >= std::chrono::seconds(30); });
    if (logged_at_.contains(failure)) return true;
    if (logged_at_.size() < failures_max) logged_at_.emplace(failure, now);
    return false;
  }

 private:
  std::mutex mutex_;
  std::map<std::string, TimePoint> logged_at_;
};

}  // namespace shoal::journal
