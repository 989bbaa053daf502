#include "host/lanes/durable/shard_journal.hpp"

#include <spdlog/spdlog.h>
#include <xxhash.h>

#include <algorithm>
#include <utility>

#include "host/lanes/messages/lane_clock.hpp"
#include "journal/hex.hpp"
#include "journal/record_codec.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::int64_t clock_drift = 16;        // a host's clock runs slower by one part in so many at most
constexpr std::size_t staged_share = 8;         // of a record, that may be staged when a turn begins
constexpr std::size_t state_bytes_beside = 32;  // of a state and its id in a record, at most

std::optional<std::string_view> view_of(shoal_bytes bytes) {
  return is_null(bytes) ? std::nullopt : std::optional(to_view(bytes));
}

// The record repeats what the log has already.
bool is_of_checkpoint(const journal::RecordBody& body) {
  const journal::RecordKind kind = journal::kind_of(body);
  return kind == journal::RecordKind::snapshot || kind == journal::RecordKind::checkpoint_begin ||
         kind == journal::RecordKind::checkpoint_part || kind == journal::RecordKind::checkpoint_end;
}

// How large the state is, only `save` without a bound can tell.
std::string why_not_saved(const modules::EntityType& type, std::string_view id, const void* slot,
                          std::size_t bytes_max) {
  std::string what = "the state of entity " + std::string(id) + " of type " + type.name;
  std::vector<std::uint8_t> state;
  if (type.behaviour.save(slot, SIZE_MAX, state) != SHOAL_STATUS_OK) return what + ": `save` failed";
  return what + " has " + std::to_string(state.size()) + " bytes, more than a record of the log holds (" +
         std::to_string(bytes_max) + "): divide it among several entities";
}

}  // namespace

std::uint64_t state_hash(std::string_view state, std::uint32_t version) {
  return XXH3_64bits(state.data(), state.size()) + version;
}

ShardJournal::ShardJournal(Options options)
    : options_(std::move(options)),
      log_shard_{journal::type_number(options_.type->name), options_.shard},
      ownership_(options_.ownership),
      tells_({options_.type->name, options_.type_index, options_.shard, options_.tell_times,
              options_.tells_holding},
             positions_),
      checkpoint_bytes_(options_.checkpoint_bytes) {}

void ShardJournal::claim() {
  SHOAL_ASSERT(phase_ == Phase::lost);
  phase_ = Phase::claiming;
  const auto lease_ms = static_cast<std::uint32_t>(options_.lease_ns / ns_per_ms);
  options_.log->claim({options_.type->name, options_.shard, std::nullopt, lease_ms});
}

void ShardJournal::claimed(const journal::Claimed& outcome, std::int64_t now_ns) {
  SHOAL_ASSERT(phase_ == Phase::claiming);
  phase_ = Phase::recovering;
  was_empty_ = true;
  // Half of the journal's id: enough that no reader ever meets another one of this name.
  log_name_ = journal::hex(std::span(outcome.journal).first(outcome.journal.size() / 2)) + "/" +
              options_.type->name + "/" + std::to_string(options_.shard.value);
  next_ = outcome.next.value;
  counted_ = next_ - 1;
  batch_from_ = next_;
  checkpoint_end_ = 0;
  // Claims of owners that are gone keep their files, though nobody has written anything: a checkpoint lets go
  // of both.
  checkpoint_bytes_ = outcome.epochs.size() > 1 ? 0 : options_.checkpoint_bytes;
  emits_ = OffsetLedger(Offset{static_cast<std::int64_t>(next_)});
  // The former owner may answer for as long as its lease runs, which a `leave` does not change.
  answers_from_ns_ = std::max(answers_from_ns_, now_ns + outcome.earlier_lease_ms * ns_per_ms);
  lease_until_ns_ = 0;
}

void ShardJournal::recovered() {
  SHOAL_ASSERT(phase_ == Phase::recovering);
  phase_ = Phase::open;
  tells_.windows().recovered();
  place_pending();
}

void ShardJournal::counted(journal::Sequence through) {
  counted_ = std::max(counted_, through.value);
  while (!handed_over_.empty() && handed_over_.front().sequence <= counted_) {
    lease_until_ns_ = handed_over_.front().at_ns + options_.lease_ns - options_.lease_ns / clock_drift;
    handed_over_.pop_front();
  }
}

