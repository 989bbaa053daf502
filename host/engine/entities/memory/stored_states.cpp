#include "host/engine/entities/memory/stored_states.hpp"

#include <algorithm>
#include <array>
#include <new>
#include <utility>

#include "host/engine/messages/entity_ref.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

// The memory of a state beside its allocation: its slot, and its cell in a table that is about half full.
constexpr std::size_t stored_bytes_beside = 48;
// Allocations are rounded up to this, so that most states can be overwritten by their successors.
constexpr std::size_t stored_bytes_step = 16;
// How many states ahead `written` prefetches.
constexpr std::size_t freed_states_ahead = 8;

}  // namespace

std::size_t StoredStates::allocated_bytes(const journal::StoredState& state) {
  const std::size_t bytes = sizeof(Entry) + state.entity.size() + state.bytes.size();
  return (bytes + stored_bytes_step - 1) / stored_bytes_step * stored_bytes_step;
}

void StoredStates::count_in(const Entry& entry) {
  const std::size_t bytes = stored_bytes_beside + allocated_bytes(entry.view());
  bytes_ += bytes;
  if (has_store()) *(entry.is_recovered ? backlogs_.recovered : backlogs_.live) += bytes;
}

void StoredStates::count_out(const Entry& entry) {
  const std::size_t bytes = stored_bytes_beside + allocated_bytes(entry.view());
  bytes_ -= bytes;
  if (has_store()) *(entry.is_recovered ? backlogs_.recovered : backlogs_.live) -= bytes;
}

// Gives the empty slot an entry that has the state's id, and room for its bytes.
void StoredStates::allocate(const journal::StoredState& state, Slot& slot, std::uint64_t position) {
  SHOAL_ASSERT(state.entity.size() <= UINT16_MAX);
  slot.entry.reset(new (::operator new(allocated_bytes(state))) Entry{});
  slot.entry->position = position;
  slot.entry->id_size = static_cast<std::uint16_t>(state.entity.size());
  std::ranges::copy(state.entity, reinterpret_cast<char*>(slot.entry.get() + 1));
  index_.insert(slot.hash, slot.entry.get());
}

// Frees the slot's entry, if it has one.
void StoredStates::release(Slot& slot) {
  if (slot.entry == nullptr) return;
  count_out(*slot.entry);
  index_.erase(slot.hash, slot.entry.get());
  index_.shrink(slot.hash);
  slot.entry.reset();
}

// Returns the entry that now has the state. The caller completes it, and counts it in.
StoredStates::Entry& StoredStates::assign(const journal::StoredState& state, std::uint64_t hash) {
  Entry* entry = entry_of(state.entity, hash);
  const bool is_listed = entry != nullptr && entry->revision > 0;
  // A state that is not being written keeps its position, so a wait for that position covers its replacement.
  const bool stays = entry != nullptr && entry->position >= next_;
  if (stays && allocated_bytes(entry->view()) == allocated_bytes(state)) {
    count_out(*entry);
  } else {
    const std::uint64_t position = stays ? entry->position : puts();
    if (entry != nullptr) release(slot_at(entry->position));
    Slot& slot = stays ? slot_at(position) : order_.emplace_back(Slot{nullptr, hash});
    allocate(state, slot, position);
    entry = slot.entry.get();
  }
  entry->revision = state.revision;
  entry->version = state.version;
  entry->as_of = state.as_of;
  entry->size = state.bytes.size();
  std::ranges::copy(state.bytes, reinterpret_cast<char*>(entry + 1) + entry->id_size);
  if (!has_store()) return *entry;
  if (tracked_) tracked_->add(state.entity, hash);
  if (state.revision == 0) {
    ids_.remove(state.entity, hash);
    if (erased_) erased_->add(state.entity, hash);
    if (count_ > 0) --count_;
    ++erasures_;
  } else if (!is_listed && knows_ids()) {
    ids_.add(state.entity, hash);
  } else if (filter_) {
    filter_->add(static_cast<std::uint32_t>(hash >> 32));
  }
  return *entry;
}

void StoredStates::put(const journal::StoredState& state, std::uint64_t hash, std::uint64_t needs) {
  Entry& entry = assign(state, hash);
  entry.needs = needs;
  entry.is_recovered = false;
  count_in(entry);
  if (needs == not_appended && has_store()) unstamped_.push_back(entry.position);
}

void StoredStates::put_recovered(const journal::StoredState& state, std::uint64_t hash) {
  if (state.revision == 0 && !has_store()) return erase_unordered(state.entity, hash);
  Entry& entry = assign(state, hash);
  entry.needs = 1;
  entry.is_recovered = true;
  count_in(entry);
}

