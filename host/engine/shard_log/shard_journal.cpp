#include "host/engine/shard_log/shard_journal.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/shard_log/event_recorder.hpp"
#include "host/modules/bounded_writer.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t staged_share = 8;  // 1/8 of a record may be staged when a turn begins

std::unique_ptr<Recorder> make_recorder(const ShardJournal::Options& options, NextRecord& next) {
  if (options.takes_events) return std::make_unique<EventRecorder>(next);
  return std::make_unique<StateRecorder>(next, options.keeps, options.save_meter);
}

RowExpiry expiry_of(const journal::Reminder& change, const Rows& rows) {
  return change.is_expiring_row() ? rows.expiry_at(change.expires_ms()) : RowExpiry{};
}

}  // namespace

ShardJournal::ShardJournal(Options options)
    : options_(std::move(options)),
      ownership_({.first_number = options_.ownership, .lease_ns = options_.lease_ns}),
      appender_(options_.log, {options_.type->number, options_.shard}, ownership_, last_changes_.get(),
                options_.turn_limit),
      tables_({.log = appender_,
               .ownership = ownership_,
               .last_changes = last_changes_.get(),
               .type = options_.type->log_name,
               .outputs = options_.outputs,
               .transactions = options_.transactions,
               .tell_times = options_.tell_times,
               .requests = options_.requests,
               .row_budget = options_.row_budget.get()}),
      next_({appender_, tables_.positions, tables_.emits, tables_.tells, tables_.asks, tables_.requests,
             tables_.reminders, options_.held, options_.outputs, module_version_}),
      recorder_(make_recorder(options_, next_)),
      dead_letters_({options_.type->number, options_.dead_letter_routes, options_.turn, next_,
                     tables_.positions, *recorder_, options_.takes_events,
                     [this](const Turn& turn) { add_part(turn); }}),
      checkpoint_({appender_, ownership_, tables_}, options_.checkpoint_bytes) {
  schedule().intervals = options_.intervals;
  if (options_.changed_id_bytes_max > 0)
    changed_ids_ = std::make_unique<ChangedIds>(options_.changed_id_bytes_max);
  appender_.report_to(changed_ids_.get());
  if (options_.drops_letters) tables_.emits.drop_oldest_letters();
}

// A reader's answers must not make the host's own shards reject requests.
void ShardJournal::begin_reading_ahead() {
  continuous_ = std::make_unique<ContinuousReplay>(ContinuousReplay::Needs{
      tables_.positions.logged(), tables_.emits, tables_.tells.windows(), tables_.requests.window()});
  tables_.requests.window().move_to({});
}

void ShardJournal::assign(const std::optional<journal::Decision>& decision) {
  options_.decision = decision;
  tables_.requests.window().move_to(options_.requests);
}

// The record may be in a later epoch by now, if a new owner has had to append it again.
bool ShardJournal::can_continue(const journal::Claimed& outcome) const {
  const journal::RecordHeader& last = continuous_->last();
  const auto epoch = std::ranges::find(outcome.epochs, last.epoch, &journal::OwnedEpoch::epoch);
  return epoch != outcome.epochs.end() && epoch->first.value <= last.sequence.value + 1 &&
         last.sequence < outcome.next;
}

void ShardJournal::read(journal::ReadFrom from) const {
  if (has_read_ahead()) from = journal::Sequence{continuous_->last().sequence.value + 1};
  options_.log->read(log_shard(), std::move(from));
}

void ShardJournal::claim(std::string bookmark, journal::Epoch oldest_needed) {
  ownership_.claim();
  const auto lease_ms = static_cast<std::uint32_t>(options_.lease_ns / ns_per_ms);
  options_.log->claim({options_.type->log_name, options_.shard, options_.decision, lease_ms,
                       std::move(bookmark), oldest_needed});
}

