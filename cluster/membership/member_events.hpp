#pragma once
// MemberEvents manages subscriptions to membership events, and callbacks for when this node is up or removed.
//
// A listener first receives the current state, as a snapshot or as synthetic events, and then every new
// event. The events of one member arrive in the order of that member's states. A callback for a moment that
// has already passed runs immediately.
//
// Callbacks may register and cancel listeners; a new listener starts with the next event. The object must not
// outlive what its callbacks use. [control]

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "cluster/membership/membership.hpp"

namespace shoal::cluster {

struct MembersSnapshot {
  std::vector<Member> members;  // sorted by uid
  std::optional<Uid> leader;
};

class MemberEvents {
 public:
  using Id = StrongId<struct ListenerTag, std::uint64_t>;
  using OnEvent = std::function<void(const MemberEvent&)>;
  using OnMetrics = std::function<void(const NodeMetrics&)>;
  using OnSnapshot = std::function<void(const MembersSnapshot&)>;

  Id listen_after_snapshot(const Membership& membership, const OnSnapshot& on_snapshot, OnEvent on_event);
  Id listen_after_events(const Membership& membership, OnEvent on_event);
  // Delivers the latest metrics of each member, and then all newer metrics.
  Id listen_to_metrics(const Membership& membership, OnMetrics on_metrics);
  void cancel(Id id) {
    listeners_.erase(id);
    metrics_listeners_.erase(id);
  }

  // Each callback runs once. `on_up` runs when this node is up. `on_removed` runs when this node has left,
  // was downed or removed, or has failed to join.
  void on_up(std::function<void()> run);
  void on_removed(std::function<void()> run);

  // Must be called after each step of the membership, with that step's outputs.
  void publish(const Membership& membership, const Outputs& outputs);

 private:
  void run_all(std::vector<std::function<void()>>& callbacks);

  // Iterates by id, because a callback may add or cancel listeners, including itself.
  template <class Listeners, class Item>
  static void tell_all(const Listeners& listeners, Id last, const Item& item) {
    for (auto next = listeners.begin(); next != listeners.end() && next->first <= last;) {
      const Id id = next->first;
      const auto call = next->second;
      call(item);
      next = listeners.upper_bound(id);
    }
  }

  std::map<Id, OnEvent> listeners_;
  std::map<Id, OnMetrics> metrics_listeners_;
  std::uint64_t last_id_ = 0;
  std::vector<std::function<void()>> on_up_;
  std::vector<std::function<void()>> on_removed_;
  bool was_up_ = false;
  bool is_over_ = false;
};

}  // namespace shoal::cluster