void ShardJournal::revoke() {
  phase_ = Phase::lost;
  is_leaving_ = false;
  ++ownership_;
  lease_until_ns_ = 0;
  handed_over_.clear();
  positions_.clear();
  reminders_.clear();
  remembered_.clear();
  started_.clear();
  stopped_.clear();
  pending_.clear();
  refused_.clear();
  tells_.clear();
  checkpoint_begin_.reset();
  bytes_since_ = 0;
  staged_.clear();
  staged_bytes_.clear();
  unlogged_.clear();
  begins_partition_ = false;
  begun_ = 0;
  emits_noted_.reset();
  clear_effects();
}

void ShardJournal::give_up() {
  SHOAL_ASSERT(phase_ == Phase::lost);
  phase_ = Phase::given_up;
}

void ShardJournal::close(std::int64_t now_ns) {
  SHOAL_ASSERT(phase_ == Phase::open);
  if (now_ns < answers_from_ns_) return closed();
  if (!unlogged_.runs().empty() || emits_done() != emits_noted_) append_staged();
  phase_ = Phase::closing;
  options_.log->close(log_shard_);
}

void ShardJournal::leave() {
  SHOAL_ASSERT(phase_ == Phase::open || phase_ == Phase::recovering);
  revoke();
  is_leaving_ = true;
  phase_ = Phase::closing;
}

bool ShardJournal::give_back(std::int64_t now_ns) const {
  if (!is_leaving()) return true;  // it was lost meanwhile
  if (!may_speak(now_ns)) return false;
  options_.log->close(log_shard_);
  return true;
}

// An emit is named by the record that it will be in, so that this record is not cut off before the turn
// ends.
std::uint64_t ShardJournal::begin(Turn& turn) {
  if (staged_size_ > options_.log->record_bytes_max() / staged_share) append_states();
  turn.send_to(options_.held->open().outputs, options_.turn);
  options_.turn->begin(*options_.type, reminders_);
  options_.turn->set_record(turn.abi()->record);
  options_.turn->send_tells_to(tells_.windows());
  if (holds() && turn.abi()->record == nullptr && !takes_tell(turn)) [[unlikely]]
    options_.turn->refuse_emits();
  return number_emits();
}

std::uint64_t ShardJournal::number_emits() {
  options_.turn->number_emits(log_name_, next_, staged_emit_count_);
  return tag_of_emit(origin_, emits_.next_ticket().value);
}

shoal_status ShardJournal::turn_ended(Turn& turn, std::string_view id, const void* slot,
                                      DurableState& state) {
  if (options_.turn->has_failed()) return SHOAL_STATUS_FAILED;
  send_own_dead_letter(turn);
  const std::uint64_t next = next_;
  const shoal_status status =
      options_.takes_events ? append_turn(turn, id, state) : stage(turn, id, slot, state);
  if (status != SHOAL_STATUS_OK) return status;
  options_.turn->clear();
  if (options_.remembers && !std::exchange(state.is_remembered, true)) [[unlikely]]
    remember(id, options_.takes_events ? next_ != next : state.staged > staged_from_);
  // The record of a turn that left nothing has had its turn only if it was this shard's to give.
  const bool is_of_record = options_.turn->record() != nullptr;
  if (is_of_record || turn.sends() || has_staged() || !started_.empty()) add_part(turn);
  turn.sent_is_recorded();
  return SHOAL_STATUS_OK;
}

shoal_status ShardJournal::append_turn(Turn& turn, std::string_view id, DurableState& state) {
  const DurableTurn& recorded = *options_.turn;
  const bool takes = takes_tell(turn);
  if (recorded.events().empty() && recorded.reminders() == 0 && turn.emits() + recorded.tells() == 0 &&
      !takes) {
    set_aside(turn);
    return SHOAL_STATUS_OK;
  }
  const std::uint32_t emits = turn.emits();
  events_.clear();
  for (const DurableTurn::Event& event : recorded.events()) {
    const modules::EventTable::Identity& identity = options_.type->events[event.index];
    events_.push_back({identity.number, identity.version, recorded.bytes_of(event)});
  }
  staged_now_ms_ = turn.abi()->now_ns / ns_per_ms;
  if (emits > 0) staged_emits_.push_back({turn.sending_from().records, emits});
  stage_reminders(id);
  add_position(turn);
  if (recorded.tells() > 0) tells_.collect(turn);
  const journal::RecordBody body = journal::TurnRecord{
      id, state.revision + events_.size(), options_.type->behaviour.state_version(), events_, effects()};
  const std::size_t bytes_max = options_.log->record_bytes_max();
  const bool fits = !lacks_dead_letter(turn) && (journal::encoded_bytes_max(body) <= bytes_max ||
                                                 journal::encoded_bytes(body) <= bytes_max);
  if (fits) {
    state.revision += events_.size();
    append(body);
    hold_staged();
    keep_reminders(id);
    if (takes) hold_tell(turn.message()->tell_mark());
    if (emits > 0) emits_.add(Offset{static_cast<std::int64_t>(next_ - 1)}, emits, RecordEnd::done);
  } else {
    tells_.take_back();
    turn.set_error("what the turn recorded and sent is more than a record of the log holds");
  }
  clear_effects();
  if (!fits) return SHOAL_STATUS_TOO_LARGE;
  add_part(turn);
  return SHOAL_STATUS_OK;
}

