// Goal: each operator's results depend only on the partitions' contents, and no row is left at the end.
// Method: random input with many ties is interleaved at random, with random watermarks and extra alarms, and
// the results and their event times are compared with a brute-force calculation.
#include <algorithm>
#include <map>
#include <random>
#include <tuple>

#include "operator_module.hpp"

namespace shoal::tests {
namespace {

class OperatorOracle : public testing::TestWithParam<unsigned> {
 protected:
  static constexpr int partition_count = 3;

  OperatorOracle() {
    script = {};
    // The shortest spans exceed the budget of one turn.
    const int span = std::array{1, 3, 30, 100, 400}[GetParam() % 5];
    for (int id = 0; id < (span == 1 ? 70 : 40); ++id)
      items.push_back({id * span / 80 + below(span / 2 + 1), id, below(2)});
  }

  int below(int limit) { return static_cast<int>(random() % static_cast<unsigned>(limit)); }
  static int partition_of(const Item& item) { return static_cast<int>(item.id % partition_count); }

  void report(const Context& ctx, Output values) {
    values.insert(values.begin(), ms_of(ctx.event_time()));
    reported.push_back(std::move(values));
  }

  // `rank` orders items with equal times.
  std::vector<Item> sorted_items(const std::function<std::size_t(const Item&)>& rank) const {
    std::map<std::tuple<std::int64_t, std::size_t, std::uint64_t, std::int64_t>, Item> sorted;
    for (const Item& item : items)
      sorted[{item.time, rank(item), testkit::origin_of("topic", std::to_string(partition_of(item))),
              item.id}] = item;
    std::vector<Item> result;
    for (const auto& [key, item] : sorted) result.push_back(item);
    return result;
  }

  std::vector<Output> run_once(int watermark_percent) {
    testkit::Kit kit("first", {.time = testkit::TimeFrom::message});
    const auto advance = [&](Timestamp watermark) {
      for (const auto& turn : kit.advance_watermark(watermark)) EXPECT_EQ(turn.error, "");
    };
    for (std::vector<Item> rest = items; !rest.empty();) {
      if (below(100) < watermark_percent) advance(at(std::ranges::min(rest, {}, &Item::time).time));
      const auto next = std::ranges::find(rest, below(partition_count), partition_of);
      if (next == rest.end()) continue;
      EXPECT_EQ(kit.record("item", record_of(*next, partition_of(*next))).error, "");
      rest.erase(next);
    }
    advance(Timestamp::max());
    EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());
    EXPECT_FALSE(kit.alarm("key"));
    return std::exchange(reported, {});
  }

  // Returns the results, whose order must be the same for a backlog as for live input.
  std::vector<Output> run() {
    script.on_alarm = [this, release = script.on_alarm](Context& ctx, const Operators& all) {
      release(ctx, all);
      if (below(3) == 0) ctx.set_alarm(ctx.event_time() + Milliseconds{below(2)});
    };
    std::vector<Output> backlog = run_once(0);
    EXPECT_EQ(run_once(below(2) == 0 ? 100 : 20), backlog);
    return backlog;
  }

  void expect_in_any_order(std::vector<Output> expected) {
    std::vector<Output> actual = run();
    std::sort(actual.begin(), actual.end());
    std::sort(expected.begin(), expected.end());
    EXPECT_EQ(actual, expected);
  }

  static Output output_of(Window window, Ids ids) {
    std::sort(ids.all.begin(), ids.all.end());
    ids.all.insert(ids.all.begin(), {ms_of(window.start), ms_of(window.end)});
    return ids.all;
  }

  // `windows` may include empty ones.
  void expect_windows(const std::vector<Window>& windows) {
    std::vector<Output> expected;
    for (const Window window : windows) {
      Output output{ms_of(window.end) - 1, ms_of(window.start), ms_of(window.end)};
      for (const Item& item : items) {
        if (at(item.time) >= window.start && at(item.time) < window.end) output.push_back(item.id);
      }
      if (output.size() > 3) expected.push_back(output);
    }
    std::size_t added = 0;
    script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
      all.count(ctx, item);
      if (++added % items.size() == 0) expect_open(ctx, all.windows, expected);
    };
    script.on_alarm = [&](Context& ctx, const Operators& all) {
      all.windows.close(ctx, [&](Window window, const Ids& ids) { report(ctx, output_of(window, ids)); });
    };
    EXPECT_EQ(run(), expected);
  }

