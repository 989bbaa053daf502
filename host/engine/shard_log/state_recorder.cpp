#include "host/engine/shard_log/state_recorder.hpp"

#include <xxhash.h>

#include <algorithm>

#include <fmt/core.h>

namespace shoal::engine {

namespace {

constexpr std::size_t state_bytes_beside = 32;  // the maximum overhead of a state and its id in a record

// The state is saved once more, without a bound, to learn its size.
std::string why_not_saved(const modules::EntityType& type, std::string_view id, const void* slot) {
  std::vector<std::uint8_t> state;
  if (type.behaviour.save(slot, SIZE_MAX, state) != SHOAL_STATUS_OK)
    return fmt::format("the state of entity {} of type {}: `save` failed", id, type.name);
  return fmt::format(
      "the state of entity {} of type {} has {} bytes, which exceeds {}, split the state among several "
      "entities, or keep its collections in rows (shoal::Map)",
      id, type.name, state.size(), TurnLimit::description);
}

}  // namespace

std::uint64_t state_hash(std::string_view state, std::uint32_t version) {
  return XXH3_64bits(state.data(), state.size()) + version;
}

// The last `size` bytes become the entity's staged state, in place of an earlier one.
inline void StateRecorder::stage(std::string_view id, DurableState& state, std::size_t size,
                                 std::uint32_t version) {
  const std::size_t at = bytes_.size() - size;
  if (!is_staged(state)) {
    next_.add_state_bytes(id.size() + size + state_bytes_beside);
    staged_.push_back({std::string(id), ++state.revision, at, size, version});
    state.staged = staged_from_ + staged_.size();
    return;
  }
  StagedState& staged = staged_[state.staged - staged_from_ - 1];
  if (size <= staged.size) {
    std::copy_n(bytes_.data() + at, size, bytes_.data() + staged.at);
    bytes_.resize(at);
  } else {
    next_.add_state_bytes(size);
    staged.at = at;
  }
  staged.size = size;
  staged.version = version;
}

Recorder::Outcome StateRecorder::record(Turn& turn, std::string_view id, const void* slot,
                                        DurableState& state) {
  if (is_staged(state)) __builtin_prefetch(&staged_[state.staged - staged_from_ - 1].size, 1);  // for `stage`
  const modules::EntityType& type = *turn.entity().type;
  const std::uint32_t version = type.behaviour.state_version();
  const std::size_t capacity = next_.log().state_bytes_max(state.state_bytes);
  const std::size_t at = bytes_.size();
  const bool erases = turn.erases();
  if (meter_ != nullptr) meter_->begin();
  const shoal_status status =
      erases ? shoal_status{SHOAL_STATUS_OK} : type.behaviour.save(slot, capacity, bytes_);
  if (status != SHOAL_STATUS_OK) {
    turn.set_error(why_not_saved(type, id, slot));
    return {.status = status};
  }
  const std::size_t size = bytes_.size() - at;
  if (meter_ != nullptr) meter_->end(id, size, capacity);
  const std::uint64_t hash = state_hash({reinterpret_cast<const char*>(bytes_.data()) + at, size}, version);
  const bool changed = !erases && state.differs_from(hash);
  if (!changed) bytes_.resize(at);
  if (!changed && !next_.is_needed_by(turn)) {
    next_.skip_turn(turn);
    return {.names_entity = is_staged(state)};
  }
  const DurableTurn& recorded = *turn.durable();
  const bool emits = turn.emits() > 0;
  const std::size_t effect_bytes =
      recorded.row_and_reminder_bytes() + recorded.message_bytes() + (emits ? turn.bytes_emitted() : 0);
  if (lacks_dead_letter(turn) || size + effect_bytes > capacity) {
    turn.set_error(why_too_large(turn, "state, outputs, messages, rows and reminders"));
    bytes_.resize(at);
    return {.status = SHOAL_STATUS_TOO_LARGE};
  }
  // A record contains only whole turns. A turn that emits stays in the record that its emit ids refer to.
  if (!emits && next_.bytes() + size + effect_bytes > next_.bytes_max() / 2) append_before(at);
  // Staged tells are counted with their true size, which is often less than half of the estimate.
  if (const std::size_t others = effect_bytes - recorded.tell_bytes(); others > 0)
    next_.add_effect_bytes(others + effects_bytes_beside);
  next_.add_turn(turn, id);
  next_.accept_turn(turn, id);
  if (changed) {
    state.saved_hash = hash;
    state.state_bytes = static_cast<std::uint32_t>(size);
    stage(id, state, size, version);
  }
  return {.names_entity = is_staged(state)};
}

// If the state cannot be saved, `record` reports that.
void StateRecorder::note_initial_state(const Turn& turn, const void* slot, DurableState& state) {
  const modules::Behaviour& behaviour = turn.entity().type->behaviour;
  const std::size_t at = bytes_.size();
  if (behaviour.save(slot, next_.log().turn_bytes_max(), bytes_) != SHOAL_STATUS_OK) return;
  state.saved_hash = state_hash({reinterpret_cast<const char*>(bytes_.data()) + at, bytes_.size() - at},
                                behaviour.state_version());
  bytes_.resize(at);
}

// Appends the earlier turns. The bytes from `at` on are carried over to the next record.
void StateRecorder::append_before(std::size_t at) {
  carried_over_.assign(bytes_.data() + at, bytes_.data() + bytes_.size());
  if (next_.has_content()) append_staged();
  bytes_.swap(carried_over_);
}

void StateRecorder::append_staged() {
  const std::string_view bytes(reinterpret_cast<const char*>(bytes_.data()), bytes_.size());
  views_.clear();
  for (std::size_t index = 0; index < staged_.size(); ++index) {
    const StagedState& staged = staged_[index];
    if (!erased_below_.empty()) [[unlikely]] {
      const auto erased = erased_below_.find(staged.id);
      if (erased != erased_below_.end() && index < erased->second) continue;
    }
    views_.push_back({staged.id, staged.revision, staged.version, bytes.substr(staged.at, staged.size)});
  }
  if (!views_.empty()) keep_state(views_.back());
  next_.append(journal::States{views_, next_.effects()});
  staged_from_ += staged_.size();
  drop_staged_states();
}

void StateRecorder::keep_state(const journal::StoredState& state) {
  if (keeps_ != Keeps::last_state) return;
  last_state_ = state.bytes;
  last_version_ = state.version;
}

std::optional<journal::StoredState> StateRecorder::staged_state(const DurableState& state) const {
  if (!is_staged(state)) {
    if (!last_version_ || state.revision == 0 || state_hash(last_state_, *last_version_) != state.saved_hash)
      return std::nullopt;
    return journal::StoredState{{}, state.revision, *last_version_, last_state_};
  }
  const StagedState& staged = staged_[state.staged - staged_from_ - 1];
  return journal::StoredState{staged.id,
                              staged.revision,
                              staged.version,
                              {reinterpret_cast<const char*>(bytes_.data()) + staged.at, staged.size}};
}

void StateRecorder::drop_states_of(std::string_view id) {
  if (!staged_.empty()) erased_below_.insert_or_assign(std::string(id), staged_.size());
}

void StateRecorder::drop_staged_states() {
  erased_below_.clear();
  staged_.clear();
  bytes_.clear();
}

}  // namespace shoal::engine
