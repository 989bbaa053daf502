#pragma once
// The Kit's event time: decides which input is timed or late, and fires alarms. Included by kit.hpp.

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "shoal/testkit/kit.hpp"

namespace shoal::testkit {

// Gives a record of a timed type its event time. Returns a turn if the record is rejected.
SHOAL_DETAIL_KIT std::optional<Turn> Kit::time_record(const std::string& id, Delivery& delivery) const {
  if (time_ == TimeFrom::none) return std::nullopt;
  Turn refused;
  refused.entity_id = id;
  std::int64_t time_ms = abi_time(delivery.timestamp);
  if (time_ == TimeFrom::message) {
    const shoal_message_type& message = type_->messages[delivery.message_index];
    require(type_->event_time != nullptr && (message.flags & SHOAL_MESSAGE_TYPE_HAS_TIME) != 0,
            std::string("record: message '") + message.name + "' has no event_time()");
    StringWriter error(4096);
    time_ms = -1;
    if (delivery.body) {
      refused.status =
          Status{type_->event_time(type_instance_, delivery.message_index, detail::to_abi(*delivery.body),
                                   &time_ms, nullptr, error.abi())};
    }
    refused.error = error.text();
    if (!refused.ok()) return refused;
  }
  delivery.event_time = Timestamp{Milliseconds{time_ms}};
  delivery.origin = origin_of(delivery.topic, std::to_string(delivery.partition));
  delivery.is_timed = true;
  delivery.watermark = watermark_;
  if (time_ms >= 0) return std::nullopt;
  refused.status = Status::dead_letter;
  refused.error = "the record has no time";
  return refused;
}

SHOAL_DETAIL_KIT Turn Kit::deliver_from_upstream(const std::string& id, Delivery delivery) {
  delivery.is_timed = time_ != TimeFrom::none && delivery.event_time;
  delivery.watermark = watermark_;
  return deliver(id, delivery);
}

// Runs input that is behind the watermark, and undoes the turn if it is late. Requires: the entity is active.
SHOAL_DETAIL_KIT Turn Kit::receive_behind(const std::string& id, Delivery delivery, const Call& call) {
  const std::optional<std::string> state = type_->save == nullptr ? std::nullopt : std::optional(save(id));
  Turn turn = run(*entities_.at(id), start_of(SHOAL_PHASE_RECEIVE, id), call, &delivery);
  if (!recorders_.back()->pending_effects.is_late) {
    after(turn);
    return turn;
  }
  if (state && *state != save(id)) {
    Incarnation& changed = *entities_.at(id);
    auto kept = std::pair(std::move(changed.timers), std::move(changed.stash));
    require(load(id, type_->state_version, *state) == Status::ok,
            "entity '" + id + "' cannot load its own state");
    std::tie(entities_.at(id)->timers, entities_.at(id)->stash) = std::move(kept);
  }
  delivery.is_timed = false;
  return late_records_ == LateRecords::run ? receive(id, delivery) : turn;
}

// As in a host, input that has yet to run holds the watermark.
SHOAL_DETAIL_KIT Timestamp Kit::input_watermark() const {
  Timestamp least = watermark_;
  for (const auto& [id, attempts] : retries_) {
    for (const Attempt& attempt : attempts) least = std::min(least, attempt.hold);
  }
  for (const auto& [id, queue] : ask_queues_) {
    for (const Delivery& record : queue.records) least = std::min(least, record.hold());
  }
  for (const auto& [id, entity] : entities_) {
    for (const Delivery& stashed : entity->stash) least = std::min(least, stashed.hold());
  }
  return least;
}

// Fires the alarms below the input watermark, except those of the entities in `failed`, which it extends.
// Returns false if there were none.
SHOAL_DETAIL_KIT bool Kit::fire_alarms(std::set<std::string>& failed, const std::function<void(Turn)>& take) {
  const Timestamp limit = input_watermark();
  const auto can_run = [&](const auto& alarm) {
    return !failed.contains(alarm.second) && !retries_.contains(alarm.second);
  };
  for (bool has_fired = false;; has_fired = true) {
    const auto next = std::find_if(alarms_.by_time().begin(), alarms_.by_time().end(), can_run);
    if (next == alarms_.by_time().end() || next->first >= limit) {
      drop_expired_rows();
      return has_fired;
    }
    const auto [time, id] = *next;
    Turn turn = call_on_alarm(id, time);
    if (!turn.ok()) failed.insert(id);
    take(std::move(turn));
  }
}

SHOAL_DETAIL_KIT void Kit::drop_expired_rows() {
  Timestamp horizon = input_watermark();
  if (!alarms_.by_time().empty()) horizon = std::min(horizon, alarms_.by_time().begin()->first);
  for (auto& [id, expiries] : expiries_) {
    std::erase_if(expiries, [&, &of_entity = rows(id)](const auto& row) {
      return row.second < abi_time(horizon) && of_entity.erase(row.first) > 0;
    });
  }
}

SHOAL_DETAIL_KIT Turn Kit::call_on_alarm(const std::string& id, Timestamp time) {
  if (auto failed = activate(id, nullptr)) return *failed;
  TurnStart start = start_of(SHOAL_PHASE_ALARM, id);
  start.event_time = time;
  start.timing = SHOAL_TIMING_TIMED;
  const Call call = [this](void* slot, TurnRecorder& recorder) {
    return type_->on_alarm(type_instance_, slot, recorder.abi());
  };
  Turn turn = run(*entities_.at(id), std::move(start), call, nullptr);
  after(turn);
  return turn;
}

SHOAL_DETAIL_KIT std::vector<Turn> Kit::advance_watermark(Timestamp watermark) {
  constexpr std::size_t turns_max = 100'000;
  require(time_ != TimeFrom::none, "advance_watermark: the type is not timed; set the kit's option `time`");
  watermark_ = std::max(watermark_, watermark);
  std::vector<Turn> turns;
  std::set<std::string> failed;
  const auto take = [&](Turn turn) {
    require(turns.size() < turns_max,
            "the alarm of entity '" + turn.entity_id + "' keeps firing without end");
    turns.push_back(std::move(turn));
  };
  while (fire_alarms(failed, take)) continue;  // an alarm may unstash what has held the watermark
  return turns;
}

}  // namespace shoal::testkit
