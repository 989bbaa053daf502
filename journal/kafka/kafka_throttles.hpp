#pragma once
// KafkaThrottles remembers which brokers have recently throttled a client. A broker reports that in its
// responses when a quota is exceeded (KIP-219). The caller passes the time. [any-thread]

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace shoal::journal {

class KafkaThrottles {
 public:
  using Clock = std::chrono::steady_clock;
  // A throttle is reported until this long after it has ended.
  static constexpr std::chrono::seconds lifetime{30};

  struct Throttle {
    std::string client;  // its `client.id`
    std::string broker;
    std::chrono::milliseconds delay{0};
    Clock::time_point at{};
  };

  void add(const Throttle& throttle) {
    const std::lock_guard lock(mutex_);
    expire(throttle.at);
    Throttle& longest = by_client_[throttle.client];
    if (throttle.delay >= longest.delay || throttle.at - longest.at > lifetime / 2) longest = throttle;
  }

  // Returns a recent one for each client, the longest first.
  std::vector<Throttle> recent(Clock::time_point now) {
    const std::lock_guard lock(mutex_);
    expire(now);
    std::vector<Throttle> all;
    all.reserve(by_client_.size());
    for (const auto& [client, throttle] : by_client_) all.push_back(throttle);
    std::ranges::sort(all, std::greater(), &Throttle::delay);
    return all;
  }

 private:
  void expire(Clock::time_point now) {
    std::erase_if(by_client_,
                  [now](const auto& one) { return one.second.at + one.second.delay + lifetime < now; });
  }

  std::mutex mutex_;
  std::map<std::string, Throttle> by_client_;
};

// Those of all clients of this process. librdkafka's callback has no argument for such an object.
KafkaThrottles& kafka_throttles();

}  // namespace shoal::journal
