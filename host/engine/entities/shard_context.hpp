#pragma once
// ShardContext holds the options with which a shard was created, and has the functions that set up the
// shard's turns. A turn is one run of an entity's code, such as the handling of one message.
//
// The context is owned by the shard, and is constant during the shard's life. The shard's components read the
// context, and the context refers to none of them.

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/entities/attachment.hpp"
#include "host/engine/entities/blocking/blocking_port.hpp"
#include "host/engine/entities/entity_table.hpp"
#include "host/engine/entities/failures/crash_guard.hpp"
#include "host/engine/entities/ordered_asks.hpp"
#include "host/engine/entities/shard_shared_state.hpp"
#include "host/engine/entities/timers/worker.hpp"
#include "host/engine/entities/type_policy.hpp"
#include "host/engine/shard_log/shard_journal.hpp"
#include "host/engine/turns/catalogue.hpp"
#include "host/engine/turns/turn.hpp"
#include "host/engine/turns/turn_timing.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

struct ShardOptions {
  ShardId id;
  TypeNumber type_number;
  std::shared_ptr<const modules::NamedType> type;
  std::shared_ptr<Placement> placement;  // tells which ids belong to this shard
  TypePolicy policy;
  TypeMemory* memory = nullptr;  // holds the type's generations (loaded module versions)
  ShardSharedState* shared_state = nullptr;
  BlockingPort* blocking = nullptr;         // set for a blocking type
  std::unique_ptr<ShardJournal> journal{};  // set for a durable type
  std::int64_t now_ns = 0;                  // on the steady clock
};

// The arguments of a behaviour's `receive`. `bytes` is the body of the Kafka record or message.
struct MessageBody {
  // Returns the message's index in the given generation of the type, or `no_index` if that generation has no
  // such message.
  std::uint32_t index_in(const modules::EntityType& type) const {
    if (message_index != modules::MessageType::no_index) [[likely]]
      return message_index;
    const modules::MessageType* found = type.find_message(message);
    return found == nullptr ? message_index : found->index;
  }

  // The message's index in the module's table of messages, or `no_index` if it has to be looked up.
  std::uint32_t message_index;
  MessageNumber message;
  shoal_bytes bytes;
};

// A shard without a log keeps these in-memory substitutes for the components of ShardJournal.
struct VolatileLedgers {
  VolatileLedgers(const ShardOptions& shard, const TellTimes& times)
      : tells({shard.type->log_name, shard.type_number, shard.id, times}, positions),
        requests(shard.policy.requests, body_bytes_max) {}

  SourcePositions positions;  // of the received tells that have finished
  ShardTells tells;
  ShardRequests requests;
  std::size_t open_asks = 0;  // the number of asks whose `on_reply` has not run yet
};

// The entities whose first queued turn waits for another attempt (see TurnRetries).
struct RetryingEntities {
  std::size_t count = 0;
  std::map<std::string, std::string> errors;  // by id, for those whose handlers have thrown `shoal::Retry`
};

// The blockers that the lane sets. All others follow from the state of the shard's components.
struct ShardFlags {
  bool is_leaving = false;            // the log is being released, and will not be claimed again
  bool is_closing = false;            // the shard creates no more entities
  bool defers_messages = false;       // messages wait in MessageRun, and later ones must wait behind them
  bool sends_plain_tells = false;     // a turn for one of the shard's Kafka records has sent a plain tell
  std::uint32_t watched_records = 0;  // how many own records OrderWatch has seen since the last forwarded one
};

class ShardContext : public ShardOptions {
 public:
  // `shard` is used only to put the shard on the work lists of its lane.
  ShardContext(ShardOptions options, Shard* shard);

