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
// in timed turns. Breaking a rule of docs/reference/event-time.md for `on_alarm` throws std::logic_error.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "shoal/detail/change_callback.hpp"
#include "shoal/detail/window_panes.hpp"
#include "shoal/window_shapes.hpp"

namespace shoal {

// `Value` has any type that a field can have. Hopping and session windows also need its member function
// `void merge(const Value& later)`. Input arrives in any order, so the aggregate should be commutative and
// associative. `Older` are the types of its older versions, as in shoal/rows.hpp.
template <class Value, class... Older>
class Windows : public detail::WindowPanes {
  static constexpr bool can_merge = requires(Value & value, const Value& later) { value.merge(later); };
  using Ignore = std::remove_const_t<decltype(ignore)>;

 public:
  using stored_type = Value;
  using older_types = detail::Types<Older...>;

  // `shape` is the result of `tumbling`, `hopping`, `session` or `windows_by`.
  template <std::size_t size, bool needs_merge>
  Windows(const char (&name)[size], detail::WindowShape<needs_merge> shape)
      : WindowPanes(Operator(name), shape.grid, shape.function) {
    static_assert(
        can_merge || !needs_merge,
        "hopping and session windows need a value with the function void merge(const Value& later)");
  }

  // Calls `change(Value&)` once, with the value for the turn's event time, which starts as `Value{}`. Returns
  // false instead if the input is behind the watermark, and all of its windows have closed. After a change
  // of shape, the input may go to an open window of the former shape instead of opening a new one.
  //
  // The other callbacks give early results. `replaced(Window)` gets the former bounds of each session that
  // the input has extended or merged, oldest first. Then `changed(Window, const Value&)` gets each window
  // that has the input.
  template <class Change, class Changed = Ignore, class Replaced = Ignore>
  bool add(Context& ctx, Change&& change, const Changed& changed = ignore,
           const Replaced& replaced = ignore) const {
    detail::check_changes<Change, Value>();
    std::optional<Pane> pane = pane_for(ctx);
    detail::PreservedFields unknown;
    std::optional<Value> value = pane ? stored_value(ctx, *pane, unknown, replaced) : std::nullopt;
    if (!value) {
      if (const std::optional<Pane> former = former_pane_for(ctx)) {
        pane = former;
        value.emplace(former->row.value_as<Value, Older...>(unknown));
      } else if (pane) {
        open(ctx, *pane);
        value.emplace(Value{});
      } else {
        return false;
      }
    }
    if (ctx.watermark() > ctx.event_time()) ctx.accept();
    change(*value);
    put_preserving<Older...>(rows(ctx).at(pane->key()), *value, unknown);
    if constexpr (!std::is_same_v<Changed, Ignore>) report_changes(ctx, *pane, *value, changed);
    return true;
  }

  // For `on_alarm`. Calls `report(Window, const Value&)` if a window is complete, and deletes that window.
  // The turn's event time is then the window's end minus 1 ms. A window without input is never reported.
  template <class Report>
  void close(Context& ctx, Report&& report) const {
    Timestamp one_shape_until = Timestamp::min();
    const auto close_one = [&](const OpenWindow& window) {
      counted(ctx, window.first.row);
      std::optional<Value> value;
      const bool has_one_shape = merge_panes(ctx, window, value) && window.is_oldest;
      one_shape_until = has_one_shape ? window.span.end : Timestamp::min();
      if (const std::optional<Pane> bookmark = erase_window(ctx, window))
        put_preserving<Older...>(rows(ctx).at(bookmark->key()), Value{}, {});
      if (value) report(window.span, *value);
    };
    run_due(
        ctx, [&] { return window_to_close(ctx, one_shape_until); }, close_one);
  }

  // For any turn. Returns the value so far of the earliest open window that contains `time`, if any.
  std::optional<Value> get(const Context& ctx, Timestamp time) const {
    for (auto window = window_near(ctx, time); window; window = window_after(ctx, *window)) {
      if (window->span.start > time && has_current_shape(window->first)) break;
      if (!window->span.contains(time)) continue;
      if (std::optional<Value> value = value_in(ctx, *window)) return value;
    }
    return std::nullopt;
  }

