#include "host/lanes/ledgers/stored_states.hpp"

#include <iterator>
#include <memory>
#include <utility>

namespace shoal::lanes {

namespace {

constexpr std::size_t state_cells_min = 64;
// The overhead of a state: its entry, its index node and its string objects.
constexpr std::size_t stored_bytes_beside = 160;

constexpr std::uint64_t cell_of(std::uint64_t hash) { return hash == 0 ? 1 : hash; }

}  // namespace

// The middle bits are used, because the lowest ones correlate with the shard.
std::size_t IdHashes::home_of(std::uint64_t hash) const {
  return static_cast<std::size_t>(hash >> 16) & (cells_.size() - 1);
}

std::size_t IdHashes::place_of(std::uint64_t hash) const {
  const std::size_t mask = cells_.size() - 1;
  std::size_t at = home_of(hash);
  while (cells_[at] != 0 && cells_[at] != hash) at = (at + 1) & mask;
  return at;
}

void IdHashes::resize(std::size_t cells) {
  for (const std::uint64_t cell : std::exchange(cells_, std::vector<std::uint64_t>(cells))) {
    if (cell != 0) cells_[place_of(cell)] = cell;
  }
}

void IdHashes::add(std::uint64_t hash) {
  if (4 * (size_ + 1) > 3 * cells_.size()) resize(cells_.empty() ? state_cells_min : 2 * cells_.size());
  std::uint64_t& cell = cells_[place_of(cell_of(hash))];
  if (cell == 0) ++size_;
  cell = cell_of(hash);
}

// Backward-shift deletion keeps every probe sequence unbroken.
void IdHashes::remove(std::uint64_t hash) {
  if (!has(hash)) return;
  const std::size_t mask = cells_.size() - 1;
  std::size_t hole = place_of(cell_of(hash));
  for (std::size_t next = (hole + 1) & mask; cells_[next] != 0; next = (next + 1) & mask) {
    if (((next - home_of(cells_[next])) & mask) < ((next - hole) & mask)) continue;
    cells_[hole] = cells_[next];
    hole = next;
  }
  cells_[hole] = 0;
  --size_;
  if (cells_.size() > state_cells_min && 8 * size_ < cells_.size()) resize(cells_.size() / 2);
}

bool IdHashes::has(std::uint64_t hash) const {
  return !cells_.empty() && cells_[place_of(cell_of(hash))] != 0;
}

std::size_t StoredStates::bytes_of(const Entry& entry) {
  return stored_bytes_beside + entry.state->entity.size() + entry.state->bytes.size();
}

void StoredStates::count_out(const Entry& entry) {
  bytes_ -= bytes_of(entry);
  if (backlog_ != nullptr) *backlog_ -= bytes_of(entry);
}

void StoredStates::erase(Entries::iterator entry) {
  if (entry == next_) ++next_;
  count_out(*entry);
  index_.erase(entry->state->entity);
  entries_.erase(entry);
}

void StoredStates::put(journal::SharedState state, std::uint64_t hash, std::uint64_t needs) {
  if (needs == not_appended && has_store()) unstamped_.push_back(state->entity);
  const auto known = index_.find(state->entity);
  auto entry = known == index_.end() ? entries_.end() : known->second;
  // A state that is not being written keeps its position, so a wait for that position covers its replacement.
  if (entry != entries_.end() && entry->write == 0) {
    index_.erase(known);
    count_out(*entry);
    entry->state = std::move(state);
    entry->needs = needs;
  } else {
    if (entry != entries_.end()) erase(entry);
    entry = entries_.insert(entries_.end(), {std::move(state), needs, ++puts_, 0});
    if (next_ == entries_.end()) next_ = entry;
  }
  index_.emplace(entry->state->entity, entry);
  bytes_ += bytes_of(*entry);
  if (backlog_ == nullptr) return;
  *backlog_ += bytes_of(*entry);
  if (tracked_) tracked_->add(hash);
  if (entry->state->revision > 0) return hashes_.add(hash);
  hashes_.remove(hash);
  if (erased_) erased_->add(hash);
}

void StoredStates::put_tombstone(std::string_view id, std::uint64_t hash, std::uint64_t needs) {
  if (has_store())
    return put(std::make_shared<const journal::ReadState>(journal::ReadState{std::string(id), 0, 0, {}}),
               hash, needs);
  if (const auto found = index_.find(id); found != index_.end()) erase(found->second);
}

bool StoredStates::replace(journal::SharedState state, std::uint64_t hash) {
  const auto found = index_.find(state->entity);
  if (found == index_.end()) return false;
  const std::uint64_t needs = found->second->needs;
  put(std::move(state), hash, needs);
  return true;
}

journal::SharedState StoredStates::find(std::string_view id) const {
  const auto found = index_.find(id);
  return found == index_.end() ? nullptr : found->second->state;
}

void StoredStates::activated(std::string_view id) {
  const auto found = index_.find(id);
  if (backlog_ == nullptr && found != index_.end()) erase(found->second);
}

void StoredStates::stamp(std::uint64_t through) {
  for (const std::string& id : unstamped_) {
    const auto found = index_.find(id);
    if (found != index_.end() && found->second->needs == not_appended) found->second->needs = through;
  }
  unstamped_.clear();
}

bool StoredStates::next_write(std::uint64_t committed, std::size_t bytes, std::uint64_t number,
                              std::vector<journal::SharedState>& states) {
  std::size_t given = 0;
  for (; next_ != entries_.end() && given < bytes; ++next_) {
    if (next_->needs == not_appended || next_->needs > committed) break;
    next_->write = number;
    states.push_back(next_->state);
    given += bytes_of(*next_);
  }
  return given > 0;
}

void StoredStates::written(std::uint64_t number) {
  while (!entries_.empty() && entries_.front().write != 0 && entries_.front().write <= number)
    erase(entries_.begin());
}

bool StoredStates::given_out(std::uint64_t puts) const {
  return next_ == entries_.end() || next_->put > puts;
}

bool StoredStates::drop(std::size_t count) {
  for (; count > 0 && !entries_.empty(); --count) erase(entries_.begin());
  return entries_.empty();
}

void StoredStates::clear() {
  drop(entries_.size());
  next_ = entries_.end();
  unstamped_.clear();
  hashes_ = {};
  erased_.reset();
  tracked_.reset();
}

std::vector<std::string> StoredStates::ids(std::size_t limit) const {
  std::vector<std::string> found;
  for (auto entry = entries_.begin(); entry != entries_.end() && found.size() < limit; ++entry) {
    if (entry->state->revision > 0) found.push_back(entry->state->entity);
  }
  return found;
}

}  // namespace shoal::lanes
