#pragma once
// The Kit's clock: fires timers, reminders and timeouts in order, and completes asks. Included by kit.hpp.

#include <cstdint>

#include "shoal/testkit/kit.hpp"

namespace shoal::testkit {

SHOAL_DETAIL_KIT std::optional<Kit::Due> Kit::next_due() const {
  std::optional<Due> first;
  const auto consider = [&](Due due) {
    if (!first || due.at_ms < first->at_ms) first = std::move(due);
  };
  for (const auto& [id, entity] : entities_) {
    for (const auto& [name, schedule] : entity->timers) consider({schedule.due_ms, DueKind::timer, id, name});
    if (entity->receive_timeout_ms == 0) continue;
    const auto timeout_ms = static_cast<std::int64_t>(entity->receive_timeout_ms);
    consider({entity->last_message_ms + timeout_ms, DueKind::receive_timeout, id, {}});
  }
  for (const auto& [place, schedule] : stored_timers_) {
    consider({schedule.due_ms, DueKind::stored_timer, place.first, place.second});
  }
  for (const auto& [place, schedule] : reminders_) {
    consider({schedule.due_ms, DueKind::reminder, place.first, place.second});
  }
  for (const auto& [number, asking] : asking_) {
    consider({asking.deadline_ms, DueKind::deadline, asking.ask.asker, {}, number});
  }
  return first;
}

SHOAL_DETAIL_KIT std::vector<Turn> Kit::advance(Milliseconds duration) {
  constexpr std::size_t turns_max = 10'000;
  require(duration >= Milliseconds::zero(), "advance: the duration is negative");
  const std::int64_t until_ns = now_ns_ + duration.count() * 1'000'000;
  std::vector<Turn> turns;
  for (auto due = next_due(); due && due->at_ms <= until_ns / 1'000'000; due = next_due()) {
    require(turns.size() < turns_max, "timers of entity '" + due->entity_id + "' keep firing without end");
    now_ns_ = std::max(now_ns_, due->at_ms * 1'000'000);
    turns.push_back(fire(*due));
  }
  now_ns_ = until_ns;
  return turns;
}

// Returns a due timer or reminder, and removes it or schedules its next occurrence.
template <class Schedules, class Key>
Schedule take_schedule(Schedules& schedules, const Key& key) {
  const auto found = schedules.find(key);
  const Schedule schedule = found->second;
  if (schedule.interval_ms == 0) {
    schedules.erase(found);
  } else {
    found->second.due_ms += schedule.interval_ms;
  }
  return schedule;
}

SHOAL_DETAIL_KIT Turn Kit::fire(const Due& due) {
  const std::string& id = due.entity_id;
  if (due.kind == DueKind::deadline) {
    const OpenAsk open = asking_.at(due.ask_number);
    return resume(open.ask, open.timeout_reply());
  }
  shoal_phase phase = SHOAL_PHASE_RECEIVE_TIMEOUT;
  Schedule schedule;
  if (due.kind == DueKind::timer) {
    phase = SHOAL_PHASE_TIMER;
    schedule = take_schedule(entities_.at(id)->timers, due.name);
  } else if (due.kind == DueKind::stored_timer) {
    phase = SHOAL_PHASE_TIMER;
    schedule = take_schedule(stored_timers_, std::pair(id, due.name));
  } else if (due.kind == DueKind::reminder) {
    phase = SHOAL_PHASE_REMINDER;
    schedule = take_schedule(reminders_, std::pair(id, due.name));
  } else {
    entities_.at(id)->last_message_ms = now_ms();  // it fires again after the same idle period
  }
  return in_order(id, {phase, [this, due, phase, schedule] { return call_scheduled(due, phase, schedule); }});
}

SHOAL_DETAIL_KIT void Kit::commit_schedules(const Turn& turn, PendingEffects& pending_effects,
                                            Incarnation& entity) {
  for (auto& [name, schedule] : pending_effects.timers) {
    entity.timers.erase(name);
    if (turn.phase != SHOAL_PHASE_CONSTRUCT) stored_timers_.erase({turn.entity_id, name});
    if (!schedule) continue;
    schedule->is_stored = stores_timers_ && turn.phase != SHOAL_PHASE_CONSTRUCT && schedule->interval_ms == 0;
    entity.timers.emplace(name, std::move(*schedule));
  }
  for (auto& [name, schedule] : pending_effects.reminders) {
    reminders_.erase({turn.entity_id, name});
    if (schedule) reminders_.emplace(std::pair(turn.entity_id, name), std::move(*schedule));
  }
}

SHOAL_DETAIL_KIT void Kit::keep_stored_timers(const std::string& id, const Incarnation& ending) {
  for (const auto& [name, schedule] : ending.timers) {
    if (schedule.is_stored) stored_timers_.emplace(std::pair(id, name), schedule);
  }
}

SHOAL_DETAIL_KIT void Kit::cancel_stored_timers(const std::string& id) {
  std::erase_if(stored_timers_, [&id](const auto& timer) { return timer.first.first == id; });
}

SHOAL_DETAIL_KIT Turn Kit::call_scheduled(const Due& due, shoal_phase phase, const Schedule& schedule) {
  const std::string& id = due.entity_id;
  if (auto failed = activate(id, nullptr)) return *failed;
  std::map<std::string, Schedule>& timers = entities_.at(id)->timers;
  // A stored timer had replaced the constructor's one-shot timer, which this incarnation has set again.
  if (const auto same = timers.find(due.name);
      due.kind == DueKind::stored_timer && same != timers.end() && same->second.interval_ms == 0)
    timers.erase(same);
  const Call call = [&](void* slot, TurnRecorder& recorder) {
    const shoal_continuation continuation{schedule.continuation.id, 0,
                                          recorder.lend(schedule.continuation.payload)};
    const shoal_bytes name = recorder.lend(due.name);
    if (phase == SHOAL_PHASE_TIMER)
      return type_->on_timer(type_instance_, slot, recorder.abi(), name, &continuation);
    if (phase == SHOAL_PHASE_REMINDER) {
      return type_->on_reminder(type_instance_, slot, recorder.abi(), name, &continuation);
    }
    return type_->on_receive_timeout(type_instance_, slot, recorder.abi());
  };
  Turn turn = run(*entities_.at(id), start_of(phase, id), call, nullptr);
  // A constructor's one-shot timer that sets itself again stays in memory.
  if (due.kind == DueKind::timer && !schedule.is_stored && schedule.interval_ms == 0 && turn.ok() &&
      timers.contains(due.name))
    timers.at(due.name).is_stored = false;
  after(turn);
  return turn;
}

SHOAL_DETAIL_KIT Turn Kit::resume(const Ask& ask, const ReplyData& reply) {
  require(asking_.contains(ask.number),
          "ask '" + ask.message +
              "' is no longer pending: it was answered, it timed out, or its entity left memory");
  if (asking_.at(ask.number).stays_open(reply)) return waiting_turn(SHOAL_PHASE_REPLY, ask.asker);
  asking_.erase(ask.number);
  return run_reply(ask, reply);
}

SHOAL_DETAIL_KIT Turn Kit::waiting_turn(shoal_phase phase, const std::string& id) {
  Turn turn;
  turn.phase = phase;
  turn.entity_id = id;
  turn.waits = true;
  return turn;
}

SHOAL_DETAIL_KIT Turn Kit::run_reply(const Ask& ask, const ReplyData& reply) {
  if (ask.parallelism == 0) return reply_turn(ask, reply, std::nullopt);
  std::deque<OrderedAsk>& asks = ask_queues_.at(ask.asker).asks;
  for (OrderedAsk& ordered : asks) {
    if (ordered.ask.number == ask.number) ordered.reply = reply;
  }
  if (!asks.front().reply) return waiting_turn(SHOAL_PHASE_REPLY, ask.asker);
  Turn first = *run_ordered(ask.asker);
  while (auto next = run_ordered(ask.asker)) first.caused.push_back(std::move(*next));
  return first;
}

// Runs the entity's next reply in order, or else its next record. Returns std::nullopt if both have to wait.
SHOAL_DETAIL_KIT std::optional<Turn> Kit::run_ordered(const std::string& id) {
  AskQueue& queue = ask_queues_.at(id);
  if (!queue.asks.empty() && queue.asks.front().reply) {
    const OrderedAsk next = std::move(queue.asks.front());
    queue.asks.pop_front();
    return reply_turn(next.ask, *next.reply, next.record);
  }
  if (queue.is_full() || queue.records.empty()) return std::nullopt;
  const Delivery record = std::move(queue.records.front());
  queue.records.pop_front();
  return deliver(id, record);
}

SHOAL_DETAIL_KIT Turn Kit::reply_turn(const Ask& ask, const ReplyData& reply,
                                      const std::optional<Delivery>& record) {
  const auto attempt = [this, ask, reply, record] {
    return call_on_reply(ask, reply, record ? &*record : nullptr);
  };
  return in_order(ask.asker, {SHOAL_PHASE_REPLY, attempt, ask.event_time.value_or(Timestamp::max())});
}

SHOAL_DETAIL_KIT Turn Kit::call_on_reply(const Ask& ask, const ReplyData& reply, const Delivery* record) {
  if (auto failed = activate(ask.asker, nullptr)) return *failed;
  Incarnation& entity = in_memory(ask.asker);
  entity.last_message_ms = now_ms();
  const Call call = [&](void* slot, TurnRecorder& recorder) {
    const shoal_reply abi{sizeof(shoal_reply), static_cast<shoal_status>(reply.status), reply.codec, 0,
                          recorder.lend(reply.body)};
    const shoal_continuation continuation{ask.continuation.id, 0, recorder.lend(ask.continuation.payload)};
    return type_->on_reply(type_instance_, slot, recorder.abi(), &abi, &continuation);
  };
  TurnStart start = start_of(SHOAL_PHASE_REPLY, ask.asker);
  start.event_time = ask.event_time;
  Turn turn = run(entity, std::move(start), call, record);
  after(turn);
  return turn;
}

SHOAL_DETAIL_KIT Turn Kit::answer(const Ask& ask, std::string_view body, const Codec& codec) {
  return resume(ask, {Status::ok, codec.id, std::string(body)});
}

SHOAL_DETAIL_KIT Turn Kit::refuse(const Ask& ask, Status status, std::string_view reason) {
  require(status != Status::ok, "refuse: the status must be an error");
  return resume(ask, {status, SHOAL_CODEC_BYTES, std::string(reason)});
}

}  // namespace shoal::testkit
