#pragma once
// ClusterHistory holds the latest snapshot (view) of the cluster's members that the membership thread has
// published, and the recent membership events. One thread writes it and any number of threads read it. Its
// mutex is held only for copying.
//
// The last `events_max` events are kept. A reader that falls behind is told how many events it has missed.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "host/api/cluster_api.hpp"

namespace shoal::node {

class ClusterHistory {
 public:
  static constexpr std::size_t events_max = 1'000;

  explicit ClusterHistory(management::ClusterView view);

  // Publishes the view and the events atomically. Numbers the events, and appends LeaderChanged if the leader
  // has changed. [membership]
  void publish(management::ClusterView view, std::vector<management::ClusterEvent> events,
               std::int64_t unix_ms);

  std::shared_ptr<const management::ClusterView> view() const;
  // Returns the first `limit` events with numbers above `after`. Without `after`, returns the last `limit`
  // events.
  management::ClusterEventPage events(std::optional<std::uint64_t> after, std::size_t limit) const;
  // Returns synthetic events that reconstruct the current view. All of them have the number of the last real
  // event.
  management::ClusterEventPage initial_events() const;
  // Returns the events of one uid or address, oldest first.
  std::vector<management::ClusterEvent> events_of(const std::string& address, std::uint64_t uid) const;

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const management::ClusterView> view_;
  std::deque<management::ClusterEvent> events_;
  std::uint64_t last_ = 0;
  std::int64_t published_ms_ = 0;
};

}  // namespace shoal::node
