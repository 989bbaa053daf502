#pragma once
// Shard: the entities of one shard of one type, and the dispatch of a record or message to them.
//
// Owned and used by one lane. An entity is created by its first message, and runs one turn at a time. A
// turn's outputs are buffered in the lane's Outputs. A failed turn is rolled back, and its entity's object is
// destroyed. A message that its entity cannot run yet is queued, and later returned by `take_waiting`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/entities/entity_checkpoint.hpp"
#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/own_turns.hpp"
#include "host/lanes/entities/passivation.hpp"
#include "host/lanes/entities/pool_turns.hpp"
#include "host/lanes/entities/recovery.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_rollout.hpp"
#include "host/lanes/entities/shard_stop.hpp"
#include "host/lanes/entities/wakeups.hpp"
#include "host/lanes/telemetry/shard_work.hpp"
#include "host/lanes/turns/turn_result.hpp"

namespace shoal::lanes {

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
  // Whether the type's turns run in a pool. All messages are then queued, and `pool_turns` submits them.
  bool blocks() const { return context_.blocks(); }
  // Null if the type's durability is `none`.
  ShardJournal* journal() const { return context_.journal.get(); }
  bool is_durable() const { return journal() != nullptr; }
  // Whether entities may run turns: the shard has recovered from its log, or needs none.
  bool is_open() const { return context_.is_open(); }
  // In a cluster, a shard runs only messages that were routed by a decision of its current stay on this host.
  // A non-durable shard may get newer decisions during a stay.
  bool serves(DecisionStamp decision) const {
    return decision - first_decision_ <= decision_ - first_decision_;
  }
  DecisionStamp decision() const { return decision_; }
  void set_decision(DecisionStamp decision) { first_decision_ = decision_ = decision; }
  void renew(DecisionStamp decision) { decision_ = decision; }
  bool takes_messages() const { return is_open() && !entities_.is_closing(); }
  bool takes_records() const { return journal() == nullptr || (journal()->is_open() && !journal()->holds()); }
  // Back-pressure: so many of its tells or asks are outstanding that its records wait.
  bool waits_for_receivers() const {
    const ShardSharedState& lane = *context_.shared_state;
    return tells().windows().holds() || (sends_plain_tells_ && lane.is_congested) ||
           (lane.is_ask_window_full && lane.asking_types.contains(type_number())) ||
           (is_durable() && journal()->asks().holds());
  }
  bool is_blocked() const { return context_.is_blocked(); }
  // Plain tells have no acknowledgements, so the shard's records wait whenever the lane is congested.
  void note_plain_tells() { sends_plain_tells_ = true; }
  // The asks of its entities that would end in doubt if it closed now.
  std::size_t asks_at_risk() const {
    return is_durable() ? journal()->asks().unrepeatable() : context_.open_asks();
  }
  // Requires: the shard has no log.
  void ask_opened() const { ++context_.open_asks(); }
  void ask_ended() const { --context_.open_asks(); }

  // --- The components that a lane calls
  OwnTurns& own_turns() { return own_turns_; }
  PoolTurns& pool_turns() { return pool_turns_; }
  Passivation& passivation() { return passivation_; }
  const Passivation& passivation() const { return passivation_; }
  Wakeups& wakeups() { return wakeups_; }
  Recovery& recovery() { return recovery_; }
  const Recovery& recovery() const { return recovery_; }
  EntityReloads& reloads() { return reloads_; }
  InactiveStates& states() { return states_; }
  EntityCheckpoint& checkpoint() { return checkpoint_; }
  const UnrecoveredEntities& unrecovered() const { return unrecovered_; }
  ShardWork& work() { return work_; }
  ShardRollout& rollout() { return rollout_; }
  ShardTells& tells() const { return context_.tells(); }
  ShardRequests& requests() const { return context_.requests(); }

  // --- Records and messages
  // Prefetch what a message for that hash will touch: the entity table, then the cell, then the entity. Each
  // step should follow once the previous one is in the cache.
  void prefetch() const { entities_.prefetch(); }
  void prefetch_cell(std::uint64_t hash) const { entities_.prefetch_cell(hash); }
  Entity* prefetch_entity(std::uint64_t hash) const {
    Entity* entity = entities_.prefetch_entity(hash);
    if (entity != nullptr && is_durable()) __builtin_prefetch(&ShardEntities::durable(*entity), 1);
    return entity;
  }
  // Narrows down the producers' partitioner from the keys that are about to run here.
  void sample_keys(std::span<const shoal_record> records) const {
    if (context_.placement->is_settled()) [[likely]]
      return;
    for (const shoal_record& record : records) {
      if (record.key.size > 0) context_.placement->admits(record.key, context_.id);
    }
  }

