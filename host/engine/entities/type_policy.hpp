#pragma once
// TypePolicy holds the configured life cycle of one type's entities. TypeMemory holds what one lane tracks
// for the entities of a type, including data that outlives an entity's restarts.

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/config/config.hpp"
#include "host/engine/counters/counters.hpp"
#include "host/engine/counters/save_meter.hpp"
#include "host/engine/entities/durability/state_copy.hpp"
#include "host/engine/entities/failures/circuit_breaker.hpp"
#include "host/engine/entities/failures/failure_budget.hpp"
#include "host/engine/entities/replacement/generations.hpp"
#include "host/engine/eviction/eviction.hpp"
#include "host/engine/shard_log/commit_schedule.hpp"
#include "host/engine/shard_tables/request_window.hpp"
#include "host/engine/shard_tables/row_budget.hpp"
#include "host/engine/turns/owned_input.hpp"
#include "host/engine/turns/state_audit.hpp"

namespace shoal::engine {

using config::Durability;

using EntityIds = std::set<std::string, std::less<>>;

// The policy changes only when the type is reopened, except for what `follow_additions` sets.
struct TypePolicy {
  // Adopts the values that change when a source or another type is added to the application.
  void follow_additions(const TypePolicy& next) {
    source_count = next.source_count;
    partial_sources = next.partial_sources;
    pipeline = next.pipeline;
    requests.longest_window_ms = next.requests.longest_window_ms;
  }

