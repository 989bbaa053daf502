#include "host/engine/shard_tables/tell_windows.hpp"

#include <algorithm>
#include <utility>

#include "journal/crc32c.hpp"
#include "journal/ids.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

void note_timestamp(TellWindows::Window& window, const StoredTell& tell, std::uint64_t number) {
  if (tell.event_time_ms < window.newest_ms) return;
  window.newest_ms = tell.event_time_ms;
  window.newest = number;
}

// If timestamps ascend, the newest record is the last one to be acknowledged.
void find_newest(TellWindows::Window& window) {
  window.newest_ms = no_event_time;
  for (std::size_t index = 0; index < window.queue.size(); ++index)
    note_timestamp(window, window.queue.at(index), window.first + index);
}

}  // namespace

std::string forward_type_of(std::uint32_t source, Partition partition) {
  return "/" + std::to_string(source) + "/" + std::to_string(partition.value);
}

std::uint32_t number_of_sink(std::string_view type) {
  return journal::crc32c(type, journal::crc32c("entity:"));
}

std::uint8_t TellWindows::distance() const {
  if (!is_blocked() || relayed_distance_ > 0) return relayed_distance_;
  std::uint8_t nearest = cycle_distance - 1;
  for (const auto& [target, window] : windows_) {
    if (!window.queue.empty() && !window.forwards()) nearest = std::min(nearest, window.distance);
  }
  return nearest + 1;
}

void TellWindows::relay_distance() {
  std::uint8_t farthest = 0;
  for (const auto& [target, window] : windows_) {
    if (!window.queue.empty()) farthest = std::max(farthest, window.distance);
  }
  if (farthest > 0 && farthest < cycle_distance) ++farthest;
  relayed_distance_ = farthest;
}

const TellWindows::Window* TellWindows::find_forward(std::string_view type, ShardId shard) const {
  const auto known = std::ranges::find(index_, type, &WindowsOfType::type);
  return known == index_.end() || shard.value >= known->by_shard.size() ? nullptr
                                                                        : known->by_shard[shard.value];
}

std::optional<TellTarget> TellWindows::forward_target(const TellMark& mark) const {
  for (const WindowsOfType& known : index_) {
    const Window* window = is_forward_type(known.type) ? find_forward(known.type, mark.peer_shard) : nullptr;
    if (window != nullptr && window->source == mark.source)
      return TellTarget{number_of_sink(known.type), mark.peer_shard};
  }
  return std::nullopt;
}

std::int64_t TellWindows::drained_until_ns(std::int64_t now_ns) {
  std::int64_t until_ns = now_ns;
  for (auto& [target, window] : windows_) {
    if (window.first >= window.barrier) {
      window.drained_ns = window.queue.empty() ? now_ns : window.barrier_ns;
      window.barrier = window.next();
      window.barrier_ns = now_ns;
    }
    until_ns = std::min(until_ns, window.drained_ns);
  }
  return until_ns;
}

void TellWindows::note_time(std::int64_t now_ns) {
  constexpr std::int64_t stall_ns = 5'000'000'000;
  const Window* window = is_blocked() ? oldest() : nullptr;
  is_stalled_ = window != nullptr && now_ns - window->moved_ns >= stall_ns;
}

const TellWindows::Window* TellWindows::oldest() const {
  const Window* oldest = nullptr;
  for (const auto& [target, window] : windows_) {
    if (window.queue.empty() || window.moved_ns == 0 || window.wait == ForwardWait::gated) continue;
    if (oldest == nullptr || window.moved_ns < oldest->moved_ns) oldest = &window;
  }
  return oldest;
}

// Another log of the same shard, which begins with the same numbers, is another source.
std::uint32_t TellWindows::source_of(const Window& window, std::int64_t began_ms) const {
  std::string name(window.forwards() ? "forwarded:" : "from:");
  name.append(type_).append("/").append(std::to_string(began_ms));
  if (window.forwards()) name.append(window.type);
  return journal::type_number(name).value;
}

// Forwarded records keep their source, because those that are read again are duplicates indeed.
void TellWindows::begin_at(Window& window, std::int64_t began_ms) const {
  window.began_ms = window.forwards() ? began_ms : std::max(began_ms, loss_accepted_ms_);
  window.source = source_of(window, window.began_ms);
}