void ShardJournal::claimed(const journal::Claimed& outcome, std::int64_t now_ns) {
  ownership_.claimed(outcome, now_ns);
  tables_.emits.claimed(outcome);
  tables_.transactions.claimed(outcome);
  tables_.tells.windows().claimed(outcome.loss_accepted_ms);
  tables_.asks.claimed(outcome.next);
  tables_.requests.letters().claimed(outcome);
  checkpoint_.claimed(outcome);
  if (!has_read_ahead()) crashes_.clear();
  crashes_.claimed(outcome);
  if (options_.feed_bytes_max > 0)
    feed_ = std::make_unique<ChangeFeed>(outcome.epoch.value, options_.feed_bytes_max);
}

void ShardJournal::replay(const journal::RecordHeader& header, const journal::Effects& effects) {
  if (!effects.reminders.empty()) tables_.update_horizon();
  for (const journal::SourcePosition& position : effects.sources) tables_.positions.add_logged(position);
  replay(effects.letters);
  std::uint32_t index = 0;
  for (const journal::Emit& emit : effects.emits) tables_.emits.replay({header.sequence, index++}, emit);
  for (const journal::TellBlock& block : effects.tells) tables_.tells.windows().replay(block);
  for (const std::string_view id : effects.erased) {
    appender_.note_erasure(effects.now_ms);
    tables_.reminders.erase(id);
    tables_.rows.erase(id);
    tables_.keys.erase_replies(id);
  }
  replay(effects.reminders);
  tables_.requests.replay(effects.answers);
  tables_.asks.replay(effects.asks);
  tables_.emits.replay_done(effects.emits_done);
}

void ShardJournal::replay(const journal::CheckpointPart& part) {
  tables_.update_horizon();
  for (const journal::SourceProgress& progress : part.sources) tables_.positions.add_logged(progress);
  for (const journal::PendingEmit& pending : part.emits) tables_.emits.replay(pending.id, pending.emit);
  for (const journal::TellBlock& block : part.tells) tables_.tells.windows().replay(block);
  for (const journal::Reminder& item : part.reminders) {
    if (!has_stored(item)) replay(std::span(&item, 1));
  }
  replay(part.letters);
  tables_.requests.replay(part.answers);
  tables_.asks.replay(part.asks);
}

// A standby passes many checkpoints, and need not write their rows to the store again. It must not touch an
// unchanged reminder: that deletes its stored index entry, which only the replay of a change restores.
bool ShardJournal::has_stored(const journal::Reminder& item) {
  if (item.is_row() && item.due_ms != journal::row_erased) {
    const Row* row = tables_.rows.has_holes() ? tables_.rows.find(item.entity, item.name) : nullptr;
    return row != nullptr && row->value() == item.payload && row->expiry() == expiry_of(item, tables_.rows);
  }
  if (item.is_row()) return false;
  if (item.is_of_request()) return tables_.keys.contains(item);
  const auto reminder = tables_.reminders.find(item.entity, item.name);
  return reminder && reminder->due_ms == item.due_ms && reminder->content == item.payload;
}

void ShardJournal::replay(std::span<const journal::Reminder> changes) {
  for (const journal::Reminder& change : changes) {
    if (change.due_ms == journal::row_erased) {
      tables_.rows.erase(change.entity, change.name);
    } else if (change.is_row()) {
      tables_.rows.put(change.entity, change.name, change.payload, expiry_of(change, tables_.rows));
    } else if (change.is_of_request()) {
      tables_.keys.apply(change);
    } else {
      tables_.reminders.apply(change.entity, {change.name, change.due_ms, change.payload});
    }
  }
  // A replay is faster than the ticks that free the rows of erased entities.
  tables_.rows.free_erased(changes.size());
  tables_.reminders.free_erased(changes.size());
  tables_.rows.take_emptied();  // a replay makes no object for an entity without a state
  tables_.rows.sweep();
}

void ShardJournal::replay(std::span<const journal::LetterMark> marks) {
  for (const journal::LetterMark& mark : marks) {
    tables_.requests.letters().ledger().apply(mark);
    if (mark.event == journal::LetterEvent::settled) tables_.emits.drop_letters(mark);
  }
}