  Generations& generations() const { return memory->generations; }
  // Returns the generation of the type that constructed the entity's object.
  const modules::EntityType& type_of(const Entity& entity) const { return generations()[entity.side()]; }
  // Whether the type's turns run in a separate thread pool.
  bool blocks() const { return blocking != nullptr; }
  // Whether entities may run turns: the shard has recovered from its log, or has no log.
  bool is_open() const { return journal == nullptr || journal->is_open(); }
  // Returns why this kind of work has to wait. Only the conditions in its column of the table are evaluated.
  template <Work work>
  Blockers blockers() const;
  template <Work work>
  [[gnu::always_inline]] bool may() const {
    return blockers<work>().empty();
  }
  // Whether the shard runs no code of its entities at all, but keeps them.
  bool is_suspended() const { return !may<Work::last_turn>(); }
  ShardFlags& flags() const { return flags_; }
  // Null unless the type has workers.
  Worker* worker() const { return worker_.get(); }
  // Whether this is the id of the worker's stand-in, and that should run now.
  bool needs_stand_in(std::string_view entity_id) const {
    return generations().has_stand_ins() && entity_id == worker_->stand_in_id();
  }
  // Whether the entity is a stand-in that has to end.
  bool is_former_stand_in(const Entity& entity) const {
    return generations().is_stand_in(entity.hash()) &&
           (!generations().has_stand_ins() || entity.side() != generations().new_side());
  }
  // Returns the id of the entity that handles the Kafka record.
  std::string_view id_of(const shoal_record& record) const {
    return worker_ == nullptr ? to_view(entity_id_of(record)) : worker_->id();
  }
  ShardTells& tells() const { return journal ? journal->tells() : volatile_->tells; }
  ShardRequests& requests() const { return journal ? journal->requests() : volatile_->requests; }
  // Requires: the shard has no log.
  std::size_t& open_asks() const { return volatile_->open_asks; }
  OrderedAsks& ordered_asks() const { return ordered_asks_; }
  RetryingEntities& retrying() const { return retrying_; }
  // Adds the shard to one of the lane's work lists.
  void enlist(ShardList list) const { shared_state->lists[list].push_back(shard_); }
  CrashGuard& guard() const { return guard_; }
  CircuitBreaker& breaker() const { return breaker_; }
  DeferredTurns& deferred() const { return deferred_; }
  void defer(const DeferredTurn& turn) const;

  // These functions count the entities that have an object. The type's counters, on which a module
  // replacement waits, omit a shard that is read ahead until `publish_objects`.
  void object_made(Side side) const {
    if (!hidden_objects_) return memory->entity_made(side);
    ++(*hidden_objects_)[side];
  }
  void object_gone(Side side) const {
    if (!hidden_objects_) return memory->entity_gone(side);
    --(*hidden_objects_)[side];
  }
  void object_moved(Side from, Side to) const;
  void publish_objects() const;

  // Every call into a behaviour starts here.
  [[gnu::always_inline]] void begin(Turn& turn, const Input& input) const {
    turn.begin(id, input);
    turn.set_shard_count(shard_count_);
    turn.set_is_worker(worker_ != nullptr);
    turn.entity().type = &generations().old_type();  // a placeholder until the entity is known
    if (journal || turn.durable() != nullptr) [[unlikely]] {
      direct_outputs(turn);
      if (policy.is_timed)
        time_turn(turn, {policy.upstream, policy.downstream}, journal->reminders().watermark_ms());
    }
  }
  void begin(Turn& turn, shoal_phase phase, const Entity& entity) const {
    begin(turn, {entity.id(), OwnCall{phase}});
  }
  // Directs the turn's outputs to the buffer that is held back until the log commits. For a shard without a
  // log, directs them to the lane's ordinary buffer.
  void direct_outputs(Turn& turn) const;
  // Passes the entity and its limits to the turn. `attachment` is the entity's Attachment, or null.
  void prepare(Turn& turn, const Entity& entity, const Attachment* attachment) const;
  // Tells the entity's followers, if it has any, that its state may change. `hash` is the hash_of its id.
  void notify_followers(std::uint64_t hash) const {
    if (shared_state->followed.may_have(hash)) shared_state->followed.notify(type_number, hash);
  }
  // Lets other threads observe the running turn for as long as the returned object exists.
  [[gnu::always_inline]] WatchedTurn watched(std::string_view entity_id) const {
    return {shared_state->turn_watch, type_number, entity_id, id};
  }
  // Attributes a crash to the entity's state for as long as the returned object exists.
  WatchedState watched_state(std::string_view entity_id) const {
    return {shared_state->turn_watch, {&generations()[generations().side_of(0)], id, entity_id}};
  }

  EntityRef ref_of(const Entity& entity) const {
    return {type_number, id, entity.block(), entity.incarnation()};
  }
  // Requires: the input has a message number.
  MessageBody body_of(const Input& input) const;

  // Explains to users which other shard the id belongs to.
  std::string why_elsewhere(std::string_view entity_id) const;
  // Returns the error for an id that belongs to no active entity.
  Error not_active() const;

 private:
  std::uint32_t shard_count_;
  std::unique_ptr<Worker> worker_;
  Shard* shard_;
  std::unique_ptr<VolatileLedgers> volatile_;  // null if the shard has a journal
  mutable ShardFlags flags_;
  mutable CircuitBreaker breaker_{policy.breaker};
  mutable CrashGuard guard_{type_number, type->name, id, policy.parked};
  mutable DeferredTurns deferred_;
  mutable RetryingEntities retrying_;
  mutable OrderedAsks ordered_asks_{shared_state->ordered_ask_bytes};
  mutable std::optional<std::array<std::uint64_t, 2>> hidden_objects_;  // indexed by side
};

