#pragma once
// FailureBudget applies the failure policy (the supervision strategy) to an entity whose turn has failed,
// where a turn is the handling of one message. It also tracks parked entities. The possible results are:
// - stop: the next message creates a new entity.
// - restart: the entity is recreated after a Backoff. Its count of consecutive failures is reset once the
//   entity has lived for `failure_window_ms` since its last failure or restart.
// - park: the entity's messages are refused until an operator unparks the entity. This happens after
//   `failures_max` failures within `failure_window_ms`, or after the first failure if the policy is `park`.
//
// At most `entities_max` failing entities are tracked. Beyond that, the entity whose last failure is oldest
// is forgotten, and a counter is incremented. At most `parked_max` entities are parked. Further entities are
// counted, and are instead stopped, or restarted after `backoff_max_ms`. A parked entity is never forgotten,
// because it would silently receive messages again.
//
// There is one object per entity type and lane. The caller passes times (steady-clock milliseconds) and
// random numbers. Successful turns pay almost nothing: `is_parked` costs one comparison while no entity is
// parked.

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace shoal::engine {

enum class OnFailure : std::uint8_t { stop, restart, park };

struct FailurePolicy {
  OnFailure on_failure = OnFailure::stop;
  std::int64_t backoff_min_ms = 200;
  std::int64_t backoff_max_ms = 30'000;
  std::uint32_t failures_max = 0;  // 0 means no limit
  std::int64_t failure_window_ms = 60'000;
  std::uint32_t entities_max = 10'000;
  std::uint32_t parked_max = 10'000;
};

inline constexpr std::size_t parked_reason_bytes_max = 512;

class FailureBudget {
 public:
  struct Answer {
    OnFailure what;
    std::int64_t restart_ms;  // the time of the restart, if `what` is `restart`
  };
  struct Parked {
    std::int64_t since_ms;
    std::uint32_t failures;  // the number of failures within the window, including the last
    std::string reason;      // the reason for the last failure
  };

  // Requires: 0 < backoff_min_ms <= backoff_max_ms, failure_window_ms > 0, entities_max > 0, parked_max > 0,
  // failures_max <= 1,000.
  explicit FailureBudget(const FailurePolicy& policy);

  // Records a failed turn. `random` is the jitter for the restart. A reason over 512 bytes is truncated at a
  // character boundary. Requires: the entity is not parked.
  Answer failed(std::string_view id, std::string_view reason, std::int64_t now_ms, std::uint64_t random);

  bool is_parked(std::string_view id) const { return !parked_.empty() && find_parked(id) != nullptr; }
  // Returns null if the entity is not parked. The pointer is valid until the budget changes.
  const Parked* find_parked(std::string_view id) const;

  // Unparks the entity and forgets its failures. Returns false if it was not parked.
  bool reset(std::string_view id);

  // Calls `visit(id, parked)` for the parked entities whose ids sort after `after`, in id order, until
  // `visit` returns false. `visit` must not change the budget.
  void list_parked(std::string_view after,
                   const std::function<bool(std::string_view, const Parked&)>& visit) const;

  // Forgets up to `entities_max` entities that have lived for `failure_window_ms` without a failure. `failed`
  // also forgets such entities, faster than it adds new ones, so this call matters only for a type that has
  // stopped failing.
  void expire(std::int64_t now_ms, std::uint32_t entities_max);

  std::uint64_t failing() const { return failing_.size(); }
  std::uint64_t parked() const { return parked_.size(); }
  // Counts the failing entities that were dropped because of entities_max.
  std::uint64_t forgotten() const { return forgotten_; }
  std::uint64_t parks_refused() const { return parks_refused_; }  // entities not parked because of parked_max

 private:
  struct Failing {
    std::string id;
    // Failure times within the window, oldest first; at most failures_max.
    std::vector<std::int64_t> failed_ms;
    // The number of consecutive failures that were less than a window apart.
    std::uint32_t run = 0;
    std::int64_t alive_from_ms = 0;  // the time of the last failure or restart
  };
  using Order = std::list<Failing>;

  Failing& note(std::string_view id, std::int64_t now_ms);
  bool is_well(const Failing& failing, std::int64_t now_ms) const {
    return now_ms - failing.alive_from_ms >= policy_.failure_window_ms;
  }
  bool spent(const Failing& failing) const;
  std::int64_t backoff_ms(std::uint32_t run, std::uint64_t random) const;
  void forget(Order::iterator failing);

  FailurePolicy policy_;
  // The failing entities, sorted by the time of their last failure, oldest first.
  Order order_;
  std::unordered_map<std::string_view, Order::iterator> failing_;  // the keys point into `order_`
  std::map<std::string, Parked, std::less<>> parked_;
  std::uint64_t forgotten_ = 0;
  std::uint64_t parks_refused_ = 0;
};

}  // namespace shoal::engine