// The cache misses of all the states overlap: first those of their cells, and then those of their entries.
void StoredStates::prefetch(std::span<const journal::StoredState> states) const {
  std::array<std::uint64_t, prefetched_max> hashes;
  for (std::size_t i = 0; i < states.size(); ++i) index_.prefetch(hashes[i] = hash_of(states[i].entity));
  for (std::size_t i = 0; i < states.size(); ++i) {
    if (const Entry* entry = index_.find(hashes[i], [](const Entry*) { return true; })) {
      __builtin_prefetch(entry);
      __builtin_prefetch(entry + 1);
    } else {
      ids_.prefetch(hashes[i]);
    }
  }
}

void StoredStates::put_tombstone(std::string_view id, std::uint64_t hash, std::uint64_t needs) {
  has_store() ? put({id, 0, 0, {}}, hash, needs) : erase_unordered(id, hash);
}

// Fills the gap with the last slot. Requires: there is no store, so the order does not matter.
void StoredStates::erase_unordered(std::string_view id, std::uint64_t hash) {
  const Entry* entry = entry_of(id, hash);
  if (entry == nullptr) return;
  const std::uint64_t position = entry->position;
  order_.back().entry->position = position;
  std::swap(slot_at(position), order_.back());
  release(order_.back());
  order_.pop_back();
}

bool StoredStates::replace(const journal::StoredState& state, std::uint64_t hash) {
  const Entry* entry = entry_of(state.entity, hash);
  if (entry == nullptr) return false;
  if (entry->is_recovered) {
    put_recovered(state, hash);
  } else {
    put(state, hash, entry->needs);
  }
  return true;
}

void StoredStates::prune_tracking() {
  for (std::optional<IdSet>* recorded : {&tracked_, &erased_}) {
    if (!*recorded || (*recorded)->size() <= 2 * size()) continue;
    IdSet kept;
    for (const Slot& slot : order_) {
      if (slot.entry != nullptr && (*recorded)->has(slot.entry->id(), slot.hash))
        kept.add(slot.entry->id(), slot.hash);
    }
    *recorded = std::move(kept);
  }
}

journal::SharedState StoredStates::find(std::string_view id) const {
  const auto state = size() == 0 ? std::nullopt : peek(id, hash_of(id));
  return state ? std::make_shared<const journal::ReadState>(journal::copy_of(*state)) : nullptr;
}

void StoredStates::activated(std::string_view id, std::uint64_t hash) {
  if (!has_store()) erase_unordered(id, hash);
}

void StoredStates::stamp(std::uint64_t through) {
  for (const std::uint64_t position : unstamped_) {
    Entry* entry = position < first_ ? nullptr : slot_at(position).entry.get();
    if (entry != nullptr && entry->needs == not_appended) entry->needs = through;
  }
  unstamped_.clear();
}

bool StoredStates::next_write(std::uint64_t committed, std::size_t bytes, std::uint64_t number,
                              std::vector<journal::ReadState>& states) {
  std::size_t given = 0;
  for (; next_ < puts() && given < bytes; ++next_) {
    const Entry& entry = *slot_at(next_).entry;
    if (entry.needs == not_appended || entry.needs > committed) break;
    states.push_back(journal::copy_of(entry.view()));
    given += stored_bytes_beside + allocated_bytes(entry.view());
  }
  if (given > 0) writes_.push_back({number, next_});
  return given > 0;
}

void StoredStates::pop_front() {
  if (order_.size() > freed_states_ahead) {
    index_.prefetch(order_[freed_states_ahead].hash);
    __builtin_prefetch(order_[freed_states_ahead].entry.get());
  }
  release(order_.front());
  order_.pop_front();
  next_ = std::max(next_, ++first_);
}

void StoredStates::written(std::uint64_t number) {
  for (; !writes_.empty() && writes_.front().number <= number; writes_.erase(writes_.begin())) {
    while (first_ < writes_.front().end) pop_front();
  }
}

bool StoredStates::drop(std::size_t count) {
  for (; count > 0 && !order_.empty(); --count) pop_front();
  return order_.empty();
}

void StoredStates::clear() {
  drop(order_.size());
  writes_.clear();
  unstamped_.clear();
  ids_ = {};
  filter_.reset();
  reader_ = nullptr;
  erased_.reset();
  tracked_.reset();
}

std::vector<std::string> StoredStates::ids(std::size_t limit) const {
  std::vector<std::string> found;
  for (auto slot = order_.begin(); slot != order_.end() && found.size() < limit; ++slot) {
    if (slot->entry != nullptr && slot->entry->revision > 0) found.emplace_back(slot->entry->id());
  }
  return found;
}

}  // namespace shoal::engine
