#pragma once
// TimedQueues is the base of InOrder, Join and Sequence. It keeps items in numbered queues, each ordered by
// event time. New items wait in the queue `incoming` until the alarm shows that no earlier one can arrive.
// A row's key is [queue, time, rank, origin, arrival].

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>

#include "shoal/detail/operator.hpp"

namespace shoal::detail {

class TimedQueues : public Operator {
 public:
  using stored_key = std::tuple<int, Timestamp, int, std::uint64_t, std::uint64_t>;
  using Operator::Operator;

 protected:
  static constexpr int incoming = 0;

  struct Position {
    stored_key in(int queue) const { return {queue, time, rank, origin, arrival}; }
    friend auto operator<=>(const Position&, const Position&) = default;

    Timestamp time;
    int rank = 0;  // the operator's own order among equal times
    std::uint64_t origin = 0;
    std::uint64_t arrival = 0;
  };

  struct Entry {
    int queue = incoming;
    Position position;
    RowView row;
    Timestamp due = position.time;
  };

  template <class... Older, class Item>
  void enqueue(Context& ctx, Timestamp time, int rank, const Item& item) const {
    RowAccess row = rows(ctx);
    row.at(unused_key(ctx, incoming, {time, rank, ctx.origin()}));
    Buffer bytes;
    row.selected().encode<Older...>(item, nullptr, bytes);
    check_size(bytes);
    ctx.set_alarm(time);
    row.put(bytes.view());
  }

  // An alarm may have to rewrite two items besides its budget, and must not exceed a turn's limit.
  void check_size(const Buffer& item) const {
    if (item.size() > 200'000) fail("got an item of over 200,000 bytes: add only the fields that it needs");
  }

  // A key after those of all items that have the same time, rank and origin.
  stored_key unused_key(const Context& ctx, int queue, Position position) const {
    position.arrival = UINT64_MAX;
    const std::optional<Entry> last = find(ctx, SHOAL_SEEK_BEFORE, position.in(queue));
    position.arrival = 0;
    if (last && last->position >= position) position.arrival = last->position.arrival + 1;
    return position.in(queue);
  }

  // Seeks within the key's queue.
  std::optional<Entry> find(const Context& ctx, shoal_seek direction, const stored_key& key) const {
    const std::optional<Entry> entry = entry_in(seek(ctx, direction, key));
    return entry && entry->queue == std::get<0>(key) ? entry : std::nullopt;
  }
  std::optional<Entry> front(const Context& ctx, int queue, Timestamp from = Timestamp::min()) const {
    return find(ctx, SHOAL_SEEK_AT_OR_AFTER, Position{from}.in(queue));
  }

  void erase(Context& ctx, const Entry& entry) const { rows(ctx).at(entry.position.in(entry.queue)).erase(); }

  // Returns the entry that is due first. An incoming item is due at its time. Any other expires
  // `lifetime(queue)` later, after the incoming items of that instant.
  template <class Lifetime>
  std::optional<Entry> next_due(const Context& ctx, const Lifetime& lifetime) const {
    const auto order = [](const Entry& entry) {
      return std::tuple(entry.due, entry.queue != incoming, entry.position);
    };
    std::optional<Entry> first;
    std::int64_t queue = incoming;
    while (std::optional<Entry> entry = entry_in(seek(ctx, SHOAL_SEEK_AT_OR_AFTER, queue))) {
      if (entry->queue != incoming) entry->due += lifetime(entry->queue);
      if (!first || order(*entry) < order(*first)) first = entry;
      queue = std::int64_t{entry->queue} + 1;
    }
    return first;
  }

  static std::optional<Entry> entry_in(const std::optional<RowView>& row) {
    if (!row) return std::nullopt;
    const auto [queue, time, rank, origin, arrival] = row->key_as<stored_key>();
    return Entry{queue, {time, rank, origin, arrival}, *row};
  }
};

}  // namespace shoal::detail
