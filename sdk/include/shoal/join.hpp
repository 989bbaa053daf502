#pragma once
// Join is an interval join: it pairs each left item of an entity with each right item that is near it in
// event time.
//
//   shoal::Join<Order, Payment> paid{"paid", {.from = 0min, .to = 1h}};
//
//   void on(shoal::Context& ctx, const Order& order) { paid.add_left(ctx, order); }
//   void on(shoal::Context& ctx, const Payment& payment) { paid.add_right(ctx, payment); }
//   void on_alarm(shoal::Context& ctx) {
//     paid.release(ctx, [&](const Order& order, const Payment&) { ctx.emit("paid", ctx.id(), order); },
//                  [&](const Order& order) { ctx.emit("unpaid", ctx.id(), order); });
//     if (paid.empty(ctx)) ctx.erase();
//   }
//
// For an inner join whose pairs may come in any order, shoal/unordered_join.hpp is much cheaper.
// An item has at most 200,000 bytes. shoal/windows.hpp describes what all operators have in common.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "shoal/detail/timed_queues.hpp"

namespace shoal {

// Two items match if `from <= right time - left time <= to`. Both bounds may be negative.
struct JoinInterval {
  Milliseconds from = {};
  Milliseconds to = {};
};

namespace detail {

// It has either a left or a right item.
template <class Left, class Right>
struct JoinRow {
  std::optional<Left> left = {};
  std::optional<Right> right = {};
  bool matched = false;
  // The time, origin and arrival of the next partner, if the item has more than one turn can report.
  std::optional<std::tuple<std::int64_t, std::uint64_t, std::uint64_t>> next = {};
  SHOAL_FIELDS(JoinRow, left, right, matched, next)
};

// An item behind the watermark is incoming at that watermark. Only its row has the additional field, which
// says how much earlier its own time is. A JoinRow preserves that as an unknown field.
template <class Left, class Right>
struct JoinRowBehind {
  std::optional<Left> left = {};
  std::optional<Right> right = {};
  bool matched = false;
  decltype(JoinRow<Left, Right>::next) next = {};
  std::optional<std::int64_t> behind_ms = {};
  SHOAL_FIELDS(JoinRowBehind, left, right, matched, next, behind_ms)
};

// What Join and UnorderedJoin have in common.
template <class Left, class Right>
class IntervalJoin : public TimedQueues {
 public:
  using stored_type = JoinRow<Left, Right>;

  // Throws std::logic_error if the interval is empty.
  template <std::size_t size>
  IntervalJoin(const char (&name)[size], JoinInterval interval) : TimedQueues(name), interval_(interval) {
    if (interval.from > interval.to || interval.from < -time_span_max || interval.to > time_span_max)
      fail("needs an interval with from <= to, both within 2^60 ms");
  }

 protected:
  using Row = JoinRow<Left, Right>;
  using RowBehind = JoinRowBehind<Left, Right>;

  // The queues of the items that wait for later partners.
  static constexpr int lefts = 1;
  static constexpr int rights = 2;
  static int side_of(const Row& row) { return row.left ? lefts : rights; }
  static int opposite(const Row& row) { return row.left ? rights : lefts; }

  JoinInterval partners_of(int queue) const {
    return queue == lefts ? interval_ : JoinInterval{-interval_.to, -interval_.from};
  }
  Milliseconds lifetime_of(int queue) const { return std::max(partners_of(queue).to, Milliseconds{0}); }

  // Encodes the turn's item, or returns false if no partner can be waiting anymore.
  bool admit(Context& ctx, const Row& row, Buffer& bytes) const {
    const Timestamp time = input_time(ctx);
    const Milliseconds behind = ctx.watermark() - time;
    const JoinInterval partners = partners_of(side_of(row));
    if (behind.count() <= 0) {
      RowView{}.encode(row, nullptr, bytes);
    } else {
      if (behind > partners.to - std::min(partners.from, Milliseconds{0})) return false;
      ctx.accept();
      RowView{}.encode(RowBehind{.left = row.left, .right = row.right, .behind_ms = behind.count()}, nullptr,
                       bytes);
    }
    check_size(bytes);
    return true;
  }

  template <class Pair, class Partner>
  static void report(Pair& pair, const Row& own, const Partner& partner) {
    pair((own.left ? own.left : partner.left).value(), (own.left ? partner.right : own.right).value());
  }

  // Calls `meet(own, time, partner)` for an incoming item and each of the other side's in its interval, over
  // as many turns as that takes. Then erases the item, and calls `settle(own, position, unknown)`.
  template <class Meet, class Settle>
  void match(Context& ctx, const Entry& entry, const Meet& meet, const Settle& settle) const {
    PreservedFields unknown;
    auto own = entry.row.value_as<Row>(unknown);
    const int other = opposite(own);
    Position position = entry.position;
    if (!unknown.empty())
      position.time -= Milliseconds{entry.row.value_as<RowBehind>().behind_ms.value_or(0)};
    Position start{position.time + partners_of(side_of(own)).from};
    const Timestamp last = position.time + partners_of(side_of(own)).to;
    if (const auto next = std::exchange(own.next, std::nullopt))
      start = {Timestamp{Milliseconds{std::get<0>(*next)}}, 0, std::get<1>(*next), std::get<2>(*next)};

    for (std::optional<Entry> partner = find(ctx, SHOAL_SEEK_AT_OR_AFTER, start.in(other));
         partner && partner->position.time <= last;
         partner = find(ctx, SHOAL_SEEK_AFTER, partner->position.in(other))) {
      if (!has_budget(ctx)) {
        const Position& next = partner->position;
        own.next.emplace(next.time.time_since_epoch().count(), next.origin, next.arrival);
        return put_preserving(rows(ctx).at(entry.position.in(incoming)), own, unknown);
      }
      count_step(ctx);
      counted(ctx, entry.row);  // each result may contain both items
      counted(ctx, partner->row);
      meet(own, position.time, *partner);
    }
    counted(ctx, entry.row);
    erase(ctx, entry);
    settle(own, position, unknown);
  }