  // For any turn. Calls `visit(Window, const Value&)` for each open window, oldest first, until it returns
  // false; it may also return nothing.
  template <class Visit>
  void scan(const Context& ctx, Visit&& visit) const {
    for (auto window = first_window(ctx); window; window = window_after(ctx, *window)) {
      const std::optional<Value> value = value_in(ctx, *window);
      if (value && !continues(visit, window->span, *value)) return;
    }
  }

 private:
  std::optional<Value> value_in(const Context& ctx, const OpenWindow& window) const {
    std::optional<Value> value;
    merge_panes(ctx, window, value);
    return value;
  }

  // Returns the result of `visit_panes`.
  bool merge_panes(const Context& ctx, const OpenWindow& window, std::optional<Value>& value) const {
    return visit_panes(ctx, window, [&](const detail::RowView& row) {
      if (!value) {
        value.emplace(row.value_as<Value, Older...>());
      } else if constexpr (can_merge) {
        value->merge(row.value_as<Value, Older...>());
      } else {
        fail("has open hopping windows: its value needs a merge function until they have closed");
      }
    });
  }

  template <class Replaced>
  std::optional<Value> stored_value(Context& ctx, Pane& pane, detail::PreservedFields& unknown,
                                    const Replaced& replaced) const {
    if (pane.grid.is_session()) return take_sessions(ctx, pane, unknown, replaced);
    const std::optional<detail::RowView> row = rows(ctx).at(pane.key()).find();
    if (!row) return std::nullopt;
    return row->value_as<Value, Older...>(unknown);
  }

  // Extends `session` by the stored ones that it overlaps, and returns their merged value, or nullopt if it
  // overlaps none. An extended session keeps its alarm, which `close` then moves.
  template <class Replaced>
  std::optional<Value> take_sessions(Context& ctx, Pane& session, detail::PreservedFields& unknown,
                                     const Replaced& replaced) const {
    const Window own = session.span;
    const Timestamp own_end = session.window().start + session.grid.size;
    std::optional<Value> value;
    std::optional<Window> oldest;  // of the replaced sessions
    std::vector<Window> later;     // the others, newest first
    for (auto pane = current_pane_before(ctx, std::max(own.end, own.start + Milliseconds{1}));
         pane && pane->span.end > own.start && pane->window().start < own_end;) {
      Value earlier = pane->row.template value_as<Value, Older...>(unknown = {});
      if constexpr (can_merge) {
        if (value) earlier.merge(*value);
      }
      value.emplace(std::move(earlier));
      const Timestamp start = std::min(session.window().start, pane->window().start);
      session.span = {std::min(session.span.start, pane->span.start),
                      std::max(session.span.end, pane->span.end)};
      session.shift = session.span.start - start;
      const bool is_first = pane->span.start <= own.start;
      if (!is_first || pane->key() != session.key()) {
        rows(ctx).at(pane->key()).erase();
        if (oldest) later.push_back(*oldest);
        oldest = pane->window();
      }
      pane = is_first ? std::nullopt : current_pane_before(ctx, pane->span.start);
    }
    if (oldest) replaced(*oldest);
    for (; !later.empty(); later.pop_back()) replaced(later.back());
    return value;
  }

  template <class Changed>
  void report_changes(const Context& ctx, const Pane& pane, const Value& value,
                      const Changed& changed) const {
    if (!pane.grid.overlaps()) return void(changed(pane.window(), value));
    for (Timestamp start = pane.window().start + pane.shift; start <= pane.span.start;
         start += pane.grid.step) {
      const OpenWindow window{{start, start + pane.grid.size}, pane_from(ctx, start, pane.grid)};
      changed(window.span, value_in(ctx, window).value());
    }
  }
};

}  // namespace shoal