TellWindows::Window& TellWindows::window_of(std::string_view type, ShardId shard, std::int64_t now_ms) {
  auto known = std::ranges::find(index_, type, &WindowsOfType::type);
  if (known == index_.end()) known = index_.insert(known, {std::string(type), {}});
  std::vector<Window*>& by_shard = known->by_shard;
  if (shard.value >= by_shard.size()) by_shard.resize(std::size_t{shard.value} + 1);
  Window*& window = by_shard[shard.value];
  if (window == nullptr) window = &open_window(type, shard, now_ms);
  return *window;
}

TellWindows::Window& TellWindows::open_window(std::string_view type, ShardId shard, std::int64_t now_ms) {
  const auto [found, is_new] = windows_.try_emplace({number_of_sink(type), shard});
  Window& window = found->second;
  if (!is_new) return window;
  window.type = type;
  window.shard = shard;
  std::int64_t began_ms = now_ms;
  if (const auto* known =
          positions_.find(found->first.sink, Partition{static_cast<std::int32_t>(shard.value)})) {
    began_ms = known->last.timestamp_ms;
    window.first = static_cast<std::uint64_t>(std::max(known->last.offset.value + 1, known->low.value));
  }
  begin_at(window, began_ms);
  return window;
}

void TellWindows::add(Window& window, const StoredTell& tell, std::int64_t now_ns, std::uint64_t cause) {
  if (window.queue.empty()) {
    window.pause_ns = times_.resend_after_ns;
    window.due_ns = now_ns + window.pause_ns;
    window.moved_ns = now_ns;
    window.newest_ms = no_event_time;
    window.wait = ForwardWait::none;
  }
  note_timestamp(window, tell, window.next());
  const std::size_t before = window.queue.bytes();
  window.queue.push(tell, cause);
  ++size_;
  bytes_of(window) += window.queue.bytes() - before;
  update_hold(window);
}

void TellWindows::take_back(Window& window) {
  const std::size_t before = window.queue.bytes();
  window.queue.pop_back();
  --size_;
  bytes_of(window) -= before - window.queue.bytes();
  update_hold(window);
}

void TellWindows::update_hold(Window& window) {
  if (window.forwards()) return;
  const bool holds = window.queue.size() >= tell_window_max || window.queue.bytes() >= tell_window_bytes_max;
  if (std::exchange(window.holds, holds) != holds) holding_ = holds ? holding_ + 1 : holding_ - 1;
}

TellWindows::Window* TellWindows::acknowledge(const TellTarget& target, const TellMark& mark,
                                              std::int64_t now_ns,
                                              const std::function<void(std::uint64_t)>& committed) {
  const auto found = windows_.find(target);
  if (found == windows_.end()) return nullptr;
  Window& window = found->second;
  const FormerSource oldest = window.source_at(window.first);
  const std::uint64_t below = std::min(mark.number, oldest.end);
  if (oldest.source != mark.source || below > window.next()) return nullptr;
  // A fenced owner may be told of its successor's tells, whose numbers it has just given to its own.
  if (window.is_staged && below > window.first &&
      !window.queue.is_logged_by(below - window.first - 1, UINT64_MAX))
    return nullptr;
  window.distance = mark.distance;
  if (below > window.first) {
    const std::size_t count = below - window.first;
    for (std::size_t index = 0; index < count && !window.forwards(); ++index) {
      if (const std::uint64_t cause = window.queue.cause(index); cause != 0) committed(cause);
    }
    bytes_of(window) -= window.queue.encoded(0, count).size();
    size_ -= count;
    window.queue.pop_front(count);
    window.first = below;
    if (window.forwards() && window.newest < below) find_newest(window);
    window.moved_ns = now_ns;
    window.pause_ns = times_.resend_after_ns;
    window.due_ns = now_ns + window.pause_ns;
    update_hold(window);
    if (!std::exchange(window.is_to_be_noted, true)) to_note_.push_back(&window);
  }
  // The backoff is for a receiver that does not respond. Requested retransmissions must not drive it up.
  if (mark.again) {
    window.due_ns = now_ns;
    window.pause_ns = times_.resend_after_ns;
  }
  if (mark.again && window.forwards()) {
    window.resend_from = window.first;
    window.due_ns += window.pause_ns;
  }
  window.wait = mark.wait;
  if (mark.wait == ForwardWait::gated) {
    window.moved_ns = now_ns;
    window.due_ns = now_ns + 3 * gate_notice_interval_ns;
  }
  return &window;
}

