#include "host/engine/shard_tables/remembered.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "host/engine/messages/entity_ref.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t head_bytes = 2;
constexpr std::size_t compacted_from_bytes = 4096;  // less garbage is not worth a compaction
// A compaction reads this many bytes for each byte that becomes garbage meanwhile.
constexpr std::size_t compaction_speed = 8;

std::uint32_t read_head(const char* entry) {
  std::uint16_t head = 0;
  std::memcpy(&head, entry, head_bytes);
  return head;
}

}  // namespace

std::uint32_t Remembered::head(std::size_t at) const { return read_head(entry(at)); }

void Remembered::set_head(std::size_t at, std::uint32_t head) {
  const auto written = static_cast<std::uint16_t>(head);
  std::memcpy(pages_[at / page_bytes].data() + at % page_bytes, &written, head_bytes);
}

std::size_t Remembered::entry_from(std::size_t at) const {
  for (std::size_t page = at / page_bytes; page < pages_.size() && at >= end_of_page(page);)
    at = ++page * page_bytes;
  return at;
}

std::uint32_t Remembered::find(std::string_view id, std::uint64_t hash) const {
  return index_.find(hash, [&](std::uint32_t at) { return id_at(at) == id; });
}

bool Remembered::add(std::string_view id, std::uint64_t hash) {
  const std::uint32_t at = find(id, hash);
  if (at == no_id) {
    index_.insert(hash, append(id));
    ++size_;
    return true;
  }
  stop_waiting(at);
  if (is_walking() || end_of(at) == end()) return false;
  index_.at(hash, at) = append(id);
  discard(at);
  return false;
}

bool Remembered::remove(std::string_view id, std::uint64_t hash) {
  const std::uint32_t at = find(id, hash);
  if (at == no_id) return false;
  stop_waiting(at);
  index_.erase(hash, at);
  --size_;
  discard(at);
  return true;
}

void Remembered::clear() { *this = Remembered(); }

// Appends the id of a running entity.
std::uint32_t Remembered::append(std::string_view id) {
  SHOAL_ASSERT(id.size() <= size_mask);
  live_bytes_ += head_bytes + id.size();
  std::size_t page = pages_.empty() ? 0 : pages_.size() - 1;
  return append_to(page, id, waiting_mark_ ^ start_flag);
}

// Advances `page` if the id does not fit.
std::uint32_t Remembered::append_to(std::size_t& page, std::string_view id, std::uint32_t flags) {
  const std::size_t entry_bytes = head_bytes + id.size();
  if (page < pages_.size() && pages_[page].size() + entry_bytes > page_bytes) ++page;
  if (page == pages_.size()) pages_.emplace_back();
  const std::size_t at = end_of_page(page);
  SHOAL_ASSERT(at + entry_bytes < no_id);
  Page& bytes = pages_[page];
  allocated_bytes_ -= bytes.capacity();
  bytes.reserve(page == 0 ? std::bit_ceil(bytes.size() + entry_bytes) : page_bytes);
  allocated_bytes_ += bytes.capacity();
  bytes.resize(bytes.size() + head_bytes);
  bytes.insert(bytes.end(), id.begin(), id.end());
  set_head(at, flags | static_cast<std::uint32_t>(id.size()));
  return static_cast<std::uint32_t>(at);
}

void Remembered::stop_waiting(std::size_t at) {
  if (!is_waiting(at)) return;
  set_head(at, head(at) ^ start_flag);
  --waiting_;
}

// --- Compaction

// Turns an entry into garbage. A compaction begins when there is more garbage than live entries.
void Remembered::discard(std::size_t at) {
  const std::size_t entry_bytes = end_of(at) - at;
  set_head(at, head(at) | gone_flag);
  live_bytes_ -= entry_bytes;
  gone_bytes_ += entry_bytes;
  if (is_walking()) return;
  if (!compaction_ && gone_bytes_ > std::max(live_bytes_, compacted_from_bytes))
    compaction_ = Compaction{0, 0, page_bytes};
  if (!compaction_) return;
  compaction_->credit_bytes += compaction_speed * entry_bytes;
  if (compaction_->credit_bytes >= page_bytes) compact_page();
}

