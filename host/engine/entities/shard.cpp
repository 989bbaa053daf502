#include "host/engine/entities/shard.hpp"

#include <algorithm>
#include <type_traits>

#include <fmt/core.h>

#include "host/engine/entities/handler_call.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "host/modules/bounded_writer.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t reason_bytes_max = 1024;
constexpr std::string_view why_unknown_message = "the type has no such message in this host's module";
// A worker without open asks consumes at least this many records, since they may not lead to asks.
constexpr std::size_t idle_worker_records_min = 32;

}  // namespace

Shard::Shard(Options options) : context_(std::move(options), this) {
  follow_crashes();
  wakeups_.follow_generations();
}

Shard::~Shard() { SHOAL_ASSERT(entities_.size() == 0); }

// Calls the handler for the turn's input. If `entity` is null, it is created.
template <class Body>
[[gnu::always_inline]] inline TurnResult Shard::receive(Turn& turn, Entity* entity, std::uint64_t hash,
                                                        const Body& body) {
  const Input& input = turn.input();
  if (guard().screens()) [[unlikely]] {
    if (const auto reason = guard().screen(turn); reason != DeadLetterReason::none) return {reason};
  }
  if (turn.is_behind() && !generations().judge_lateness()) [[unlikely]] {
    if (!turn.runs_if_late()) return refuse_late(turn);
    turn.set_timing(SHOAL_TIMING_UNTIMED);
  }
  const bool is_new = entity == nullptr || !entities_.is_made(*entity);
  if (is_new) {
    // Only a key's first record pays for the check of its partition.
    const std::string_view id = input.entity_id;
    const DeadLetterReason reason = life_.check_new(turn, id);
    if (reason == DeadLetterReason::unreadable) return life_.await_module(turn);
    if (reason != DeadLetterReason::none) return {reason};
    if (context_.journal && snapshots_.is_in_store(entity, id, hash)) [[unlikely]]
      return waiting_.add(turn, snapshots_.await_state(entity, id, hash));
    if (entity == nullptr) {
      if (context_.blocks()) return waiting_.add_first(turn, hash);
      entity = &entities_.insert(id, hash);
    }
    entity = &life_.place(turn, *entity, number_of(body));
  } else if (generations().are_two()) [[unlikely]] {
    if (const auto message = number_of(body)) entity = &switches_.switch_for(turn, *entity, *message);
  }
  context_.prepare(turn, *entity, entities_.attachment_of(*entity));
  if (is_new) {
    const auto [made, status] = life_.construct(turn, *entity);
    entity = made;
    if (status != SHOAL_STATUS_OK) return life_.not_constructed(turn, *entity, status, input);
  }
  if (context_.journal) [[unlikely]] {
    if (is_new && !life_.load_state(turn, *entity)) return life_.await_module(turn);
    context_.journal->enter(turn, ShardEntities::slot(*entity));
    if (is_new)
      context_.journal->entity_activated(turn, ShardEntities::slot(*entity), ShardEntities::durable(*entity));
  }
  const modules::EntityType& type = *turn.entity().type;
  if (const char* missing = missing_handler(type, body)) [[unlikely]]
    return life_.unhandled(turn, *entity, is_new, missing);
  // A reply also runs for a stopping entity, which is no longer a candidate for eviction.
  if (!is_new && std::is_same_v<Body, MessageBody>) activity_.touch(turn, *entity);
  if constexpr (std::is_same_v<Body, AskReply>) {
    if (turn.durable() != nullptr) turn.durable()->end_ask(body.cause);
  }
  const auto [moved, status] = life_.handle(turn, *entity, is_new, body);
  entity = moved;
  if (entity->attachment != Entity::no_attachment) [[unlikely]] {
    Attachment& attachment = *entities_.attachment_of(*entity);
    if (!std::is_same_v<Body, ScheduledTurn>) attachment.last_message_ns = turn.steady_now_ns();
    if (status != SHOAL_STATUS_RETRY) life_.retries().end(*entity, attachment);
  }
  return life_.received(turn, *entity, status, is_new, input);
}

