#include "host/engine/entities/timers/entity_timers.hpp"

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::int64_t postponed_ns = 100'000'000;

std::int64_t to_ns(std::chrono::milliseconds time) { return std::chrono::nanoseconds(time).count(); }

}  // namespace

void EntityTimers::change(const Turn& turn, const Entity& entity, Attachment& attachment,
                          TimerChange& wanted) const {
  TimerQueue& timers = context_.shared_state->timers;
  const auto same = std::find_if(attachment.timers.begin(), attachment.timers.end(),
                                 [&](const EntityTimer& timer) { return timer.name == wanted.name; });
  if (same != attachment.timers.end()) {
    timers.cancel(same->due);
    attachment.timers.erase(same);
  }
  if (wanted.cancels) return;
  const auto due = add(entity, turn.steady_now_ns() + to_ns(wanted.delay));
  if (!due) return;
  attachment.timers.push_back({std::move(wanted.name), wanted.interval, wanted.continuation_id,
                               std::move(wanted.payload), *due, wanted.delay, wanted.stored_due_ms});
}

void EntityTimers::drop_replaced(Turn& turn, Attachment* attachment, std::string_view name) const {
  const auto is_replaced = [name](const auto& timer) {
    return timer.name == name && timer.interval.count() == 0;
  };
  std::erase_if(turn.changes().timers, is_replaced);
  if (attachment == nullptr) return;
  const auto found = std::ranges::find_if(attachment->timers, is_replaced);
  if (found == attachment->timers.end()) return;
  context_.shared_state->timers.cancel(found->due);
  attachment->timers.erase(found);
}

void EntityTimers::set_receive_timeout(const Turn& turn, const Entity& entity, Attachment& attachment,
                                       std::chrono::milliseconds timeout) const {
  context_.shared_state->timers.cancel(attachment.receive_timeout_due);
  attachment.receive_timeout = timeout;
  attachment.last_message_ns = turn.steady_now_ns();
  if (timeout.count() == 0) return;
  if (const auto due = add(entity, turn.steady_now_ns() + to_ns(timeout))) {
    attachment.receive_timeout_due = *due;
  }
}

void EntityTimers::merge(Turn& constructed, const Entity& entity, Attachment& attachment) const {
  EntityChanges& changes = constructed.changes();
  for (TimerChange& wanted : changes.timers) {
    const auto is_same = [&wanted](const EntityTimer& timer) {
      return timer.name == wanted.name && timer.delay == wanted.delay && timer.interval == wanted.interval &&
             timer.continuation_id == wanted.continuation_id && timer.payload == wanted.payload;
    };
    if (std::ranges::none_of(attachment.timers, is_same)) change(constructed, entity, attachment, wanted);
  }
  if (changes.receive_timeout && changes.receive_timeout != attachment.receive_timeout)
    set_receive_timeout(constructed, entity, attachment, *changes.receive_timeout);
}

bool EntityTimers::set_mode_end(const Entity& entity, Attachment& attachment, std::int64_t due_ns) const {
  const auto due = add(entity, due_ns);
  if (due) attachment.mode_due = *due;
  return due.has_value();
}

bool EntityTimers::set_retry(const Entity& entity, Attachment& attachment, std::int64_t due_ns) const {
  attachment.retry_due = add(entity, due_ns).value_or(TimerId{});
  return attachment.retry_due != TimerId{};
}

void EntityTimers::cancel_retry(Attachment& attachment) const {
  context_.shared_state->timers.cancel(std::exchange(attachment.retry_due, {}));
}

void EntityTimers::cancel_mode_end(Attachment& attachment) const {
  context_.shared_state->timers.cancel(std::exchange(attachment.mode_due, {}));
}

void EntityTimers::cancel_all(Attachment& attachment) const {
  TimerQueue& timers = context_.shared_state->timers;
  for (const EntityTimer& timer : attachment.timers) timers.cancel(timer.due);
  attachment.timers.clear();
  timers.cancel(attachment.receive_timeout_due);
  attachment.receive_timeout = std::chrono::milliseconds(0);
  cancel_mode_end(attachment);
  cancel_retry(attachment);
}

std::optional<EntityTimer> EntityTimers::take_named(const Turn& turn, const Entity& entity,
                                                    Attachment& attachment, TimerId due) const {
  const auto timer = std::find_if(attachment.timers.begin(), attachment.timers.end(),
                                  [&](const EntityTimer& candidate) { return candidate.due == due; });
  if (timer == attachment.timers.end()) return std::nullopt;
  std::optional<EntityTimer> taken = *timer;
  const auto again = timer->interval.count() == 0
                         ? std::nullopt
                         : add(entity, turn.steady_now_ns() + to_ns(timer->interval));
  if (again) {
    timer->due = *again;
  } else {
    attachment.timers.erase(timer);
  }
  return taken;
}

// The timeout is rescheduled only here, so that a message costs one store and no change to the queue.
bool EntityTimers::take_receive_timeout(const Turn& turn, const Entity& entity,
                                        Attachment& attachment) const {
  const std::int64_t quiet_until = attachment.last_message_ns + to_ns(attachment.receive_timeout);
  const bool is_quiet = quiet_until <= turn.steady_now_ns();
  const std::int64_t next = is_quiet ? turn.steady_now_ns() + to_ns(attachment.receive_timeout) : quiet_until;
  attachment.receive_timeout_due = add(entity, next).value_or(TimerId{});
  return is_quiet;
}

void EntityTimers::postpone(const Turn& turn, const Entity& entity, Attachment& attachment,
                            TimerId due) const {
  const TimerId later = add(entity, turn.steady_now_ns() + postponed_ns).value_or(TimerId{});
  if (due == attachment.receive_timeout_due) attachment.receive_timeout_due = later;
  for (EntityTimer& timer : attachment.timers) {
    if (timer.due == due) timer.due = later;
  }
}

}  // namespace shoal::engine