void ShardJournal::recovered() {
  ownership_.recovered();
  checkpoint_.recovered();
  joiner_.clear();
  continuous_.reset();
  tables_.tells.windows().recovered();
  tables_.asks.recovered();
  tables_.emits.recovered();
  tables_.transactions.recovered();
  tables_.reminders.set_watermark(tables_.watermarks.input_ms());
  tables_.update_horizon();
  if (!publisher_) {
    forget_published();
  } else if (ownership_.was_empty() && !options_.takes_events &&
             cluster::active_version() >= published_states_version) {
    annotations().set({Annotations::Kind::published, {}, journal::published_all});
  }
  tables_.annotated.append_changes();
}

void ShardJournal::forget_published() {
  for (const auto& [topic, progress] : Annotations::Values(annotations().of(Annotations::Kind::published)))
    annotations().set({Annotations::Kind::published, topic, 0});
}

void ShardJournal::revoke() {
  ownership_.revoke();
  clear_parts();
}

void ShardJournal::clear_parts() {
  list_held();
  joiner_.clear();
  continuous_.reset();
  tables_.clear();
  dead_letters_.revoke();
  next_.discard();
  recorder_->drop_staged_states();
  checkpoint_.revoke();
  feed_.reset();
  if (changed_ids_) changed_ids_->clear();
}

void ShardJournal::close(std::int64_t now_ns) {
  SHOAL_ASSERT(is_open());
  if (!may_reply(now_ns)) return ownership_.closed();
  if (tables_.tells.windows().has_urgent_notes()) flush_acknowledgements();
  if (tables_.positions.has_unlogged() || !tables_.emits.is_done_noted()) recorder_->append_staged();
  tables_.annotated.append_changes();
  tables_.asks.set_time(now_ns);
  if (tables_.asks.size() > 0) tables_.deliveries.append_asks();
  ownership_.close();
  options_.log->close(log_shard());
}

void ShardJournal::leave() {
  ownership_.leave();
  clear_parts();
}

bool ShardJournal::give_back(std::int64_t now_ns) const {
  if (!ownership_.is_leaving()) return true;  // it was lost meanwhile
  if (!may_reply(now_ns)) return false;
  options_.log->close(log_shard());
  return true;
}

// An emit's id contains the sequence of its record, so that record needs space for the whole turn.
std::uint64_t ShardJournal::begin(Turn& turn) {
  // With durability `events`, a turn that is too large would discard the staged forwarded records.
  if (next_.bytes() > next_.bytes_max() / staged_share ||
      (options_.takes_events && tables_.tells.staged_bytes() > 0))
    flush();
  schedule().bytes += CommitSchedule::turn_bytes;
  turn.send_to(options_.held->open().outputs, options_.turn);
  // The `on_reply` of an ordered ask and a forwarded record have a record that a log has marked as processed
  // already. Like the turn of a consumed record, they are exempt from the limit of unacknowledged tells.
  const bool is_consumed = turn.input().is_for<PartitionOffset>();
  const shoal_record* record = turn.abi()->record;
  options_.turn->begin({.reminders = &tables_.reminders,
                        .bytes_max = appender_.turn_bytes_max(),
                        .tell_windows = is_consumed || record == nullptr ? &tables_.tells.windows() : nullptr,
                        .record = is_consumed ? record : nullptr});
  options_.turn->rows().begin(tables_.rows, appender_.turn_bytes_max());
  return number_emits();
}

// This change is the turn's first, so that the behaviour's own change of the same reminder wins.
void ShardJournal::reminder_fires(const Reminders::Due& due, std::int64_t now_ms) const {
  const auto content = read_content(due.content);
  const std::uint64_t interval_ms = content ? content->interval_ms : 0;
  const std::int64_t next =
      interval_ms == 0 ? journal::reminder_cancelled : next_due_ms(due.due_ms, interval_ms, now_ms);
  options_.turn->fire_reminder(due.entity, {due.name, next, due.content});
}