template <Work work>
[[gnu::always_inline]] inline Blockers ShardContext::blockers() const {
  using enum Blocker;
  constexpr Blockers column = blockers_of(work);
  const ShardSharedState& lane = *shared_state;
  Blockers found;
  if (column.has(crash_hold) && guard_.is_held()) found.add(crash_hold);
  if (column.has(breaker_open) && breaker_.is_open()) found.add(breaker_open);
  if (column.has(crash_tracing) && guard_.is_traced()) found.add(crash_tracing);
  if (column.has(crash_verdict) && guard_.halts_rollout()) found.add(crash_verdict);
  if (column.has(leaving) && flags_.is_leaving) found.add(leaving);
  if (column.has(closing) && flags_.is_closing) found.add(closing);
  if (column.has(messages_deferred) && flags_.defers_messages) found.add(messages_deferred);
  // The other half of the type's limit stays free for the other shards.
  if (column.has(retries_full) && retrying_.count > 0 &&
      memory->retained_message_bytes() >= type_retained_bytes_max / 2)
    found.add(retries_full);
  if (column.has(tell_window_full) && tells().windows().holds()) found.add(tell_window_full);
  if (column.has(lane_congested) && flags_.sends_plain_tells && lane.is_congested) found.add(lane_congested);
  if (column.has(ask_window_full) && lane.is_ask_window_full && lane.asking_types.contains(type_number))
    found.add(ask_window_full);
  if (column.has(ordered_asks_full) && ordered_asks_.bytes() >= shard_ordered_bytes_max)
    found.add(ordered_asks_full);
  if (journal == nullptr) {
    // A local type needs no lease. A durable shard has its log's lease, and claims no log while its
    // type is preparing.
    if (column.has(lease_expired) && lane.is_lease_expired && !policy.is_local) found.add(lease_expired);
    if (column.has(preparing) && memory->is_preparing) found.add(preparing);
    return found;
  }
  if (column.has(recovering) && !journal->is_open()) found.add(recovering);
  if (column.has(outputs_stalled) && journal->are_outputs_stalled()) found.add(outputs_stalled);
  if (column.has(letters_full) && journal->are_letters_full()) found.add(letters_full);
  if (column.has(letters_overfull) && journal->emits().are_letters_overfull()) found.add(letters_overfull);
  if (column.has(solo_turn) && guard_.is_traced() && journal->crashes().trace().holds_lock())
    found.add(solo_turn);
  if (column.has(turns_deferred) && deferred_.is_listed) found.add(turns_deferred);
  if (column.has(tell_backlog_full) && journal->tells().windows().is_blocked()) {
    const TellWindows& windows = journal->tells().windows();
    const bool is_cycle = windows.distance() >= cycle_distance;
    // Tells that a full log of dead letters refuses carry no distance.
    const bool is_deadlock = windows.is_stalled() && (is_cycle || journal->are_letters_full());
    const Blocker which = is_deadlock ? tell_deadlock : is_cycle ? tell_cycle : tell_backlog_full;
    if (column.has(which)) found.add(which);
  }
  if (column.has(retrying_asks_full) && journal->asks().is_blocked()) found.add(retrying_asks_full);
  if (column.has(open_asks_full) && journal->asks().holds()) found.add(open_asks_full);
  return found;
}

[[gnu::always_inline]] inline void ShardContext::prepare(Turn& turn, const Entity& entity,
                                                         const Attachment* attachment) const {
  TurnEntity& of_turn = turn.entity();
  of_turn.ref.type = type_number;
  of_turn.ref.shard = id;
  of_turn.ref.block = entity.block();
  of_turn.ref.incarnation = entity.incarnation();
  of_turn.type = &type_of(entity);
  of_turn.timers_full = shared_state->timers.size() >= entity_timers_max;
  of_turn.retained = {attachment == nullptr ? 0 : attachment->retained_bytes,
                      memory->retained_message_bytes()};
  of_turn.timers = attachment == nullptr ? 0 : attachment->timers.size();
  // A pool also describes entities in turns, so PoolTurns decides for a blocking type.
  if (shared_state->followed.may_have(entity.hash()) && !blocks()) [[unlikely]]
    notify_followers(entity.hash());
}

inline MessageBody ShardContext::body_of(const Input& input) const {
  const modules::MessageType& known = generations().known().message(*input.message_number());
  const shoal_record* record = input.record();
  return {known.index, known.number, record != nullptr ? message_body_of(*record) : input.message()->body()};
}

}  // namespace shoal::engine
