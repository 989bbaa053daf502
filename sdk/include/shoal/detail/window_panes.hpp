#pragma once
// WindowPanes is the part of shoal::Windows that does not depend on the type of its values.
//
// Each row holds the value of one pane. That is a whole window, except for hopping windows, which consist of
// several. A row's key is [start, end, size, step, offset], so a window closes with the shape that opened it,
// whichever version of the module runs by then. Each input is in one pane, and a window has only the panes of
// its own shape. Panes of different times overlap only if their shapes differ, and sessions never do.
//
// The panes of a closed hopping window may remain for later ones. A *bookmark*, which is a pane of length 0,
// then precedes them, and has the start of the first window that is still open.
//
// Input behind the watermark must not reach a window that the watermark has passed, whether or not that
// window has been reported. Its pane therefore has a *shift*, which is added to the key's offset. A hopping
// pane with a shift has a row of its own, and is not part of its first windows. A session starts that much
// before its pane; the SDK opens no such session, but stored rows may have one.
//
// A hopping window is merged from all its panes. Stored sums of several panes would round differently, and an
// older module would not update them for late input.

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>

#include "shoal/detail/operator.hpp"
#include "shoal/window_shapes.hpp"

namespace shoal::detail {

class WindowPanes : public Operator {
 public:
  using stored_key = std::tuple<Timestamp, Timestamp, Milliseconds, Milliseconds, Milliseconds>;
  // The kind includes the shape, because the windows around a change of shape may be partial.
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
    bool is_oldest = false;  // whether `first` is known to be the collection's first pane
    Timestamp due = last_instant(span);
  };

  WindowPanes(const Operator& named, WindowGrid grid, Window (*function)(Timestamp))
      : Operator(named), grid_(grid), function_(function) {}

  static Timestamp last_instant(Window window) { return window.end - Milliseconds{1}; }

  // The pane of the turn's input, or nullopt if all of its windows have closed. That of a session has yet to
  // be merged with those that it overlaps.
  std::optional<Pane> pane_for(const Context& ctx) const {
    const Timestamp time = input_time(ctx);
    const Timestamp watermark = ctx.watermark();
    if (grid_.is_session()) {
      if (time < watermark && !is_in_open_session(ctx, time)) return std::nullopt;
      return Pane{{watermark, std::max(watermark, time + grid_.size)}, grid_, watermark - time};
    }
    Pane pane{function_ == nullptr ? grid_.pane_at(time) : function_(time), grid_};
    if (!pane.span.contains(time)) fail("has a window function whose result does not contain the given time");
    if (watermark == time || pane.due() >= watermark) return pane;
    if (!grid_.overlaps()) return std::nullopt;
    const Timestamp first_open = grid_.floor(watermark - grid_.size) + grid_.step;
    pane.shift = first_open - pane.window().start;
    return first_open <= time ? std::optional(pane) : std::nullopt;
  }

  // For input that no stored pane of the current shape takes: the open pane of a former shape that does.
  std::optional<Pane> former_pane_for(const Context& ctx) const {
    const std::optional<Pane> pane = pane_before(ctx, ctx.event_time() + Milliseconds{1});
    if (!pane || !pane->span.contains(ctx.event_time()) || pane->due() < ctx.watermark()) return std::nullopt;
    return pane->grid.overlaps() && pane->shift.count() != 0 ? std::nullopt : pane;
  }

  // Sessions merge whatever their gaps, so a new gap applies from the next input on.
  bool has_current_shape(const Pane& pane) const {
    if (grid_.is_session()) return pane.grid.is_session();
    return pane.grid == grid_ && (function_ == nullptr || function_(pane.span.start) == pane.span);
  }

  // The last pane of the current shape that starts before `start`.
  std::optional<Pane> current_pane_before(const Context& ctx, Timestamp start) const {
    std::optional<Pane> pane = pane_before(ctx, start);
    while (pane && !has_current_shape(*pane)) pane = previous_pane(ctx, *pane);
    return pane;
  }

  // Requires: `grid` has a pane that starts at or after `start`.
  Pane pane_from(const Context& ctx, Timestamp start, WindowGrid grid) const {
    Pane pane = pane_of(seek(ctx, SHOAL_SEEK_AT_OR_AFTER, start)).value();
    while (pane.grid != grid) pane = next_pane(ctx, pane).value();
    return pane;
  }

  // Calls `visit` with the row of each pane that counts in the window, oldest first. Returns true if it is a
  // hopping window, and no pane of another shape lies between its first pane and its end.
  template <class Visit>
  bool visit_panes(const Context& ctx, const OpenWindow& window, const Visit& visit) const {
    const WindowGrid grid = window.first.grid;
    if (window.first.counts_in(window.span)) visit(window.first.row);
    if (!grid.overlaps()) return false;
    Buffer end;
    Buffer shape;
    append_key(window.span.end, end);
    append_key(std::tuple(grid.size, grid.step, grid.offset), shape);
    bool has_one_shape = true;
    const RowAccess access = rows(ctx);
    for (auto row = seek(ctx, SHOAL_SEEK_AFTER, window.first.key()); row && row->parts < end.view();
         row = access.after(*row)) {
      if (!is_ordinary(row->parts, end.view(), shape.view())) {
        const Pane pane = pane_of(row).value();
        has_one_shape = has_one_shape && pane.grid == grid;
        if (pane.grid != grid || !pane.counts_in(window.span)) continue;
      }
      visit(*row);
    }
    return has_one_shape;
  }

