#include "host/engine/turns/turn_effects.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/shard_tables/stored_timers.hpp"
#include "host/engine/turns/emit_converter.hpp"
#include "host/engine/turns/topic_retention.hpp"
#include "host/engine/turns/turn_timing.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t error_bytes_max = 1024;
constexpr std::uint32_t headers_max = 256;
constexpr std::size_t timer_name_bytes_max = 255;  // and of reminders
// beyond any practical use, and safe from overflow
constexpr std::uint64_t delay_ms_max = std::uint64_t{1} << 40;

bool is_timer_name(shoal_bytes name) {
  return !is_null(name) && name.size >= 1 && name.size <= timer_name_bytes_max;
}

}  // namespace

// A struct so that Turn can name one friend.
struct TurnEffects {
  static Turn& of(const shoal_turn* turn) { return *static_cast<Turn*>(turn->state); }

  [[gnu::noinline]] static shoal_status refuse_sink(Turn& turn) {
    const auto& outputs = *turn.options_.sinks;
    std::string names;
    for (const OutputIndex sink : outputs.sinks()) names += (names.empty() ? "" : ", ") + outputs[sink];
    turn.explain_refusal("the application has no such sink; it has: " + (names.empty() ? "none" : names));
    return SHOAL_STATUS_NOT_FOUND;
  }

  static void set_error(const shoal_turn* abi, shoal_bytes text) {
    Turn& turn = of(abi);
    const std::string explanation = std::exchange(turn.has_explanation_, false) ? ": " + turn.error_ : "";
    turn.error_.assign(to_view(text).substr(0, error_bytes_max)).append(explanation);
  }

  static shoal_status traceparent(const shoal_turn* turn, shoal_bytes* value) {
    const std::string_view text = of(turn).traceparent();
    *value = text.empty() ? null_bytes : to_bytes(text);
    return is_null(*value) ? SHOAL_STATUS_NOT_FOUND : SHOAL_STATUS_OK;
  }

  // The record inherits the turn's traceparent unless the module has set one. A durable entity's emit gets an
  // id.
  static std::span<const shoal_header> headers_of(const shoal_turn* abi, const shoal_emit& emit) {
    const std::span headers(emit.headers, emit.header_count);
    const std::string_view traceparent = of(abi).traceparent();
    const auto is_traceparent = [](const shoal_header& header) {
      return to_view(header.name) == traceparent_header;
    };
    const bool adds_traceparent =
        !traceparent.empty() && std::none_of(headers.begin(), headers.end(), is_traceparent);
    DurableTurn* durable = of(abi).durable_;
    if (!adds_traceparent && durable == nullptr) return headers;
    std::vector<shoal_header>& all = of(abi).headers_;
    all.assign(headers.begin(), headers.end());
    if (adds_traceparent) all.push_back({to_bytes(traceparent_header), to_bytes(traceparent)});
    if (durable != nullptr)
      all.push_back({to_bytes(emit_id_header), to_bytes(durable->emit_id(of(abi).emits()))});
    return all;
  }

  [[gnu::noinline]] static shoal_status convert(Turn& turn, const shoal_emit& emit, OutboxRecord& record) {
    const SinkFormats& formats = turn.options_.sinks->formats();
    const auto found = formats.find(record.output);
    if (found == formats.end()) return SHOAL_STATUS_OK;
    if (!turn.converter_) turn.converter_ = std::make_shared<EmitConverter>();
    OutboxRecord converted = record;
    const Result<void> done = turn.converter_->convert(found->second, emit.codec, converted);
    if (done) {
      if (!found->second.only_validates) record = converted;
      return SHOAL_STATUS_OK;
    }
    if (done.error().code == ErrorCode::unavailable) {
      turn.explain_delay(done.error().message);
      return SHOAL_STATUS_UNAVAILABLE;
    }
    turn.explain_refusal(done.error().message);
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }

  // Gives the record its default timestamp. Returns false if its topic would then delete it at once.
  static bool stamp(const Turn& turn, OutboxRecord& record) {
    const SinkTiming& timing = turn.options_.sinks->timing(record.output);
    const bool inherits = record.timestamp_ms < 0 && turn.abi_.event_time_ms >= 0 && !timing.uses_present;
    if (record.timestamp_ms < 0) record.timestamp_ms = inherits ? turn.abi_.event_time_ms : -1;
    if (!timing.retention) return true;
    const std::int64_t now_ms = turn.abi_.now_ns / ns_per_ms;
    const std::int64_t timestamp_ms = record.timestamp_ms < 0 ? now_ms : record.timestamp_ms;
    return timing.retention->admit({record.key, timestamp_ms}, now_ms) || !inherits;
  }

