#pragma once
// Shard: the entities of one shard of one type, and how one record or message runs through them.
//
// Owned by one lane and used only there. Entities are made on their first message and run one turn at a time.
// What a turn wants to send stays in the lane's outbox and mail; a turn that fails is rolled back and its
// entity thrown away. A message whose entity cannot take it yet is kept and given back by `take_waiting`.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "host/lanes/durable/shard_journal.hpp"
#include "host/lanes/entities/attachment.hpp"
#include "host/lanes/entities/blocking_port.hpp"
#include "host/lanes/entities/entity_table.hpp"
#include "host/lanes/entities/shard_lists.hpp"
#include "host/lanes/entities/type_policy.hpp"
#include "host/lanes/eviction/eviction.hpp"
#include "host/lanes/eviction/idle_sweep.hpp"
#include "host/lanes/ledgers/stored_states.hpp"
#include "host/lanes/ledgers/timer_queue.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"
#include "host/lanes/telemetry/log_bound.hpp"
#include "host/lanes/telemetry/turn_watch.hpp"
#include "host/lanes/turns/catalogue.hpp"
#include "host/lanes/turns/turn.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

// Timers of one lane: the entities' own, and room for a receive timeout or a stop of each turn, and for asks.
inline constexpr std::uint32_t entity_timers_max = 16'000'000;
inline constexpr std::uint32_t lane_timers_max = 2 * entity_timers_max;

class Shard;

// The state that all shards of one lane share.
struct ShardSurroundings {
  Outputs outputs;  // of turns that wait for no log
  TimerQueue timers{lane_timers_max};
  std::deque<EntityRef> ready;  // entities that may run what waits for them
  ShardLists lists;
  journal::LaneStore* store = nullptr;  // null: states of entities that are not active stay in memory
  std::size_t store_backlog = 0;        // bytes of states that are not in the store yet
  bool is_store_stuck = false;          // it cannot be written, and tries again
  TurnWatch turn_watch;
  LogBound stop_timeout_lines;  // of entities that did not stop in time
};

// Why a message for a shard that closes gets no turn.
inline constexpr std::string_view why_closing = "the shard of its entity is being closed here: try again";

// How a turn went. Retained: it has not run, or not to its end, and comes back later.
struct TurnResult {
  DeadLetterReason reason = DeadLetterReason::none;
  bool retained = false;
};

class Shard {
 public:
  struct Options {
    ShardId id;
    TypeIndex type_index;
    std::shared_ptr<const modules::EntityType> type;
    std::shared_ptr<Placement> placement;  // which ids are this shard's
    TypePolicy policy;
    TypeMemory* memory = nullptr;
    ShardSurroundings* surroundings = nullptr;
    BlockingPort* blocking = nullptr;         // where the turns run, of a type that blocks
    std::unique_ptr<ShardJournal> journal{};  // of a durable type
    std::int64_t now_ns = 0;                  // steady clock
  };

  explicit Shard(Options options);
  // Requires: stop_all was called.
  ~Shard();
  Shard(const Shard&) = delete;
  Shard& operator=(const Shard&) = delete;

  // Bring what a message for the id of that hash will touch into the cache: the table of entities, then where
  // its entity stands, then the entity; each once the one before is there.
  void prefetch() const { entities_.prefetch(); }
  void prefetch_cell(std::uint64_t hash) const { entities_.prefetch_cell(hash); }
  Entity* prefetch_entity(std::uint64_t hash) const {
    Entity* entity = entities_.prefetch_entity(hash);
    if (entity != nullptr && options_.journal != nullptr) __builtin_prefetch(&durable(*entity), 1);
    return entity;
  }

