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

}  // namespace
}  // namespace shoal::tests
