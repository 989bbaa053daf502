#pragma once
// A Shard holds the entities of one shard of one entity type, and dispatches Kafka records and messages to
// them.
//
// One lane owns and uses the object. An entity is created by its first message, and runs one turn at a time.
// A turn is one run of an entity's code, such as the handling of one message. A turn's outputs are buffered
// in the lane's Outputs. A failed turn is rolled back, and the entity's object is destroyed. A message that
// an entity cannot run yet is queued, and later returned by `take_waiting`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/counters/shard_work.hpp"
#include "host/engine/entities/blocking/pool_turns.hpp"
#include "host/engine/entities/durability/entity_checkpoint.hpp"
#include "host/engine/entities/durability/expiry.hpp"
#include "host/engine/entities/durability/feed_loader.hpp"
#include "host/engine/entities/durability/light_checkpoint.hpp"
#include "host/engine/entities/durability/recovery.hpp"
#include "host/engine/entities/edits/entity_edits.hpp"
#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/failures/input_skips.hpp"
#include "host/engine/entities/memory/passivation.hpp"
#include "host/engine/entities/replacement/shard_rollout.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_stop.hpp"
#include "host/engine/entities/timers/own_turns.hpp"
#include "host/engine/entities/timers/wakeups.hpp"
#include "host/engine/replicas/change_watch.hpp"
#include "host/engine/turns/turn_result.hpp"

namespace shoal::engine {

class Shard {
 public:
  using Options = ShardOptions;

  explicit Shard(Options options);
  // Requires: stop_all was called.
  ~Shard();
  Shard(const Shard&) = delete;
  Shard& operator=(const Shard&) = delete;

  const modules::NamedType& type() const { return *context_.type; }
  const Generations& generations() const { return context_.generations(); }
  TypeNumber type_number() const { return context_.type_number; }
  ShardId id() const { return context_.id; }
  Placement& placement() const { return *context_.placement; }
  // Whether the type's turns run in a separate thread pool. All messages are then queued, and `pool_turns`
  // submits them to the pool.
  bool blocks() const { return context_.blocks(); }
  // Null if the type's durability is `none`.
  ShardJournal* journal() const { return context_.journal.get(); }
  bool is_durable() const { return journal() != nullptr; }
  // Whether entities may run turns: the shard has recovered from its log, or has no log.
  bool is_open() const { return context_.is_open(); }
  // See TypeMemory::is_preparing. Such a shard does not claim its log.
  bool is_preparing() const { return context_.memory->is_preparing; }
  // See ShardContext::is_suspended.
  bool is_suspended() const { return context_.is_suspended(); }
  bool is_closing() const { return context_.flags().is_closing; }
  ShardFlags& flags() const { return context_.flags(); }
  // Returns why this kind of work has to wait (see ../counters/blockers.hpp).
  template <Work work>
  [[gnu::always_inline]] Blockers blockers() const {
    Blockers found = context_.blockers<work>();
    if (work == Work::record && record_capacity() == 0) found.add(Blocker::ordered_asks_full);
    return found;
  }
  template <Work work>
  [[gnu::always_inline]] bool may() const {
    return blockers<work>().empty();
  }
  // Null unless the type has workers.
  Worker* worker() const { return context_.worker(); }
  bool is_local() const { return context_.policy.is_local; }
  // Whether the reset of the shard's pipeline has begun, and has not finished (see ../resetting.md).
  bool is_resetting() const { return context_.policy.is_timed && journal()->watermarks().is_resetting(); }
  // Returns the id of the entity that handles the Kafka record.
  std::string_view id_of(const shoal_record& record) const { return context_.id_of(record); }
  // Whether the shard may run a message that was routed by this decision (a numbered assignment of the shard
  // to a host by the cluster's coordinator). Only decisions from the shard's current period on this host
  // qualify. A non-durable shard may get newer decisions while it stays on the host.
  bool serves(DecisionStamp decision) const {
    return decision - first_decision_ <= decision_ - first_decision_;
  }
  DecisionStamp decision() const { return decision_; }
  void set_decision(DecisionStamp decision) { first_decision_ = decision_ = decision; }
  void renew(DecisionStamp decision) { decision_ = decision; }
  // The memory of the shard's unacknowledged tells, and of its ordered and retrying asks.
  std::size_t outstanding_bytes() const {
    return tells().windows().bytes() + ordered_asks().bytes() +
           (is_durable() ? journal()->asks().retrying_bytes() : 0);
  }
  // See TypeMemory::retained_message_bytes.
  std::size_t retained_message_bytes() const { return context_.memory->retained_message_bytes(); }
  // How many Kafka records the shard should consume now. A worker's ordered asks limit that number, so that
  // its backlog stays in Kafka. Any records beyond it would be copied into the worker's mailbox.
  std::size_t record_capacity() const {
    return ordered_asks().parallelism() == 0 || worker() == nullptr ? SIZE_MAX : worker_capacity();
  }
  // The number of open asks whose outcome would stay unknown if the shard closed now.
  std::size_t asks_at_risk() const {
    return is_durable() ? journal()->asks().unrepeatable() : context_.open_asks();
  }
  // These two functions count the unanswered asks of the shard's entities. Requires: the shard has no log.
  void ask_opened() const { ++context_.open_asks(); }
  void ask_ended() const { --context_.open_asks(); }