  Durability durability = Durability::none;
  CommitIntervals intervals{};  // they also pace the fetches of the type's sources
  // Emits and dead letters are sent in Kafka transactions. Requires a durable type.
  bool is_exactly_once = false;
  // A full log drops its oldest dead letter, instead of holding input.
  bool drops_letters = false;
  // Each shard has one entity, which always runs (see Worker).
  bool has_workers = false;
  // There is one worker per partition. After a failed turn, it continues without a back-off.
  bool is_flow = false;
  // All shards are on this host, and the cluster does not know of them. The type is not durable.
  bool is_local = false;
  // A shard that several partitions feed runs their records in timestamp order (see ShardJoins).
  bool joins_by_timestamp = false;
  bool orders_topics_apart = false;  // that order holds only within each topic
  // For a durable type with "remember entities", this is how many entities the host starts per second after a
  // restart. If it is 0, entities are started only by their next message.
  std::uint32_t remembered_starts_a_second = 0;
  bool remembers() const { return remembered_starts_a_second > 0; }
  // An entity is passivated after this long without a message. With nullopt, idle entities stay in memory.
  std::optional<std::chrono::milliseconds> passivate_after;
  // A durable entity is erased after this long without a change. With nullopt, entities never expire.
  std::optional<std::chrono::milliseconds> erase_after{};
  bool erases_by_clock = false;  // expiry does not wait for a backlog
  // An erased entity leaves its shard's log within this time. With nullopt, it does at the next checkpoint.
  std::optional<std::chrono::milliseconds> erase_within{};
  // The limit of active entities per shard, or nullopt for no limit.
  std::optional<std::uint32_t> active_max;
  EvictionPolicy eviction = EvictionPolicy::tinylfu;
  // Whether entities may be passivated under memory pressure.
  bool is_shed = false;
  bool keeps_timers = false;  // except for those with timers, which passivation would cancel
  // The last message that a passivating entity receives. The entity responds by calling `stop`.
  std::optional<MessageNumber> stop_message;
  std::chrono::milliseconds stop_timeout{10'000};  // after this time, the host stops the entity itself
  FailurePolicy failure;
  BreakerPolicy breaker{};
  std::shared_ptr<const EntityIds> parked{};  // the entities that the configuration parks; null if none
  RequestWindow::Options requests;
  std::shared_ptr<RowBudget> row_budget{};  // all types share it; null for no limit
  // For a replicated type, the limit for the ids and JSON of all its entities. Otherwise 0.
  std::size_t replica_bytes_max = 0;
  bool is_replicated() const { return replica_bytes_max > 0; }
  bool has_local_workers() const { return is_local && has_workers; }
  // Local workers and replicated types run before their module is ready, because they may make it ready.
  bool needs_ready_module() const { return !has_local_workers() && !is_replicated(); }
  // How many sources feed every shard of the type.
  std::uint32_t source_count = 0;
  // The partitions of each source that reads only some.
  std::vector<std::vector<std::uint32_t>> partial_sources{};
  // The message with which a worker is notified of changes in the replicas that it reads.
  std::optional<MessageNumber> change_message{};
  // The sink to which a durable type emits its events or states; empty for none.
  std::string publish{};
  std::vector<std::string> indexes{};  // the fields of the state that are indexed
  // These two settings apply only to a blocking type, which runs in its own thread pool.
  std::uint32_t blocking_threads = 16;
  // Warn about a handler that runs longer; 0 disables the warning.
  std::chrono::milliseconds blocking_warning{60'000};
  // The type runs on event time, and so do all its sources. The next three members are set only then.
  bool is_timed = false;
  bool may_forward = false;              // one of its sources can forward misplaced records
  std::vector<TypeNumber> upstream{};    // the types whose output watermarks bound its input watermark
  std::vector<TypeNumber> downstream{};  // the types that have it as upstream
  std::vector<TypeNumber> pipeline{};    // the types that `upstream` connects it with, including itself
  std::uint64_t definition = 0;          // see config::Application::definition_of
};

// All shards of one type on one lane share this object.
class TypeMemory {
 public:
  // `counters` are read by other threads, and may be null.
  explicit TypeMemory(const TypePolicy& policy, std::shared_ptr<TypeCounters> counters = nullptr)
      : failures(policy.failure),
        counters_(counters ? std::move(counters) : std::make_shared<TypeCounters>()) {}

  // The number of entities that have a constructed object.
  std::uint64_t entities() const { return entities_; }
  void entity_made(Side side, std::uint64_t count = 1) {
    generations.usage(side).entities += count;
    show(counters_->entities, entities_ += count);
  }
  void entity_gone(Side side) {
    --generations.usage(side).entities;
    show(counters_->entities, --entities_);
  }

  // Accounts for a message or Kafka record that is stashed or queued at its entity.
  void retained(const OwnedInput& one) {
    show(counters_->retained_bytes, retained_bytes_ += one.bytes());
    if (one.counts_as_message()) retained_message_bytes_ += one.bytes();
  }
  void retained_gone(const OwnedInput& one) {
    show(counters_->retained_bytes, retained_bytes_ -= one.bytes());
    if (one.counts_as_message()) retained_message_bytes_ -= one.bytes();
  }
  // The result excludes Kafka records, which have a separate limit per partition.
  std::size_t retained_message_bytes() const { return retained_message_bytes_; }

  struct NamedMeter {
    MessageMeter* meter;
    std::string name;  // of the message
  };
  // Returns null before the message's first turn. Both results are valid until the next `add_meter`.
  const NamedMeter* find_meter(MessageNumber message) const { return meters_.find(message); }
  [[gnu::noinline]] const NamedMeter& add_meter(std::string_view name) {
    return meters_.add(modules::message_number(name),
                       {&counters_->messages.find_or_add(name), std::string(name)});
  }

  EdgeCounters& edges() { return counters_->edges; }
  void turn_succeeded() { count(counters_->turns_succeeded); }
  void entity_shed() { count(counters_->shed); }
  void entity_expired() { count(counters_->expired); }
  // Counts an entity that did not stop in time after its stop message.
  void stop_timed_out() { count(counters_->stop_timeouts); }
  // Counts a reminder that has run successfully.
  void reminder_ran() { count(counters_->reminders_run); }

  // Calls FailureBudget::failed, and updates the counter of parked (suspended) entities.
  FailureBudget::Answer failed(std::string_view id, std::string_view reason, std::int64_t now_ms,
                               std::uint64_t random) {
    const FailureBudget::Answer answer = failures.failed(id, reason, now_ms, random);
    show(counters_->parked, failures.parked() + guarded_);
    return answer;
  }
  bool unpark(std::string_view id) {
    const bool was_parked = failures.is_parked(id) && failures.reset(id);
    show(counters_->parked, failures.parked() + guarded_);
    return was_parked;
  }
  // Sets the number of entities that crashes or the configuration have parked.
  void set_guarded(std::uint64_t parked) {
    guarded_ = parked;
    show(counters_->parked, failures.parked() + guarded_);
  }

  Generations generations;
  FailureBudget failures;
  SaveMeter saves;
  StateAudit audit;
  StateCopy state_copy;
  // The type runs no turns yet, because a replica that it reads is incomplete, or its module is not ready.
  bool is_preparing = false;
  // This host is closing the type's shards in order to open them again, so their messages wait.
  bool is_reopening = false;
  bool was_reopened = false;  // messages may have been addressed by an earlier placement
  // When somebody last waited for the type, on the steady clock (see ../context/beat.hpp).
  std::int64_t awaited_ns = 0;

 private:
  static void show(std::atomic<std::uint64_t>& counter, std::uint64_t number) {
    counter.store(number, std::memory_order_release);
  }

  std::uint64_t entities_ = 0;
  std::uint64_t guarded_ = 0;
  std::size_t retained_bytes_ = 0;
  std::size_t retained_message_bytes_ = 0;
  std::shared_ptr<TypeCounters> counters_;
  modules::NumberMap<MessageNumber, NamedMeter> meters_;
};

}  // namespace shoal::engine
