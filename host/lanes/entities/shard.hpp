#pragma once
// Shard: the entities of one shard of one type, and how one record or message runs through them.
//
// Owned by one lane and used only there. Entities are made on their first message and run one turn at a time.
// What a turn wants to send stays in the lane's outbox and mail; a turn that fails is rolled back and its
// entity thrown away. A message whose entity cannot take it yet is kept and given back by `take_waiting`.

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
  // The type's turns run on the threads of a pool: all messages wait, and `pool_turns` sends them out.
  bool blocks() const { return context_.blocks(); }
  // Null where the type's durability is `none`.
  ShardJournal* journal() const { return context_.journal.get(); }
  bool is_durable() const { return journal() != nullptr; }
  // The shard has its log, or needs none: its entities may have turns.
  bool is_open() const { return context_.is_open(); }
  // In a cluster it runs only messages that were routed by a decision of its stay on this host. A shard
  // without a log may get newer ones while it stays.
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
  // Such tells have no acknowledgements, so its records wait whenever the lane is congested.
  void note_plain_tells() { sends_plain_tells_ = true; }
  // The asks of its entities that would end in doubt if it closed now.
  std::size_t asks_at_risk() const {
    return is_durable() ? journal()->asks().unrepeatable() : context_.open_asks();
  }
  // Require: it has no log.
  void ask_opened() const { ++context_.open_asks(); }
  void ask_ended() const { --context_.open_asks(); }

  // --- the parts that a lane calls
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

  // --- records and messages
  // Bring what a message for the id of that hash will touch into the cache: the table of entities, then where
  // its entity stands, then the entity; each once the one before is there.
  void prefetch() const { entities_.prefetch(); }
  void prefetch_cell(std::uint64_t hash) const { entities_.prefetch_cell(hash); }
  Entity* prefetch_entity(std::uint64_t hash) const {
    Entity* entity = entities_.prefetch_entity(hash);
    if (entity != nullptr && is_durable()) __builtin_prefetch(&ShardEntities::durable(*entity), 1);
    return entity;
  }
  // Keys that are about to run here tell how their producers choose partitions.
  void sample_keys(std::span<const shoal_record> records) const {
    if (context_.placement->is_settled()) [[likely]]
      return;
    for (const shoal_record& record : records) {
      if (record.key.size > 0) context_.placement->admits(record.key, context_.id);
    }
  }

  // Runs a record as that `message` of the type. `hash` is hash_of(its key), `guess` null or what
  // `prefetch_entity` gave for it. What it emits is labelled `tag`. `turn.error()` says more about a dead
  // letter.
  TurnResult run(Turn& turn, const shoal_record& record, const modules::MessageType& message,
                 std::uint64_t hash, Entity* guess, std::uint64_t tag);
  // Makes the record a dead letter without asking the module; `why` says more about it.
  TurnResult refuse(Turn& turn, const shoal_record& record, std::uint64_t tag, DeadLetterReason reason,
                    std::string_view why) const;
  // Runs a tell or an ask.
  TurnResult run(Turn& turn, const Envelope& message, Entity* guess);
  // Runs `on_reply`. It starts the asker if that is not active, and overtakes the messages that wait for it.
  TurnResult run(Turn& turn, const AskReply& reply);

  // Takes the next message that waits for a ready entity; none where nothing waits or it may not run yet.
  std::optional<Retained> take_waiting(const EntityRef& ready) { return life_.take_waiting(ready); }
  // Runs what take_waiting gave.
  TurnResult run_retained(Turn& turn, const EntityRef& ready, const Retained& retained);
  // A message that take_waiting gave does not run: if it is a request, it may come again.
  void refused(const Retained& retained) const;

  // --- another rollout
  // The generation on that side is about to end. Requires: no entity uses it.
  void remove_generation(Side side) { entities_.remove_side(side); }
  // `generations` has a second one now.
  void add_generation() { entities_.add_side(generations()); }

  // --- the state store
  // Gives the store the states that count, which a reload may have waited for.
  void write_states();
  // Hands states from the store to the entities that wait for them, or to the recovery.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);

  // --- the end
  // See ShardStop::send_stop_messages.
  bool send_stop_messages(Turn& turn, const std::function<bool()>& may_go_on) {
    return stop_.send_stop_messages(turn, may_go_on);
  }
  // The shard makes no entity any more: `stop_some` ends those that there are.
  void begin_stop(shoal_stop_reason reason, DropWaiting drop) { stop_.begin(reason, std::move(drop)); }
  // Gives entities their last turns and destroys them, as long as `may_go_on()`. True when none is left.
  // Where the type blocks, last turns go to the pool after the turns that are out. Requires: begin_stop was
  // called.
  bool stop_some(Turn& turn, const std::function<bool()>& may_go_on);
  // Does both at once, for the end of the host. Messages that wait are forgotten. Where the type blocks, the
  // last turns are ready to go out afterwards.
  void stop_all(Turn& turn, shoal_stop_reason reason);

  // Frees a part of the memory that states, entities and reminders had. True when none is left. Requires:
  // all entities have ended, and the log is closed.
  bool drop_some();
  // Destroys all entities without last turns, and forgets their states: the log is lost, or the shard has
  // closed. This takes time for each entity and state that `stop_some` and `drop_some` have left.
  void throw_away(const DropWaiting& drop);

  // --- looking at entities
  // The entity's state as one JSON value. not_found where it is not active. Requires: the type does not
  // block.
  Result<std::string> describe(std::string_view id) const;
  // The same for every type; one that blocks answers between two turns of the entity.
  void describe(std::string_view id, OnDescribed done);

  std::uint64_t entity_count() const { return entities_.size(); }
  // An estimate. It has the heap of the module's objects only as far as the states of a checkpoint show it.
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

  // A part knows only parts above it here. The turn of an active entity reads those up to `work_`.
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