// A remembered entity is logged anyway, because it has started.
void ShardJournal::entity_activated(const Turn& turn, const void* slot, DurableState& state) {
  if (state.revision > 0 || options_.remembers) return;
  const bool rows_may_expire =
      turn.abi()->timing != SHOAL_TIMING_NONE && turn.entity().type->behaviour.has_rows();
  // An unstored entity that has changed its generation has a hash of the other one's format.
  if (state.saved_hash != 0 || rows_may_expire || (turn.message() != nullptr && !next_.is_needed_by(turn)))
    recorder_->note_initial_state(turn, slot, state);
}

// Nothing would erase the state of an entity whose rows expire. Any other entity is stored before its alarm
// fires, by the turn that has set it.
bool ShardJournal::may_stay_unstored(const Turn& turn, std::string_view id) {
  const bool is_exempt = options_.turn->rows().has_expiring() || turn.abi()->phase == SHOAL_PHASE_ALARM;
  if (!is_exempt && !tables_.rows.may_expire()) return false;
  const Row* first = tables_.rows.seek(id, {}, SHOAL_SEEK_AT_OR_AFTER);
  if (first == nullptr && is_exempt) tables_.rows.note_emptied(id);
  if (first == nullptr || is_exempt || first->expires) return is_exempt || first != nullptr;
  const Row* last = tables_.rows.seek(id, "\xff", SHOAL_SEEK_BEFORE);  // a join's queue precedes its items
  return last != nullptr && last->expires;
}

shoal_status ShardJournal::turn_ended(Turn& turn, std::string_view id, const void* slot, DurableState& state,
                                      base::Growth* growth) {
  // A Kafka record or a logged effect stores a new entity even if it still has its initial state.
  const bool stores_new = state.revision == 0 && state.saved_hash != 0 &&
                          (options_.turn->record() != nullptr || next_.is_needed_by(turn)) &&
                          !may_stay_unstored(turn, id);
  if (store().has_failed()) [[unlikely]] {
    turn.discard_for_store();
    return SHOAL_STATUS_RETRY;
  }
  if (options_.turn->has_failed()) return SHOAL_STATUS_FAILED;
  const std::int64_t bytes_before = state.state_bytes;
  const std::uint64_t hash_before = state.saved_hash;
  if (stores_new) state.saved_hash = 0;
  const bool is_fed = feed_ && !turn.erases();
  if (is_fed) [[unlikely]] {
    if (const auto status = describe_for_feed(turn, id, slot); status != SHOAL_STATUS_OK) return status;
  }
  if (publisher_) [[unlikely]] {
    if (const shoal_status status = publish(turn, slot, state); status != SHOAL_STATUS_OK)
      return turn.is_delayed() ? shoal_status{SHOAL_STATUS_RETRY} : status;
  }
  const bool settles_letter = tables_.requests.letters().is_settled_by(turn);
  if (settles_letter) options_.turn->require_record(letter_mark_bytes);
  if (turn.dead_lettered() &&
      (settles_letter || lacks_dead_letter(turn) || tables_.tells.is_finished_by(turn)) &&
      !dead_letters_.add_to_turn(turn)) [[unlikely]]
    return SHOAL_STATUS_OVERLOADED;
  if ((turn.changed() || turn.input().is_request()) && !tables_.requests.prepare(turn)) [[unlikely]] {
    turn.discard_for_store();
    return SHOAL_STATUS_RETRY;
  }
  const Recorder::Outcome outcome = recorder_->record(turn, id, slot, state);
  if (tables_.requests.has_prepared()) tables_.requests.drop_prepared();
  if (outcome.status != SHOAL_STATUS_OK) return outcome.status;
  if (turn.changed() && state.saved_hash == hash_before) tables_.asks.note_sole_effect(turn);
  if (is_fed && state.revision > 0) [[unlikely]]
    feed_->apply({FeedState::present, id, description_});
  if (growth != nullptr && (state.saved_hash != hash_before || options_.turn->bytes() > 0)) {
    growth->add(
        {state.state_bytes - bytes_before + options_.turn->rows().added_bytes(), options_.turn->bytes()},
        state.warm_up);
  }
  options_.turn->rows().keep();
  options_.turn->clear();
  if (turn.erases()) [[unlikely]] {
    forget(id);
  } else if (options_.remembers && !std::exchange(state.is_remembered, true)) [[unlikely]] {
    using Start = RememberedLog::Start;
    tables_.remembered.started(id, outcome.names_entity ? Start::implied : Start::unrecorded);
  }
  // A source record waits even if its turn logged nothing: the turn is valid only while the shard owns its
  // log.
  const bool is_of_record = options_.turn->record() != nullptr;
  const Envelope* message = turn.message();
  // The outputs do not show that this asker waits, and it has to learn if the turn is lost.
  const bool defers =
      message != nullptr && message->asker().is_set() && turn.answered() && turn.answer() == nullptr;
  const bool waits = is_of_record || defers || outcome.names_entity || turn.sends() || next_.has_content() ||
                     tables_.remembered.has_starts();
  if (waits && !joins_earlier_part(turn)) {
    add_part(turn);
    HeldOutputs::Part& part = options_.held->open().parts.back();
    if (turn.input().is_for<MessageSource>() && message->is_plain_tell()) ++part.tells;
    if (defers) part.deferred.push_back(message->asker());
  }
  if (options_.edges != nullptr) turn.count_sent(*options_.edges);
  turn.sent_is_recorded();
  return SHOAL_STATUS_OK;
}