  // --- The components that a lane calls
  OwnTurns& own_turns() { return own_turns_; }
  PoolTurns& pool_turns() { return pool_turns_; }
  Passivation& passivation() { return passivation_; }
  const Passivation& passivation() const { return passivation_; }
  Expiry& expiry() { return expiry_; }
  EntityEdits& edits() { return edits_; }
  Wakeups& wakeups() { return wakeups_; }
  Recovery& recovery() { return recovery_; }
  const Recovery& recovery() const { return recovery_; }
  EntityReloads& reloads() { return reloads_; }
  InactiveStates& states() { return states_; }
  LightCheckpoint& light_checkpoint() { return light_checkpoint_; }
  EntityCheckpoint& checkpoint() { return checkpoint_; }
  const UnrecoveredEntities& unrecovered() const { return unrecovered_; }
  ShardWork& work() { return work_; }
  ShardRollout& rollout() { return rollout_; }
  ShardTells& tells() const { return context_.tells(); }
  ShardRequests& requests() const { return context_.requests(); }
  OrderedAsks& ordered_asks() const { return context_.ordered_asks(); }
  CircuitBreaker& breaker() const { return context_.breaker(); }

  // --- Kafka records and messages
  // These three functions prefetch what a message for that hash will touch: the entity table, then the
  // table's cell, then the entity. Call each one when the previous step's data is in the cache.
  void prefetch() const { entities_.prefetch(); }
  void prefetch_cell(std::uint64_t hash) const { entities_.prefetch_cell(hash); }
  Entity* prefetch_entity(std::uint64_t hash) const {
    return entities_.prefetch_entity(hash, [this](const Entity& entity, std::uint32_t block) {
      if (is_durable()) __builtin_prefetch(&ShardEntities::durable(entity), 1);
      activity_.prefetch(block);
    });
  }
  // Uses the keys of these Kafka records to infer which partitioner the topic's producers use.
  void sample_keys(std::span<const shoal_record> records) const {
    if (context_.placement->is_settled()) [[likely]]
      return;
    for (const shoal_record& record : records) {
      if (record.key.size > 0) context_.placement->admits(record.key, context_.id);
    }
  }

