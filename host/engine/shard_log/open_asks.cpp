#include "host/engine/shard_log/open_asks.hpp"

#include <xxhash.h>

#include <algorithm>
#include <cstdint>
#include <set>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/messages/stored_message.hpp"
#include "host/engine/shard_log/logged_ask.hpp"
#include "host/engine/turns/stored_record.hpp"

namespace shoal::engine {
namespace {

// The memory of a retrying ask besides the two copies of its content: table entries, a timer and its last
// error.
constexpr std::size_t retrying_bytes_beside = 768;
constexpr std::size_t spare_asks_max = 2048;
constexpr std::size_t spare_content_bytes_max = 256;

// Whether a Kafka record's turn has made one ordered ask and nothing else, apart from changing its state.
bool has_only_asked(const Turn& turn) {
  const EntityChanges& changes = turn.changes();
  if (changes.ordered_asks != 1 || turn.abi()->record == nullptr || turn.ask_reply() != nullptr ||
      !turn.sends())
    return false;
  std::size_t messages = 0;
  turn.outgoing().for_each_since(turn.sending_from().outgoing, [&messages](const Envelope&) { ++messages; });
  return turn.emits() == 0 && messages == 1 && !turn.dead_lettered() && !changes.erase && !changes.stash &&
         changes.timers.empty() && changes.replies.empty() && turn.durable()->events().empty() &&
         !turn.durable()->changes_rows_or_reminders();
}

}  // namespace

OpenAsks::Recovered read_open_ask(std::string_view content) {
  journal::FieldReader fields(content);
  OpenAsks::Recovered ask;
  ask.asker_id = fields.text();
  ask.continuation_id = fields.number_of<std::uint32_t>();
  ask.payload = fields.text();
  ask.asked_ms = fields.signed_number();
  if (fields.at_end()) return ask;
  ask.id.slot = fields.number_of<std::uint32_t>();
  const std::optional<EnvelopeParts> message = take_stored_ask(fields);
  if (message) ask.event_time_ms = message->event_time_ms;
  if (message) ask.behind = message->behind;
  if (message) ask.traceparent = message->traceparent;
  if (message && !message->id.empty()) ask.message = message;
  if (fields.at_end()) return ask;
  ask.parallelism = fields.number_of<std::uint32_t>();
  ask.record = fields.text();
  if (fields.at_end() || !ask.message) return ask;
  ask.retry_for_ms = fields.number_of<std::uint32_t>();
  ask.retry.attempt_timeout_ms = fields.number_of<std::uint32_t>();
  ask.retry.is_to_durable = fields.number() != 0;
  return ask;
}

std::uint64_t ask_session(std::string_view identity, TypeNumber type, ShardId shard) {
  return XXH3_64bits_withSeed(identity.data(), identity.size(),
                              std::uint64_t{type.value} << 32 | shard.value);
}

void OpenAsks::note_sole_effect(const Turn& turn) {
  if (has_only_asked(turn)) open_.rbegin()->second.is_sole_effect = true;
}

std::uint64_t OpenAsks::session_of(TypeNumber type, ShardId shard) const {
  return ask_session(identity_, type, shard);
}

void OpenAsks::collect(Turn& turn) {
  if (!turn.sends()) return;
  turn.outgoing().for_each_ask_since(turn.sending_from().outgoing, [&](Envelope& ask, const AskStart& start) {
    return add(turn, ask, start);
  });
}

// Requires: `number` is higher than that of any open ask.
OpenAsks::Open& OpenAsks::add_open(std::uint64_t number) {
  if (spare_.empty()) return open_.try_emplace(open_.end(), number)->second;
  spare_.back().key() = number;
  Open& open = open_.insert(open_.end(), std::move(spare_.back()))->second;
  spare_.pop_back();
  open = Open{std::move(open.content)};
  open.content.clear();
  return open;
}

std::uint64_t OpenAsks::add(const Turn& turn, Envelope& ask, const AskStart& start) {
  if (identity_.empty()) {
    FieldAppender identity(identity_);
    identity.put(start.asker.type.value);
    identity.put(start.asker.shard.value);
    identity.put(static_cast<std::uint64_t>(turn.abi()->now_ns) + turn.abi()->random);
    staged_.push_back({identity_number, 0, identity_});
  }
  const std::uint64_t number = ++last_number_;
  Open& open = add_open(number);
  open.hold_ms = ask.behind().watermark_ms(ask.event_time_ms());
  const RetryPlan& retry = start.retry;
  open.deadline_ns = retry.is_set() ? retry.until_ns : ask.deadline_ns();
  open.timeout_ms = (open.deadline_ns - turn.steady_now_ns()) / ns_per_ms;
  const shoal_record* kept = start.parallelism == 0 ? nullptr : turn.abi()->record;
  const std::size_t record_bytes = kept == nullptr ? 0 : stored_record_bytes(*kept);
  open.content.reserve(ask.size() + start.payload.size() + record_bytes);
  FieldAppender fields(open.content);
  journal::put_text(fields, start.asker_id);
  fields.put(start.continuation_id);
  journal::put_text(fields, start.payload);
  journal::put_signed(fields, turn.abi()->now_ns / ns_per_ms);
  if (ask.has_ask_id()) {
    open.slots = &slots_[{ask.type(), ask.shard()}];
    if (open.slots->free.empty()) open.slots->free.push_back(open.slots->count++);
    open.slot = open.slots->free.back();
    open.slots->free.pop_back();
    ask.set_ask_id({session_of(ask.type(), ask.shard()), number, open.slot, false, true, retry.is_set()});
    fields.put(open.slot);
    put_stored_ask(fields, ask.parts());
  } else {
    ++unrepeatable_;
    if (start.parallelism != 0 || ask.event_time_ms() >= 0 || !ask.traceparent().empty()) {
      fields.put(0);
      // This message has no receiver, and is never sent.
      put_stored_ask(
          fields,
          {.traceparent = ask.traceparent(), .event_time_ms = ask.event_time_ms(), .behind = ask.behind()});
    }
  }
  if (start.parallelism != 0 || retry.is_set()) {
    fields.put(start.parallelism);
    fields.put(record_bytes);
    if (kept != nullptr) put_stored_record(open.content, *kept);
  }
  if (retry.is_set()) {
    fields.put(static_cast<std::uint64_t>(open.timeout_ms));
    fields.put(retry.attempt_timeout_ms);
    fields.put(retry.is_to_durable ? 1U : 0U);
    add_retrying(number, retry, turn.abi()->now_ns / ns_per_ms);
  }
  bytes_ += open.content.size();
  staged_.push_back({number, open.timeout_ms, open.content});
  return number;
}

// Asks to durable types never block a shard, because two blocked shards could wait for each other.
void OpenAsks::add_retrying(std::uint64_t number, const RetryPlan& plan, std::int64_t asked_ms) {
  const std::size_t bytes =
      plan.is_to_durable ? 0 : 2 * open_.at(number).content.size() + retrying_bytes_beside;
  retrying_.try_emplace(retrying_.end(), number, Retrying{asked_ms, bytes});
  retrying_bytes_ += bytes;
}

// The slot is free at once, because an ask that reuses it is sent only after this end is committed.
void OpenAsks::accept_end(std::uint64_t number) {
  const bool is_oldest = !open_.empty() && open_.begin()->first == number;  // most replies come in order
  const auto found = is_oldest ? open_.begin() : open_.find(number);
  if (found == open_.end()) return;
  const Open& open = found->second;
  if (open.slots != nullptr) {
    open.slots->free.push_back(open.slot);
  } else {
    --unrepeatable_;
  }
  bytes_ -= open.content.size();
  if (const auto retrying = retrying_.extract(number)) retrying_bytes_ -= retrying.mapped().bytes;
  if (spare_.size() < spare_asks_max && open.content.capacity() <= spare_content_bytes_max) {
    spare_.push_back(open_.extract(found));
  } else {
    open_.erase(found);
  }
}

void OpenAsks::take_back() {
  for (const journal::OpenAsk& ask : std::exchange(staged_, {})) {
    if (ask.number == identity_number) {
      identity_.clear();
    } else if (!ask.content.empty()) {
      accept_end(ask.number);
    }
  }
}

std::vector<journal::OpenAsk> OpenAsks::all() const {
  std::vector<journal::OpenAsk> asks;
  if (!identity_.empty()) asks.push_back({identity_number, 0, identity_});
  for (const auto& [number, open] : open_) {
    const std::int64_t left_ms =
        open.deadline_ns == 0 ? open.timeout_ms : (open.deadline_ns - now_ns_) / ns_per_ms;
    asks.push_back({number, std::max<std::int64_t>(std::min(left_ms, open.timeout_ms), 0), open.content});
  }
  return asks;
}

void OpenAsks::replay(std::span<const journal::OpenAsk> asks) {
  for (const journal::OpenAsk& ask : asks) {
    if (ask.number == identity_number) {
      identity_ = ask.content;
    } else if (ask.content.empty()) {
      open_.erase(ask.number);
    } else {
      open_[ask.number] = {std::string(ask.content), ask.timeout_ms};
    }
  }
}

void OpenAsks::recovered() {
  std::set<std::pair<const Slots*, std::uint32_t>> taken;
  for (auto& [number, open] : open_) {
    recovered_.push_back(number);
    bytes_ += open.content.size();
    const Recovered ask = read_open_ask(open.content);
    open.hold_ms = ask.behind.watermark_ms(ask.event_time_ms);
    if (!ask.message) {
      ++unrepeatable_;
      continue;
    }
    if (ask.retry.is_set()) add_retrying(number, ask.retry, ask.asked_ms);
    open.slots = &slots_[{ask.message->type, ask.message->shard}];
    open.slot = ask.id.slot;
    open.slots->count = std::max(open.slots->count, open.slot + 1);
    taken.emplace(open.slots, open.slot);
  }
  std::ranges::reverse(recovered_);
  for (auto& [target, slots] : slots_) {
    for (std::uint32_t slot = slots.count; slot-- > 0;) {
      if (!taken.contains({&slots, slot})) slots.free.push_back(slot);
    }
  }
}

std::vector<std::string_view> OpenAsks::askers() const {
  std::vector<std::string_view> ids;
  ids.reserve(open_.size());
  for (const auto& [number, open] : open_) ids.push_back(read_open_ask(open.content).asker_id);
  std::ranges::sort(ids);
  return ids;
}

std::optional<OpenAsks::Recovered> OpenAsks::earliest() const {
  const Open* found = nullptr;
  for (const auto& [number, open] : open_) {
    if (open.hold_ms >= 0 && (found == nullptr || open.hold_ms < found->hold_ms)) found = &open;
  }
  return found == nullptr ? std::nullopt : std::optional(read_open_ask(found->content));
}

void OpenAsks::place_recovered(const std::function<AskPlace(const Recovered&)>& place) {
  for (auto& [number, open] : open_) {
    if (const Recovered ask = read_open_ask(open.content); ask.parallelism != 0) open.place = place(ask);
  }
}

std::optional<OpenAsks::Recovered> OpenAsks::take_recovered(const Turn& turn) {
  if (recovered_.empty()) return std::nullopt;
  const std::uint64_t number = recovered_.back();
  recovered_.pop_back();
  Open& open = open_.at(number);
  Recovered ask = read_open_ask(open.content);
  if (ask.retry.is_set()) {
    const std::int64_t left_ms = ask.asked_ms + ask.retry_for_ms - turn.abi()->now_ns / ns_per_ms;
    open.timeout_ms = std::max<std::int64_t>(std::min(left_ms, open.timeout_ms), 0);
  }
  open.deadline_ns = ask.retry.until_ns = turn.steady_now_ns() + open.timeout_ms * ns_per_ms;
  ask.number = number;
  ask.place = open.place;
  ask.deadline_ns = open.deadline_ns;
  if (ask.message)
    ask.id = {
        session_of(ask.message->type, ask.message->shard), number, open.slot, true, true, ask.retry.is_set()};
  return ask;
}

}  // namespace shoal::engine
