#include "host/lanes/ledgers/tell_windows.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "journal/crc32c.hpp"
#include "journal/ids.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

constexpr std::string_view message_header = "shoal-message";
constexpr std::string_view place_header = "shoal-tell";
constexpr std::string_view tell_traceparent = "traceparent";
constexpr std::string_view request_id_header = "shoal-request-id";
constexpr std::string_view sender_id_header = "shoal-sender-id";

// SHARD/NUMBER/BEGAN_MS
struct Place {
  ShardId shard{};
  std::uint64_t number = 0;
  std::int64_t began_ms = 0;
};

void write_place(const Place& place, std::string& text) {
  text.assign(std::to_string(place.shard.value));
  text.append("/").append(std::to_string(place.number));
  text.append("/").append(std::to_string(place.began_ms));
}

template <class Number>
bool take_number(std::string_view& text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return false;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return true;
}

bool take_slash(std::string_view& text) {
  if (!text.starts_with('/')) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<Place> read_place(std::string_view text) {
  Place place;
  const bool is_valid = take_number(text, place.shard.value) && take_slash(text) &&
                        take_number(text, place.number) && take_slash(text) &&
                        take_number(text, place.began_ms) && text.empty();
  return is_valid ? std::optional(place) : std::nullopt;
}

}  // namespace

std::uint32_t number_of_sink(std::string_view type) {
  return journal::crc32c(type, journal::crc32c(tell_sink));
}

void add_headers(const StoredTell& tell, std::vector<journal::Header>& headers) {
  headers.push_back({message_header, tell.message});
  headers.push_back({place_header, tell.place});
  if (!tell.sender_id.empty()) headers.push_back({sender_id_header, tell.sender_id});
  if (!tell.traceparent.empty()) headers.push_back({tell_traceparent, tell.traceparent});
  if (!tell.request_id.empty()) headers.push_back({request_id_header, tell.request_id});
}

std::uint8_t TellWindows::distance() const {
  if (!is_blocked()) return 0;
  std::uint8_t nearest = cycle_distance - 1;
  for (const auto& [target, window] : windows_) {
    if (!window.queue.empty()) nearest = std::min(nearest, window.distance);
  }
  return nearest + 1;
}

const TellWindows::Window* TellWindows::oldest() const {
  const Window* oldest = nullptr;
  for (const auto& [target, window] : windows_) {
    if (window.queue.empty() || window.moved_ns == 0) continue;
    if (oldest == nullptr || window.moved_ns < oldest->moved_ns) oldest = &window;
  }
  return oldest;
}

// Another log of the same shard, which begins with the same numbers, is another source.
std::uint32_t TellWindows::source_of(std::int64_t began_ms) const {
  std::string name("from:");
  name.append(type_).append("/").append(std::to_string(began_ms));
  return journal::type_number(name).value;
}

TellWindows::Window& TellWindows::window_of(std::string_view type, ShardId shard, std::int64_t now_ms) {
  const auto [found, is_new] = windows_.try_emplace({number_of_sink(type), shard});
  Window& window = found->second;
  if (!is_new) return window;
  window.sink.append(tell_sink).append(type);
  window.shard = shard;
  window.began_ms = now_ms;
  if (const auto* known =
          positions_.find(found->first.sink, Partition{static_cast<std::int32_t>(shard.value)})) {
    window.began_ms = known->last.timestamp_ms;
    window.first = static_cast<std::uint64_t>(std::max(known->last.offset.value + 1, known->low.value));
  }
  window.source = source_of(window.began_ms);
  return window;
}

TellWindows::Window& TellWindows::add(std::string_view type, ShardId shard, StoredTell tell,
                                      std::int64_t now_ms, std::int64_t now_ns) {
  Window& window = window_of(type, shard, now_ms);
  if (window.queue.empty()) {
    window.pause_ns = times_.resend_after_ns;
    window.due_ns = now_ns + window.pause_ns;
    window.moved_ns = now_ns;
  }
  write_place({shard, window.next(), window.began_ms}, place_);
  tell.place = place_;
  const std::size_t before = window.queue.bytes();
  window.queue.push(tell);
  ++size_;
  bytes_ += window.queue.bytes() - before;
  update_hold(window);
  return window;
}

void TellWindows::take_back(Window& window) {
  const std::size_t before = window.queue.bytes();
  window.queue.pop_back();
  --size_;
  bytes_ -= before - window.queue.bytes();
  update_hold(window);
}

void TellWindows::update_hold(Window& window) {
  const bool holds = window.queue.size() >= tell_window_max || window.queue.bytes() >= tell_window_bytes_max;
  if (std::exchange(window.holds, holds) != holds) holding_ = holds ? holding_ + 1 : holding_ - 1;
}