  [[gnu::noinline]] static shoal_status hold_for_retention(Turn& turn, OutputIndex output) {
    const SinkNames& sinks = *turn.options_.sinks;
    sinks.timing(output).retention->note_hold();
    turn.discard(
        "the retention of its topic would delete this record at once, because its event time is older: "
        "give sink '" +
        sinks[output] +
        R"(' either timestamp = "now" for the present time, or )"
        R"(timestamp = "event" to accept that; or raise the topic's retention.ms)");
    return SHOAL_STATUS_UNAVAILABLE;
  }

  static shoal_status emit(const shoal_turn* abi, const shoal_emit* emit) {
    if (!legal(abi, SHOAL_EFFECT_EMIT)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (emit->header_count > headers_max) return SHOAL_STATUS_TOO_LARGE;
    OutboxRecord record{0, 0, emit->key, emit->value, headers_of(abi, *emit), emit->timestamp_ms};
    const std::optional<OutputIndex> output = turn.options_.sinks->find_sink(to_view(emit->sink));
    if (!output) [[unlikely]]
      return refuse_sink(turn);
    record.output = *output;
    if (!turn.options_.sinks->formats().empty()) {
      if (const shoal_status status = convert(turn, *emit, record); status != SHOAL_STATUS_OK) return status;
    }
    if (!fits(record, turn.options_.record_bytes_max)) return SHOAL_STATUS_TOO_LARGE;
    if (!stamp(turn, record)) [[unlikely]] {
      if (turn.durable_ != nullptr) return hold_for_retention(turn, record.output);
      record.timestamp_ms = held_timestamp(record.timestamp_ms);  // a retry would destroy the entity's state
    }
    return turn.send(record) ? SHOAL_STATUS_OK : SHOAL_STATUS_OVERLOADED;
  }

  static shoal_status dead_letter(const shoal_turn* turn, shoal_bytes reason) {
    if (!legal(turn, SHOAL_EFFECT_DEAD_LETTER)) return SHOAL_STATUS_WRONG_PHASE;
    set_error(turn, reason);
    of(turn).dead_lettered_ = true;
    return SHOAL_STATUS_OK;
  }

  // Stores a durable entity's timer, or else cancels the stored one that it replaces. A one-shot timer that
  // is not stored and sets itself again stays in memory, because a constructor restarts that chain.
  static shoal_status store_timer(const Turn& turn, const shoal_timer& timer, TimerChange& change) {
    if (turn.durable_ == nullptr || turn.abi_.phase == SHOAL_PHASE_CONSTRUCT) return SHOAL_STATUS_OK;
    const std::string_view entity = to_view(turn.abi_.entity_id);
    const ScheduledTurn* cause = turn.input().scheduled();
    const bool is_chained =
        cause != nullptr && !cause->is_durable() && cause->interval_ms == 0 && cause->name == change.name;
    if (timer.interval_ms != 0 || is_chained || cluster::active_version() < stored_timers_version)
      return turn.durable_->cancel_timer(entity, change.name);
    change.stored_due_ms = turn.abi_.now_ns / ns_per_ms + change.delay.count();
    return turn.durable_->set_timer(entity, timer, *change.stored_due_ms);
  }

  static shoal_status set_timer(const shoal_turn* abi, const shoal_timer* timer) {
    if (!legal(abi, SHOAL_EFFECT_SET_TIMER)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    const bool is_valid = timer->size >= abi_timer_size_min && is_timer_name(timer->name) &&
                          timer->delay_ms <= delay_ms_max && timer->interval_ms <= delay_ms_max &&
                          turn.entity_.type->behaviour.takes_timers();
    if (!is_valid) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (timer->continuation.payload.size > continuation_bytes_max ||
        turn.entity_.timers + turn.changes_.timers.size() >= timers_max) {
      return SHOAL_STATUS_TOO_LARGE;
    }
    if (turn.entity_.timers_full) return SHOAL_STATUS_OVERLOADED;
    TimerChange change{.name = std::string(to_view(timer->name)),
                       .delay = std::chrono::milliseconds(timer->delay_ms),
                       .interval = std::chrono::milliseconds(timer->interval_ms),
                       .continuation_id = timer->continuation.id,
                       .payload = std::string(to_view(timer->continuation.payload))};
    const shoal_status status = store_timer(turn, *timer, change);
    if (status == SHOAL_STATUS_OK) turn.change().timers.push_back(std::move(change));
    return status;
  }

  static shoal_status cancel_timer(const shoal_turn* abi, shoal_bytes name) {
    if (!legal(abi, SHOAL_EFFECT_CANCEL_TIMER)) return SHOAL_STATUS_WRONG_PHASE;
    if (!is_timer_name(name)) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (DurableTurn* durable = of(abi).durable_) {
      const shoal_status status = durable->cancel_timer(to_view(abi->entity_id), to_view(name));
      if (status != SHOAL_STATUS_OK) return status;
    }
    TimerChange change;
    change.name = to_view(name);
    change.cancels = true;
    of(abi).change().timers.push_back(std::move(change));
    return SHOAL_STATUS_OK;
  }

  static shoal_status set_receive_timeout(const shoal_turn* abi, std::uint64_t timeout_ms) {
    if (!legal(abi, SHOAL_EFFECT_SET_RECEIVE_TIMEOUT)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (timeout_ms > delay_ms_max ||
        (timeout_ms != 0 && !turn.entity_.type->behaviour.takes_receive_timeouts())) {
      return SHOAL_STATUS_INVALID_ARGUMENT;
    }
    turn.change().receive_timeout = std::chrono::milliseconds(timeout_ms);
    return SHOAL_STATUS_OK;
  }

  static shoal_status stash(const shoal_turn* abi) {
    if (!legal(abi, SHOAL_EFFECT_STASH)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (turn.changes_.stash) return SHOAL_STATUS_INVALID_ARGUMENT;
    // Reliable input is limited before its turn, and waits in Kafka or at its sender.
    const bool is_reliable = turn.input().is_for<PartitionOffset>() || turn.input().is_for<TellWindow>();
    if (!is_reliable && !turn.entity_.retained.has_capacity_for(turn.message_bytes()))
      return SHOAL_STATUS_OVERLOADED;
    turn.change().stash = true;
    return SHOAL_STATUS_OK;
  }

  static shoal_status unstash(const shoal_turn* abi) {
    if (!legal(abi, SHOAL_EFFECT_UNSTASH)) return SHOAL_STATUS_WRONG_PHASE;
    of(abi).change().unstash = true;
    return SHOAL_STATUS_OK;
  }

  static shoal_status persist(const shoal_turn* abi, std::uint32_t event_index, shoal_bytes event) {
    if (!legal(abi, SHOAL_EFFECT_PERSIST)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (turn.durable_ == nullptr) return SHOAL_STATUS_UNSUPPORTED;
    return turn.durable_->persist(turn.abi_, event_index, event);
  }

  [[gnu::noinline]] static shoal_status refuse_reminder_name(Turn& turn) {
    turn.explain_refusal("names that begin with '" + std::string(stored_timer_prefix) +
                         "' are reserved for timers: choose another one");
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }

  static shoal_status set_reminder(const shoal_turn* abi, const shoal_reminder* reminder) {
    if (!legal(abi, SHOAL_EFFECT_SET_REMINDER)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (turn.durable_ == nullptr) return SHOAL_STATUS_UNSUPPORTED;
    const bool is_valid = reminder->size >= abi_reminder_size_min && is_timer_name(reminder->name) &&
                          reminder->due_ms >= 0 && reminder->interval_ms <= reminder_interval_ms_max &&
                          turn.entity_.type->behaviour.takes_reminders();
    if (!is_valid) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (is_stored_timer(to_view(reminder->name))) return refuse_reminder_name(turn);
    if (reminder->continuation.payload.size > continuation_bytes_max) return SHOAL_STATUS_TOO_LARGE;
    return turn.durable_->set_reminder(to_view(abi->entity_id), *reminder);
  }

  static shoal_status cancel_reminder(const shoal_turn* abi, shoal_bytes name) {
    if (!legal(abi, SHOAL_EFFECT_CANCEL_REMINDER)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (turn.durable_ == nullptr) return SHOAL_STATUS_UNSUPPORTED;
    if (!is_timer_name(name)) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (is_stored_timer(to_view(name))) return refuse_reminder_name(turn);
    return turn.durable_->cancel_reminder(to_view(abi->entity_id), to_view(name));
  }

  static shoal_status set_alarm(const shoal_turn* abi, std::int64_t time_ms) {
    if (!legal(abi, SHOAL_EFFECT_SET_ALARM)) return SHOAL_STATUS_WRONG_PHASE;
    Turn& turn = of(abi);
    if (abi->timing != SHOAL_TIMING_TIMED) return SHOAL_STATUS_UNSUPPORTED;
    if (time_ms < abi->event_time_ms || !turn.entity_.type->behaviour.takes_alarms())
      return SHOAL_STATUS_INVALID_ARGUMENT;
    if (time_ms < abi->watermark_ms) {
      turn.verdict_ = Turn::Verdict::late;
      return SHOAL_STATUS_INVALID_ARGUMENT;
    }
    turn.durable_->set_alarm(to_view(abi->entity_id), time_ms);
    return SHOAL_STATUS_OK;
  }

  static void accept(const shoal_turn* abi) { of(abi).accept(); }

  static std::uint64_t origin(const shoal_turn* abi) { return origin_hash_of(of(abi)); }

  static shoal_status check_rows(const shoal_turn* abi, shoal_effect effect) {
    if (!legal(abi, effect)) return SHOAL_STATUS_WRONG_PHASE;
    const Turn& turn = of(abi);
    const bool has_rows = turn.durable_ != nullptr && turn.entity_.type->behaviour.has_rows();
    return has_rows ? SHOAL_STATUS_OK : SHOAL_STATUS_UNSUPPORTED;
  }

  // A failed read must not pass for a missing row.
  static shoal_status unless_store_failed(const shoal_turn* abi, shoal_status status) {
    if (!of(abi).durable_->rows().rows()->has_failed()) return status;
    of(abi).discard_for_store();
    return SHOAL_STATUS_FAILED;
  }

  // A timed turn sees the same rows however far the shard's horizon lags behind.
  static const Row* seek_visible(const shoal_turn* abi, shoal_bytes key, shoal_seek seek) {
    const std::int64_t time_ms =
        abi->timing == SHOAL_TIMING_TIMED ? abi->watermark_ms : journal::no_watermark;
    return of(abi).durable_->rows().rows()->seek(to_view(abi->entity_id), to_view(key), seek, time_ms);
  }

  static shoal_status row_seek(const shoal_turn* abi, shoal_bytes key, shoal_seek seek, shoal_row* row) {
    if (const auto status = check_rows(abi, SHOAL_EFFECT_ROW_SEEK); status != SHOAL_STATUS_OK) return status;
    if (seek > SHOAL_SEEK_BEFORE) return SHOAL_STATUS_INVALID_ARGUMENT;
    const Row* found = seek_visible(abi, key, seek);
    if (found == nullptr) return unless_store_failed(abi, SHOAL_STATUS_NOT_FOUND);
    *row = {to_bytes(found->key()), to_bytes(found->value())};
    return SHOAL_STATUS_OK;
  }

  static shoal_status put_row(const shoal_turn* abi, const shoal_row& row, RowExpiry expiry) {
    if (row.key.size == 0) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (row.key.size > SHOAL_ROW_KEY_BYTES_MAX) return SHOAL_STATUS_TOO_LARGE;
    return of(abi).durable_->rows().put(to_view(abi->entity_id), to_view(row.key), to_view(row.value),
                                        expiry);
  }

  static shoal_status row_put(const shoal_turn* abi, const shoal_row* row) {
    if (const auto status = check_rows(abi, SHOAL_EFFECT_ROW_PUT); status != SHOAL_STATUS_OK) return status;
    return put_row(abi, *row, {});
  }

  static shoal_status row_put_expiring(const shoal_turn* abi, const shoal_row* row, std::int64_t expires_ms) {
    if (const auto status = check_rows(abi, SHOAL_EFFECT_ROW_PUT); status != SHOAL_STATUS_OK) return status;
    if (abi->timing != SHOAL_TIMING_TIMED) return SHOAL_STATUS_UNSUPPORTED;
    Turn& turn = of(abi);
    const Rows& rows = *turn.durable_->rows().rows();
    // A rehearsal logs nothing, and does not know the cluster's version.
    if (rows.is_durable() && cluster::active_version() < expiring_rows_version) {
      turn.explain_refusal(
          "rows that expire need cluster version 4: finish the upgrade of the cluster first");
      return SHOAL_STATUS_UNSUPPORTED;
    }
    if (expires_ms < abi->watermark_ms) {
      if (expires_ms >= abi->event_time_ms) turn.verdict_ = Turn::Verdict::late;
      return SHOAL_STATUS_INVALID_ARGUMENT;
    }
    return put_row(abi, *row, rows.expiry_at(std::min(expires_ms, journal::row_expiry_ms_max)));
  }

  static shoal_status row_erase(const shoal_turn* abi, shoal_bytes key) {
    if (const auto status = check_rows(abi, SHOAL_EFFECT_ROW_ERASE); status != SHOAL_STATUS_OK) return status;
    if (seek_visible(abi, key, SHOAL_SEEK_EQUAL) == nullptr)
      return unless_store_failed(abi, SHOAL_STATUS_NOT_FOUND);
    return unless_store_failed(abi, of(abi).durable_->rows().erase(to_view(abi->entity_id), to_view(key)));
  }

  static shoal_status passivate(const shoal_turn* turn) {
    if (!legal(turn, SHOAL_EFFECT_PASSIVATE)) return SHOAL_STATUS_WRONG_PHASE;
    shoal_stop_reason& reason = of(turn).change().stop_reason;
    if (reason == 0) reason = SHOAL_STOP_REASON_PASSIVATED;
    return SHOAL_STATUS_OK;
  }

  static shoal_status stop(const shoal_turn* turn) {
    if (!legal(turn, SHOAL_EFFECT_STOP)) return SHOAL_STATUS_WRONG_PHASE;
    of(turn).change().stop_reason = SHOAL_STOP_REASON_STOPPED;
    return SHOAL_STATUS_OK;
  }

  static shoal_status erase(const shoal_turn* turn) {
    if (!legal(turn, SHOAL_EFFECT_ERASE)) return SHOAL_STATUS_WRONG_PHASE;
    if (of(turn).durable_ == nullptr) return SHOAL_STATUS_UNSUPPORTED;
    of(turn).change().erase = true;
    return SHOAL_STATUS_OK;
  }

  static const Replica* find_replica(const Turn& turn, std::string_view type) {
    if (turn.options_.replicas == nullptr) return nullptr;
    for (const Replica& replica : *turn.options_.replicas) {
      if (replica.type == type && replica.is_read_by(turn.entity_.type->number)) return &replica;
    }
    return nullptr;
  }

  static shoal_status read(const shoal_turn* abi, shoal_bytes type, shoal_bytes id,
                           const shoal_decoder* decoder, void* context, const void** object) {
    if (!legal(abi, SHOAL_EFFECT_READ)) return SHOAL_STATUS_WRONG_PHASE;
    if (decoder->size < sizeof(shoal_decoder)) return SHOAL_STATUS_INVALID_ARGUMENT;
    const Replica* replica = find_replica(of(abi), to_view(type));
    if (replica == nullptr) return SHOAL_STATUS_NOT_FOUND;
    const ReplicaEntry* entry = replica->table.find(to_view(id));
    const auto& registry = of(abi).entity_.type->decoded;
    *object = entry == nullptr ? nullptr : entry->objects.find(*registry, *decoder);
    if (entry == nullptr || *object != nullptr) [[likely]]
      return SHOAL_STATUS_OK;
    void* made = nullptr;
    const shoal_status status = decoder->make(context, to_bytes(std::string_view(entry->json)), &made);
    if (status != SHOAL_STATUS_OK) return status;
    entry->objects.add(registry, *decoder, made);
    *object = made;
    return SHOAL_STATUS_OK;
  }
};

const shoal_effects& turn_effects() {
  static constexpr shoal_effects effects{
      sizeof(shoal_effects),
      0,
      TurnEffects::set_error,
      TurnEffects::traceparent,
      MessageEffects::reply,
      MessageEffects::reply_token,
      MessageEffects::reply_to,
      TurnEffects::emit,
      MessageEffects::tell,
      MessageEffects::ask,
      MessageEffects::forward,
      TurnEffects::dead_letter,
      TurnEffects::set_timer,
      TurnEffects::cancel_timer,
      TurnEffects::set_receive_timeout,
      TurnEffects::stash,
      TurnEffects::unstash,
      TurnEffects::persist,
      TurnEffects::set_reminder,
      TurnEffects::cancel_reminder,
      TurnEffects::passivate,
      TurnEffects::stop,
      TurnEffects::erase,
      TurnEffects::read,
      MessageEffects::ordered_ask,
      MessageEffects::retrying_ask,
      MessageEffects::request_id,
      TurnEffects::row_seek,
      TurnEffects::row_put,
      TurnEffects::row_erase,
      TurnEffects::set_alarm,
      TurnEffects::origin,
      TurnEffects::accept,
      TurnEffects::row_put_expiring,
  };
  return effects;
}

}  // namespace shoal::engine