[[gnu::always_inline]] inline DeadLetterReason Shard::admit(Turn& turn, const shoal_record& record,
                                                            const modules::MessageType& known,
                                                            std::uint64_t hash) const {
  if (generations().are_two()) [[unlikely]]
    turn.entity().type = &generations()[generations().side_of(hash)];
  const modules::EntityType& type = *turn.entity().type;
  if (type.behaviour.can_admit()) {
    modules::BoundedWriter reason(reason_bytes_max);
    if (const shoal_status status = type.behaviour.admit(record, reason.abi()); status != SHOAL_STATUS_OK) {
      turn.set_error(reason.text());
      if (status == SHOAL_STATUS_DEAD_LETTER ||
          !life_.reruns().admit_again(turn, generations().side_of(hash)))
        return DeadLetterReason::refused_by_admit;
    }
  }
  const shoal_bytes id = entity_id_of(record);
  if (id.size == 0 && worker() == nullptr) {
    turn.set_error(is_null(id) ? "the key is null" : "the key is empty");
    return DeadLetterReason::key_missing;
  }
  if (id.size > SHOAL_ENTITY_ID_BYTES_MAX && worker() == nullptr) {
    turn.set_error(fmt::format("the key has {} bytes, but an entity id has at most 1024", id.size));
    return DeadLetterReason::key_too_long;
  }
  if (is_null(record.value)) {
    const modules::MessageType* own = type.find_message(known.number);
    if (own == nullptr || (own->flags & SHOAL_MESSAGE_TYPE_ACCEPTS_NULL) != 0) return DeadLetterReason::none;
    turn.set_error(fmt::format("message {} of type {} does not accept a null value", known.name, type.name));
    return DeadLetterReason::null_value;
  }
  return DeadLetterReason::none;
}

[[gnu::always_inline]] inline TurnResult Shard::receive_record(Turn& turn, const shoal_record& record,
                                                               const modules::MessageType& message,
                                                               std::uint64_t hash, Entity* guess) {
  const std::string_view id = turn.input().entity_id;
  if (const auto reason = admit(turn, record, message, hash); reason != DeadLetterReason::none)
    return {reason};
  Entity* entity = entities_.find(id, hash, guess);
  const Blockers blocked = blockers<Work::turn>();
  if (blocked.has_any(crash_gate)) [[unlikely]]
    return defer_input(turn, entity);
  if ((!blocked.empty() || ordered_asks().is_full(id)) && !blocks()) [[unlikely]]
    return enqueue(turn);
  if (entity != nullptr && waiting_.has_to_wait_as_record(entities_.attachment_of(*entity))) [[unlikely]]
    return waiting_.add(turn, *entity);
  return receive(turn, entity, hash, MessageBody{message.index, message.number, message_body_of(record)});
}

TurnResult Shard::run(Turn& turn, const shoal_record& record, const modules::MessageType& message,
                      std::uint64_t hash, Entity* guess, std::uint64_t tag) {
  const std::string_view id = id_of(record);
  const WatchedTurn watch = context_.watched(id);
  context_.begin(turn, {id, RecordView{&record, message.number}, PartitionOffset{tag}});
  return receive_record(turn, record, message, hash, guess);
}

bool Shard::is_filtered(Turn& turn, const Input& input) const {
  const WatchedTurn watch = context_.watched(input.entity_id);
  context_.begin(turn, input);
  if (generations().are_two())
    turn.entity().type = &generations()[generations().side_of(hash_of(input.entity_id))];
  const modules::Behaviour& behaviour = turn.entity().type->behaviour;
  modules::BoundedWriter reason(reason_bytes_max);
  if (!behaviour.can_admit() || behaviour.admit(*input.record(), reason.abi()) != SHOAL_STATUS_DEAD_LETTER)
    return false;
  turn.set_error(reason.text());
  return true;
}

TurnResult Shard::run(Turn& turn, const Envelope& message, Entity* guess) {
  const WatchedTurn watch = context_.watched(message.id());
  context_.begin(turn, Input::of(message));
  const modules::MessageType* known = generations().known().find_any_message(message.message());
  if (known == nullptr) [[unlikely]]
    return turn.refuse(DeadLetterReason::unknown_message, why_unknown_message);
  const MessageBody body{known->index, known->number, message.body()};
  if (message.is_request()) [[unlikely]]
    return receive_request(turn, message, body, guess);
  return receive_message(turn, message, body, guess);
}

TurnResult Shard::receive_request(Turn& turn, const Envelope& message, const MessageBody& body,
                                  Entity* guess) {
  if (const auto reason = requests().admit(turn)) {
    if (is_durable() && turn.sends()) journal()->add_part(turn);
    return {*reason};
  }
  const TurnResult result = receive_message(turn, message, body, guess);
  requests().settle(turn, result);
  return result;
}

