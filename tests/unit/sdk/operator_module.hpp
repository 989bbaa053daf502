#pragma once
// The entity types of the operators' tests. Their handlers run the test's scripts.

#include <gmock/gmock.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "shoal/expiry.hpp"
#include "shoal/in_order.hpp"
#include "shoal/join.hpp"
#include "shoal/json.hpp"
#include "shoal/sequence.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"
#include "shoal/unordered_join.hpp"
#include "shoal/windows.hpp"

namespace shoal::tests {

using namespace std::chrono_literals;

inline Timestamp at(std::int64_t time_ms) { return Timestamp{Milliseconds{time_ms}}; }
inline std::int64_t ms_of(Timestamp time) { return time.time_since_epoch().count(); }

struct Item {
  std::int64_t time = 0;
  std::int64_t id = 0;
  int kind = 0;
  std::string padding = {};
  SHOAL_FIELDS(Item, time, id, kind, padding)

  std::int64_t event_time() const { return time; }
};

struct Ids {
  std::vector<std::int64_t> all;
  SHOAL_FIELDS(Ids, all)

  void merge(const Ids& later) { all.insert(all.end(), later.all.begin(), later.all.end()); }
};

struct Operators {
  Windows<Ids> windows{"windows", tumbling(10ms)};
  InOrder<Item> sorted{"sorted"};
  Join<Item, Item> join{"join", {.from = 0ms, .to = 10ms}};
  Sequence<Item> sequence{"sequence", "AB", 10ms};
  Expiry expiry{"expiry"};
  UnorderedJoin<Item, Item> unordered{"unordered", {.from = 0ms, .to = 10ms}};
  Map<std::int64_t, std::int64_t> counts{"counts", {.time_to_live = 10ms}};
  Set<std::int64_t> seen{"seen", {.time_to_live = 10ms}};
  SHOAL_FIELDS(Operators, windows, sorted, join, sequence, expiry, unordered, counts, seen)

  void count(Context& ctx, const Item& item) const {
    windows.add(ctx, [&](Ids& ids) { ids.all.push_back(item.id); });
  }
};

struct Script {
  Operators declared;  // changing it is like a hot-load
  std::function<void(Context&, const Operators&, const Item&)> on_item;
  std::function<void(Context&, const Operators&)> on_alarm;
};
inline Script script;

struct Scripted {
  Operators operators;
  SHOAL_FIELDS(Scripted, operators)

  void on(Context& ctx, const Item& item) { script.on_item(ctx, operators = script.declared, item); }
  void on_alarm(Context& ctx) { script.on_alarm(ctx, operators = script.declared); }
  void on_reply(Context& ctx, const Reply&) { ctx.tell({"second", "all"}, "item", Item{}); }
};

inline testkit::RecordInput record_of(const Item& item, std::int32_t partition = 0) {
  return {.key = "key", .value = encode(json, item), .partition = partition};
}

// The event time of a callback, and then its arguments.
using Output = std::vector<std::int64_t>;

}  // namespace shoal::tests