std::span<const journal::SourcePosition> TellWindows::take_notes(std::size_t count_max) {
  notes_.clear();
  for (; !to_note_.empty() && notes_.size() < count_max; to_note_.pop_back()) {
    Window& window = *to_note_.back();
    window.is_to_be_noted = false;
    const auto first = static_cast<std::int64_t>(window.first);
    notes_.push_back({number_of_sink(window.type), static_cast<std::int32_t>(window.shard.value), first - 1,
                      first, window.began_ms, 0});
  }
  has_urgent_notes_ = has_urgent_notes_ && has_notes();
  return notes_;
}

std::vector<journal::TellBlock> TellWindows::blocks(std::size_t bytes_max) const {
  std::vector<journal::TellBlock> blocks;
  for (const auto& [target, window] : windows_) {
    const TellQueue& queue = window.queue;
    for (std::size_t index = 0; index < queue.size(); index += blocks.back().count) {
      std::size_t count = 1;
      const std::uint64_t end = std::min(window.source_at(window.first + index).end, window.next());
      while (window.first + index + count < end && queue.encoded(index, count + 1).size() <= bytes_max)
        ++count;
      blocks.push_back(window.block(index, count));
    }
  }
  return blocks;
}

void TellWindows::note_in(SourcePositions& positions) const {
  for (const auto& [target, window] : windows_) {
    const RecordMark last{Offset{static_cast<std::int64_t>(window.next()) - 1}, window.began_ms, 0};
    positions.finished_below(target.sink, Partition{static_cast<std::int32_t>(window.shard.value)},
                             Offset{static_cast<std::int64_t>(window.first)}, last);
  }
}

void TellWindows::replay(const journal::TellBlock& block) {
  const TellTarget target{number_of_sink(block.type), block.shard};
  ReplayedWindow& replayed = replayed_[target];
  replayed.type = block.type;
  replayed.began_ms = std::max(replayed.began_ms, block.began_ms);
  ReplayedBlock& known = replayed.blocks[block.first];
  if (block.count > known.count) known = {block.count, block.began_ms, std::string(block.tells)};
  drop_acknowledged(target, replayed);
}

std::uint64_t TellWindows::acknowledged_below(const TellTarget& target) const {
  const auto* known = positions_.find(target.sink, Partition{static_cast<std::int32_t>(target.shard.value)});
  return static_cast<std::uint64_t>(known == nullptr ? 0 : known->low.value);
}

// Afterwards, the first block has an unacknowledged tell.
void TellWindows::drop_acknowledged(const TellTarget& target, ReplayedWindow& replayed) const {
  const std::uint64_t low = acknowledged_below(target);
  auto& blocks = replayed.blocks;
  while (!blocks.empty() && blocks.begin()->first + blocks.begin()->second.count <= low)
    blocks.erase(blocks.begin());
}

void TellWindows::drop_acknowledged_replayed() {
  for (auto& [target, replayed] : replayed_) drop_acknowledged(target, replayed);
}

void TellWindows::recovered() {
  drop_acknowledged_replayed();
  for (const auto& [target, replayed] : replayed_) {
    Window& window = open_window(replayed.type, target.shard, replayed.began_ms);
    begin_at(window, std::max(window.began_ms, replayed.began_ms));
    window.pause_ns = times_.resend_after_ns;
    if (!replayed.blocks.empty())
      window.first = std::max(replayed.blocks.begin()->first, acknowledged_below(target));
    const auto push_new = [&window](const StoredTell& tell, std::uint64_t number) {
      SHOAL_ASSERT(number <= window.next());  // a log has all of them after its last checkpoint
      if (number < window.next()) return;
      window.queue.push(tell);
      note_timestamp(window, tell, number);
    };
    for (const auto& [first, block] : replayed.blocks) {
      journal::for_each_tell({.type = {}, .first = first, .count = block.count, .tells = block.tells},
                             push_new);
      if (block.began_ms == window.began_ms) continue;
      if (window.former.empty() || window.former.back().began_ms != block.began_ms)
        window.former.push_back({0, block.began_ms, source_of(window, block.began_ms)});
      window.former.back().end = window.next();
    }
    window.queue.set_record(0, journal::Sequence{1});  // all that has been read is committed
    size_ += window.queue.size();
    bytes_of(window) += window.queue.bytes();
    update_hold(window);
  }
  replayed_.clear();
}

void TellWindows::clear() {
  windows_.clear();
  index_.clear();
  replayed_.clear();
  to_note_.clear();
  has_urgent_notes_ = false;
  size_ = 0;
  bytes_ = 0;
  forward_bytes_.clear();
  holding_ = 0;
}

}  // namespace shoal::engine
