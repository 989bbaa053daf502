#pragma once
// TypePolicy: the configured life cycle of one type's entities. TypeMemory: what one lane tracks for them
// across incarnations.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "host/lanes/entities/generations.hpp"
#include "host/lanes/eviction/eviction.hpp"
#include "host/lanes/ledgers/failure_budget.hpp"
#include "host/lanes/ledgers/request_window.hpp"
#include "host/lanes/telemetry/counters.hpp"
#include "host/lanes/turns/retained.hpp"

namespace shoal::lanes {

// The part of an entity that outlives its host.
enum class Durability : std::uint8_t {
  none,
  state,   // its last state
  events,  // the events its turns recorded
};

// Read-only after a type is opened.
struct TypePolicy {
  Durability durability = Durability::none;
  // For a durable type that remembers entities: how many this host starts per second after a restart. With 0,
  // entities wait for their next message.
  std::uint32_t remembered_starts_a_second = 0;
  bool remembers() const { return remembered_starts_a_second > 0; }
  // An entity is passivated after this long without a message; none: never.
  std::optional<std::chrono::milliseconds> passivate_after;
  // The limit of active entities per shard; none: no limit.
  std::optional<std::uint32_t> active_max;
  EvictionPolicy eviction = EvictionPolicy::tinylfu;
  // Whether entities may be passivated under memory pressure.
  bool is_shed = false;
  // The last message that a passivating entity receives. The entity responds by calling `stop`.
  std::optional<MessageNumber> stop_message;
  std::chrono::milliseconds stop_timeout{10'000};  // after this, the host stops it
  FailurePolicy failure;
  RequestWindow::Options requests;
  // For a blocking type.
  std::uint32_t blocking_threads = 16;
  std::chrono::milliseconds blocking_warning{60'000};  // 0: no warning
};

// Shared by the shards of one type on one lane.
class TypeMemory {
 public:
  // `counters` are read by other threads, and may be null.
  explicit TypeMemory(const TypePolicy& policy, std::shared_ptr<TypeCounters> counters = nullptr)
      : failures(policy.failure),
        counters_(counters ? std::move(counters) : std::make_shared<TypeCounters>()) {}

  // Entities with an object.
  std::uint64_t entities() const { return entities_; }
  void entity_made(Side side) {
    ++generations.usage(side).entities;
    show(counters_->entities, ++entities_);
  }
  void entity_gone(Side side) {
    --generations.usage(side).entities;
    show(counters_->entities, --entities_);
  }

  // Accounts for a message or record that is stashed or queued at its entity.
  void retained(const Retained& one) {
    show(counters_->retained_bytes, retained_bytes_ += one.bytes());
    if (one.is_message()) retained_message_bytes_ += one.bytes();
  }
  void retained_gone(const Retained& one) {
    show(counters_->retained_bytes, retained_bytes_ -= one.bytes());
    if (one.is_message()) retained_message_bytes_ -= one.bytes();
  }
  // Excludes records, which their partitions bound.
  std::size_t retained_message_bytes() const { return retained_message_bytes_; }

  // Counts an entity that did not stop in time after its stop message.
  void stop_timed_out() { count(counters_->stop_timeouts); }
  // Counts a successful reminder turn.
  void reminder_ran() { count(counters_->reminders_run); }

  // Calls FailureBudget::failed, and updates the counter of parked entities.
  FailureBudget::Answer failed(std::string_view id, std::string_view reason, std::int64_t now_ms,
                               std::uint64_t random) {
    const FailureBudget::Answer answer = failures.failed(id, reason, now_ms, random);
    show(counters_->parked, failures.parked());
    return answer;
  }
  bool unpark(std::string_view id) {
    const bool was_parked = failures.is_parked(id) && failures.reset(id);
    show(counters_->parked, failures.parked());
    return was_parked;
  }

  Generations generations;
  FailureBudget failures;

 private:
  static void show(std::atomic<std::uint64_t>& counter, std::uint64_t number) {
    counter.store(number, std::memory_order_release);
  }

  std::uint64_t entities_ = 0;
  std::size_t retained_bytes_ = 0;
  std::size_t retained_message_bytes_ = 0;
  std::shared_ptr<TypeCounters> counters_;
};

}  // namespace shoal::lanes