[[gnu::always_inline]] inline TurnResult Shard::receive_message(Turn& turn, const Envelope& message,
                                                                const MessageBody& body, Entity* guess) {
  Entity* entity = entities_.find(message.id(), message.hash(), guess);
  if (entity == nullptr && message.only_if_active()) return {DeadLetterReason::not_active};
  if (blockers<Work::turn>().has_any(crash_gate)) [[unlikely]]
    return defer_input(turn, entity);
  if (entity != nullptr && waiting_.has_to_wait(entities_.attachment_of(*entity), message)) [[unlikely]] {
    if (life_.turns_away(turn, message)) return {DeadLetterReason::unreadable};
    return waiting_.add(turn, *entity);
  }
  return receive(turn, entity, message.hash(), body);
}

TurnResult Shard::run(Turn& turn, const Input& input, Entity* guess) {
  const WatchedTurn watch = context_.watched(input.entity_id);
  context_.begin(turn, input);
  if (input.letter() != nullptr) return receive_letter(turn);
  if (input.reply() != nullptr) return receive_reply(turn, *input.reply());
  return receive_forwarded(turn, *input.message(), guess);
}

TurnResult Shard::receive_forwarded(Turn& turn, const Envelope& tell, Entity* guess) {
  const shoal_record& record = *turn.abi()->record;
  const modules::MessageType* known = generations().known().find_any_message(tell.message());
  if (known == nullptr) [[unlikely]]
    return turn.refuse(DeadLetterReason::unknown_message, why_unknown_message);
  if (guard().screens() && ForwardedRecord(to_view(tell.body())).refuses_crashing() &&
      guard().has_crashed(tell.id(), record))
    return turn.refuse(DeadLetterReason::crashed, why_crashed);
  return receive_record(turn, record, *known, tell.hash(), guess);
}

TurnResult Shard::receive_reply(Turn& turn, const AskReply& reply) {
  const std::uint64_t hash = hash_of(reply.asker_id);
  Entity* entity = entities_.find(reply.asker_id, hash);
  const Blockers blocked = blockers<Work::turn>();
  if (blocked.has_any(crash_gate)) [[unlikely]] {
    // A stopping entity runs no queued message, but may need the reply in order to stop.
    const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (attachment == nullptr || attachment->mode != EntityMode::stopping) return defer_input(turn, entity);
  }
  if (!blocked.empty() && !blocks()) [[unlikely]]
    return enqueue(turn);
  if (entity != nullptr && (!entities_.is_active(*entity) || entities_.is_retrying(*entity))) [[unlikely]]
    return waiting_.add(turn, *entity);
  if (entity != nullptr && blocks()) {
    if (const auto reason = guard().screen(turn); reason != DeadLetterReason::none) return {reason};
    waiting_.add_own(*entity, OwnedInput(turn.input()));
    return {DeadLetterReason::none, true};
  }
  return receive(turn, entity, hash, reply);
}

TurnResult Shard::receive_letter(Turn& turn) {
  const Input& input = turn.input();
  const std::uint64_t hash = hash_of(input.entity_id);
  if (const auto* view = std::get_if<RecordView>(&input.content)) {
    const auto reason = admit(turn, *view->record, generations().known().message(view->message), hash);
    if (reason != DeadLetterReason::none) return {reason};
  }
  if (const auto reason = input.is_request() ? requests().admit(turn) : std::nullopt) return {*reason};
  Entity* entity = entities_.find(input.entity_id, hash);
  TurnResult result;
  if (blockers<Work::turn>().has_any(crash_gate)) {
    result = defer_input(turn, entity);
  } else if (entity != nullptr && waiting_.has_to_wait(entities_.attachment_of(*entity))) {
    result = waiting_.add(turn, *entity);
  } else {
    result = receive_any(turn, entity, hash);
  }
  if (input.is_request()) requests().settle(turn, result);
  return result;
}

TurnResult Shard::receive_any(Turn& turn, Entity* entity, std::uint64_t hash) {
  return visit_cause(context_, turn.input(),
                     [&](const auto& cause) { return receive(turn, entity, hash, cause); });
}

