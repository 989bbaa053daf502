#pragma once
// Operator is the base of the event-time operators, such as Windows. An operator is a collection whose rows
// become due at certain event times. All operators of an entity share its alarm: the host clears it when it
// fires, and each operator then sets it to the time of its own next step.

#include <algorithm>
#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "shoal/context.hpp"
#include "shoal/rows.hpp"

namespace shoal {

// A callback that does nothing.
inline constexpr auto ignore = [](const auto&...) {};

namespace detail {

// The limit of times and durations, 36 million years, within which their sums cannot overflow.
inline constexpr Milliseconds time_span_max{std::int64_t{1} << 60};

// What the operators share during one call of `on_alarm`.
struct AlarmPass {
  struct Member {
    const Operator* field = nullptr;
    bool has_run = false;
  };
  static constexpr std::size_t steps_max = 64;
  static constexpr std::size_t bytes_max = 64 * 1024;

  // The budget is shared, so an operator never overtakes an earlier one that has yet to feed it.
  bool has_budget() const { return steps < steps_max && bytes < bytes_max; }

  std::span<Member> members;
  std::size_t steps = 0;
  std::size_t bytes = 0;
};

class Operator : public Collection {
 public:
  using Collection::Collection;

 protected:
  [[noreturn, gnu::cold]] void fail(std::string_view problem) const {
    throw std::logic_error("the operator '" + std::string(name()) + "' " + std::string(problem));
  }

  // Throws unless the turn is timed.
  Timestamp turn_time(const Context& ctx) const {
    if (!ctx.is_timed()) [[unlikely]]
      ctx.require_timed("the operator '" + std::string(name()) + "'");
    const Timestamp time = ctx.event_time();
    if (time > Timestamp{time_span_max}) fail("got a time that is out of range: times are in milliseconds");
    return time;
  }

  // Like `turn_time`, but also throws if the results for this time may have been released already.
  Timestamp input_time(const Context& ctx) const {
    if (ctx.alarm_pass_ != nullptr && member(ctx).has_run)
      fail("got input after on_alarm had called it: call the operators in the order in which data flows");
    return turn_time(ctx);
  }

  // Calls `take(step)` while `next()` returns a step whose member `due` has been reached and the turn has
  // budget left. Then sets the alarm for the step after those.
  template <class Next, class Take>
  void run_due(Context& ctx, const Next& next, const Take& take) const {
    member(ctx).has_run = true;
    const Timestamp now = ctx.event_time();
    while (const auto step = next()) {
      if (step->due > now || !has_budget(ctx)) return ctx.set_alarm(std::max(step->due, now));
      count_step(ctx);
      take(*step);
    }
  }

  // The budget of the alarm, or `own` in any other turn.
  static AlarmPass& budget_or(const Context& ctx, AlarmPass& own) {
    return ctx.alarm_pass_ != nullptr ? *ctx.alarm_pass_ : own;
  }

  // These require a call from within `run_due`.
  static bool has_budget(const Context& ctx) { return ctx.alarm_pass_->has_budget(); }
  static void count_step(const Context& ctx) { ++ctx.alarm_pass_->steps; }
  static const RowView& counted(const Context& ctx, const RowView& row) {
    // Moving a row logs two keys, each with the entity's id.
    ctx.alarm_pass_->bytes +=
        row.value.size() + 2 * (ctx.id().size() + row.collection.size() + row.parts.size());
    return row;
  }

  // `key` may be only the first parts of a key.
  template <class Key>
  std::optional<RowView> seek(const Context& ctx, shoal_seek direction, const Key& key) const {
    return rows(ctx).at(key).find(direction);
  }

 private:
  template <class Behaviour>
  friend void run_alarm_pass(Behaviour& behaviour, Context& ctx);

  static void begin(Context& ctx, AlarmPass& pass) { ctx.alarm_pass_ = &pass; }

  AlarmPass::Member& member(const Context& ctx) const {
    if (ctx.alarm_pass_ != nullptr) {
      for (AlarmPass::Member& member : ctx.alarm_pass_->members) {
        if (member.field == this) return member;
      }
    }
    fail("releases results only in on_alarm, and must be listed in the behaviour's SHOAL_FIELDS");
  }
};

template <std::derived_from<Operator> T>
inline constexpr bool is_collection<T> = true;

// Calls `on_alarm`, and throws if that has skipped an operator with rows, which would then have no alarm.
template <class Behaviour>
void run_alarm_pass(Behaviour& behaviour, Context& ctx) {
  std::array<AlarmPass::Member, collection_count<Behaviour, Operator>()> members;
  std::size_t count = 0;
  for_each_collection(behaviour, [&]<class T>([[maybe_unused]] const T& field) {
    if constexpr (std::derived_from<T, Operator>) members[count++].field = &field;
  });
  AlarmPass pass{members};
  Operator::begin(ctx, pass);
  behaviour.on_alarm(ctx);
  for (const auto& [field, has_run] : members) {
    if (!has_run && !field->empty(ctx))
      field->fail("was skipped by on_alarm: call its close, release or expired function in every alarm");
  }
}

}  // namespace detail
}  // namespace shoal