// The tells in a batch alternate between shards, so each would otherwise begin a part. A turn without outputs
// only needs the batch to wait for its shard. If the result is false, the caller must add a part.
bool ShardJournal::joins_earlier_part(const Turn& turn) {
  const Envelope* message = turn.message();
  if (message == nullptr || !message->has_tell_mark() || turn.sends() || turn.dead_lettered()) return false;
  const std::pair part(options_.held->open_number(), ownership());
  return std::exchange(last_tell_part_, part) == part;
}

shoal_status ShardJournal::publish(Turn& turn, const void* slot, const DurableState& state) {
  if (turn.erases()) return publisher_->publish_erasure(turn);
  if (options_.takes_events && !options_.turn->replaces_state())
    return publisher_->publish_events(turn, state);
  using enum Publisher::Stream;
  return publisher_->publish_state(turn, slot, state, options_.takes_events ? events : states);
}

shoal_status ShardJournal::describe_for_feed(Turn& turn, std::string_view id, const void* slot) {
  const modules::EntityType& type = *turn.entity().type;
  const modules::BoundedWriter json(replica_state_bytes_max);
  const shoal_status status = type.behaviour.describe(slot, json.abi());
  if (status == SHOAL_STATUS_TOO_LARGE) {
    turn.set_error(
        fmt::format("the state of entity {} is too large: as JSON, an entity of the replicated type {} has "
                    "at most {} KiB",
                    id, type.name, replica_state_bytes_max / 1024));
  } else if (status != SHOAL_STATUS_OK) {
    turn.set_error(fmt::format("the state of entity {} of type {}: `describe` failed", id, type.name));
  } else if (!feed_->has_capacity(id, json.text().size())) {
    turn.explain_delay(
        fmt::format("the state of entity {} does not fit into its shard, which holds {} of at most {} bytes: "
                    "erase entities, or raise types.{}.replica_size_max",
                    id, feed_->bytes(), feed_->bytes_max(), type.name));
    return json.text().size() < feed_->bytes_max() ? SHOAL_STATUS_RETRY : SHOAL_STATUS_TOO_LARGE;
  }
  description_ = json.text();
  return status;
}

Result<void> ShardJournal::state_edited(Turn& turn, std::string_view id, const void* slot,
                                        DurableState& state) {
  if (publisher_ && are_outputs_stalled())
    return error(ErrorCode::unavailable,
                 "the change cannot be published while the shard's outputs are blocked: see 'shoal why'");
  options_.turn->replace_state();
  state.saved_hash = 0;
  const shoal_status status = turn_ended(turn, id, slot, state);
  if (status == SHOAL_STATUS_OK) return success();
  const bool may_pass = status == SHOAL_STATUS_OVERLOADED || store().has_failed();
  return error(may_pass ? ErrorCode::unavailable : ErrorCode::refused, turn.error());
}