void Shard::end_ordered_ask(const AskReply& reply) {
  const Entity* asker = entities_.find(reply.asker_id, hash_of(reply.asker_id));
  const Attachment* attachment = asker == nullptr ? nullptr : entities_.attachment_of(*asker);
  if (attachment != nullptr && !attachment->held.empty()) waiting_.make_ready(*asker);
  const bool was_listed = ordered_asks().has_ready();
  ordered_asks().end(reply.place);
  if (!was_listed && ordered_asks().has_ready()) context_.enlist(ShardList::replying);
}

void Shard::recover_ordered_asks() const {
  journal()->asks().place_recovered([this](const OpenAsks::Recovered& ask) {
    return ordered_asks().add(ask.asker_id, ask.parallelism, ask.record);
  });
}

std::size_t Shard::worker_capacity() const {
  const Entity* entity = entities_.find(worker()->id(), worker()->hash());
  const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  const std::size_t open = ordered_asks().size();
  const std::size_t parallelism = ordered_asks().parallelism();
  if (open >= parallelism || (attachment != nullptr && !attachment->held.empty())) return 0;
  return open == 0 ? std::max(parallelism, idle_worker_records_min) : parallelism - open;
}

TurnResult Shard::run(Turn& turn, const EntityRef& ready, const OwnedInput& input) {
  Entity* entity = entities_.at(ready);
  SHOAL_ASSERT(entity != nullptr);
  const WatchedTurn watch = context_.watched(input->entity_id);
  context_.begin(turn, *input);
  const bool is_reminder = input->scheduled() != nullptr && input->scheduled()->is_durable();
  if (is_reminder) wakeups_.fire_again(turn, *input->scheduled());
  const TurnResult result =
      input.is_skipped() ? input_skips().reject(turn, *entity) : receive_any(turn, entity, entity->hash());
  if (is_reminder && result.reason == DeadLetterReason::none && !result.retained)
    context_.memory->reminder_ran();
  if (input->is_request()) requests().settle(turn, result);
  return result;
}

// Queues a record or reply at its entity, as a blocking type always does.
TurnResult Shard::enqueue(Turn& turn) {
  const std::string_view id = turn.input().entity_id;
  const std::uint64_t hash = hash_of(id);
  Entity* entity = entities_.find(id, hash);
  if (entity == nullptr) {
    if (const auto reason = life_.check_new(turn, id); reason != DeadLetterReason::none) return {reason};
    entity = &entities_.insert(id, hash);
    entities_.attach(*entity).mode = EntityMode::backing_off;
  }
  if (!entities_.attach(*entity).has_queued()) waiting_.make_ready(*entity);
  return waiting_.add(turn, *entity);
}

std::optional<std::uint64_t> Shard::find_backlog(const EntityRef& ready) const {
  const Entity* entity = entities_.at(ready);
  const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  if (attachment == nullptr || !attachment->has_queued()) return std::nullopt;
  return entity->hash();
}

// Whether the entity is parked is decided when its turn is due, because a rollback may unpark it.
[[gnu::noinline]] TurnResult Shard::defer_input(Turn& turn, Entity* entity) {
  if (guard().is_type_suspended() && turn.message() != nullptr && turn.message()->reply_to().is_set())
    return turn.refuse(DeadLetterReason::suspended, why_suspended(type().name));
  const auto reason =
      entity == nullptr ? life_.check_new(turn, turn.input().entity_id) : DeadLetterReason::none;
  const bool may_change = reason == DeadLetterReason::parked || reason == DeadLetterReason::unreadable;
  if (reason != DeadLetterReason::none && !may_change) return {reason};
  return waiting_.defer(turn, entity);
}

void Shard::follow_crashes() {
  const CrashBoard* board = context_.shared_state->crashes;
  if (board == nullptr || board->version() == 0) return;
  // The hosts remember the shard in which a crash has happened, but the type may have been resharded since.
  const bool is_placed = context_.policy.durability != Durability::none && placement().is_settled();
  const auto known = board->list();
  CrashList crashes;
  for (Crash crash : known->all()) {
    if (is_placed && crash.type == context_.type_number && !crash.entity.empty() &&
        placement().accepts(crash.entity))
      crash.shard = placement().home(to_bytes(crash.entity));
    crashes.merge(crash);
  }
  guard().follow(crashes, board->member(), generations(), rollout_.reached());
  recover_unparked();
}

void Shard::recover_unparked() {
  if (!unrecovered_.needs_whole_log() || !may<Work::upkeep>() || !recovery_.may_reread() ||
      !guard().take_lifted())
    return;
  checkpoint_.start_over();
  recovery_.reread();
}

