#include "host/engine/shard_tables/tell_queue.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {
constexpr std::size_t compacted_at_once = 64;
}

// Flattened so that the writer's position stays in a register.
[[gnu::flatten]] void TellQueue::push(const StoredTell& tell, std::uint64_t cause) {
  journal::FieldSize size;
  journal::put_tell(size, tell);
  const std::size_t at = bytes_.size();
  tells_.push_back({begin_ + at, cause, 0,
                    tell.event_time_ms < 0 ? INT64_MAX : tell.behind.watermark_ms(tell.event_time_ms)});
  bytes_.resize(at + size.bytes());
  journal::FieldWriter writer(bytes_.data() + at);
  journal::put_tell(writer, tell);
}

void TellQueue::pop_front(std::size_t count) {
  SHOAL_ASSERT(count <= size());
  first_ += count;
  if (empty() || (first_ >= compacted_at_once && first_ >= tells_.size() / 2)) compact();
}

// At least as many tells have been popped as remain, so each is moved once on average.
void TellQueue::compact() {
  const std::size_t live_from = offset_of(0);
  bytes_.erase(0, live_from - begin_);
  begin_ = live_from;
  tells_.erase(tells_.begin(), tells_.begin() + static_cast<std::ptrdiff_t>(first_));
  first_ = 0;
}

void TellQueue::pop_back() {
  SHOAL_ASSERT(!empty());
  bytes_.resize(tells_.back().at - begin_);
  tells_.pop_back();
}

StoredTell TellQueue::at(std::size_t index) const {
  journal::FieldReader reader(encoded(index, 1));
  return journal::read_tell(reader);
}

std::string_view TellQueue::encoded(std::size_t index, std::size_t count) const {
  SHOAL_ASSERT(index <= size() && count <= size() - index);
  const std::size_t from = offset_of(index);
  return std::string_view(bytes_).substr(from - begin_, offset_of(index + count) - from);
}

std::int64_t TellQueue::earliest_ms() const {
  std::int64_t time_ms = INT64_MAX;
  for (std::size_t at = first_; at < tells_.size(); ++at) time_ms = std::min(time_ms, tells_[at].time_ms);
  return time_ms;
}

void TellQueue::set_record(std::size_t index, journal::Sequence record) {
  for (; index < size(); ++index) tells_[first_ + index].record = record.value;
}

}  // namespace shoal::engine