TellWindows::Window* TellWindows::acknowledge(const TellTarget& target, const TellMark& mark,
                                              std::int64_t now_ns,
                                              const std::function<void(std::uint64_t)>& committed) {
  const auto found = windows_.find(target);
  if (found == windows_.end() || found->second.source != mark.source || mark.number > found->second.next())
    return nullptr;
  Window& window = found->second;
  window.distance = mark.distance;
  if (mark.number > window.first) {
    bytes_ -= window.queue.bytes();
    for (; window.first < mark.number; ++window.first, --size_) {
      if (const std::uint64_t cause = window.queue.cause(0); cause != 0) committed(cause);
      window.queue.pop_front();
    }
    bytes_ += window.queue.bytes();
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
  return &window;
}

std::optional<journal::SourcePosition> TellWindows::take_note() {
  if (to_note_.empty()) return std::nullopt;
  Window& window = *to_note_.back();
  to_note_.pop_back();
  window.is_to_be_noted = false;
  const auto first = static_cast<std::int64_t>(window.first);
  return journal::SourcePosition{number_of_sink(window.type()),
                                 static_cast<std::int32_t>(window.shard.value),
                                 first - 1,
                                 first,
                                 window.began_ms,
                                 0};
}

void TellWindows::note_in(SourcePositions& positions) const {
  for (const auto& [target, window] : windows_) {
    const RecordMark last{Offset{static_cast<std::int64_t>(window.next()) - 1}, window.began_ms, 0};
    positions.finished_below(target.sink, Partition{static_cast<std::int32_t>(window.shard.value)},
                             Offset{static_cast<std::int64_t>(window.first)}, last);
  }
}

bool TellWindows::replay(const journal::EmitId& id, const journal::Emit& emit) {
  Replayed tell;
  std::optional<Place> place;
  for (const journal::Header& header : emit.headers) {
    const std::string_view value = header.value.value_or(std::string_view());
    if (header.name == message_header) tell.message = value;
    if (header.name == place_header) place = read_place(value);
    if (header.name == place_header) tell.place = value;
    if (header.name == tell_traceparent) tell.traceparent = value;
    if (header.name == request_id_header) tell.request_id = value;
    if (header.name == sender_id_header) tell.sender_id = value;
  }
  if (!place || !emit.key || !emit.sink.starts_with(tell_sink)) return false;
  tell.id = *emit.key;
  if (emit.value) tell.body = *emit.value;
  tell.emit_id = id;
  tell.event_time_ms = emit.timestamp_ms;
  ReplayedWindow& window = replayed_[{number_of_sink(emit.sink.substr(tell_sink.size())), place->shard}];
  window.sink = emit.sink;
  window.began_ms = place->began_ms;
  window.tells.try_emplace(place->number, std::move(tell));
  return true;
}

void TellWindows::drop_acknowledged_replayed() {
  for (auto& [target, replayed] : replayed_) {
    const auto* known =
        positions_.find(target.sink, Partition{static_cast<std::int32_t>(target.shard.value)});
    const auto low = static_cast<std::uint64_t>(known == nullptr ? 0 : known->low.value);
    replayed.tells.erase(replayed.tells.begin(), replayed.tells.lower_bound(low));
  }
}

void TellWindows::recovered() {
  drop_acknowledged_replayed();
  for (auto& [target, replayed] : replayed_) {
    Window& window =
        window_of(std::string_view(replayed.sink).substr(tell_sink.size()), target.shard, replayed.began_ms);
    window.pause_ns = times_.resend_after_ns;
    if (!replayed.tells.empty()) window.first = replayed.tells.begin()->first;
    for (const auto& [number, tell] : replayed.tells) {
      SHOAL_ASSERT(number == window.next());  // a log has all of them after its last checkpoint
      window.queue.push(
          {tell.id, tell.message, tell.body ? std::optional<std::string_view>(*tell.body) : std::nullopt,
           tell.traceparent, tell.request_id, tell.place, tell.sender_id, 0, tell.event_time_ms});
      window.queue.set_emit_id(window.queue.size() - 1, tell.emit_id);
    }
    size_ += window.queue.size();
    bytes_ += window.queue.bytes();
    update_hold(window);
  }
  replayed_.clear();
}

void TellWindows::clear() {
  windows_.clear();
  replayed_.clear();
  to_note_.clear();
  size_ = 0;
  bytes_ = 0;
  holding_ = 0;
}

}  // namespace shoal::lanes