  // After the last input, the open windows are those that have yet to be reported.
  void expect_open(const Context& ctx, const Windows<Ids>& windows, const std::vector<Output>& expected) {
    std::vector<Output> open;
    for (std::size_t i = reported.size(); i < expected.size(); ++i)
      open.emplace_back(expected[i].begin() + 1, expected[i].end());
    std::vector<Output> scanned;
    windows.scan(ctx, [&](Window window, const Ids& ids) { scanned.push_back(output_of(window, ids)); });
    EXPECT_EQ(scanned, open);
    for (const Item& item : items) {
      const std::int64_t time = item.time + below(11) - 5;
      const auto first = std::find_if(open.begin(), open.end(),
                                      [&](const Output& one) { return one[0] <= time && time < one[1]; });
      const std::optional<Ids> value = windows.get(ctx, at(time));
      ASSERT_EQ(value.has_value(), first != open.end()) << time;
      if (!value) continue;
      EXPECT_EQ(output_of({at((*first)[0]), at((*first)[1])}, *value), *first);
    }
  }

  static std::vector<Window> grid(Milliseconds size, Milliseconds step, Milliseconds offset) {
    std::vector<Window> windows;
    for (Timestamp start{offset - 60 * step}; start < at(400); start += step)
      windows.push_back({start, start + size});
    return windows;
  }

  std::mt19937 random{GetParam()};
  std::vector<Item> items;
  std::vector<Output> reported;
};

TEST_P(OperatorOracle, Tumbling) {
  const Milliseconds size{1 + below(20)};
  const Milliseconds offset{below(60) - 30};
  script.declared.windows = {"windows", tumbling(size, offset)};
  expect_windows(grid(size, size, offset));
}

TEST_P(OperatorOracle, Hopping) {
  const Milliseconds step{1 + below(8)};
  const Milliseconds size = step + Milliseconds{below(20)};
  const Milliseconds offset{below(60) - 30};
  script.declared.windows = {"windows", hopping(size, step, offset)};
  expect_windows(grid(size, step, offset));
}

TEST_P(OperatorOracle, Sessions) {
  const Milliseconds gap{1 + below(8)};
  script.declared.windows = {"windows", session(gap)};
  std::vector<Window> sessions;
  for (const Item& item : sorted_items([](const Item&) { return 0U; })) {
    if (sessions.empty() || at(item.time) >= sessions.back().end) sessions.push_back({at(item.time), {}});
    sessions.back().end = at(item.time) + gap;
  }
  expect_windows(sessions);
}

TEST_P(OperatorOracle, WindowFunction) {
  const auto between_squares = [](Timestamp time) {
    int root = 0;
    while (at((root + 1) * (root + 1)) <= time) ++root;
    return Window{at(root * root), at((root + 1) * (root + 1))};
  };
  script.declared.windows = {"windows", windows_by(between_squares)};
  std::vector<Window> windows;
  for (int root = 0; root < 20; ++root) windows.push_back(between_squares(at(root * root)));
  expect_windows(windows);
}

TEST_P(OperatorOracle, InOrderFeedsWindows) {
  const int size = 1 + below(2);
  script.declared.windows = {"windows", tumbling(Milliseconds{size})};
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) { all.sorted.add(ctx, item); };
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.sorted.release(ctx, [&](const Item& item) { all.count(ctx, item); });
    all.windows.close(ctx, [&](Window, const Ids& ids) { report(ctx, ids.all); });
  };
  std::vector<Output> expected;
  for (const Item& item : sorted_items([](const Item&) { return 0U; })) {
    if (expected.empty() || expected.back()[0] < item.time)
      expected.push_back({(item.time / size + 1) * size - 1});
    expected.back().push_back(item.id);
  }
  EXPECT_EQ(run(), expected);
}

TEST_P(OperatorOracle, OuterJoin) {
  const int from = below(12) - 8;
  const int to = from + below(10);
  script.declared.join = {"join", {Milliseconds{from}, Milliseconds{to}}};
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    item.kind == 0 ? all.join.add_left(ctx, item) : all.join.add_right(ctx, item);
  };
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.join.release(
        ctx,
        [&](const Item& left, const Item& right) {
          report(ctx, {left.id, right.id});
        },
        [&](const Item& left) {
          report(ctx, {left.id, -1});
        },
        [&](const Item& right) {
          report(ctx, {-1, right.id});
        });
  };
  std::vector<Output> expected;
  std::map<std::int64_t, bool> matched;
  for (const Item& left : items) {
    for (const Item& right : items) {
      if (left.kind != 0 || right.kind != 1 || right.time < left.time + from || right.time > left.time + to)
        continue;
      expected.push_back({std::max(left.time, right.time), left.id, right.id});
      matched[left.id] = matched[right.id] = true;
    }
  }
  for (const Item& item : items) {
    if (matched[item.id]) continue;
    expected.push_back(item.kind == 0 ? Output{item.time + std::max(to, 0), item.id, -1}
                                      : Output{item.time + std::max(-from, 0), -1, item.id});
  }
  expect_in_any_order(expected);
}