// The state as the turn left it, for the record of the batch. What has not changed is not written.
shoal_status ShardJournal::stage(Turn& turn, std::string_view id, const void* slot, DurableState& state) {
  const std::size_t room = options_.log->record_bytes_max() / 2;
  std::size_t at = staged_bytes_.size();
  const shoal_status status = options_.type->behaviour.save(slot, room, staged_bytes_);
  if (status != SHOAL_STATUS_OK) {
    turn.set_error(why_not_saved(*options_.type, id, slot, room));
    return status;
  }
  const std::size_t size = staged_bytes_.size() - at;
  const std::uint64_t hash = state_hash({reinterpret_cast<const char*>(staged_bytes_.data()) + at, size},
                                        options_.type->behaviour.state_version());
  const DurableTurn& recorded = *options_.turn;
  const bool changed = state.revision == 0 || hash != state.saved_hash;
  const bool takes = takes_tell(turn);
  if (!changed) staged_bytes_.resize(at);
  if (!changed && turn.emits() + recorded.reminders() + recorded.tells() == 0 && !takes) {
    set_aside(turn);
    return SHOAL_STATUS_OK;
  }
  const std::uint32_t emits = turn.emits();
  const std::size_t effect_bytes =
      recorded.reminder_bytes() + recorded.tell_bytes() + (emits == 0 ? 0 : turn.bytes_emitted());
  const std::size_t room_of_emitting = options_.log->record_bytes_max() / 4 * 3;
  if (lacks_dead_letter(turn) || effect_bytes > room ||
      (emits > 0 && size + effect_bytes > room_of_emitting)) {
    turn.set_error("what the turn sent and its reminders are more than a record of the log holds");
    staged_bytes_.resize(at);
    return SHOAL_STATUS_TOO_LARGE;
  }
  // A record of the log is all or nothing, and so is what it says: states, positions and emits of whole
  // turns.
  if (emits == 0 && staged_size_ + size + effect_bytes > room) {
    saved_.assign(staged_bytes_.data() + at, staged_bytes_.data() + staged_bytes_.size());
    append_states();
    staged_bytes_.swap(saved_);
    at = 0;
  }
  staged_now_ms_ = turn.abi()->now_ns / ns_per_ms;
  if (effect_bytes > 0) staged_size_ += effect_bytes + effects_bytes_beside;
  if (recorded.reminders() > 0) {
    stage_reminders(id);
    keep_reminders(id);
  }
  add_position(turn);
  if (takes) hold_tell(turn.message()->tell_mark());
  if (recorded.tells() > 0) tells_.collect(turn);
  if (emits > 0) {
    staged_emits_.push_back({turn.sending_from().records, emits});
    staged_emit_count_ += emits;
  }
  if (!changed) return SHOAL_STATUS_OK;
  state.saved_hash = hash;
  if (state.staged <= staged_from_) {
    staged_size_ += id.size() + size + state_bytes_beside;
    staged_.push_back({std::string(id), ++state.revision, at, size});
    state.staged = staged_from_ + staged_.size();
    return SHOAL_STATUS_OK;
  }
  StagedState& staged = staged_[state.staged - staged_from_ - 1];
  if (size <= staged.size) {
    std::copy_n(staged_bytes_.data() + at, size, staged_bytes_.data() + staged.at);
    staged_bytes_.resize(at);
  } else {
    staged_size_ += size;
    staged.at = at;
  }
  staged.size = size;
  return SHOAL_STATUS_OK;
}

std::optional<shoal_bytes> ShardJournal::staged_state(const DurableState& state) const {
  if (state.staged <= staged_from_) return std::nullopt;
  const StagedState& staged = staged_[state.staged - staged_from_ - 1];
  return shoal_bytes{staged_bytes_.data() + staged.at, staged.size};
}

void ShardJournal::append_states() {
  if (has_staged()) append_staged();
}