  // Runs a record as that `message` of the type. `hash` is hash_of(its key), and `guess` is null or the
  // result of `prefetch_entity`. Its emits get `tag`. For a dead letter, `turn.error()` has the details.
  TurnResult run(Turn& turn, const shoal_record& record, const modules::MessageType& message,
                 std::uint64_t hash, Entity* guess, std::uint64_t tag);
  // Makes the record a dead letter without calling the module. `why` has the details.
  TurnResult refuse(Turn& turn, const shoal_record& record, std::uint64_t tag, DeadLetterReason reason,
                    std::string_view why) const;
  // Runs a tell or an ask.
  TurnResult run(Turn& turn, const Envelope& message, Entity* guess);
  // Runs `on_reply`. It activates the asker if necessary, and overtakes its queued messages.
  TurnResult run(Turn& turn, const AskReply& reply);

  // Dequeues the next message of a ready entity. Returns nullopt if there is none, or it may not run yet.
  std::optional<Retained> take_waiting(const EntityRef& ready) { return life_.take_waiting(ready); }
  // Runs a result of `take_waiting`.
  TurnResult run_retained(Turn& turn, const EntityRef& ready, const Retained& retained);
  // Called for a result of `take_waiting` that does not run. If it is a request, it may be retried.
  void refused(const Retained& retained) const;

  // --- Rollouts
  // Called before the generation on that side ends. Requires: no entity uses it.
  void remove_generation(Side side) { entities_.remove_side(side); }
  // Called after a second generation was added to `generations`.
  void add_generation() { entities_.add_side(generations()); }

  // --- The state store
  // Writes the committed states to the store. A reload may be waiting for that.
  void write_states();
  // Passes states from the store to the entities that wait for them, or to the recovery.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);

  // --- Stopping
  // See ShardStop::send_stop_messages.
  bool send_stop_messages(Turn& turn, const std::function<bool()>& may_go_on) {
    return stop_.send_stop_messages(turn, may_go_on);
  }
  // The shard creates no more entities from now on. `stop_some` ends the existing ones.
  void begin_stop(shoal_stop_reason reason, DropWaiting drop) { stop_.begin(reason, std::move(drop)); }
  // Runs last turns and destroys entities as long as `may_go_on()`. Returns true when none is left. For a
  // blocking type, last turns are submitted after the turns in flight. Requires: begin_stop was called.
  bool stop_some(Turn& turn, const std::function<bool()>& may_go_on);
  // Does both at once, when the host shuts down. Queued messages are dropped. For a blocking type, the last
  // turns are ready for submission afterwards.
  void stop_all(Turn& turn, shoal_stop_reason reason);

  // Frees some of the memory of states, entities and reminders. Returns true when none is left.
  // Requires: all entities have ended, and the log is closed.
  bool drop_some();
  // Destroys all entities without last turns, and forgets their states, after the log was lost or the shard
  // has closed. Its cost is proportional to what `stop_some` and `drop_some` have left.
  void throw_away(const DropWaiting& drop);

  // --- Inspection
  // Returns the entity's state as one JSON value, or not_found if it is not active.
  // Requires: the type does not block.
  Result<std::string> describe(std::string_view id) const;
  // The same for any type. A blocking type answers between two turns of the entity.
  void describe(std::string_view id, OnDescribed done);
  // Whether the shard is open and has no entity of this id in memory, so that its stored state is current.
  bool is_inactive(std::string_view id) const;
  // Describes an inactive entity from its stored state, without activating it.
  Result<std::string> describe(const Turn& turn, const journal::ReadState& state) const;

  std::uint64_t entity_count() const { return entities_.size(); }
  // An estimate. The heap memory of the module's objects is approximated by their size in a checkpoint.
  std::uint64_t memory_bytes() const;
  // Appends ids of active entities until `ids` has `limit`.
  void list(std::size_t limit, std::vector<std::string>& ids) const;

 private:
  DeadLetterReason admit(Turn& turn, const shoal_record& record, const modules::MessageType& known,
                         std::uint64_t hash) const;
  TurnResult run_request(Turn& turn, const Envelope& message, const MessageBody& body, Entity* guess);
  TurnResult receive_or_keep(Turn& turn, const Envelope& message, const MessageBody& body, Entity* guess);
  template <class Body, class MakeRetained>
  TurnResult receive(Turn& turn, Entity* entity, std::string_view id, std::uint64_t hash, const Body& body,
                     MakeRetained&& make_retained);

  // Each component depends only on those above it. An active entity's turn reads the members up to `work_`.
  const ShardContext context_;
  ShardEntities entities_{context_};
  EntityActivity activity_{context_};
  DecisionStamp first_decision_ = 0;
  DecisionStamp decision_ = 0;
  ShardWork work_{context_.id.value};
  bool sends_plain_tells_ = false;  // in turns of its records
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
  Wakeups wakeups_{context_, entities_, activity_, waiting_, states_, snapshots_, life_};
  Recovery recovery_{context_, entities_, states_, unrecovered_, reloads_, snapshots_, switches_, life_};
  EntityCheckpoint checkpoint_{context_, entities_, states_, unrecovered_, reloads_, snapshots_};
  ShardStop stop_{context_, entities_, waiting_, life_};
  PoolTurns pool_turns_{context_, entities_, activity_, waiting_, switches_, life_, own_turns_, stop_};
  ShardRollout rollout_{{context_, entities_, waiting_, unrecovered_, states_, reloads_, switches_, life_,
                         recovery_, checkpoint_}};
};

}  // namespace shoal::lanes
