#include "host/engine/inputs/retrying_asks.hpp"

#include <fmt/core.h>
#include <xxhash.h>

#include <algorithm>
#include <utility>

#include "host/base/backoff.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/detail/utf8.hpp"
#include "shoal/errors.hpp"

namespace shoal::engine {
namespace {

constexpr Backoff attempt_pauses{250, 60'000};
constexpr std::size_t last_error_bytes_max = 200;
// Limits the work of one tick after a recovery, at which all asks are due at once.
constexpr std::size_t attempts_a_tick = 8 * 1024;

}  // namespace

// Returns null if the asker's shard has lost its log. The ask is then the next owner's to repeat.
OpenAsks* RetryingAsks::log_of(const Ask& ask) const {
  ShardJournal& journal = *ctx_.shards.at(ask.asker).journal();
  return journal.ownership() == ask.ownership && journal.asks().retrying().contains(ask.cause)
             ? &journal.asks()
             : nullptr;
}

void RetryingAsks::note_error(const Ask& ask, std::string_view text) const {
  if (OpenAsks* log = log_of(ask))
    log->set_last_error(ask.cause, std::string(detail::utf8_prefix(text, last_error_bytes_max)));
}

// A non-durable receiver may run each attempt, so an earlier attempt's result is as good as the latest one's.
// A service that is slower than the timeout thus still completes the ask.
bool RetryingAsks::stays_open(const ReplyAddress& address, const Envelope& reply) {
  const Ask& ask = *asks_.find(address);
  AskRetry& retry = *ask.retry;
  const shoal_status status = reply.status();
  const bool is_latest = reply.reply_to() == address;
  if (!(reply.from_host() ? is_retried(status) : is_transient(status)))
    return retry.plan.is_to_durable && !is_latest && !reply.is_deferred();
  if (status != SHOAL_STATUS_IN_PROGRESS)
    note_error(ask, reply.body().size > 0 ? to_view(reply.body()) : to_string(Status{status}));
  if (is_latest && !retry.is_paused && !retry.is_scheduled) pause(address);
  return true;
}

bool RetryingAsks::outlasts_timer(const ReplyAddress& address, std::string& text) {
  const Ask& ask = *asks_.find(address);
  const AskRetry& retry = *ask.retry;
  if (ctx_.turn.steady_now_ns() >= retry.plan.until_ns) {
    const OpenAsks* log = log_of(ask);
    const std::string_view last =
        log == nullptr ? std::string_view() : log->retrying().at(ask.cause).last_error;
    text = last.empty() ? "retry_for has passed: " + text
                        : fmt::format("retry_for has passed; the last error was: {}", last);
    return false;
  }
  if (retry.is_paused) {
    make_due(address);
  } else {
    note_error(ask, text);
    pause(address);
  }
  return true;
}

// The jitter spreads out the asks that have failed together.
void RetryingAsks::pause(const ReplyAddress& address) {
  Ask& ask = *asks_.find(address);
  AskRetry& retry = *ask.retry;
  asks_.window().adapt(ask.share, ctx_.turn.steady_now_ns());
  leave_window(ask);
  retry.is_paused = true;
  const std::uint64_t random = XXH3_64bits_withSeed(&ask.cause, sizeof ask.cause, retry.retries);
  set_timer(address,
            ctx_.turn.steady_now_ns() + attempt_pauses.pause_ms(retry.retries + 1, random) * ns_per_ms);
}

void RetryingAsks::make_due(const ReplyAddress& address) {
  Ask& ask = *asks_.find(address);
  leave_window(ask);
  ask.retry->is_paused = false;
  ask.retry->is_scheduled = true;
  set_timer(address, ask.retry->plan.until_ns);
  due_.push_back(address);
}

// Only a first attempt occupies the ask window, or a service that is down would pause every type that asks.
void RetryingAsks::leave_window(Ask& ask) { asks_.window().close(std::exchange(ask.share, {})); }

void RetryingAsks::set_timer(const ReplyAddress& address, std::int64_t due_ns) {
  Ask& ask = *asks_.find(address);
  TimerQueue& timers = ctx_.shared_state.timers;
  timers.cancel(ask.deadline);
  const auto timer = timers.add(std::min(due_ns, ask.retry->plan.until_ns), TimerPayload{{}, address.slot});
  SHOAL_ASSERT(timer.has_value());  // the timer queue reserves capacity for asks
  ask.deadline = *timer;
}

void RetryingAsks::send(const ReplyAddress& address) {
  Ask* ask = asks_.find(address);
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  if (ask == nullptr || now_ns >= ask->retry->plan.until_ns) return;
  if (log_of(*ask) == nullptr) {
    ctx_.shared_state.timers.cancel(ask->deadline);
    asks_.close(address);
    return;
  }
  AskRetry& retry = *ask->retry;
  retry.is_scheduled = false;
  ++retry.retries;
  EnvelopeParts parts = retry.message.at(0).parts();
  const Catalogue::Entry* target = ctx_.catalogue.find(parts.type);
  if (target == nullptr || !target->placement->accepts(parts.id)) {
    note_error(*ask, "the receiver's type is not open: load its module");
    return pause(address);
  }
  // A local type may have another number of shards on this host than where the ask was made.
  if (!target->is_durable) parts.shard = target->placement->place(to_bytes(parts.id));
  AskId id = retry.message.at(0).ask_id();
  id.is_repeat = retry.may_have_run = true;
  parts.ask_id = &id;
  parts.deadline_ns = std::min(now_ns + retry.plan.attempt_timeout_ms * ns_per_ms, retry.plan.until_ns);
  parts.reply_to = asks_.renew(address);
  ctx_.outgoing().add_unbounded(parts);
  set_timer(parts.reply_to, parts.deadline_ns);
  if (const auto& counters = ctx_.shards.find(ask->asker.type)->plan.counters) count(counters->ask_retries);
}

void RetryingAsks::tick() {
  for (std::size_t left = ctx_.is_draining() ? 0 : attempts_a_tick; left > 0 && !due_.empty(); --left) {
    if (!outflow_.prepare_own_turn()) break;
    const ReplyAddress address = due_.front();
    due_.pop_front();
    send(address);
  }
  std::size_t bytes = 0;
  ctx_.shards.for_each_awake_durable(
      [&bytes](const Shard& shard) { bytes += shard.journal()->asks().retrying_bytes(); });
  ctx_.shards.for_each_awake_durable(
      [bytes](const Shard& shard) { shard.journal()->asks().set_lane_retrying_bytes(bytes); });
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.counters != nullptr && type.plan.policy.durability != Durability::none) show(type);
  }
}

void RetryingAsks::show(const LaneType& type) const {
  std::uint64_t open = 0;
  std::uint64_t blocked = 0;
  const OpenAsks::Retrying* oldest = nullptr;
  type.for_each_awake([&](const Shard& shard) {
    const auto& asks = shard.journal()->asks().retrying();
    open += asks.size();
    if (shard.journal()->asks().is_blocked()) ++blocked;
    if (!asks.empty() && (oldest == nullptr || asks.begin()->second.asked_ms < oldest->asked_ms))
      oldest = &asks.begin()->second;
  });
  TypeCounters& counters = *type.plan.counters;
  if (open == 0 && counters.retrying_asks.load(std::memory_order_relaxed) == 0) return;
  const std::int64_t now_ms = ctx_.turn.abi()->now_ns / ns_per_ms;
  counters.retrying_ask_error.show(oldest == nullptr ? "" : oldest->last_error);
  counters.retrying_ask_age_ms.store(oldest == nullptr ? 0 : now_ms - oldest->asked_ms,
                                     std::memory_order_relaxed);
  counters.shards_blocked.store(blocked, std::memory_order_relaxed);
  counters.retrying_asks.store(open, std::memory_order_relaxed);
}

}  // namespace shoal::engine
