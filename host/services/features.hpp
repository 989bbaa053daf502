#pragma once
// Features owns the objects that a host's features create, and calls the features at the steps of the host's
// life, in the order in which they have registered. [control]

#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace shoal::control {

class OtherMembers;

class Features {
 public:
  using Clock = std::chrono::steady_clock;

  Features() = default;
  Features(const Features&) = delete;
  Features& operator=(const Features&) = delete;
  ~Features() {
    while (!objects_.empty()) objects_.pop_back();
  }

  // The objects are destroyed in reverse order, after the lanes and the HTTP ports have stopped.
  template <class Object, class... Arguments>
  Object& make(Arguments&&... arguments) {
    const auto object = std::make_shared<Object>(std::forward<Arguments>(arguments)...);
    objects_.push_back(object);
    return *object;
  }
  // `poll` is called at least every 50 ms, also during the shutdown.
  void on_poll(std::function<void(Clock::time_point now)> poll) { polls_.push_back(std::move(poll)); }
  // `join` is called once if the host joins a cluster. Its argument is valid until the last `poll`.
  void on_join(std::function<void(OtherMembers&)> join) { joins_.push_back(std::move(join)); }
  // `stop` is called after the HTTP ports have stopped, and before any other part of the host does. The log
  // names `what` if it hangs.
  void on_stop(const char* what, std::function<void()> stop) { stops_.emplace_back(what, std::move(stop)); }

  void poll(Clock::time_point now) const {
    for (const auto& one : polls_) one(now);
  }
  void join(OtherMembers& others) const {
    for (const auto& one : joins_) one(others);
  }
  void stop(const std::function<void(const char* what)>& announce) const {
    for (const auto& [what, one] : stops_) {
      announce(what);
      one();
    }
  }

 private:
  std::vector<std::shared_ptr<void>> objects_;
  std::vector<std::function<void(Clock::time_point)>> polls_;
  std::vector<std::function<void(OtherMembers&)>> joins_;
  std::vector<std::pair<const char*, std::function<void()>>> stops_;
};

}  // namespace shoal::control