TEST_P(OperatorOracle, Sequence) {
  const int within = below(15);
  std::vector<std::pair<std::string, Sequence<Item>>> patterns;
  [&](const auto&... pattern) {
    (patterns.push_back({pattern, {"sequence", pattern, Milliseconds{within}}}), ...);
  }("AB", "BA", "AAA", "AAB", "ABA", "ABBA", "A");
  const std::string pattern = patterns[GetParam() % patterns.size()].first;
  script.declared.sequence = patterns[GetParam() % patterns.size()].second;
  const auto step_of = [&](const Item& item) {
    return item.kind == 1 && pattern.find('B') != std::string::npos ? 'B' : 'A';
  };
  script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
    all.sequence.add(ctx, step_of(item), item);
  };
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    const auto reporter = [&](std::int64_t is_match) {
      return [&, is_match](const std::vector<Item>& steps) {
        report(ctx, {is_match});
        for (const Item& step : steps) reported.back().push_back(step.id);
      };
    };
    all.sequence.release(ctx, reporter(1), reporter(0));
  };
  const std::vector<Item> sorted =
      sorted_items([&](const Item& item) { return pattern.find(step_of(item)); });
  std::vector<Output> expected;
  std::map<std::int64_t, bool> used;
  for (auto first = sorted.begin(); first != sorted.end(); ++first) {
    if (used[first->id] || step_of(*first) != pattern[0]) continue;
    std::vector<Item> steps;
    for (auto next = first; next != sorted.end() && next->time <= first->time + within; ++next) {
      if (!used[next->id] && step_of(*next) == pattern[steps.size()]) steps.push_back(*next);
    }
    const bool is_match = steps.size() == pattern.size();
    expected.push_back(is_match ? Output{steps.back().time, 1} : Output{first->time + within, 0});
    for (const Item& step : steps) {
      expected.back().push_back(step.id);
      used[step.id] = is_match;
    }
  }
  expect_in_any_order(expected);
}

TEST_P(OperatorOracle, InOrderFeedsExpiry) {
  const int lifetime = below(8);
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) { all.sorted.add(ctx, item); };
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.sorted.release(ctx,
                       [&](const Item&) { EXPECT_FALSE(all.expiry.touch(ctx, Milliseconds{lifetime})); });
    if (all.expiry.expired(ctx)) report(ctx, {});
  };
  std::vector<Output> expected;
  for (const Item& item : sorted_items([](const Item&) { return 0U; })) {
    if (!expected.empty() && item.time <= expected.back()[0]) expected.pop_back();
    expected.push_back({item.time + lifetime});
  }
  EXPECT_EQ(run(), expected);
}

INSTANTIATE_TEST_SUITE_P(Seeds, OperatorOracle, testing::Range(0U, 35U));

// Both joins get the same input: out of order, partly behind the watermark, and partly held up as if its
// partition were slow. Some seeds leave the entity empty between items, and some exceed a turn's budget.
class JoinOracle : public testing::TestWithParam<unsigned> {
 protected:
  struct Added {
    Item item;
    std::int64_t watermark;
    std::uint64_t origin;
    bool is_matched = false;
  };

  int below(int limit) { return static_cast<int>(random() % static_cast<unsigned>(limit)); }
  JoinInterval partners_of(const Added& one) const {
    return one.item.kind == 0 ? interval : JoinInterval{-interval.to, -interval.from};
  }
  std::int64_t end_of(const Added& one) const {
    return one.item.time + std::max(partners_of(one).to, 0ms).count();
  }
  bool are_near(const Added& one, const Added& other) const {
    const Milliseconds distance{other.item.time - one.item.time};
    return one.item.kind != other.item.kind && distance >= partners_of(one).from &&
           distance <= partners_of(one).to;
  }
  static Output pair_of(const Added& one, const Added& other) {
    return one.item.kind == 0 ? Output{one.item.id, other.item.id} : Output{other.item.id, one.item.id};
  }

  // Each result of a Join in its order: the ids, or -1 for none, and then the event time.
  std::vector<Output> sequential_join() const {
    std::multimap<std::pair<std::int64_t, std::uint64_t>, Added> queued;
    for (const Added& one : added) queued.insert({{one.watermark, one.origin}, one});
    // By end, time, origin, arrival and side.
    std::map<std::tuple<std::int64_t, std::int64_t, std::uint64_t, int, int>, Added> waiting;
    std::vector<Output> results;
    const auto expire_before = [&](std::int64_t time) {
      for (; !waiting.empty() && end_of(waiting.begin()->second) < time; waiting.erase(waiting.begin())) {
        const Added& one = waiting.begin()->second;
        if (one.is_matched) continue;
        results.push_back(pair_of(one, {{.id = -1}, 0, 0}));
        results.back().push_back(std::max(end_of(one), one.watermark));
      }
    };
    for (auto& [order, own] : queued) {
      expire_before(own.watermark);
      int arrival = 0;
      for (auto& [key, other] : waiting) {
        if (other.item.kind == own.item.kind && other.item.time == own.item.time &&
            other.origin == own.origin)
          arrival = std::get<3>(key) + 1;
        if (!are_near(own, other)) continue;
        own.is_matched = other.is_matched = true;
        results.push_back(pair_of(own, other));
        results.back().push_back(own.watermark);
      }
      waiting.insert({{end_of(own), own.item.time, own.origin, arrival, own.item.kind}, own});
    }
    expire_before(INT64_MAX);
    return results;
  }