  // These two iterate over the open windows of all shapes, in the order of their first panes.
  std::optional<OpenWindow> first_window(const Context& ctx) const {
    const std::optional<Pane> pane = pane_of(rows(ctx).first());
    if (!pane) return std::nullopt;
    return OpenWindow{pane->window(), *pane, true};
  }
  std::optional<OpenWindow> window_after(const Context& ctx, const OpenWindow& window) const {
    if (window.first.grid.overlaps() && window.next_start() <= window.first.span.start)
      return OpenWindow{window.first.window(window.next_start()), window.first};
    return window_from(ctx, next_pane(ctx, window.first));
  }

  // A window that is due, or else the one that is due next. After a change of shape, that may not be the
  // first. Requires: all panes that start before `one_shape_until` have the same hopping shape.
  std::optional<OpenWindow> window_to_close(const Context& ctx, Timestamp one_shape_until) const {
    std::optional<OpenWindow> best = first_window(ctx);
    if (!best || best->due <= ctx.event_time()) return best;
    std::optional<Pane> pane = best->first.span.start < one_shape_until
                                   ? pane_of(seek(ctx, SHOAL_SEEK_AT_OR_AFTER, one_shape_until))
                                   : next_pane(ctx, best->first);
    for (; pane && pane->span.start < best->span.end; pane = next_pane(ctx, *pane)) {
      if (pane->grid.overlaps() && pane->grid == best->first.grid) continue;
      const std::optional<OpenWindow> window = window_at(ctx, *pane);
      if (window && window->due < best->due) best = window;
    }
    return best;
  }

  // An open window that no window of the current shape with `time` precedes.
  std::optional<OpenWindow> window_near(const Context& ctx, Timestamp time) const {
    const std::optional<OpenWindow> first = first_window(ctx);
    if (!first || time < first->span.end || time > Timestamp{2 * time_span_max} ||
        !has_current_shape(first->first))
      return first;
    const Timestamp last_start = grid_.overlaps() ? time - grid_.size : time;
    const std::optional<Pane> pane = current_pane_before(ctx, last_start + Milliseconds{1});
    return pane ? window_from(ctx, pane) : first;
  }

  // Prepares for a pane that has no row yet.
  void open(Context& ctx, const Pane& pane) const {
    if (function_ != nullptr &&
        (function_(pane.span.start) != pane.span || function_(last_instant(pane.span)) != pane.span))
      fail("has a window function whose windows overlap");
    ctx.set_alarm(pane.due());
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
  // Any other time behind the watermark may belong to a session that has closed, which leaves no row.
  bool is_in_open_session(const Context& ctx, Timestamp time) const {
    const std::optional<Pane> pane = current_pane_before(ctx, ctx.watermark() + Milliseconds{1});
    return pane && pane->span.end > ctx.watermark() && pane->window().start <= time;
  }

  // Recognizes most panes of an encoded shape without decoding their keys: those that have no shift, are no
  // bookmarks, and whose times have the tag, and thus the size, of the encoded `time`.
  static bool is_ordinary(std::string_view parts, std::string_view time, std::string_view shape) {
    const std::size_t size = time.size();
    return parts.size() == 2 * size + shape.size() && parts[0] == time[0] && parts[size] == time[0] &&
           parts.ends_with(shape) && !parts.starts_with(parts.substr(size, size));
  }

  // The next pane of the same window, which ends at `end`.
  std::optional<Pane> pane_after(const Context& ctx, const Pane& pane, Timestamp end) const {
    if (!pane.grid.overlaps()) return std::nullopt;
    for (auto next = next_pane(ctx, pane); next && next->span.start < end; next = next_pane(ctx, *next)) {
      if (next->grid == pane.grid) return next;
    }
    return std::nullopt;
  }

  // These three find panes of any shape.
  std::optional<Pane> pane_before(const Context& ctx, Timestamp start) const {
    return pane_of(seek(ctx, SHOAL_SEEK_BEFORE, start));
  }
  std::optional<Pane> previous_pane(const Context& ctx, const Pane& pane) const {
    return pane_of(seek(ctx, SHOAL_SEEK_BEFORE, pane.key()));
  }
  std::optional<Pane> next_pane(const Context& ctx, const Pane& pane) const {
    return pane_of(seek(ctx, SHOAL_SEEK_AFTER, pane.key()));
  }

  // The earliest open window whose first pane is `pane`, if any.
  std::optional<OpenWindow> window_at(const Context& ctx, const Pane& pane) const {
    std::optional<Pane> earlier = pane.grid.overlaps() ? previous_pane(ctx, pane) : std::nullopt;
    while (earlier && earlier->grid != pane.grid) earlier = previous_pane(ctx, *earlier);
    const Window span =
        earlier ? pane.window(pane.grid.floor(earlier->span.start) + pane.grid.step) : pane.window();
    if (span.start > pane.span.start) return std::nullopt;
    return OpenWindow{span, pane};
  }

  std::optional<OpenWindow> window_from(const Context& ctx, std::optional<Pane> pane) const {
    for (; pane; pane = next_pane(ctx, *pane)) {
      if (const std::optional<OpenWindow> window = window_at(ctx, *pane)) return window;
    }
    return std::nullopt;
  }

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