  // Runs a record as message `message_index`. `hash` is hash_of(its key), `guess` null or what
  // `prefetch_entity` gave for it. What it emits is labelled `tag`. `turn.error()` says more about a dead
  // letter.
  TurnResult run(Turn& turn, const shoal_record& record, std::uint32_t message_index, std::uint64_t hash,
                 Entity* guess, std::uint64_t tag);
  // Makes it a dead letter without asking the module; `why` says more about it.
  TurnResult refuse(Turn& turn, const shoal_record& record, std::uint64_t tag, DeadLetterReason reason,
                    std::string_view why) const;
  // Runs a tell or an ask.
  TurnResult run(Turn& turn, const Envelope& message, Entity* guess);
  // Runs the reply to an ask of one of the entities.
  TurnResult run_reply(Turn& turn, const EntityRef& asker, const shoal_reply& reply,
                       const shoal_continuation& continuation);
  // Runs what a timer of one of the entities stands for.
  TurnResult run_timer(Turn& turn, const TimerQueue::Due& due);
  // Runs a reminder of one of the entities, which is made active for it. Where it cannot run, or its turn
  // fails, it is due again later. `due` outlives the turn.
  TurnResult run_reminder(Turn& turn, const Reminders::Due& due);

  // The log has been read, where the type remembers: who has stopped leaves memory, and who is remembered and
  // not active is to be started.
  void find_remembered(Turn& turn);
  // Starts up to `count` of them, as long as `may_go_on()`; gives how many it has looked at. What a turn came
  // to is given to `settle(result)`.
  std::uint32_t start_remembered(Turn& turn, std::uint32_t count, const std::function<bool()>& may_go_on,
                                 const std::function<void(const TurnResult&)>& settle);

  // The next of what waits for an entity that is ready; none where nothing waits or it may not run yet.
  std::optional<Retained> take_waiting(const EntityRef& ready);
  // Runs what take_waiting gave.
  TurnResult run_retained(Turn& turn, const EntityRef& ready, const Retained& retained);
  // Runs the stop message of an entity that is to passivate with one, if it has not had it.
  TurnResult run_stop_message(Turn& turn, const EntityRef& ready);

  // Of a type that blocks: its messages and all other turns wait at their entities, which the port has as
  // ready, and these send the next turn out.
  bool blocks() const { return options_.blocking != nullptr; }
  // A turn of the entity's own, if one waits and it is its time.
  void start_own(Turn& turn, const EntityRef& ready);
  // The turn of what take_waiting gave. Retained: it is out, and has `retained`.
  TurnResult start(Turn& turn, const EntityRef& ready, Retained& retained);
  // Takes a turn back. What its message comes to is the result.
  TurnResult complete(Turn& turn, BlockingTurn& done);
  // A message that take_waiting gave does not run: if it is a request, it may come again.
  void refused(const Retained& retained) const;

  // Passivates entities that have had no message for too long. Looks at a bounded number of them; the next
  // call goes on.
  void passivate_idle(Turn& turn);
  // How long entities have been idle, where they may leave memory for want of it; else null.
  const IdleSweep* shed_candidates() const { return options_.policy.is_shed ? &*idle_ : nullptr; }
  // Passivates the entity in a block of `shed_candidates`; false where it stays, since messages wait for it.
  bool shed(Turn& turn, std::uint32_t block);
  // Memory of ended entities that new ones will use.
  std::uint64_t reusable_bytes() const { return entities_.free_bytes(); }
  // Passivates entities until no more than the limit are active, with at most `tries` looks at one, less
  // which it leaves; what it has not come to stays `crowded`. Gives how many go. To be called for `crowded`
  // shards, outside of turns.
  std::uint32_t evict(Turn& turn, std::uint32_t& tries);
  // Another limit, or none, from now on; who is beyond it leaves with the next `evict`. Where there was none,
  // who has been in use is not known yet.
  void set_active_max(std::optional<std::uint32_t> limit);

  // Of a record or message that waits for an entity and gets no turn.
  using Drop = std::function<void(const Retained&)>;
  // The shard makes no entity any more: `stop_some` ends those that there are.
  void begin_stop(shoal_stop_reason reason, Drop drop);
  // Gives entities their last turns and destroys them, as long as `may_go_on()`. True when none is left. Of a
  // type that blocks the last turns go out as others do, and turns that are out come back before. Requires:
  // begin_stop was called.
  bool stop_some(Turn& turn, const std::function<bool()>& may_go_on);
  // Both at once, for the end of the host. What waits for the entities is forgotten. Of a type that blocks
  // the last turns are ready to go out afterwards.
  void stop_all(Turn& turn, shoal_stop_reason reason);