  // These functions run an input, or queue it at its entity. If it becomes a dead letter, `turn.error()` has
  // the details. `guess` is null or the result of `prefetch_entity`. The first two are the hot paths.
  //
  // Runs a Kafka record as a message of the kind `message`. `hash` is the hash_of the entity's id. The turn's
  // output records get `tag`, which comes back in their delivery reports.
  TurnResult run(Turn& turn, const shoal_record& record, const modules::MessageType& message,
                 std::uint64_t hash, Entity* guess, std::uint64_t tag);
  // Runs a tell or an ask.
  TurnResult run(Turn& turn, const Envelope& message, Entity* guess);
  // Runs a forwarded record, a reply, or a replayed dead letter whose message the type knows. A reply
  // overtakes the asker's queued messages.
  TurnResult run(Turn& turn, const Input& input, Entity* guess = nullptr);
  // Runs an input that `take_waiting` returned.
  TurnResult run(Turn& turn, const EntityRef& ready, const OwnedInput& input);
  // Begins a turn that calls no handler, such as that of a record which cannot be converted.
  void begin(Turn& turn, const Input& input) const { context_.begin(turn, input); }
  // Whether the module's `admit` rejects a record that will not run. If so, `turn.error()` has the details.
  bool is_filtered(Turn& turn, const Input& input) const;
  // Called when the `on_reply` of an ordered ask has ended. Schedules what has waited for it: the asker's
  // next reply, and its Kafka records. `reply` is invalid afterwards.
  void end_ordered_ask(const AskReply& reply);
  // Restores the order of the asks in the log. Call it when the log has been read, before any turn.
  void recover_ordered_asks() const;
  // See WaitingTurns::remove_held_if.
  void remove_held_if(const std::function<bool(const Input&)>& removes) const {
    waiting_.remove_held_if(removes);
  }

  // See WaitingTurns::release_breaker_held.
  void release_breaker_held() const { waiting_.release_breaker_held(); }

  // Dequeues the next message of a ready entity. Returns nullopt if there is no message, or if the message
  // may not run yet.
  std::optional<OwnedInput> take_waiting(const EntityRef& ready) { return life_.take_waiting(ready); }
  // Returns the hash of the entity's id if its mailbox is not empty.
  std::optional<std::uint64_t> find_backlog(const EntityRef& ready) const;
  // Called for a message that `take_waiting` returned but that will not run. If the message is a deduplicated
  // request, its sender may then retry it.
  void refused(const Input& input) const { requests().forget(*input.message()); }

  // --- Retries (see failures/retries.md)
  const RetryingEntities& retrying() const { return context_.retrying(); }
  InputSkips input_skips() const { return {context_, entities_, waiting_, life_.retries()}; }
  // See CrashGuard::park. The entity's queued input is rejected at once.
  Result<void> park(std::string_view id, std::int64_t unix_ms);

  // --- Crashes (see ../crashes.md)
  CrashGuard& guard() const { return context_.guard(); }
  DeferredTurns& deferred() const { return context_.deferred(); }
  void defer(const DeferredTurn& turn) const { context_.defer(turn); }
  // Updates the guard after a change in the list of crashes or in the type's generations.
  void follow_crashes();
  // Reads unparked entities from the log if their recovery was skipped.
  void recover_unparked();
  // Returns the message that the entity could run next, or null. `take_deferred` then dequeues it.
  const OwnedInput* next_waiting(const EntityRef& ready);
  OwnedInput take_deferred(const EntityRef& ready);
  // Schedules the entity's queued messages. Does nothing if the entity is gone.
  void make_ready(const EntityRef& ready);
  // Empty if the entity is gone.
  std::string_view id_of(const EntityRef& ref) const;

  // --- Module replacement
  // Called before the generation (loaded module version) that `side` selects is unloaded.
  // Requires: no entity uses that generation.
  void remove_generation(Side side) { entities_.remove_side(side); }
  // Called after a second generation was added to `generations`.
  void add_generation() { entities_.add_side(generations()); }
  // See ShardStop::end_stand_in. Requires: the type has workers.
  void end_stand_in() {
    stop_.end_stand_in();
    stand_in_watch_ = {};
  }

  // --- Replicas (see ../replicas/README.md)
  // See FeedLoader.
  bool load_feed(const Turn& turn);
  bool refresh_feed(const Turn& turn);
  // `id` is that of the worker or of its stand-in.
  ChangeWatch& change_watch(std::string_view id) {
    return id == worker()->id() ? change_watch_ : stand_in_watch_;
  }