void ShardJournal::append_staged() {
  const std::string_view bytes(reinterpret_cast<const char*>(staged_bytes_.data()), staged_bytes_.size());
  const std::uint32_t version = options_.type->behaviour.state_version();
  state_views_.clear();
  for (const StagedState& staged : staged_) {
    state_views_.push_back({staged.id, staged.revision, version, bytes.substr(staged.at, staged.size)});
  }
  append(journal::States{state_views_, effects()});
  hold_staged();
  if (staged_emit_count_ > 0)
    emits_.add(Offset{static_cast<std::int64_t>(next_ - 1)}, staged_emit_count_, RecordEnd::done);
  staged_from_ += staged_.size();
  staged_.clear();
  staged_bytes_.clear();
  clear_effects();
}

void ShardJournal::batch_ended(HeldOutputs::Part& part) {
  append_states();
  append_remembered();
  part.needs = next_ - 1;
  part.appended = next_ != batch_from_;
}

bool ShardJournal::renew(HeldOutputs::Part& part, std::int64_t now_ns) {
  if (counted_ < part.needs || !may_speak(now_ns)) return false;
  append(journal::Renew{note_emits_done()});
  part.needs = next_ - 1;
  part.appended = true;
  return true;
}

void ShardJournal::handed_over(std::int64_t now_ns) {
  if (next_ == batch_from_) return;
  handed_over_.push_back({next_ - 1, now_ns});
  batch_from_ = next_;
}

bool ShardJournal::may_leave(const HeldOutputs::Part& part, std::int64_t now_ns) const {
  return counted_ >= part.needs && may_speak(now_ns) && (part.appended || now_ns < lease_until_ns_);
}

void ShardJournal::append(const journal::RecordBody& body) {
  std::size_t& bytes = is_of_checkpoint(body) ? checkpoint_appended_ : bytes_since_;
  bytes += journal::encoded_bytes(body);
  const journal::Sequence sequence = options_.log->append(log_shard_, body);
  SHOAL_ASSERT(sequence.value == next_);
  ++next_;
}

// Of the records and turns since the last append.
journal::Effects ShardJournal::effects() {
  sum_up_record();
  emit_views_.clear();
  header_views_.clear();
  Outbox& records = options_.held->open().outputs.records;
  std::size_t headers = 0;
  for (const StagedEmits& staged : staged_emits_) {
    records.for_each(staged.from, staged.count,
                     [&headers](const OutboxRecord& record) { headers += record.headers.size(); });
  }
  header_views_.reserve(headers + tells_.staged() * tell_headers_max);  // spans into it stay good
  for (const StagedEmits& staged : staged_emits_) {
    records.for_each(staged.from, staged.count, [this](const OutboxRecord& record) { add_emit(record); });
  }
  tells_.add_emits(journal::Sequence{next_}, emit_views_, header_views_);
  if (const auto note = tells_.windows().take_note()) staged_positions_.push_back(*note);
  staged_positions_.insert(staged_positions_.end(), unlogged_.runs().begin(), unlogged_.runs().end());
  reminder_views_.clear();
  for (const StagedReminder& staged : staged_reminders_)
    reminder_views_.push_back({staged.entity, staged.name, staged.due_ms, staged.content});
  journal::Effects effects;
  effects.now_ms = staged_now_ms_;
  effects.module_version = options_.type->generation->version();
  effects.sources = staged_positions_;
  effects.emits = emit_views_;
  effects.reminders = reminder_views_;
  effects.emits_done = note_emits_done();
  return effects;
}

void ShardJournal::clear_effects() {
  staged_emits_.clear();
  staged_positions_.clear();
  unsummed_ = nullptr;
  staged_reminders_.clear();
  tells_.recorded();
  staged_emit_count_ = 0;
  staged_size_ = 0;
}

void ShardJournal::add_emit(const OutboxRecord& record) {
  const std::size_t first = header_views_.size();
  for (const shoal_header& header : record.headers)
    header_views_.push_back({to_view(header.name), view_of(header.value)});
  journal::Emit emit;
  emit.sink = (*options_.outputs)[record.output];
  emit.key = view_of(record.key);
  emit.value = view_of(record.value);
  emit.headers = std::span(header_views_).subspan(first);
  emit.timestamp_ms = record.timestamp_ms;
  emit_views_.push_back(emit);
}

void ShardJournal::replay(const journal::RecordHeader& header, const journal::Effects& effects) {
  for (const journal::SourcePosition& position : effects.sources) hold(position);
  std::uint32_t index = 0;
  for (const journal::Emit& emit : effects.emits) keep_pending({header.sequence, index++}, emit);
  replay(effects.reminders);
  replay_emits_done(effects.emits_done);
}

void ShardJournal::replay(const journal::CheckpointPart& part) {
  for (const journal::SourceProgress& progress : part.sources) replay(progress);
  for (const journal::PendingEmit& pending : part.emits) keep_pending(pending.id, pending.emit);
  replay(part.reminders);
}

}  // namespace shoal::lanes