  // The entity's state as one JSON value. not_found where it is not active. Requires: the type does not
  // block.
  Result<std::string> describe(std::string_view id) const;
  // The same for every type; one that blocks answers between two turns of the entity.
  void describe(std::string_view id, OnDescribed done);

  // Appends ids of active entities until `ids` has `limit`.
  void list(std::size_t limit, std::vector<std::string>& ids) const;

  // Of an entity of this incarnation; none where it has ended.
  std::optional<std::string_view> id_of(const EntityRef& ref) const {
    const Entity* entity = entities_.at(ref.block, ref.incarnation);
    return entity == nullptr ? std::nullopt : std::optional(entity->id());
  }

  // Null where the type's durability is `none`.
  ShardJournal* journal() const { return options_.journal.get(); }
  bool is_durable() const { return journal() != nullptr; }
  // The shard has its log, or needs none: its entities may have turns.
  bool is_open() const { return journal() == nullptr || journal()->is_open(); }
  // It writes no checkpoint, since one of its entities could not be written there: its log only grows.
  bool is_growing() const { return is_only_in_log_; }
  // Not empty where its log has an entity that belongs to another shard: why, and what to do.
  const std::string& misplaced() const { return misplaced_; }
  bool takes_records() const { return journal() == nullptr || (journal()->is_open() && !journal()->holds()); }

  // Entities that could not be made again from the log, and why: parked while the host runs.
  const std::unordered_map<std::string, FailureBudget::Parked>& unrecovered() const { return unrecovered_; }

  // Takes in a record of the log; of an open shard only for entities that are being reloaded. An entity
  // that cannot take it is parked. `bytes`: the record's own.
  void replay(Turn& turn, const journal::Record& record, std::string_view bytes);
  // The log has been read: entities that were reloaded go on as their type's policy says.
  void reloaded(Turn& turn);
  // Whether entities wait for what they were before a turn failed. The store first gets what the last reading
  // has held back.
  bool wants_reload() const {
    return !to_reload_.empty() && reloading_.empty() &&
           (!stored_.has_store() || options_.surroundings->is_store_stuck || stored_.given_out(reload_puts_));
  }
  // The log is about to be read for them.
  void start_reload();
  // Goes on with the checkpoint of the shard's log, or begins one where it is time, for about so many bytes.
  // To be called when nothing is staged.
  void checkpoint(std::size_t bytes);

