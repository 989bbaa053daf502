#pragma once
// WindowPanes is the part of shoal::Windows that does not depend on the type of its values.
//
// Each row holds the value of one pane. That is a whole window, except for hopping windows, which consist of
// several. Panes of different times never overlap. A row's key is [start, end, size, step, offset], so a
// window closes with the shape that opened it, whichever version of the module runs by then.
//
// The panes of a closed hopping window may remain for later ones. A *bookmark*, which is a pane of length 0,
// then precedes them, and has the start of the first window that is still open.
//
// Input behind the watermark must not reach a window that the watermark has passed, whether or not that
// window has been reported. Its pane therefore has a *shift*, which is added to the key's offset. A hopping
// pane with a shift has a row of its own, and is not part of its first windows. A session's pane begins at
// the watermark, and the session that much earlier.

#include <algorithm>
#include <optional>
#include <tuple>

#include "shoal/detail/operator.hpp"
#include "shoal/window_shapes.hpp"

namespace shoal::detail {

class WindowPanes : public Operator {
 public:
  using stored_key = std::tuple<Timestamp, Timestamp, Milliseconds, Milliseconds, Milliseconds>;
  // Windows of another shape cannot continue the open ones.
  std::string stored_kind() const {
    const auto text = [](Milliseconds length) { return std::to_string(length.count()) + " ms"; };
    if (function_ != nullptr) return "Windows(by a function)";
    if (grid_.is_session()) return "Windows(gap " + text(grid_.size) + ")";
    return "Windows(size " + text(grid_.size) + ", step " + text(grid_.step) + ", offset " +
           text(grid_.offset) + ")";
  }

 protected:
  struct Pane {
    stored_key key() const { return {span.start, span.end, grid.size, grid.step, grid.offset + shift}; }
    bool is_bookmark() const { return span.start == span.end; }

    // The first window with this pane that starts at or after `from`.
    Window window(Timestamp from = Timestamp::min()) const {
      if (!grid.overlaps()) return {span.start - shift, span.end};
      const Timestamp first = is_bookmark() ? span.start : grid.floor(span.start - grid.size) + grid.step;
      return {std::max(first, from), std::max(first, from) + grid.size};
    }

    // Requires: the window overlaps the pane.
    bool counts_in(Window one) const {
      return !is_bookmark() &&
             (shift.count() == 0 || !grid.overlaps() || one.start >= window().start + shift);
    }
    Timestamp due() const { return last_instant(window()) + (grid.overlaps() ? shift : Milliseconds{0}); }

    Window span;
    WindowGrid grid;
    Milliseconds shift = {};
    RowView row = {};
  };

  struct OpenWindow {
    Timestamp next_start() const { return first.grid.overlaps() ? span.start + first.grid.step : span.end; }

    Window span;
    Pane first;
    Timestamp due = last_instant(span);
  };

  WindowPanes(const Operator& named, WindowGrid grid, Window (*function)(Timestamp))
      : Operator(named), grid_(grid), function_(function) {}

  static Timestamp last_instant(Window window) { return window.end - Milliseconds{1}; }

  // The pane of the turn's input, or nullopt if all of its windows have closed. That of a session has yet to
  // be merged with those that it overlaps, and is empty if it cannot be a session of its own anymore.
  std::optional<Pane> pane_for(const Context& ctx) const {
    const Timestamp time = input_time(ctx);
    const Timestamp watermark = ctx.watermark();
    if (grid_.is_session())
      return Pane{{watermark, std::max(watermark, time + grid_.size)}, grid_, watermark - time};
    Pane pane{function_ == nullptr ? grid_.pane_at(time) : function_(time), grid_};
    if (!pane.span.contains(time)) fail("has a window function whose result does not contain the given time");
    if (watermark == time || pane.due() >= watermark) return pane;
    if (!grid_.overlaps()) return std::nullopt;
    const Timestamp first_open = grid_.floor(watermark - grid_.size) + grid_.step;
    pane.shift = first_open - pane.window().start;
    return first_open <= time ? std::optional(pane) : std::nullopt;
  }

  std::optional<Pane> pane_before(const Context& ctx, Timestamp start) const {
    return pane_of(seek(ctx, SHOAL_SEEK_BEFORE, start));
  }
  std::optional<Pane> pane_from(const Context& ctx, Timestamp start) const {
    return pane_of(seek(ctx, SHOAL_SEEK_AT_OR_AFTER, start));
  }
  // The next pane, if it starts before `end`.
  std::optional<Pane> pane_after(const Context& ctx, const Pane& pane, Timestamp end) const {
    if (pane.span.end >= end && !pane.grid.overlaps()) return std::nullopt;
    const std::optional<Pane> next = pane_of(seek(ctx, SHOAL_SEEK_AFTER, pane.key()));
    return next && next->span.start < end ? next : std::nullopt;
  }

  std::optional<OpenWindow> first_window(const Context& ctx, Timestamp from = Timestamp::min()) const {
    const std::optional<Pane> pane = pane_from(ctx, from);
    if (!pane) return std::nullopt;
    return OpenWindow{pane->window(from), *pane};
  }

  // An open window that no window with `time` precedes.
  std::optional<OpenWindow> window_near(const Context& ctx, Timestamp time) const {
    std::optional<OpenWindow> window = first_window(ctx);
    if (window && window->span.end <= time && time <= Timestamp{2 * time_span_max}) {
      const WindowGrid grid = window->first.grid;
      window =
          first_window(ctx, grid.overlaps() ? grid.floor(time - grid.size) + grid.step
                                            : pane_before(ctx, time + Milliseconds{1}).value().span.start);
    }
    return window;
  }

  // Prepares for a pane that has no row yet.
  void open(Context& ctx, const Pane& pane) const {
    if (const std::optional<Pane> first = pane_of(rows(ctx).first())) check_shape(*first);
    if (function_ != nullptr) {
      if (function_(pane.span.start) != pane.span || function_(last_instant(pane.span)) != pane.span)
        fail("has a window function whose windows overlap");
      if (const std::optional<Pane> previous = pane_before(ctx, pane.span.end)) check_shape(*previous);
    }
    ctx.set_alarm(pane.due());
  }

  void check_shape(const Pane& stored) const {
    if (stored.grid != grid_ || (function_ != nullptr && function_(stored.span.start) != stored.span)) {
      fail(
          "has open windows of another size or kind: give the changed windows a new name, and keep closing "
          "the old ones");
    }
  }

  // Erases the panes that no later window needs. Returns the bookmark to write, if any.
  std::optional<Pane> erase_window(Context& ctx, const OpenWindow& window) const {
    const Timestamp next = window.next_start();
    std::optional<Pane> pane = window.first;
    while (pane && pane->span.start < next) {
      rows(ctx).at(pane->key()).erase();
      pane = pane_after(ctx, *pane, window.span.end);
    }
    if (!pane) return std::nullopt;
    return Pane{{next, next}, pane->grid};
  }

 private:
  static std::optional<Pane> pane_of(const std::optional<RowView>& row) {
    if (!row) return std::nullopt;
    const auto [start, end, size, step, offset] = row->key_as<stored_key>();
    const Milliseconds shift = step.count() == 0 ? offset : offset - offset % step;
    return Pane{{start, end}, {size, step, offset - shift}, shift, *row};
  }

  WindowGrid grid_;
  Window (*function_)(Timestamp);
};

}  // namespace shoal::detail