  std::vector<Output> all_pairs() const {
    const auto outlasts = [&](const Added& one, const Added& other) {
      return std::max(end_of(one), one.watermark) >= other.watermark;
    };
    std::vector<Output> pairs;
    for (const Added& left : added) {
      for (const Added& right : added) {
        if (left.item.kind == 0 && are_near(left, right) && outlasts(left, right) && outlasts(right, left))
          pairs.push_back(pair_of(left, right));
      }
    }
    return pairs;
  }

  auto collector() {
    return [this](const Item& left, const Item& right) { unordered.push_back({left.id, right.id}); };
  }

  void add(Context& ctx, const Operators& all, const Item& item) {
    if (is_holding) return ctx.stash();
    if (item.id < 0) return ctx.unstash();
    const bool is_taken = item.kind == 0 ? all.join.add_left(ctx, item) : all.join.add_right(ctx, item);
    EXPECT_EQ(is_taken, item.kind == 0 ? all.unordered.add_left(ctx, item, collector())
                                       : all.unordered.add_right(ctx, item, collector()));
    if (is_taken) added.push_back({item, ms_of(ctx.watermark()), ctx.origin()});
  }

  void release(Context& ctx, const Operators& all) {
    const auto report = [&](const Item& left, const Item& right) {
      ordered.push_back({left.id, right.id, ms_of(ctx.event_time())});
    };
    all.join.release(
        ctx, report, [&](const Item& left) { report(left, {.id = -1}); },
        [&](const Item& right) { report({.id = -1}, right); });
    const std::size_t before = unordered.size();
    all.unordered.release(ctx, collector());
    EXPECT_LE(unordered.size() - before, 64U);
  }

  std::mt19937 random{GetParam()};
  JoinInterval interval;
  bool is_holding = false;
  std::vector<Added> added;
  std::vector<Output> ordered;
  std::vector<Output> unordered;
};

TEST_P(JoinOracle, BothEqualTheirModels) {
  const int stride = std::array{2, 6, 40}[GetParam() % 3];
  const int behind = GetParam() % 2 == 0 ? 0 : 12;
  const std::string padding(GetParam() % 5 == 0 ? 12'000 : 0, 'x');
  interval.from = Milliseconds{below(20) - 14};
  interval.to = interval.from + Milliseconds{below(16)};
  script = {};
  script.declared.join = {"join", interval};
  script.declared.unordered = {"unordered", interval};
  script.on_item = [this](auto&... arguments) { add(arguments...); };
  script.on_alarm = [this](auto&... arguments) { release(arguments...); };
  testkit::Kit kit("first", {.time = testkit::TimeFrom::message});
  const auto advance = [&](Timestamp watermark) {
    for (const auto& turn : kit.advance_watermark(watermark)) EXPECT_EQ(turn.error, "");
  };
  std::int64_t watermark = 100;
  for (int id = 0; id < 60; ++id) {
    advance(at(watermark += below(2) * below(stride)));
    is_holding = below(8) == 0;
    kit.record("item", record_of({watermark + below(10 + behind) - behind, id, below(2), padding}, below(2)));
    is_holding = false;
    if (below(4) == 0 || id == 59) kit.record("item", record_of({watermark, -1}));
  }
  advance(Timestamp::max());
  EXPECT_GE(added.size(), behind == 0 ? 60U : 20U);
  EXPECT_EQ(ordered, sequential_join());
  std::vector<Output> expected = all_pairs();
  std::sort(expected.begin(), expected.end());
  std::sort(unordered.begin(), unordered.end());
  EXPECT_EQ(unordered, expected);
  EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());

  std::erase_if(ordered, [](const Output& one) { return one[0] < 0 || one[1] < 0; });
  for (const Output& one : ordered) EXPECT_THAT(unordered, testing::Contains(Output{one[0], one[1]}));
  EXPECT_TRUE(behind > 0 || ordered.size() == unordered.size());
}

INSTANTIATE_TEST_SUITE_P(Seeds, JoinOracle, testing::Range(0U, 90U));

}  // namespace
}  // namespace shoal::tests