  // --- the state store, where there is one
  // The log has been claimed: whether what the store has of the shard may be believed is to be seen.
  void open_store(const journal::Claimed& outcome);
  void store_opened(const std::optional<journal::StoreMark>& mark);
  // Nothing more goes there.
  void close_store();
  // Whether all that the log says of its entities follows what is known of them. False: the store has lost
  // some of that, and both are made again. Requires: all of the log has been read, and what it needs of the
  // store is there.
  bool has_found_all(Turn& turn);
  // Records that change what only the store has are kept until that has come; false where there are none. All
  // of the log has been read.
  bool fetch_deferred();
  // The batch has appended what its turns did.
  void stamp_states();
  // Gives the store what counts.
  void write_states();
  void states_written(std::uint64_t number) {
    written_ = number;
    stored_.written(number);
  }
  // Asks the store for the states that messages wait for.
  void fetch_states();
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);
  void states_walked(const journal::StatesWalked& outcome);

  // No entity has a last turn, since the log is lost, or since none is left. What waited for them is given to
  // `drop`.
  void throw_away(const Drop& drop);

  const modules::EntityType& type() const { return *options_.type; }
  // Keys that are about to run here tell how their producers choose partitions.
  void look_at_keys(std::span<const shoal_record> records) const {
    if (options_.placement->is_settled()) [[likely]]
      return;
    for (const shoal_record& record : records) {
      if (record.key.size > 0) options_.placement->admits(record.key, options_.id);
    }
  }
  TypeIndex type_index() const { return options_.type_index; }
  ShardId id() const { return options_.id; }

 private:
  struct Body {
    std::uint32_t message_index;
    shoal_bytes bytes;
  };
  Body body_of(const shoal_record& record, std::uint32_t message_index) const;
  Body body_of(const Retained& retained) const;

  // A checkpoint has active entities first, then those that are in memory only or in the store.
  enum class CheckpointStep : std::uint8_t { active, settling, walking, walked, appended };
  struct Checkpoint {
    std::uint32_t block = 0;  // the next active entity to be written
    // It waits for so many, for the sake of entities that it has not come to.
    std::optional<std::uint64_t> reloads;
    CheckpointStep step = CheckpointStep::active;
    std::vector<std::string> in_memory;  // without a store: those to be written
    std::uint64_t puts = 0;              // with one: what has to be on its way before the walk
    std::size_t in_store_min = 0;        // entities that the walk has to find
    std::size_t walked = 0;
    std::vector<journal::ReadState> chunk;  // of the walk, to be written
    bool is_last_chunk = false;
  };
  // A checkpoint that has been written, for the store's mark.
  struct AppendedCheckpoint {
    journal::Sequence begin;
    journal::Sequence end;
    std::uint64_t puts = 0;
  };

  // Its entities end, and none is made.
  struct Stopping {
    shoal_stop_reason reason;
    Drop drop;
    std::uint32_t next_block = 0;
  };

  // Every call into a behaviour starts here.
  void begin(Turn& turn, const TurnStart& start) const {
    turn.begin(start);
    if (options_.journal || turn.durable() != nullptr) [[unlikely]]
      begin_near_log(turn);
  }
  void begin_near_log(Turn& turn) const;
  DurableState& durable(Entity& entity) const {
    return *reinterpret_cast<DurableState*>(static_cast<char*>(entities_.slot(entity)) + durable_offset_);
  }
  const DurableState& durable(const Entity& entity) const {
    return *reinterpret_cast<const DurableState*>(static_cast<const char*>(entities_.slot(entity)) +
                                                  durable_offset_);
  }
  Entity& insert(std::string_view id, std::uint64_t hash);
  std::vector<Entity*> all_entities();
  bool enter_durable(Turn& turn, Entity& entity, bool is_new);
  bool load_state(Turn& turn, Entity& entity);
  journal::SharedState state_at_hand(const Entity& entity) const;
  bool save(const Entity& entity);
  std::size_t snapshot(const Entity& entity);
  bool append_inactive(std::size_t bytes);
  void append_state(const journal::StoredState& state);
  void append_state(const journal::SharedState& state, std::uint64_t hash);
  void append_again(Turn& turn, const Entity& entity);
  void append_chunk();
  bool write_some();
  void retain_state(Turn& turn, Entity& entity);
  void unload(Turn& turn, Entity& entity);
  void keep_state(journal::ReadState state, std::uint64_t hash, std::uint64_t needs);
  bool is_in_store(const Entity* entity, std::string_view id, std::uint64_t hash) const;
  Entity& fetch(Entity* entity, std::string_view id, std::uint64_t hash);
  void returned(Turn& turn, Entity& entity, journal::SharedState state);
  bool is_in_stored_checkpoint(const journal::Record& record) const;
  bool defer(const journal::TurnRecord& record, std::string_view bytes);
  journal::StoreShard store_shard() const;
  void store_lacks(const std::string& what);
  void forget_store();
  shoal_status record(Turn& turn, Entity& entity);
  void reload_later(Turn& turn, Entity& entity);
  Entity* recover(Turn& turn, std::string_view id, std::uint64_t hash, Entity* entity);
  void replay_entities(Turn& turn, const journal::Record& record, std::string_view bytes);
  void replay_events(Turn& turn, const journal::TurnRecord& record);
  void replay_state(Turn& turn, const journal::StoredState& state);
  bool is_replayed(std::string_view id) const;
  void cannot_recover(const Turn& turn, std::string_view id, std::string_view why);
  void park_stateless(const Turn& turn);
  void not_recovered(Turn& turn, Entity& entity, std::string_view what);
  void stands_only_in_log(std::string_view id, std::string_view why);

  DeadLetterReason admit(Turn& turn, const shoal_record& record, std::uint32_t message_index) const;
  DeadLetterReason check_new(Turn& turn, std::string_view id) const;
  std::string why_elsewhere(std::string_view id) const;
  void look_at_home(std::string_view id);
  bool has_to_wait(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment != nullptr &&
           (blocks() || attachment->mode != EntityMode::running || !attachment->waiting.empty());
  }
  bool may_keep(Turn& turn, const Retained& retained, std::size_t entity_bytes) const;
  TurnResult keep(Turn& turn, Entity& entity, Retained retained);
  template <class MakeRetained>
  TurnResult receive(Turn& turn, Entity* entity, std::string_view id, std::uint64_t hash, const Body& body,
                     MakeRetained&& make_retained);
  template <class MakeRetained>
  TurnResult received(Turn& turn, Entity& entity, shoal_status status, bool is_new,
                      MakeRetained&& make_retained);
  template <class Call>
  TurnResult run_own(Turn& turn, Entity& entity, Call&& call);
  TurnResult own_ended(Turn& turn, Entity& entity, shoal_status status);
  TurnResult remind(Turn& turn, Entity* entity, const Reminders::Due& due, std::uint64_t hash);
  TurnResult start_one_remembered(Turn& turn, std::string_view id);
  void remember_again(const Entity& entity) const;
  shoal_status call_reminder(Turn& turn, Entity& entity, const Reminders::Due& due) const;
  template <class MakeRetained>
  bool apply(Turn& turn, Entity& entity, MakeRetained&& make_retained);
  void apply_timer(Turn& turn, const Entity& entity, Attachment& attachment, TimerChange& change);
  void set_receive_timeout(Turn& turn, const Entity& entity, Attachment& attachment,
                           std::chrono::milliseconds timeout);
  void postpone(const Turn& turn, const Entity& entity, Attachment& attachment, TimerId due) const;
  TurnResult fire(Turn& turn, Entity& entity, Attachment& attachment, const TimerQueue::Due& due);
  TurnResult fire_receive_timeout(Turn& turn, Entity& entity, Attachment& attachment);
  TurnResult fire_entity_timer(Turn& turn, Entity& entity, Attachment& attachment,
                               std::vector<EntityTimer>::iterator timer);
  TurnResult end_mode(Turn& turn, Entity& entity, Attachment& attachment);
  void note_stop_timeout(const Entity& entity);

  // Only messages count: an entity whose timers alone run is idle.
  void note_activity(const Turn& turn, const Entity& entity) {
    if (idle_) idle_->touched(entity.block(), IdleSweep::tick_of(turn.steady_now_ns()));
    if (eviction_) eviction_->touched(entity.block(), entity.hash());
  }
  void leave_tracking(const Entity& entity);
  void note_over_limit();
  bool passivate(Turn& turn, Entity& entity);

  bool construct(Turn& turn, Entity& entity);
  TurnResult make_active(Turn& turn, Entity& entity);
  bool constructed(Turn& turn, Entity& entity, shoal_status status);
  TurnResult failed(Turn& turn, Entity& entity, shoal_status status, bool is_new);
  void settle_failure(const Turn& turn, Entity& entity);
  void back_off(Entity& entity, std::int64_t restart_ms);
  TurnResult run_request(Turn& turn, Entity* entity, const Envelope& message);
  TurnResult receive_or_keep(Turn& turn, Entity* entity, const Envelope& message,
                             const std::optional<RequestKey>& request);
  bool repeated(Turn& turn, const Envelope& message, RequestKey& key, TurnResult& result) const;
  void remember_reply(const Turn& turn, RequestKey key, const TurnResult& result) const;
  void leave(Turn& turn, Entity& entity, shoal_stop_reason reason);
  void end_with_last_turn(Turn& turn, Entity& entity, shoal_stop_reason reason);
  void last_turn(Turn& turn, Entity& entity, shoal_stop_reason reason);
  void destroy_object(Entity& entity);
  LeaveRule rule_of(const Entity& entity) const;
  void end(Entity& entity);

  TurnResult wait_for_thread(Turn& turn, std::string_view id, std::uint64_t hash, Retained retained);
  void add_own(const Entity& entity, OwnTurn own);
  void start_one(Turn& turn, Entity& entity, OwnTurn own);
  TurnResult send(Turn& turn, Entity& entity, BlockingCall call);
  void send(Turn& turn, Entity& entity, std::unique_ptr<BlockingTurn> next);
  void stop(Turn& turn, Entity& entity);
  void stop_on_thread(Entity& entity);
  void drop_waiting(Attachment& attachment, const Drop& drop) const;
  TurnResult settle(Turn& turn, Entity& entity, BlockingTurn& done);
  void go_on(const EntityRef& ended);
  void drop_own(Attachment& attachment);
  Error nobody() const;

  Attachment& attach(Entity& entity);
  Attachment* attachment_of(const Entity& entity) const {
    return entity.attachment == Entity::no_attachment ? nullptr : attachments_[entity.attachment].get();
  }
  // There is an object in its slot.
  bool is_made(const Entity& entity) const {
    const Attachment* attachment = attachment_of(entity);
    return attachment == nullptr || has_object(attachment->mode);
  }
  void detach(Entity& entity);
  void cancel_timers(Attachment& attachment);
  void make_ready(const Entity& entity);
  void unstash(const Entity& entity, Attachment& attachment);

  WatchedTurn watched(std::string_view id) const {
    return {options_.surroundings->turn_watch, options_.type_index, id};
  }
  EntityRef ref_of(const Entity& entity) const;
  void prepare(Turn& turn, const Entity& entity) const;
  TurnStart start_of(shoal_phase phase, const Entity& entity) const;
  TurnStart start_of(const Retained& retained, const Entity& entity) const;

  Options options_;
  std::uint64_t durable_offset_;  // in the slot, of a durable type
  EntityTable entities_;
  std::vector<std::unique_ptr<Attachment>> attachments_;  // by number; null: free
  std::vector<std::uint32_t> free_attachments_;
  std::optional<IdleSweep> idle_;       // where idle ones passivate or may be shed
  std::unique_ptr<Eviction> eviction_;  // where there is a limit
  bool is_over_limit_ = false;          // it stands in that list
  std::optional<Stopping> stopping_;
  // Of a durable type.
  StoredStates stored_;
  std::unordered_set<std::string> to_reload_;
  std::unordered_set<std::string> reloading_;
  std::uint64_t reloads_ = 0;      // that have ended
  std::uint64_t reload_puts_ = 0;  // of `stored_`, when the last one had
  std::unordered_map<std::string, FailureBudget::Parked> unrecovered_;
  std::string misplaced_;
  std::unordered_set<std::string> stateless_;  // of which events were read, but not yet the state before them
  std::vector<std::string> to_make_anew_;      // which set reminders as they were made again from the log
  bool is_only_in_log_ = false;                // something of one of them stands nowhere else: no checkpoint
  Checkpoint checkpoint_;
  std::vector<std::uint8_t> snapshot_;  // reused
  // Of the state store.
  bool is_store_open_ = false;
  bool is_store_as_left_ = false;  // it was not made again since the log was claimed
  journal::StoreMark mark_;        // as it is written next
  std::optional<AppendedCheckpoint> appended_checkpoint_;
  std::uint64_t writes_ = 0;
  std::uint64_t written_ = 0;  // of these
  bool is_to_stamp_ = false;
  std::vector<std::string> to_fetch_;
  std::vector<std::string> deferred_;             // records
  std::unordered_set<std::string> deferred_ids_;  // of entities they change
};

}  // namespace shoal::lanes