Result<void> Shard::park(std::string_view id, std::int64_t unix_ms) {
  SHOAL_TRYV(guard().park(id, unix_ms));
  life_.retries().expedite(id);
  return success();
}

const OwnedInput* Shard::next_waiting(const EntityRef& ready) {
  Attachment* attachment = life_.prepare_waiting(ready);
  return attachment == nullptr ? nullptr : &attachment->next_queue().front();
}

OwnedInput Shard::take_deferred(const EntityRef& ready) {
  return waiting_.take(*entities_.attachment_of(*entities_.at(ready)));
}

void Shard::make_ready(const EntityRef& ready) {
  if (const Entity* entity = entities_.at(ready)) waiting_.make_ready(*entity);
}

std::string_view Shard::id_of(const EntityRef& ref) const {
  const Entity* entity = entities_.at(ref);
  return entity == nullptr ? std::string_view() : entity->id();
}

bool Shard::load_feed(const Turn& turn) {
  return feed_loader_.load_some([&](const journal::ReadState& state) { return describe(turn, state); });
}

// An entity that is in the pool or is being reloaded is described at the end of its next turn.
bool Shard::refresh_feed(const Turn& turn) {
  return feed_loader_.refresh_some([&](std::string_view id) -> std::optional<Result<std::string>> {
    if (const Entity* entity = entities_.find(id, hash_of(id))) {
      const Attachment* attachment = entities_.attachment_of(*entity);
      if (attachment != nullptr && attachment->in_pool) return std::nullopt;
      if (entities_.is_active(*entity)) return describe(id);
      if (attachment != nullptr && holds_what_waits(attachment->mode)) return std::nullopt;
    }
    const journal::SharedState state = states_.ledger().find(id);
    return state == nullptr ? std::nullopt : std::optional(describe(turn, *state));
  });
}

void Shard::promote() {
  context_.publish_objects();
  if (states_.ledger().has_store()) states_.ledger().move_to(&context_.shared_state->recovered_backlog);
  follow_crashes();
}

void Shard::write_states() {
  if (!states_.is_store_open()) return;
  states_.write();
  reloads_.enlist();
}

void Shard::states_fetched(Turn& turn, const journal::StatesRead& outcome) {
  if (!is_open() || edits_.states_fetched(outcome)) return;
  states_.fetched(outcome.states.size());
  wakeups_.states_fetched(turn, outcome);
}

bool Shard::has(std::string_view id) const {
  const std::uint64_t hash = hash_of(id);
  if (entities_.find(id, hash) != nullptr || context_.memory->failures.is_parked(id) ||
      guard().parked().contains(id))
    return true;
  if (!is_durable()) return false;
  const auto state = states_.ledger().peek(id, hash);
  return (state && state->revision > 0) || states_.ledger().is_in_store(id, hash) ||
         unrecovered_.find(id) != nullptr || journal()->tables().has(id);
}

// Without a store, a state leaves the ledger when its entity is activated.
std::uint64_t Shard::stored_count() const {
  if (!is_durable()) return 0;
  const StoredStates& states = states_.ledger();
  return states.has_store() ? states.stored_count() + entities_.uncounted()
                            : states.size() + entities_.size();
}

Result<void> Shard::erase(Turn& turn, std::string_view id, std::int64_t now_ns) {
  const bool exists = has(id);
  if (journal()->store().has_failed())
    return error(ErrorCode::unavailable, "{}: try again", why_store_failed);
  if (!exists) return error(ErrorCode::not_found, "no entity of type {} has this id", type().name);
  // Until the next checkpoint, each recovery would fail on the entity's old records again.
  if (unrecovered_.find(id) != nullptr) journal()->checkpoint().request();
  journal()->flush();
  SHOAL_TRYV(journal()->stage_erasure(turn, id, now_ns));
  journal()->flush();
  const WatchedState watch = context_.watched_state(id);
  life_.erased(id);
  return success();
}

bool Shard::stop_some(Turn& turn, const std::function<bool()>& may_go_on) {
  // Unneeded states are dropped first, since they may be the cause of the lane's back-pressure.
  while ((!is_open() || !states_.retains()) && !states_.drop_some()) {
    if (!may_go_on()) return false;
  }
  if (!stop_.stop_some(turn, may_go_on)) return false;
  if (!is_open()) throw_away([](const Input&) {});
  return true;
}

