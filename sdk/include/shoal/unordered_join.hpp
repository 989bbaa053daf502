#pragma once
// UnorderedJoin is an inner interval join that reports a pair as soon as it has both items. It finds the
// pairs of a Join (shoal/join.hpp), but their order and event time depend on which item arrives second. An
// item is written once, and expires without a turn, so the entity need not erase itself.
//
//   shoal::UnorderedJoin<Order, Payment> paid{"paid", {.from = 0min, .to = 1h}};
//
//   static auto emitter(shoal::Context& ctx) {
//     return [&ctx](const Order& order, const Payment&) { ctx.emit("paid", ctx.id(), order); };
//   }
//   void on(shoal::Context& ctx, const Order& order) { paid.add_left(ctx, order, emitter(ctx)); }
//   void on(shoal::Context& ctx, const Payment& payment) { paid.add_right(ctx, payment, emitter(ctx)); }
//   void on_alarm(shoal::Context& ctx) { paid.release(ctx, emitter(ctx)); }
//
// Only an item with more partners than a turn's budget allows is queued, and paired in alarms as in a Join.
// Either way, a pair is reported by the item that reaches its side second.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/join.hpp"

namespace shoal {

template <class Left, class Right>
class UnorderedJoin : public detail::IntervalJoin<Left, Right> {
  using Base = detail::IntervalJoin<Left, Right>;
  using Base::incoming, Base::rows, Base::unused_key, Base::side_of, Base::entry_in, Base::seek;
  using typename Base::Entry, typename Base::Position, typename Base::Row, typename Base::RowBehind;

 public:
  static std::string_view stored_kind() { return "UnorderedJoin"; }
  using Base::Base;

  // Like those of Join, but these also call `pair(const Left&, const Right&)` for each partner so far.
  template <class Pair>
  bool add_left(Context& ctx, const Left& item, Pair&& pair) const {
    return add(ctx, {.left = item}, pair);
  }
  template <class Pair>
  bool add_right(Context& ctx, const Right& item, Pair&& pair) const {
    return add(ctx, {.right = item}, pair);
  }

  // For `on_alarm`. Reports the pairs of the items that had too many for their own turns.
  template <class Pair>
  void release(Context& ctx, Pair&& pair) const {
    const auto meet = [&](const Row& own, Timestamp time, const Entry& partner) {
      if (const auto row = partner_row(partner, expiry_of(ctx, own, time))) this->report(pair, own, *row);
    };
    const auto settle = [&](const Row& own, Position position, const detail::PreservedFields& unknown) {
      const auto key = unused_key(ctx, side_of(own), place_of(ctx, position.time, position.origin));
      this->put_preserving(rows(ctx, expiry_of(ctx, own, position.time)).at(key), own, unknown);
    };
    this->run_due(
        ctx, [&] { return this->front(ctx, incoming); },
        [&](const Entry& entry) { this->match(ctx, entry, meet, settle); });
  }

 private:
  template <class Pair>
  bool add(Context& ctx, const Row& own, Pair& pair) const {
    Buffer bytes;
    if (!this->admit(ctx, own, bytes)) return false;
    const int side = side_of(own);
    const int other = this->opposite(own);
    const Timestamp time = ctx.event_time();
    const Timestamp expiry = expiry_of(ctx, own, time);
    const JoinInterval interval = this->partners_of(side);

    std::optional<Entry> entry = entry_in(rows(ctx).first());
    // An item that is halfway through its partners would miss one that is added among them.
    if (entry && entry->queue == incoming && entry->row.template value_as<Row>().next)
      return defer(ctx, bytes);
    const bool starts_after_side = !entry || entry->queue > side;
    if (const auto start = Position{time + interval.from}.in(other);
        entry && entry->position.in(entry->queue) < start)
      entry = entry_in(seek(ctx, SHOAL_SEEK_AT_OR_AFTER, start));

    detail::AlarmPass own_budget;
    detail::AlarmPass& budget = this->budget_or(ctx, own_budget);
    std::vector<RowBehind> partners;
    for (; entry && entry->queue == other && entry->position.time <= time + interval.to;
         entry = entry_in(seek(ctx, SHOAL_SEEK_AFTER, entry->position.in(other)))) {
      if (!budget.has_budget()) return defer(ctx, bytes);
      ++budget.steps;
      budget.bytes += bytes.size() + entry->row.value.size();
      if (auto row = partner_row(*entry, expiry)) partners.push_back(std::move(*row));
    }

    const bool is_side_empty = starts_after_side || (!entry && side > other);
    const Position place = place_of(ctx, time, ctx.origin());
    rows(ctx, expiry).at(is_side_empty ? place.in(side) : unused_key(ctx, side, place)).put(bytes.view());
    for (const RowBehind& partner : partners) this->report(pair, own, partner);
    return true;
  }

  bool defer(Context& ctx, const Buffer& bytes) const {
    ctx.set_alarm(ctx.watermark());
    rows(ctx).at(unused_key(ctx, incoming, {ctx.watermark(), 0, ctx.origin()})).put(bytes.view());
    return true;
  }

  Timestamp expiry_of(const Context& ctx, const Row& own, Timestamp time) const {
    return std::max(time + this->lifetime_of(side_of(own)), ctx.watermark());
  }

  // An item behind the watermark cannot see all earlier ones of its time and origin, so it gets another
  // origin.
  static Position place_of(const Context& ctx, Timestamp time, std::uint64_t origin) {
    return {time, 0, origin + static_cast<std::uint64_t>((ctx.watermark() - time).count())};
  }

  // Skips a partner that came after `expiry`, as it would have missed the item in the other order of arrival.
  static std::optional<RowBehind> partner_row(const Entry& entry, Timestamp expiry) {
    auto row = entry.row.template value_as<RowBehind>();
    if (entry.position.time + Milliseconds{row.behind_ms.value_or(0)} > expiry) return std::nullopt;
    return row;
  }
};

}  // namespace shoal