// Moves the live entries of one page towards the front, in their order.
void Remembered::compact_page() {
  compaction_->credit_bytes -= page_bytes;
  const std::size_t from = compaction_->from++;
  if (from >= unscanned_pages_ && !starts_.empty()) {
    starts_.clear();
    ++unscanned_pages_;
  }
  const Page old = std::exchange(pages_[from], {});
  allocated_bytes_ -= old.capacity();
  for (std::size_t offset = 0; offset < old.size();) {
    const auto at = static_cast<std::uint32_t>(from * page_bytes + offset);
    const std::uint32_t old_head = read_head(old.data() + offset);
    const std::string_view id(old.data() + offset + head_bytes, old_head & size_mask);
    offset += head_bytes + id.size();
    if ((old_head & gone_flag) != 0) {
      gone_bytes_ -= head_bytes + id.size();
    } else {
      index_.at(hash_of(id), at) = append_to(compaction_->to, id, old_head & start_flag);
    }
  }
  if (compaction_->from < pages_.size()) return;
  pages_.resize(compaction_->to + 1);
  unscanned_pages_ = std::min(unscanned_pages_, pages_.size());
  compaction_.reset();
}

// --- Starting entities

void Remembered::start_all() {
  stop_all_waiting();
  waiting_mark_ ^= start_flag;
  waiting_ = size_;
  unscanned_pages_ = pages_.size();
  starts_.clear();
}

void Remembered::stop_all_waiting() {
  if (waiting_ == size_) {
    waiting_mark_ ^= start_flag;
    waiting_ = 0;
  }
  for (std::size_t at = entry_from(0); waiting_ > 0; at = entry_from(end_of(at))) stop_waiting(at);
}

void Remembered::started(std::string_view id, std::uint64_t hash) {
  if (const std::uint32_t at = find(id, hash); at != no_id) stop_waiting(at);
}

void Remembered::start_again(std::string_view id, std::uint64_t hash) {
  if (has(id, hash)) again_.emplace_back(id);
}

void Remembered::start_none() {
  again_.clear();
  stop_all_waiting();
}

std::optional<std::string> Remembered::next_start() {
  if (!again_.empty()) {
    std::string id = std::move(again_.front());
    again_.pop_front();
    return id;
  }
  while (waiting_ > 0) {
    while (!starts_.empty()) {
      const std::size_t at = starts_.back();
      starts_.pop_back();
      if (!is_waiting(at)) continue;
      stop_waiting(at);
      return std::string(id_at(at));
    }
    SHOAL_ASSERT(unscanned_pages_ > 0);
    const std::size_t page = --unscanned_pages_;
    for (std::size_t at = page * page_bytes; at < end_of_page(page); at = end_of(at)) {
      if (is_waiting(at)) starts_.push_back(static_cast<std::uint32_t>(at));
    }
  }
  return std::nullopt;
}

// --- Incremental iteration

void Remembered::begin_walk() {
  walked_ = 0;
  walk_end_ = end();
}

std::vector<std::string_view> Remembered::walk(std::size_t bytes, std::size_t beside) {
  std::vector<std::string_view> ids;
  if (!walked_) return ids;
  std::size_t at = entry_from(*walked_);
  for (std::size_t visited = 0; at < walk_end_; at = entry_from(end_of(at))) {
    if ((head(at) & gone_flag) != 0) continue;
    visited += id_at(at).size() + beside;
    if (visited > bytes && !ids.empty()) break;
    ids.push_back(id_at(at));
  }
  walked_ = at;
  if (ids.empty()) walked_.reset();
  return ids;
}

}  // namespace shoal::engine
