#pragma once
// How the Kit delivers a message and applies the effects of its turn. Included by kit.hpp.

#include <algorithm>
#include <cstdint>

#include "shoal/detail/partitioners.hpp"
#include "shoal/testkit/kit.hpp"
#include "shoal/testkit/record_view.hpp"

namespace shoal::testkit {

SHOAL_DETAIL_KIT Kit::Kit(std::string_view type, KitOptions options)
    : Kit(std::make_shared<SharedHost>(options.module, std::move(options.module_config)), type, options) {
  shared_->host.end_setup();
}

SHOAL_DETAIL_KIT Kit::Kit(std::shared_ptr<SharedHost> shared, std::string_view type,
                          const KitOptions& options)
    : shared_(std::move(shared)),
      type_config_(options.config),
      sinks_(options.sinks),
      workers_(options.workers),
      time_(options.time),
      late_records_(options.late_records),
      type_(&shared_->module.type(type)),
      stores_timers_(options.stores_timers && type_->execution == SHOAL_EXECUTION_LANE &&
                     (type_->save != nullptr || type_->event_count > 0)),
      type_instance_(shared_->module.instance()),
      now_ns_(options.now.time_since_epoch().count() * 1'000'000),
      random_state_(options.seed) {
  require(workers_ != 0U, "a type needs at least one worker");
  if (type_->configure != nullptr) {
    StringWriter error(4096);
    const shoal_status status =
        type_->configure(shared_->module.instance(), &type_config_.abi(), error.abi(), &type_instance_);
    require(status == SHOAL_STATUS_OK,
            "configure of type '" + std::string(type) + "' failed: " + error.text());
  }
}

SHOAL_DETAIL_KIT Kit::~Kit() {
  for (const auto& [id, entity] : entities_) type_->destroy(type_instance_, entity->slot.memory());
  if (type_->configure != nullptr && type_->release != nullptr) type_->release(type_instance_);
}

SHOAL_DETAIL_KIT std::uint32_t Kit::message_index(std::string_view message) const {
  std::string names;
  for (std::uint32_t i = 0; i < type_->message_count; ++i) {
    if (type_->messages[i].name == message) return i;
    names += std::string(i == 0 ? "" : ", ") + type_->messages[i].name;
  }
  throw Misuse("type '" + std::string(type_->name) + "' has no message '" + std::string(message) +
               "'; it has: " + names);
}

SHOAL_DETAIL_KIT std::uint64_t Kit::next_random() {
  Random random(random_state_);
  random_state_ += 0x9e3779b97f4a7c15U;
  return random();
}

SHOAL_DETAIL_KIT TurnStart Kit::start_of(shoal_phase phase, const std::string& id) {
  TurnStart made{phase, id, now_ns_, next_random(), std::nullopt, std::nullopt};
  if (time_ != TimeFrom::none) made.timing = SHOAL_TIMING_UNTIMED;
  if (!workers_) return made;
  const auto number = detail::worker_number(id, *workers_);
  require(number.has_value(), "type '" + std::string(type_->name) + "' has no worker '" + id +
                                  "'; its ids are 0 to " + std::to_string(*workers_ - 1));
  made.shard = *number;
  made.shard_count = *workers_;
  made.is_worker = true;
  return made;
}

SHOAL_DETAIL_KIT TurnEnvironment Kit::environment_of(Incarnation* entity) {
  TurnEnvironment environment;
  environment.type = type_;
  environment.replicas = &shared_->replicas;
  environment.rows_of = [this](auto& id, auto time) { return TurnRows(rows(id), expiries_[id], id, time); };
  environment.has_sink = [this](std::string_view sink) {
    return !sinks_ || std::find(sinks_->begin(), sinks_->end(), sink) != sinks_->end();
  };
  environment.downstream = downstream_ ? &*downstream_ : nullptr;
  environment.is_open_ask = [this](std::uint64_t number) {
    const auto found = shared_->replies.find(number);
    return found != shared_->replies.end() && !found->second;
  };
  environment.misused = [this](const std::string& rule) {
    if (misuse_.empty()) misuse_ = rule;
  };
  environment.next_ask_number = [this] { return ++shared_->last_ask_number; };
  environment.apply = [this, entity](std::uint32_t event_index, std::string_view event) {
    return type_->apply(type_instance_, entity->slot.memory(), event_index,
                        type_->events[event_index].version, detail::to_abi(event));
  };
  return environment;
}

SHOAL_DETAIL_KIT TurnRecorder& Kit::begin(Incarnation* entity, TurnStart start, const Delivery* delivery) {
  environments_.push_back(environment_of(entity));
  if (delivery != nullptr) {
    start.ask_number = delivery->ask_number;
    start.traceparent = delivery->traceparent;
    start.request_id = delivery->request_id;
    if (start.phase != SHOAL_PHASE_REPLY) start.event_time = delivery->event_time;
    if (start.phase != SHOAL_PHASE_REPLY && delivery->is_timed) start.timing = SHOAL_TIMING_TIMED;
    start.origin = delivery->origin;
    start.watermark = delivery->watermark;
  }
  recorders_.push_back(std::make_unique<TurnRecorder>(std::move(start), environments_.back()));
  return *recorders_.back();
}

SHOAL_DETAIL_KIT Turn Kit::run(Incarnation& entity, TurnStart start, const Call& call,
                               const Delivery* delivery) {
  TurnRecorder& recorder = begin(&entity, std::move(start), delivery);
  std::optional<RecordView> record;
  if (delivery != nullptr && delivery->from_record) {
    record.emplace(*delivery, recorder);
    recorder.set_record(&record->abi);
  }
  recorder.end(call(entity.slot.memory(), recorder));
  return finish(recorder, entity, delivery);
}

SHOAL_DETAIL_KIT Turn Kit::finish(TurnRecorder& recorder, Incarnation& entity, const Delivery* delivery) {
  require(misuse_.empty(), misuse_);
  Turn& turn = recorder.turn;
  if (turn.ok()) {
    commit(recorder, entity, delivery);
    return turn;
  }
  Turn failed;
  failed.phase = turn.phase;
  failed.entity_id = turn.entity_id;
  failed.status = turn.status;
  failed.error = turn.error;
  failed.ask_number = turn.ask_number;
  if (turn.status == Status::retry) {
    if (!turn.events.empty()) discard(turn.entity_id);  // the next attempt recovers it without these events
  } else if (turn.ask_number && turn.phase != SHOAL_PHASE_CONSTRUCT) {
    failed.reply = ReplyData{turn.status, SHOAL_CODEC_BYTES, turn.error};
    shared_->replies[*turn.ask_number] = failed.reply;
  }
  return failed;
}

SHOAL_DETAIL_KIT void Kit::commit(TurnRecorder& recorder, Incarnation& entity, const Delivery* delivery) {
  Turn& turn = recorder.turn;
  PendingEffects& pending_effects = recorder.pending_effects;
  commit_schedules(turn, pending_effects, entity);
  if (turn.phase == SHOAL_PHASE_ALARM) alarms_.erase(turn.entity_id);
  if (pending_effects.alarm) alarms_.set(turn.entity_id, *pending_effects.alarm);
  if (pending_effects.receive_timeout_ms) {
    entity.receive_timeout_ms = *pending_effects.receive_timeout_ms;
    entity.last_message_ms = now_ms();
  }
  for (const Ask& ask : turn.asks) {
    asking_.emplace(ask.number, OpenAsk(ask, now_ms()));
    if (ask.parallelism == 0) continue;
    const bool has_record = delivery != nullptr && delivery->from_record;
    ask_queues_[turn.entity_id].asks.push_back(
        {ask, has_record ? std::optional(*delivery) : std::nullopt, std::nullopt});
  }
  for (const Event& event : turn.events) events_[turn.entity_id].push_back(event);
  turn.unstashed = pending_effects.unstash;
  if (pending_effects.stash && delivery != nullptr) {
    entity.stash.push_back(*delivery);
    turn.stashed = true;
  }
  if (pending_effects.dead_letter) {
    turn.status = Status::dead_letter;
    turn.error = *pending_effects.dead_letter;
  }
  commit_replies(recorder);
}

SHOAL_DETAIL_KIT void Kit::commit_replies(TurnRecorder& recorder) {
  Turn& turn = recorder.turn;
  for (PendingReply& pending : recorder.pending_effects.replies) {
    shared_->replies[pending.ask_number] = pending.reply;
    if (pending.ask_number == turn.ask_number) {
      turn.reply = std::move(pending.reply);
    } else {
      turn.late_replies.push_back({pending.ask_number, std::move(pending.reply)});
    }
  }
}

// Constructs an entity. Returns the turn only if it failed.
SHOAL_DETAIL_KIT std::optional<Turn> Kit::construct(const std::string& id, const Delivery* delivery) {
  auto entity = std::make_unique<Incarnation>(*type_);
  entity->last_message_ms = now_ms();
  const Turn turn = run(
      *entity, start_of(SHOAL_PHASE_CONSTRUCT, id),
      [this](void* slot, TurnRecorder& recorder) {
        return type_->construct(type_instance_, slot, recorder.abi());
      },
      delivery);
  if (!turn.ok()) return turn;
  entities_.emplace(id, std::move(entity));
  return std::nullopt;
}

// Constructs the entity and replays its events, unless it is active. Returns the turn only if it failed.
SHOAL_DETAIL_KIT std::optional<Turn> Kit::activate(const std::string& id, const Delivery* delivery) {
  if (entities_.contains(id)) return std::nullopt;
  if (auto failed = construct(id, delivery)) return failed;
  recover(id, *entities_.at(id));
  return std::nullopt;
}

SHOAL_DETAIL_KIT void Kit::recover(const std::string& id, Incarnation& entity) {
  const auto found = events_.find(id);
  if (found == events_.end()) return;
  for (const Event& event : found->second) {
    std::uint32_t index = 0;
    while (index < type_->event_count && type_->events[index].name != event.name) ++index;
    require(index < type_->event_count,
            "an event '" + event.name + "' is in the log, but the type does not declare it");
    if (event.version > type_->events[index].version) {
      discard(id);
      throw Misuse("an event '" + event.name + "' of version " + std::to_string(event.version) +
                   " is recorded: the type has version " + std::to_string(type_->events[index].version));
    }
    const shoal_status status =
        type_->apply(type_instance_, entity.slot.memory(), index, event.version, detail::to_abi(event.bytes));
    if (status == SHOAL_STATUS_OK) continue;
    discard(id);
    throw Misuse("event '" + event.name + "' of entity '" + id + "' could not be applied: " + last_line());
  }
}

SHOAL_DETAIL_KIT void Kit::discard(const std::string& id) {
  const auto found = entities_.find(id);
  if (found == entities_.end()) return;
  type_->destroy(type_instance_, found->second->slot.memory());
  keep_stored_timers(id, *found->second);
  entities_.erase(found);
  std::erase_if(asking_, [&](const auto& asking) {
    const OpenAsk& open = asking.second;
    return open.ask.asker == id && open.ask.parallelism == 0 && !open.retries();
  });
}

// Runs the turn, unless an earlier one of the entity has yet to be repeated.
SHOAL_DETAIL_KIT Turn Kit::in_order(const std::string& id, const Attempt& attempt) {
  Turn turn = retries_.contains(id) ? waiting_turn(attempt.phase, id) : attempt.run();
  if (turn.waits || turn.status == Status::retry) retries_[id].push_back(attempt);
  return turn;
}

SHOAL_DETAIL_KIT Turn Kit::repeat(std::string_view id) {
  auto waiting = retries_.extract(std::string(id));
  require(!waiting.empty(), "repeat: no turn of entity '" + std::string(id) + "' has thrown Retry");
  const std::vector<Attempt>& attempts = waiting.mapped();
  Turn first = in_order(waiting.key(), attempts.front());
  for (std::size_t next = 1; next < attempts.size(); ++next) {
    Turn turn = in_order(waiting.key(), attempts[next]);
    if (!turn.waits) first.caused.push_back(std::move(turn));
  }
  return first;
}

SHOAL_DETAIL_KIT Turn Kit::deliver(const std::string& id, const Delivery& delivery) {
  if (gathered_) return gather(id, delivery);
  const auto attempt = [this, id, delivery] {
    Turn turn = receive(id, delivery);
    if (delivery.receipt_number && !turn.stashed && turn.status != Status::retry)
      turn.late_replies.push_back({*delivery.receipt_number, {turn.status, SHOAL_CODEC_BYTES, turn.error}});
    return turn;
  };
  return in_order(id, {SHOAL_PHASE_RECEIVE, attempt, delivery.hold()});
}

SHOAL_DETAIL_KIT Turn Kit::receive(const std::string& id, const Delivery& delivery) {
  if (batch_size_max(delivery) > 0) return run_batch({{id, delivery}}).front();
  if (auto failed = activate(id, &delivery)) {
    if (delivery.ask_number && failed->status != Status::retry) {
      failed->reply = ReplyData{failed->status, SHOAL_CODEC_BYTES, failed->error};
      shared_->replies[*delivery.ask_number] = failed->reply;
    }
    return *failed;
  }
  Incarnation& entity = *entities_.at(id);
  entity.last_message_ms = now_ms();
  const Call call = [&](void* slot, TurnRecorder& recorder) {
    const shoal_bytes body =
        delivery.from_record ? recorder.abi()->record->value : recorder.lend(delivery.body);
    return type_->receive(type_instance_, slot, recorder.abi(), delivery.message_index, body);
  };
  if (delivery.is_timed && delivery.watermark > *delivery.event_time)
    return receive_behind(id, delivery, call);
  Turn turn = run(entity, start_of(SHOAL_PHASE_RECEIVE, id), call, &delivery);
  after(turn);
  return turn;
}

// Handles the immediate consequences of a turn: discards a failed entity, calls `on_stop`, or redelivers
// unstashed messages.
SHOAL_DETAIL_KIT void Kit::after(Turn& turn) {
  const std::string id = turn.entity_id;
  if (!turn.ok() && turn.status != Status::dead_letter) {
    if (turn.status != Status::undecodable && turn.status != Status::retry) discard(id);
    return;
  }
  if (turn.erased) return erase(turn);
  if (turn.stopped) {
    turn.caused.push_back(last_turn(id, *turn.stopped));
    return;
  }
  if (!turn.unstashed) return;
  const std::deque<Delivery> stashed = std::exchange(entities_.at(id)->stash, {});
  for (const Delivery& delivery : stashed) turn.caused.push_back(deliver(id, delivery));
}

SHOAL_DETAIL_KIT void Kit::erase(Turn& turn) {
  const std::string id = turn.entity_id;
  discard(id);
  events_.erase(id);
  rows(id).clear();
  expiries_.erase(id);
  alarms_.erase(id);
  std::erase_if(reminders_, [&id](const auto& reminder) { return reminder.first.first == id; });
  cancel_stored_timers(id);
  turn.stopped.reset();
}

SHOAL_DETAIL_KIT Turn Kit::last_turn(const std::string& id, StopReason reason) {
  Turn turn;
  turn.phase = SHOAL_PHASE_STOP;
  turn.entity_id = id;
  if (type_->on_stop != nullptr) {
    turn = run(
        *entities_.at(id), start_of(SHOAL_PHASE_STOP, id),
        [&](void* slot, TurnRecorder& recorder) {
          return type_->on_stop(type_instance_, slot, recorder.abi(), static_cast<shoal_stop_reason>(reason));
        },
        nullptr);
  }
  discard(id);
  if (reason == StopReason::stopped) {
    events_.erase(id);
    cancel_stored_timers(id);
  }
  turn.stopped = reason;
  return turn;
}

SHOAL_DETAIL_KIT Turn Kit::start(std::string_view id) {
  require(!active(id), "start: entity '" + std::string(id) + "' is already active");
  Turn constructed;
  constructed.phase = SHOAL_PHASE_CONSTRUCT;
  constructed.entity_id = id;
  return activate(constructed.entity_id, nullptr).value_or(constructed);
}

SHOAL_DETAIL_KIT Turn Kit::tell(std::string_view id, std::string_view message, Body body,
                                std::optional<Timestamp> event_time) {
  require(!id.empty() && id.size() <= SHOAL_ENTITY_ID_BYTES_MAX, "an entity id must be 1 to 1024 bytes long");
  Delivery delivery;
  delivery.message_index = message_index(message);
  delivery.body = body;
  delivery.event_time = event_time;
  return deliver_from_upstream(std::string(id), std::move(delivery));
}

SHOAL_DETAIL_KIT Turn Kit::ask(std::string_view id, std::string_view message, Body body,
                               std::optional<Timestamp> event_time, std::optional<std::string> request_id) {
  require(!id.empty() && id.size() <= SHOAL_ENTITY_ID_BYTES_MAX, "an entity id must be 1 to 1024 bytes long");
  Delivery delivery;
  delivery.message_index = message_index(message);
  delivery.body = body;
  delivery.event_time = event_time;
  delivery.request_id = std::move(request_id);
  delivery.ask_number = ++shared_->last_ask_number;
  shared_->replies[shared_->last_ask_number] = std::nullopt;
  return deliver(std::string(id), delivery);
}

// Returns a turn that has only the id of the record's entity, or the reason why the record names none.
SHOAL_DETAIL_KIT Turn Kit::address(const RecordInput& input, std::uint32_t index) const {
  Turn turn;
  if (input.id == IdFrom::key) {
    turn.entity_id = workers_ ? std::to_string(input.partition) : input.key.value_or("");
    return turn;
  }
  require(!workers_, "record: a type with workers takes records by their partition");
  require(
      type_->entity_id != nullptr && (type_->messages[index].flags & SHOAL_MESSAGE_TYPE_NAMES_ENTITY) != 0,
      std::string("record: message '") + type_->messages[index].name + "' has no entity_id()");
  StringWriter id(SHOAL_ENTITY_ID_BYTES_MAX);
  StringWriter error(4096);
  if (input.value) {
    turn.status =
        Status{type_->entity_id(type_instance_, index, detail::to_abi(*input.value), id.abi(), error.abi())};
  }
  turn.entity_id = id.text();
  turn.error = error.text();
  if (turn.status == Status::too_large || (turn.ok() && turn.entity_id.empty())) {
    turn.error = turn.ok() ? "the record names no entity" : "the message's entity id is over 1024 bytes";
    turn.status = Status::dead_letter;
  }
  return turn;
}

// Applies the module's `admit` hook and then the host's own rules. Returns a turn if the record is rejected.
SHOAL_DETAIL_KIT std::optional<Turn> Kit::refusal_of(const std::string& id, const Delivery& delivery) {
  Turn refused;
  refused.entity_id = id;
  refused.status = Status::dead_letter;
  if (type_->admit != nullptr) {
    TurnEnvironment none;
    TurnRecorder lender({}, none);
    const RecordView record(delivery, lender);
    StringWriter reason(1024);
    const shoal_status status = type_->admit(type_instance_, &record.abi, reason.abi());
    refused.error = reason.text();
    if (status == SHOAL_STATUS_DEAD_LETTER) return refused;
    refused.status = Status{status};
    if (status != SHOAL_STATUS_OK) return refused;
    refused.status = Status::dead_letter;
  }
  const std::size_t id_bytes = refused.entity_id.size();
  const bool accepts_null =
      (type_->messages[delivery.message_index].flags & SHOAL_MESSAGE_TYPE_ACCEPTS_NULL) != 0;
  if (id_bytes == 0) {
    refused.error = "the record has no key";
  } else if (id_bytes > SHOAL_ENTITY_ID_BYTES_MAX) {
    refused.error = "the record's key is over 1024 bytes";
  } else if (!delivery.body && !accepts_null) {
    refused.error = "the record has no value";
  } else {
    return std::nullopt;
  }
  return refused;
}

SHOAL_DETAIL_KIT Turn Kit::record(std::string_view message, RecordInput input) {
  Delivery delivery;
  delivery.message_index = message_index(message);
  delivery.from_record = true;
  delivery.body = input.value;
  delivery.key = input.key;
  delivery.topic = input.topic;
  delivery.group = input.group;
  delivery.partition = input.partition;
  delivery.offset = input.offset.value_or(next_offset_);
  next_offset_ = delivery.offset + 1;
  delivery.event_time = delivery.timestamp = input.timestamp.value_or(now());
  delivery.headers = input.headers;
  Turn addressed = address(input, delivery.message_index);
  if (!addressed.ok()) return addressed;
  const std::string& id = addressed.entity_id;
  if (auto refused = refusal_of(id, delivery)) return *refused;
  if (auto refused = time_record(id, delivery)) return *refused;
  const auto queue = ask_queues_.find(id);
  if (queue == ask_queues_.end() || (!queue->second.is_full() && queue->second.records.empty()))
    return deliver(id, delivery);
  queue->second.records.push_back(std::move(delivery));
  return waiting_turn(SHOAL_PHASE_RECEIVE, id);
}

SHOAL_DETAIL_KIT std::optional<ReplyData> Kit::reply_to(const Turn& ask) const {
  require(ask.ask_number.has_value(), "reply_to: the turn did not handle an ask");
  return shared_->replies.at(*ask.ask_number);
}

}  // namespace shoal::testkit