  // --- The state store (the local RocksDB cache of passivated states)
  // Writes the committed states to the store. A reload of failed entities may be waiting for this write.
  void write_states();
  // Passes states from the store to the waiting entities, or to the recovery.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);

  // Called when a shard that has been read ahead is assigned to this host. It then counts like any other.
  void promote();

  // --- Erasing
  // Erases an entity without a turn, and without loading its state. Fails with not_found if the shard has
  // nothing of the entity, or like ShardJournal::erase. `now_ns` is the Unix time. Requires: the shard is
  // durable, and takes messages.
  Result<void> erase(Turn& turn, std::string_view id, std::int64_t now_ns);
  // Frees the slots of erased entities, and returns true, if there are many. Call it between batches.
  bool free_erased() { return !is_closing() && entities_.free_erased(); }

  // --- Stopping
  // Called when the shard stops consuming. The records that wait for ordered asks could take a long time, so
  // they are read again instead, unless that might repeat other records.
  void leave_held_records() const {
    if (!blocks() && (is_durable() || worker() != nullptr)) ordered_asks().leave_records();
  }
  // See ShardStop::send_stop_messages.
  bool send_stop_messages(Turn& turn, const std::function<bool()>& may_go_on) {
    return stop_.send_stop_messages(turn, may_go_on);
  }
  // The shard creates no more entities from now on. `stop_some` ends the existing entities.
  void begin_stop(shoal_stop_reason reason, DropWaiting drop) { stop_.begin(reason, std::move(drop)); }
  // Runs the entities' last turns (`on_stop`) and destroys the entities, as long as `may_go_on()` is true.
  // Returns true when no entity is left. For a blocking type, last turns are submitted after the turns in
  // flight.
  // Requires: begin_stop was called.
  bool stop_some(Turn& turn, const std::function<bool()>& may_go_on);
  // Like `stop_some`, for a shard that moves away. If a durable shard has many entities and no `on_stop`, the
  // idle entities are left for a `stop_some` after the handover.
  bool stop_for_handover(Turn& turn, const std::function<bool()>& may_go_on);
  // Does the work of `begin_stop` and `stop_some` in one call, when the host shuts down. Queued messages go
  // to `drop`. For a blocking type, the last turns still have to be submitted to the pool afterwards.
  void stop_all(Turn& turn, DropWaiting drop);

  // Frees some of the memory of states, entities and tables. Returns true when everything is freed.
  // Requires: all entities have ended, and the log is closed.
  bool drop_some();
  // Destroys all entities without last turns, and forgets their states. Call it after the shard has lost its
  // log or has closed. The cost is proportional to what `stop_some` and `drop_some` have left.
  void throw_away(const DropWaiting& drop);

  // --- Inspection
  // Returns the entity's state as one JSON value, or not_found if the entity is not active.
  // Requires: the type is not a blocking type.
  Result<std::string> describe(std::string_view id) const;
  // Like the overload above, but works for any type. A blocking type answers between two turns of the entity.
  void describe(std::string_view id, OnDescribed done);
  // Whether the shard has anything of the entity. It may wait for the state store, and returns true if that
  // fails. Requires: the shard is open.
  bool has(std::string_view id) const;
  // Whether the shard is open and the entity has no object, so that its stored state is current.
  bool is_inactive(std::string_view id) const;
  // Describes an inactive entity from its stored state, without activating it.
  Result<std::string> describe(const Turn& turn, const journal::ReadState& state) const;
  // Serializes an entity's state. Returns nullopt if the entity is not active or its type saves no state.
  // Fails if `save` fails or exceeds `bytes_max`. Requires: the type is not a blocking type.
  Result<std::optional<journal::ReadState>> save(std::string_view id, std::size_t bytes_max) const;
  // Attributes a crash to the entity's state for as long as the returned object exists.
  WatchedState watched_state(std::string_view entity_id) const { return context_.watched_state(entity_id); }

