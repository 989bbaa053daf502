#pragma once
// Windows aggregates an entity's input by event time, and reports each window once it is complete.
//
//   struct Driver {
//     shoal::Windows<Tips> hours{"hours", shoal::tumbling(1h)};
//     SHOAL_FIELDS(Driver, hours)
//
//     void on(shoal::Context& ctx, const Fare& fare) {
//       hours.add(ctx, [&](Tips& tips) { tips.add(fare); });
//     }
//     void on_alarm(shoal::Context& ctx) {
//       hours.close(ctx, [&](shoal::Window, const Tips& tips) { ctx.emit("tips", ctx.id(), tips); });
//       if (hours.empty(ctx)) ctx.erase();
//     }
//   };
//
// Like every operator, it is a collection with the rules and errors of shoal/rows.hpp, and takes input only
// in timed turns. docs/guide/windows.md has the rules for `on_alarm`; breaking one throws std::logic_error.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "shoal/detail/change_callback.hpp"
#include "shoal/detail/window_panes.hpp"
#include "shoal/window_shapes.hpp"

namespace shoal {

// `Value` has any type that a field can have. Hopping and session windows also need its member function
// `void merge(const Value& later)`. Input arrives in any order, so the aggregate should be commutative and
// associative.
template <class Value>
class Windows : public detail::WindowPanes {
  static constexpr bool can_merge = requires(Value & value, const Value& later) { value.merge(later); };

 public:
  using stored_type = Value;

  // `shape` is the result of `tumbling`, `hopping`, `session` or `windows_by`.
  template <std::size_t size, bool needs_merge>
  Windows(const char (&name)[size], detail::WindowShape<needs_merge> shape)
      : WindowPanes(Operator(name), shape.grid, shape.function) {
    static_assert(
        can_merge || !needs_merge,
        "hopping and session windows need a value with the function void merge(const Value& later)");
  }

  // Calls `change(Value&)` once, with the value for the turn's event time, which starts as `Value{}`. Throws
  // std::logic_error if the entity has open windows of another shape.
  template <class Change>
  void add(Context& ctx, Change&& change) const {
    detail::check_changes<Change, Value>();
    const Pane pane = pane_for(input_time(ctx));
    if constexpr (can_merge) {
      if (pane.grid.is_session()) return add_to_session(ctx, pane, change);
    }
    detail::RowAccess access = rows(ctx);
    const std::optional<detail::RowView> row = access.at(pane.key()).find();
    if (!row) open(ctx, pane);
    detail::PreservedFields unknown;
    Value value = row ? row->value_as<Value>(unknown) : Value{};
    change(value);
    put_preserving(access, value, unknown);
  }

  // For `on_alarm`. Calls `report(Window, const Value&)` if a window is complete, and deletes that window.
  // The turn's event time is then the window's end minus 1 ms. A window without input is never reported.
  template <class Report>
  void close(Context& ctx, Report&& report) const {
    const auto close_one = [&](const OpenWindow& window) {
      counted(ctx, window.first.row);
      const std::optional<Value> value = value_in(ctx, window);
      if (const std::optional<Pane> bookmark = erase_window(ctx, window))
        put_preserving(rows(ctx).at(bookmark->key()), Value{}, {});
      if (value) report(window.span, *value);
    };
    run_due(
        ctx, [&] { return first_window(ctx); }, close_one);
  }

  // For any turn. Returns the value so far of the earliest open window that contains `time`, if any.
  std::optional<Value> get(const Context& ctx, Timestamp time) const {
    const std::optional<OpenWindow> window = window_at(ctx, time);
    return window ? value_in(ctx, *window) : std::nullopt;
  }

  // For any turn. Calls `visit(Window, const Value&)` for each open window, oldest first, until it returns
  // false; it may also return nothing.
  template <class Visit>
  void scan(const Context& ctx, Visit&& visit) const {
    for (auto window = first_window(ctx); window; window = first_window(ctx, window->next_start())) {
      const std::optional<Value> value = value_in(ctx, *window);
      if (value && !continues(visit, window->span, *value)) return;
    }
  }

 private:
  std::optional<Value> value_in(const Context& ctx, const OpenWindow& window) const {
    std::optional<Value> value;
    for (std::optional<Pane> pane = window.first; pane; pane = pane_after(ctx, *pane, window.span.end)) {
      if (pane->is_bookmark()) continue;
      if (!value) {
        value.emplace(pane->row.value_as<Value>());
      } else if constexpr (can_merge) {
        value->merge(pane->row.value_as<Value>());
      } else {
        fail("has open hopping windows: its value needs a merge function until they have closed");
      }
    }
    return value;
  }

  // An input overlaps at most two sessions. Extending one leaves its alarm, which `close` then moves.
  template <class Change>
  void add_to_session(Context& ctx, Pane session, Change& change) const {
    const Timestamp time = session.span.start;
    const auto overlapping = [&](Timestamp before) -> std::optional<Pane> {
      const std::optional<Pane> pane = pane_before(ctx, before);
      if (!pane || pane->span.end <= time) return std::nullopt;
      check_shape(*pane);
      session.span = {std::min(time, pane->span.start), std::max(session.span.end, pane->span.end)};
      return pane;
    };
    const std::optional<Pane> last = overlapping(session.span.end);
    const std::optional<Pane> bridged =
        last && last->span.start > time ? overlapping(last->span.start) : std::nullopt;
    if (!last) open(ctx, session);
    detail::PreservedFields unknown;
    Value value = last ? (bridged ? bridged : last)->row.value_as<Value>(unknown) : Value{};
    if (bridged) value.merge(last->row.value_as<Value>());
    change(value);
    put_preserving(rows(ctx).at(session.key()), value, unknown);
    if (bridged) rows(ctx).at(bridged->key()).erase();
    if (last && last->span != session.span) rows(ctx).at(last->key()).erase();
  }
};

}  // namespace shoal
