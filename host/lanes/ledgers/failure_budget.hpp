#pragma once
// FailureBudget: applies the failure policy to an entity whose turn has failed, and tracks parked entities.
//
// Pure: times (steady milliseconds) and random numbers are arguments. There is one per type and lane. It is
// off the path of successful records: `is_parked` costs one comparison while nothing is parked.
//
// - stop: the next message creates a new entity.
// - restart: the entity is recreated after a Backoff. The count of consecutive failures is reset once it has
//   lived for `failure_window_ms` since its last failure or restart.
// - park: its messages are refused until an operator unparks it. This follows `failures_max` failures within
//   `failure_window_ms`, or the first failure if the policy is `park`.
//
// At most `entities_max` failing entities are tracked; the one whose last failure is oldest is forgotten and
// counted. At most `parked_max` are parked; further ones are counted, and stopped or restarted after
// `backoff_max_ms` instead. A parked entity is never evicted, because it would silently receive messages
// again.

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace shoal::lanes {

enum class OnFailure : std::uint8_t { stop, restart, park };

struct FailurePolicy {
  OnFailure on_failure = OnFailure::stop;
  std::int64_t backoff_min_ms = 200;
  std::int64_t backoff_max_ms = 30'000;
  std::uint32_t failures_max = 0;  // 0: no limit
  std::int64_t failure_window_ms = 60'000;
  std::uint32_t entities_max = 10'000;
  std::uint32_t parked_max = 10'000;
};

inline constexpr std::size_t parked_reason_bytes_max = 512;

class FailureBudget {
 public:
  struct Answer {
    OnFailure what;
    std::int64_t restart_ms;  // for `restart`: when
  };
  struct Parked {
    std::int64_t since_ms;
    std::uint32_t failures;  // within the window, the last one included
    std::string reason;      // of the last failure
  };

  // Requires: 0 < backoff_min_ms <= backoff_max_ms, failure_window_ms > 0, both limits > 0, failures_max <=
  // 1,000.
  explicit FailureBudget(const FailurePolicy& policy);

  // Records a failed turn. `random` is the jitter for the restart. A reason over 512 bytes is truncated at a
  // character boundary. Requires: the entity is not parked.
  Answer failed(std::string_view id, std::string_view reason, std::int64_t now_ms, std::uint64_t random);

  bool is_parked(std::string_view id) const { return !parked_.empty() && find_parked(id) != nullptr; }
  // Returns null if the entity is not parked. Valid until the budget changes.
  const Parked* find_parked(std::string_view id) const;

  // Unparks the entity and forgets its failures. Returns false if it was not parked.
  bool reset(std::string_view id);

  // Calls `visit(id, parked)` for the parked entities after `after`, in id order, until it returns false.
  // `visit` must not change the budget.
  void list_parked(std::string_view after,
                   const std::function<bool(std::string_view, const Parked&)>& visit) const;

  // Forgets up to `entities_max` entities that have lived for a window without a failure. `failed` frees more
  // entries than it adds, so this matters only for a type that has stopped failing.
  void expire(std::int64_t now_ms, std::uint32_t entities_max);

  std::uint64_t failing() const { return failing_.size(); }
  std::uint64_t parked() const { return parked_.size(); }
  std::uint64_t forgotten() const { return forgotten_; }          // because of entities_max
  std::uint64_t parks_refused() const { return parks_refused_; }  // because of parked_max

 private:
  struct Failing {
    std::string id;
    std::vector<std::int64_t> failed_ms;  // within the window, oldest first; at most failures_max
    std::uint32_t run = 0;                // consecutive failures, less than a window apart
    std::int64_t alive_from_ms = 0;       // the time of the last failure or restart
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
  Order order_;                                                    // by last failure, oldest first
  std::unordered_map<std::string_view, Order::iterator> failing_;  // the keys point into the list
  std::map<std::string, Parked, std::less<>> parked_;
  std::uint64_t forgotten_ = 0;
  std::uint64_t parks_refused_ = 0;
};

}  // namespace shoal::lanes