Result<void> ShardJournal::rows_edited(Turn& turn, std::string_view id) {
  if (store().has_failed()) return error(ErrorCode::unavailable, "{}: try again", why_store_failed);
  next_.add_effect_bytes(options_.turn->row_and_reminder_bytes() + effects_bytes_beside);
  next_.add_turn(turn, id);
  options_.turn->rows().keep();
  add_part(turn);
  if (options_.takes_events) flush();
  return success();
}

// An erasure is a turn without an entity, so that its batch is submitted, and its tombstone waits for that.
Result<void> ShardJournal::stage_erasure(Turn& turn, std::string_view id, std::int64_t now_ns) {
  turn.begin_batch(now_ns, turn.steady_now_ns());
  turn.begin(options_.shard, {id});
  turn.set_tag(begin(turn));
  if (publisher_ && publisher_->publish_erasure(turn) != SHOAL_STATUS_OK)
    return error(ErrorCode::overloaded, turn.error());
  stage_emits(turn);
  next_.add_erasure(id);
  tables_.keys.erase_replies(id);
  forget(id);
  return success();
}

Result<void> ShardJournal::stage_existing(Turn& turn, const void* slot, const DurableState& state) {
  using enum Publisher::Stream;
  const shoal_status status =
      publisher_->publish_existing(turn, slot, state, options_.takes_events ? events : states);
  if (status != SHOAL_STATUS_OK)
    return error(status == SHOAL_STATUS_OVERLOADED ? ErrorCode::unavailable : ErrorCode::refused,
                 turn.error());
  stage_emits(turn);
  return success();
}

// Stages a turn that has no other effects than its emits.
void ShardJournal::stage_emits(Turn& turn) {
  if (turn.emits() > 0) next_.add_effect_bytes(turn.bytes_emitted() + effects_bytes_beside);
  next_.add_emits(turn);
  add_part(turn);
  turn.sent_is_recorded();
}

// Called when the entity's erasure is staged or appended.
void ShardJournal::forget(std::string_view id) {
  recorder_->drop_states_of(id);
  tables_.erase(id);
  if (feed_) feed_->apply({FeedState::erased, id, {}});
}

// Unlogged positions go first, because they would undo the seek.
void ShardJournal::seek(std::uint32_t source, Partition partition, Offset to, std::int64_t now_ns) {
  append_progress();
  next_.set_time(now_ns);
  tables_.positions.stage({source, partition.value, journal::seek_offset, to.value, -1});
  flush();
}

void ShardJournal::end_tell(const TellMark& tell) {
  tables_.tells.arrivals().acknowledge_later(tell);
  if (tables_.tells.arrivals().is_held(tell)) return;
  // The tell shares the record of its dead letter. After a crash between two records, it would make another.
  next_.add_tell(tell);
  tables_.tells.hold(tell);
  // A record of durability `events` has one turn, so nothing may stay staged for the next.
  if (options_.takes_events || next_.bytes() > next_.bytes_max() / 2) flush();
}

void ShardJournal::end_reminder(Turn& turn, std::string_view id) {
  next_.add_turn(turn, id);
  next_.accept_turn(turn, id);
  options_.turn->clear();
  add_part(turn);
  flush();
}

void ShardJournal::flush_acknowledgements() {
  flush();
  while (tables_.tells.windows().has_notes()) recorder_->append_staged();
}

void ShardJournal::end_ask(const Turn& turn, std::uint64_t number) {
  tables_.asks.stage_end(number);
  tables_.asks.accept_end(number);
  next_.add_effect_bytes(effects_bytes_beside);
  add_part(turn);
  if (options_.takes_events) flush();
}

void ShardJournal::settle_letter(const LetterId& id) {
  const journal::LetterMark mark = letter_mark(journal::LetterEvent::settled, id);
  tables_.emits.drop_letters(mark);
  if (tables_.requests.letters().is_settled(id)) return;
  tables_.requests.letters().log(mark);
  next_.add_effect_bytes(letter_mark_bytes);
  options_.held->add_part(*this, ownership(), options_.held->open().outputs.mark());
  // With durability `events`, a turn that is too large discards all staged emits.
  if ((options_.takes_events && next_.emit_count() > 0) || next_.bytes() > next_.bytes_max() / staged_share)
    flush();
}

