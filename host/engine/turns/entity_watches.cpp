#include "host/engine/turns/entity_watches.hpp"

#include <algorithm>
#include <deque>
#include <string>

#include "host/engine/turns/turn_capture.hpp"
#include "host/process/random_number.hpp"

namespace shoal::engine {

namespace {

// A watch may use a hundredth of a core, and save up for two seconds. A capture is charged at least 100 µs,
// and 10 ns for each byte, which also bounds the work of the management thread: 100 turns or 1 MB a second.
constexpr std::int64_t watch_time_share = 100;
constexpr std::int64_t watch_burst_ns = 2'000'000'000;
constexpr std::int64_t capture_cost_ns_min = 100'000;
constexpr std::int64_t capture_ns_per_byte = 10;

constexpr std::size_t watch_bytes_max = 2 * 1024 * 1024;
constexpr std::size_t watch_page_bytes_max = 256 * 1024;
constexpr std::size_t watch_page_turns_max = 100;

std::size_t captured_bytes(const management::CapturedTurn& turn) {
  std::size_t bytes = sizeof turn + turn.body.beginning.size() + turn.before.size() + turn.after.size() +
                      turn.shown.name.size() + turn.shown.sender.size() + turn.shown.error.size();
  for (const management::TurnEffect& effect : turn.shown.effects)
    bytes += sizeof effect + effect.name.size() + effect.to.size() + effect.key.size();
  for (const management::CapturedBody& body : turn.effect_bodies)
    bytes += sizeof body + body.beginning.size();
  return bytes;
}

}  // namespace

struct EntityWatches::Watch {
  std::string type;
  TypeNumber type_number;
  ShardId shard;
  std::string id;
  std::int64_t paid_until_ns;                             // turns are dropped until then
  management::TurnCursor last{process::random_number()};  // the position after the latest turn
  std::int64_t polled_ns = 0;
  bool is_state_too_large = false;
  std::deque<std::shared_ptr<const management::CapturedTurn>> turns{};
  std::size_t bytes = 0;
};

EntityWatches::EntityWatches() = default;
EntityWatches::~EntityWatches() = default;

EntityWatches::Watch* EntityWatches::find(std::string_view type, std::string_view id) {
  const auto found = std::ranges::find_if(
      watches_, [&](const Watch& watch) { return watch.id == id && watch.type == type; });
  return found == watches_.end() ? nullptr : &*found;
}

Result<management::CapturedTurns> EntityWatches::poll(const modules::NamedType& type, ShardId shard,
                                                      std::string_view id,
                                                      const management::TurnCursor& cursor,
                                                      std::int64_t now_ns) {
  Watch* watch = find(type.name, id);
  if (watch == nullptr) {
    if (watches_.size() == watches_max) {
      return error(ErrorCode::overloaded,
                   "{} other entities on this entity's lane are being watched: end one of those watches, and "
                   "try again after 10 s",
                   watches_max);
    }
    watch = &watches_.emplace_back(
        Watch{type.name, type.number, shard, std::string(id), now_ns - watch_burst_ns});
    filter_ |= bit_of(hash_of(id));
  }
  watch->polled_ns = now_ns;
  management::CapturedTurns page{.after = watch->last.turn, .next = watch->last};
  if (cursor.watch == 0) return page;
  page.was_interrupted = cursor.watch != watch->last.watch;
  page.after = page.was_interrupted ? 0 : std::min(cursor.turn, watch->last.turn);
  auto next = std::ranges::upper_bound(watch->turns, page.after, {}, &management::CapturedTurn::number);
  for (std::size_t bytes = 0; next != watch->turns.end(); ++next) {
    if (bytes >= watch_page_bytes_max || page.turns.size() == watch_page_turns_max) {
      page.next.turn = page.turns.back()->number;
      break;
    }
    bytes += captured_bytes(*page.turns.emplace_back(*next));
  }
  return page;
}

void EntityWatches::expire(std::int64_t now_ns, const std::function<bool(TypeNumber, ShardId)>& has_shard) {
  std::erase_if(watches_, [&](const Watch& watch) {
    return now_ns - watch.polled_ns >= lease_ns || !has_shard(watch.type_number, watch.shard);
  });
  filter_ = 0;
  for (const Watch& watch : watches_) filter_ |= bit_of(hash_of(watch.id));
}

std::shared_ptr<TurnCapture> EntityWatches::begin(std::string_view type, std::string_view id,
                                                  const Envelope* message, std::int64_t now_ns) {
  Watch* watch = find(type, id);
  if (watch == nullptr) return nullptr;
  if (now_ns < watch->paid_until_ns) {
    ++watch->last.turn;
    return nullptr;
  }
  watch->paid_until_ns = std::max(watch->paid_until_ns, now_ns - watch_burst_ns);
  auto capture = std::make_shared<TurnCapture>();
  capture->watch = watch->last.watch;
  capture->is_state_too_large = watch->is_state_too_large;
  if (message != nullptr) capture->set_message(*message, sender_of_ ? sender_of_(*message) : std::nullopt);
  return capture;
}

// The watch may have ended while a blocking turn ran.
void EntityWatches::end(TurnCapture& capture) {
  const auto watch =
      std::ranges::find(watches_, capture.watch, [](const Watch& one) { return one.last.watch; });
  if (watch == watches_.end()) return;
  const std::size_t bytes = captured_bytes(capture.captured);
  // The discovery that a state is too large is free, because it is not repeated.
  const std::int64_t cpu_ns = capture.is_state_too_large && !watch->is_state_too_large ? 0 : capture.cpu_ns;
  watch->is_state_too_large |= capture.is_state_too_large;
  watch->paid_until_ns +=
      watch_time_share *
      std::max({cpu_ns, capture_cost_ns_min, static_cast<std::int64_t>(bytes) * capture_ns_per_byte});
  capture.captured.number = ++watch->last.turn;
  watch->turns.push_back(std::make_shared<management::CapturedTurn>(std::move(capture.captured)));
  for (watch->bytes += bytes; watch->bytes > watch_bytes_max; watch->turns.pop_front())
    watch->bytes -= captured_bytes(*watch->turns.front());
}

}  // namespace shoal::engine