bool Shard::stop_for_handover(Turn& turn, const std::function<bool()>& may_go_on) {
  constexpr std::size_t stopped_before_handover_max = 4'096;
  const auto takes_stops = [this](Side side) {
    return generations().shared(side) != nullptr && generations()[side].behaviour.takes_stops();
  };
  const bool is_large = entities_.size() + states_.ledger().size() > stopped_before_handover_max;
  if (is_durable() && is_large && !takes_stops(0) && !takes_stops(1))
    return stop_.discard_attached(may_go_on);
  return stop_some(turn, may_go_on);
}

void Shard::stop_all(Turn& turn, DropWaiting drop) {
  begin_stop(SHOAL_STOP_REASON_SHUTDOWN, std::move(drop));
  stop_some(turn, [] { return true; });
}

bool Shard::drop_some() {
  return states_.drop_some() && entities_.drop_some() &&
         (is_durable() ? journal()->tables().drop_some() : requests().drop_some());
}

void Shard::throw_away(const DropWaiting& drop) {
  stop_.discard_all(drop);
  ordered_asks().clear();
  edits_.clear();
  recovery_.clear();
  light_checkpoint_.clear();
  reloads_.clear();
  states_.clear();
  unrecovered_.clear();
  feed_loader_.clear();
  rollout_.restart();
  guard().set_traced(false);
  deferred().queue.clear();
  deferred().has_reminder = false;
}

Result<std::string> Shard::describe(std::string_view id) const {
  const Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr || !entities_.is_active(*entity)) return context_.not_active();
  const WatchedTurn watch = context_.watched(id);
  const WatchedState access = context_.watched_state(id);
  return describe_slot(context_.type_of(*entity), ShardEntities::slot(*entity));
}

Result<std::optional<journal::ReadState>> Shard::save(std::string_view id, std::size_t bytes_max) const {
  const Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr || !entities_.is_active(*entity)) return std::nullopt;
  const modules::Behaviour& behaviour = context_.type_of(*entity).behaviour;
  if (!behaviour.keeps_state()) return std::nullopt;
  const WatchedTurn watch = context_.watched(id);
  const WatchedState access = context_.watched_state(id);
  std::vector<std::uint8_t> bytes;
  if (behaviour.save(ShardEntities::slot(*entity), bytes_max, bytes) != SHOAL_STATUS_OK)
    return error(ErrorCode::failed, "the entity's state could not be saved");
  return journal::ReadState{std::string(id), 1, behaviour.state_version(), {bytes.begin(), bytes.end()}};
}

bool Shard::is_inactive(std::string_view id) const {
  const Entity* entity = entities_.find(id, hash_of(id));
  if (entity != nullptr && (entities_.is_made(*entity) || entities_.is_reloading(*entity))) return false;
  return is_open() && unrecovered_.find(id) == nullptr;
}

Result<std::string> Shard::describe(const Turn& turn, const journal::ReadState& state) const {
  const Side side = generations().side_of(hash_of(state.entity));
  if (guard().bars(state.entity, generations()[side]))
    return error(ErrorCode::refused, std::string(guard().why_parked(state.entity)));
  const WatchedTurn watch = context_.watched(state.entity);
  const WatchedState access = context_.watched_state(state.entity);
  return switches_.describe(turn, state, side);
}

void Shard::describe(std::string_view id, OnDescribed done) {
  if (!blocks()) return done(describe(id));
  pool_turns_.describe(id, std::move(done));
}

// An object's heap memory is assumed to be the mean size of a checkpoint's states, rows and reminders.
std::uint64_t Shard::memory_bytes() const {
  if (!is_durable()) return entities_.bytes() + ordered_asks().bytes();
  const StoredStates& states = states_.ledger();
  const std::uint64_t items =
      std::max<std::uint64_t>(entities_.size() + states.size(), states.stored_count()) +
      journal()->rows().size() + journal()->reminders().size() + journal()->tables().keys.size();
  const std::uint64_t state_bytes = items == 0 ? 0 : journal()->checkpoint().bytes() / items;
  return entities_.bytes() + entities_.size() * state_bytes + states.bytes() + journal()->tables().bytes() +
         ordered_asks().bytes();
}

void Shard::list(std::size_t limit, std::vector<std::string>& ids) const {
  if (ids.size() >= limit) return;
  entities_.for_each([&](const Entity& entity) {
    if (entities_.is_active(entity)) ids.emplace_back(entity.id());
    return ids.size() < limit;
  });
}

}  // namespace shoal::engine