void ShardJournal::reset_letters() {
  tables_.requests.letters().log({journal::LetterEvent::reset});
  flush();
}

void ShardJournal::acknowledge_tells(std::uint8_t unawaited_s) {
  Outputs& outputs = options_.held->open().outputs;
  options_.held->add_part(*this, ownership(), outputs.mark());
  tables_.tells.take_acknowledgements([&](EnvelopeParts parts, HostIndex host) {
    TellMark mark = *parts.tell;
    mark.unawaited_s = unawaited_s;
    parts.tell = &mark;
    outputs.outgoing.add_unbounded(parts).set_route({LaneAddress::nobody_lane, host}, 0);
  });
}

void ShardJournal::batch_ended(HeldOutputs::Part& part) {
  flush();
  tables_.remembered.append_changes();
  tables_.annotated.append_changes();
  tables_.rows.sweep();
  part.needs = appended();
  part.appended = ownership_.has_uncommitted();
}

bool ShardJournal::may_leave(const HeldOutputs::Part& part, const ClockReading& now) const {
  return committed() >= part.needs && may_reply(now.steady_ns) &&
         (part.appended || ownership_.has_lease(now));
}

void ShardJournal::renew() {
  if (!has_unsubmitted()) appender_.append(journal::Renew{tables_.emits.note_done()});
}

void ShardJournal::append_unlogged(std::int64_t now_ns) {
  if (tables_.positions.check_overdue(now_ns)) recorder_->append_staged();
  tables_.annotated.append_changes();
  // An idle shard must not depend on its mark, which Kafka deletes after some days.
  const bool is_idle = std::exchange(appended_at_tick_, appended()) == appended();
  if (is_idle && tables_.transactions.is_on() && !tables_.emits.is_done_noted())
    appender_.append(journal::Renew{tables_.emits.note_done()});
}

void ShardJournal::append_progress() {
  flush();
  if (tables_.positions.has_unlogged()) recorder_->append_staged();
}

// The rows keep their horizon while the shard is reset, and all that expire are behind it afterwards.
void ShardJournal::set_epoch(std::uint64_t epoch) {
  using enum journal::AnnotationKind;
  const Watermarks next{.epoch = epoch};
  const auto output_ms =
      static_cast<std::uint64_t>(std::max<std::int64_t>(watermarks().logged().output_ms, 0));
  if (cluster::active_version() >= expiring_rows_version) {
    if (!next.is_resetting()) annotate({resets, {}, annotations().value(resets) + 1});
    if (!watermarks().is_resetting()) annotate({horizon, {}, output_ms});
  }
  append_watermarks(next);
}

// The state may come from a staged turn. That turn's record goes first, or a crash could leave the state
// without the turn's position and emits.
void ShardJournal::append_snapshot(const journal::StoredState& state) {
  flush();
  appender_.append_repeated(journal::Snapshot{state, module_version_});
}

// Rows and reminders may come from staged turns too.
bool ShardJournal::try_end_checkpoint() {
  flush();
  return checkpoint_.try_end();
}

journal::ResumePoint ShardJournal::begin_light_checkpoint() {
  flush();
  journal::ResumePoint point{appender_.next(), light_settings(), options_.log->bookmark(log_shard()),
                             checkpoint_.summary()};
  checkpoint_.begin_light({point.settings});
  crashes_.append_to_checkpoint();
  return point;
}

bool ShardJournal::try_end_light_checkpoint() {
  flush();
  return checkpoint_.try_end_light();
}

void ShardJournal::log_producer(std::string transactional_id, std::string floors) {
  flush();
  tables_.transactions.log_producer(std::move(transactional_id), std::move(floors));
}

void ShardJournal::prove_ownership() {
  flush();
  tables_.transactions.prove_ownership();
}

void ShardJournal::flush() {
  if (next_.has_content()) recorder_->append_staged();
}

}  // namespace shoal::engine