  const ShardEntities& entities() const { return entities_; }
  std::uint64_t entity_count() const { return entities_.size(); }
  // Estimates the number of a durable shard's entities, active or not. It is 0 for other shards.
  std::uint64_t stored_count() const;
  // Estimates the shard's memory use. The heap memory of the module's objects is approximated by their
  // serialized size in a checkpoint.
  std::uint64_t memory_bytes() const;
  // Appends ids of active entities until `ids` has `limit` elements.
  void list(std::size_t limit, std::vector<std::string>& ids) const;

 private:
  DeadLetterReason admit(Turn& turn, const shoal_record& record, const modules::MessageType& known,
                         std::uint64_t hash) const;
  TurnResult receive_request(Turn& turn, const Envelope& message, const MessageBody& body, Entity* guess);
  TurnResult receive_record(Turn& turn, const shoal_record& record, const modules::MessageType& message,
                            std::uint64_t hash, Entity* guess);
  TurnResult receive_message(Turn& turn, const Envelope& message, const MessageBody& body, Entity* guess);
  TurnResult receive_forwarded(Turn& turn, const Envelope& tell, Entity* guess);
  TurnResult receive_reply(Turn& turn, const AskReply& reply);
  TurnResult receive_letter(Turn& turn);
  TurnResult receive_any(Turn& turn, Entity* entity, std::uint64_t hash);
  template <class Body>
  TurnResult receive(Turn& turn, Entity* entity, std::uint64_t hash, const Body& body);
  TurnResult defer_input(Turn& turn, Entity* entity);
  TurnResult enqueue(Turn& turn);
  std::size_t worker_capacity() const;

  // Each component depends only on the members declared above it. An active entity's turn reads the members
  // up to `work_`.
  const ShardContext context_;
  ShardEntities entities_{context_};
  EntityActivity activity_{context_};
  DecisionStamp first_decision_ = 0;
  DecisionStamp decision_ = 0;
  ShardWork work_{context_.id.value};
  EntityTimers timers_{context_};
  WaitingTurns waiting_{context_, entities_};
  UnrecoveredEntities unrecovered_{context_};
  InactiveStates states_{context_};
  EntityReloads reloads_{context_, states_};
  EntitySwitch switches_{context_, entities_, timers_};
  EntitySnapshots snapshots_{context_, entities_, states_, unrecovered_, switches_};
  EntityLife life_{context_,     entities_, activity_,  timers_,  waiting_,
                   unrecovered_, reloads_,  snapshots_, switches_};
  OwnTurns own_turns_{context_, entities_, timers_, waiting_, life_};
  Passivation passivation_{context_, entities_, activity_, life_};
  Expiry expiry_{context_, entities_, unrecovered_, life_};
  Wakeups wakeups_{context_, entities_, activity_, waiting_, states_, snapshots_, life_};
  Recovery recovery_{context_, entities_, states_, unrecovered_, reloads_, snapshots_, switches_, life_};
  EntityCheckpoint checkpoint_{context_, entities_, states_, unrecovered_, reloads_, snapshots_};
  LightCheckpoint light_checkpoint_{
      {context_, entities_, states_, unrecovered_, reloads_, snapshots_, recovery_}};
  ShardStop stop_{context_, entities_, waiting_, life_};
  PoolTurns pool_turns_{context_, entities_, activity_, waiting_, switches_, life_, own_turns_, stop_};
  ShardRollout rollout_{
      {context_, entities_, waiting_, unrecovered_, reloads_, switches_, life_, recovery_, checkpoint_}};
  EntityEdits edits_{{context_, entities_, timers_, waiting_, unrecovered_, states_, reloads_, snapshots_,
                      switches_, life_}};
  FeedLoader feed_loader_{context_, states_};
  ChangeWatch change_watch_;
  ChangeWatch stand_in_watch_;
};

}  // namespace shoal::engine