 private:
  JoinInterval interval_;
};

}  // namespace detail

template <class Left, class Right>
class Join : public detail::IntervalJoin<Left, Right> {
  using Base = detail::IntervalJoin<Left, Right>;
  using Base::incoming, Base::rows, Base::unused_key, Base::lifetime_of, Base::side_of;
  using typename Base::Entry, typename Base::Position, typename Base::Row;

 public:
  static std::string_view stored_kind() { return "Join"; }
  using Base::Base;

  // These store the item with the turn's event time. They return false, and do nothing, if it is so far
  // behind the watermark that no partner can be waiting anymore.
  bool add_left(Context& ctx, const Left& item) const { return add(ctx, {.left = item}); }
  bool add_right(Context& ctx, const Right& item) const { return add(ctx, {.right = item}); }

  // For `on_alarm`. Calls `pair(const Left&, const Right&)` for each match, at the event time of its later
  // item. The other callbacks make it a left or an outer join: each gets the items of its side that have
  // found no partner, at the last time that a partner could have had, but not before their own.
  template <class Pair, class OnlyLeft = decltype((ignore)), class OnlyRight = decltype((ignore))>
  void release(Context& ctx, Pair&& pair, OnlyLeft&& only_left = ignore,
               OnlyRight&& only_right = ignore) const {
    const auto lifetime = [&](int queue) { return lifetime_of(queue); };
    const auto take = [&](const Entry& entry) {
      if (entry.queue == incoming) return match_and_move(ctx, entry, pair);
      const auto expired = this->counted(ctx, entry.row).template value_as<Row>();
      this->erase(ctx, entry);
      if (!expired.matched && expired.left) only_left(*expired.left);
      if (!expired.matched && expired.right) only_right(*expired.right);
    };
    this->run_due(
        ctx, [&] { return this->next_due(ctx, lifetime); }, take);
  }

 private:
  bool add(Context& ctx, const Row& row) const {
    Buffer bytes;
    if (!this->admit(ctx, row, bytes)) return false;
    const Position position{ctx.watermark(), 0, ctx.origin()};
    const std::optional<Entry> first = this->entry_in(rows(ctx).first());
    if (first && position <= first->position) recall(ctx, position);
    // An entity's only item has no earlier partner, so it skips the incoming queue.
    const int queue = !first && position.time == ctx.event_time() ? side_of(row) : incoming;
    ctx.set_alarm(queue == incoming ? position.time : position.time + lifetime_of(queue));
    const bool is_front = !first || (first->queue != incoming && position > first->position);
    rows(ctx).at(is_front ? position.in(queue) : unused_key(ctx, queue, position)).put(bytes.view());
    return true;
  }

  // Moves an item that has skipped the incoming queue back there, unless it is before `position`.
  void recall(Context& ctx, const Position& position) const {
    const std::optional<Entry> entry = this->entry_in(this->seek(ctx, SHOAL_SEEK_AT_OR_AFTER, Base::lefts));
    if (!entry || entry->position < position) return;
    const auto row = entry->row.template value_as<typename Base::RowBehind>();
    if (row.matched || row.behind_ms) return;  // it has been through the queue
    const std::string value(entry->row.value);
    this->erase(ctx, *entry);
    rows(ctx).at(unused_key(ctx, incoming, entry->position)).put(value);
  }

  // Pairs an incoming item with the earlier items of the other side, and then moves it to its own side.
  template <class Pair>
  void match_and_move(Context& ctx, const Entry& entry, Pair& pair) const {
    const auto meet = [&](Row& own, Timestamp, const Entry& partner) {
      own.matched = true;
      this->report(pair, own, mark_matched(ctx, partner));
    };
    const auto settle = [&](const Row& own, Position position, const detail::PreservedFields& unknown) {
      const Timestamp now = entry.position.time;
      if (own.matched && position.time + lifetime_of(side_of(own)) <= now) {
        const std::optional<Entry> next = this->front(ctx, incoming);
        if (!next || next->position.time > now) return;  // it would expire before any other could meet it
      }
      this->put_preserving(rows(ctx).at(unused_key(ctx, side_of(own), position)), own, unknown);
    };
    this->match(ctx, entry, meet, settle);
  }

  // An inner join marks its items too, since the next version of the module may make it an outer one.
  Row mark_matched(Context& ctx, const Entry& entry) const {
    detail::PreservedFields unknown;
    auto row = entry.row.template value_as<Row>(unknown);
    if (!std::exchange(row.matched, true))
      this->put_preserving(rows(ctx).at(entry.position.in(entry.queue)), row, unknown);
    return row;
  }
};

}  // namespace shoal
