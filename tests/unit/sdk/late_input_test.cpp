// Goal: input behind the watermark counts for as long as its window is open, as in Flink and Kafka Streams.
// Method: scenarios after the descriptions of their tests, and random ones that are compared with a model of
// Flink's rules, both with prompt alarms and with alarms that are held back to the end.
#include <algorithm>
#include <map>
#include <numeric>
#include <random>

#include "operator_module.hpp"

namespace shoal::tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Results = std::vector<Output>;

// An item's id is its value. A result is [start, end, sum], and a retraction [start, end].
class LateInput : public testing::Test {
 protected:
  static constexpr int holds = 8;
  static constexpr int releases = 9;

  LateInput() {
    script = {};
    script.on_item = [this](Context& ctx, const Operators& all, const Item& item) {
      if (item.kind == holds && is_holding) return ctx.stash();
      if (item.kind == releases) return ctx.unstash();
      if (item.kind != holds) add(ctx, all, item);
    };
    script.on_alarm = [this](Context& ctx, const Operators& all) {
      all.windows.close(ctx,
                        [&](Window window, const Ids& ids) { closed.push_back(result_of(window, ids)); });
      all.join.release(ctx, [&](const Item& left, const Item& right) {
        closed.push_back({left.id, right.id});
      });
    };
  }

  static Output result_of(Window window, const Ids& ids) {
    return {ms_of(window.start), ms_of(window.end),
            std::accumulate(ids.all.begin(), ids.all.end(), std::int64_t{0})};
  }

  // Returns whether the input has been accepted.
  bool feed(std::int64_t time, std::int64_t value = 1, int kind = 0) {
    const testkit::Turn turn = kit.record("item", record_of({time, value, kind}));
    EXPECT_THAT(turn.error, testing::AnyOf("", HasSubstr("is late")));
    return turn.ok();
  }
  void feed_all(std::initializer_list<std::int64_t> times) {
    for (const std::int64_t time : times) EXPECT_TRUE(feed(time)) << time;
  }
  // Returns the new results. Flink's watermark is 1 ms less.
  Results advance(std::int64_t time) {
    for (const auto& turn : kit.advance_watermark(at(time))) EXPECT_EQ(turn.error, "");
    return std::exchange(closed, {});
  }

  std::function<void(Context&, const Operators&, const Item&)> add =
      [this](Context& ctx, const Operators& all, const Item& item) {
        all.windows.add(
            ctx, [&](Ids& ids) { ids.all.push_back(item.id); },
            [&](Window window, const Ids& ids) { changes.push_back(result_of(window, ids)); },
            [&](Window window) {
              changes.push_back({ms_of(window.start), ms_of(window.end)});
            });
      };
  testkit::Kit kit{"first", {.time = testkit::TimeFrom::message}};
  Results closed;
  Results changes;
  bool is_holding = true;
};

TEST_F(LateInput, FlinkTumblingWindowsOutOfOrder) {
  script.declared.windows = {"windows", tumbling(3s)};
  feed_all({3999, 3000, 1998, 1999, 1000});
  EXPECT_EQ(advance(2000), Results{});
  EXPECT_EQ(advance(3000), (Results{{0, 3000, 3}}));
  EXPECT_EQ(advance(6000), (Results{{3000, 6000, 2}}));
}

TEST_F(LateInput, FlinkSlidingWindowsOutOfOrder) {
  script.declared.windows = {"windows", hopping(3s, 1s)};
  feed_all({3999, 3000, 1998, 1999, 1000});
  EXPECT_EQ(advance(8000),
            (Results{{-1000, 2000, 3}, {0, 3000, 3}, {1000, 4000, 5}, {2000, 5000, 2}, {3000, 6000, 2}}));
}

TEST_F(LateInput, FlinkSessionsOutOfOrder) {
  script.declared.windows = {"windows", session(3s)};
  for (const auto& [time, value] :
       {std::pair{2500, 3}, {5501, 4}, {6000, 5}, {6000, 5}, {6050, 6}, {0, 1}, {1000, 2}})
    feed(time, value);
  EXPECT_EQ(advance(12'001), (Results{{0, 5500, 6}, {5501, 9050, 20}}));
}

TEST_F(LateInput, FlinkSideOutputOfTumblingWindows) {
  script.declared.windows = {"windows", tumbling(2s)};
  feed(1000);
  advance(1986);
  EXPECT_TRUE(feed(1980));
  EXPECT_EQ(advance(2000), (Results{{0, 2000, 2}}));
  EXPECT_FALSE(feed(1998));
  feed(2001);
  EXPECT_EQ(advance(4000), (Results{{2000, 4000, 1}}));
}

TEST_F(LateInput, FlinkSideOutputOfSlidingWindows) {
  script.declared.windows = {"windows", hopping(3s, 1s)};
  feed(1000);
  EXPECT_EQ(advance(2000), (Results{{-1000, 2000, 1}}));
  feed(2000);
  EXPECT_EQ(advance(3001), (Results{{0, 3000, 2}}));
  feed_all({2400, 2400, 3900});
  EXPECT_EQ(advance(6001), (Results{{1000, 4000, 5}, {2000, 5000, 4}, {3000, 6000, 1}}));
  EXPECT_FALSE(feed(3001));
}

TEST_F(LateInput, AStragglerBehindAClosedSessionIsLate) {
  script.declared.windows = {"windows", session(5s)};
  feed(0);
  EXPECT_EQ(advance(6000), (Results{{0, 5000, 1}}));
  EXPECT_FALSE(feed(3000));
  feed(6000);
  EXPECT_FALSE(feed(3000));
  EXPECT_EQ(advance(20'000), (Results{{6000, 11'000, 1}}));
}

TEST_F(LateInput, AStragglerExtendsTheOpenSessionThatContainsIt) {
  script.declared.windows = {"windows", session(3s)};
  feed_all({1000, 6000});
  EXPECT_EQ(advance(3900), Results{});
  EXPECT_TRUE(feed(3500));
  EXPECT_EQ(advance(20'000), (Results{{1000, 9000, 3}}));
}

TEST_F(LateInput, KafkaStreamsChangelogOfHoppingWindows) {
  script.declared.windows = {"windows", hopping(10ms, 5ms)};
  feed_all({5, 10, 9});
  EXPECT_EQ(changes, (Results{{0, 10, 1}, {5, 15, 1}, {5, 15, 2}, {10, 20, 1}, {0, 10, 2}, {5, 15, 3}}));
}

TEST_F(LateInput, KafkaStreamsSkipsOnlyExpiredWindows) {
  script.declared.windows = {"windows", hopping(10ms, 5ms)};
  feed(100);
  advance(100 - 90);
  for (int time = 0; time <= 6; ++time) EXPECT_EQ(feed(time), time >= 5) << time;
  EXPECT_EQ(changes, (Results{{95, 105, 1}, {100, 110, 1}, {5, 15, 1}, {5, 15, 2}}));
}

TEST_F(LateInput, KafkaStreamsRetractsMergedSessions) {
  script.declared.windows = {"windows", session(10ms)};
  feed_all({0, 12, 6, 7});
  EXPECT_EQ(changes, (Results{{0, 10, 1}, {12, 22, 1}, {0, 10}, {12, 22}, {0, 22, 3}, {0, 22, 4}}));
}

TEST_F(LateInput, KafkaStreamsJoinsWithinTheWindow) {
  script.declared.join = {"join", {.from = -100ms, .to = 100ms}};
  add = [](Context& ctx, const Operators& all, const Item& item) {
    item.kind == 0 ? all.join.add_left(ctx, item) : all.join.add_right(ctx, item);
  };
  for (int id = 0; id < 4; ++id) feed(1000 + id, id);
  advance(1003);
  for (int time = 899; time <= 901; ++time) EXPECT_TRUE(feed(time, time, 1));
  EXPECT_FALSE(feed(802, 802, 1));
  EXPECT_EQ(advance(2000), (Results{{0, 900}, {0, 901}, {1, 901}}));
  EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());
}

TEST_F(LateInput, AStragglerDoesNotReplaceAnItemThatHasExpiredOnlyForIt) {
  script.declared.unordered = {"unordered", {.from = -10ms, .to = 10ms}};
  script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
    if (item.kind == holds && is_holding) return ctx.stash();
    const auto pair = [&](const Item& left, const Item&) { changes.push_back({left.id}); };
    item.kind == holds ? all.unordered.add_right(ctx, item, pair) : all.unordered.add_left(ctx, item, pair);
    if (!is_holding) ctx.unstash();
  };
  feed(12, 0, holds);
  feed(5, 1);
  advance(20);
  is_holding = false;
  feed(5, 2);
  EXPECT_THAT(changes, testing::UnorderedElementsAre(Output{1}, Output{2}));
}

TEST_F(LateInput, AStrictOperatorMakesTheWholeTurnLate) {
  advance(5);
  add = [](Context& ctx, const Operators& all, const Item& item) {
    all.count(ctx, item);
    item.kind == 0 ? all.sorted.add(ctx, item) : all.sequence.add(ctx, 'A', item);
  };
  EXPECT_FALSE(feed(4, 1, 0));
  EXPECT_FALSE(feed(4, 1, 1));
  EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());
}

TEST_F(LateInput, AnExpiryDoesNotHideALateRecord) {
  advance(15);
  add = [](Context& ctx, const Operators& all, const Item& item) {
    all.expiry.touch(ctx, 1h);
    all.count(ctx, item);
  };
  EXPECT_FALSE(feed(9));
  EXPECT_TRUE(feed(10));
}

TEST_F(LateInput, ACopyWhoseOriginalHasExpiredIsLateEvenIfAccepted) {
  add = [&](Context& ctx, const Operators& all, const Item& item) {
    if (item.kind == 0) ctx.accept();
    if (all.seen.insert(ctx, item.id)) changes.push_back({item.id});
  };
  EXPECT_TRUE(feed(5, 1));
  advance(15);
  EXPECT_TRUE(feed(5, 1));
  EXPECT_TRUE(feed(5, 2));
  advance(16);
  EXPECT_FALSE(feed(5, 1));
  EXPECT_EQ(changes, (Results{{1}, {2}}));
  EXPECT_FALSE(feed(15, 3, 1));  // a write does not accept the input
  EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());
}

TEST_F(LateInput, TheAdviceForTooManyStepsWorks) {
  EXPECT_THAT([] { hopping(24h, 1s); },
              testing::ThrowsMessage<std::invalid_argument>(HasSubstr("a step of at least 4320 ms")));
  EXPECT_NO_THROW(hopping(24h, 4320ms));
  std::int64_t total = 0;
  add = [](Context& ctx, const Operators& all, const Item& item) {
    all.sorted.add(ctx, item);
    all.sorted.add_at(ctx, ctx.event_time() + 24h, {.id = -item.id});
  };
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.sorted.release(ctx, [&](const Item& item) { closed.push_back({total += item.id}); });
  };
  feed(2000, 5);
  feed(1000, 3);
  EXPECT_EQ(advance(100'000'000), (Results{{3}, {8}, {5}, {0}}));
}

// The windows of one key in Flink's WindowOperator, except that sessions which only touch stay apart, and
// that input behind the watermark must lie within an open session.
struct FlinkModel {
  bool add(std::int64_t time, std::int64_t value) {
    const auto has_time = [time](const auto& one) {
      return one.first.first <= time && time < one.first.second;
    };
    if (step == 0 && time < watermark && std::ranges::none_of(open, has_time)) return false;
    bool is_taken = false;
    for (std::int64_t start = step == 0 ? time : time - time % step; start + size > time;
         start -= step == 0 ? size : step) {
      std::pair window{start, start + size};
      std::int64_t sum = value;
      const auto merges = [&, own = window](const auto& other) {
        if (step != 0 || other.first.first >= own.second || other.first.second <= own.first) return false;
        window = {std::min(window.first, other.first.first), std::max(window.second, other.first.second)};
        sum += other.second;
        return true;
      };
      std::erase_if(open, merges);
      if (window.second <= watermark) continue;
      open[window] += sum;
      is_taken = true;
    }
    return is_taken;
  }
  void advance(std::int64_t time) {
    watermark = std::max(watermark, time);
    std::erase_if(open, [this](const auto& one) {
      if (one.first.second <= watermark) closed.push_back({one.first.first, one.first.second, one.second});
      return one.first.second <= watermark;
    });
  }

  std::int64_t size;
  std::int64_t step;  // 0 for sessions
  std::int64_t watermark = 0;
  std::map<std::pair<std::int64_t, std::int64_t>, std::int64_t> open{};
  Results closed{};
};

class LateInputOracle : public LateInput, public testing::WithParamInterface<unsigned> {};

TEST_P(LateInputOracle, EqualsFlinkWheneverTheAlarmsFire) {
  std::mt19937 random(GetParam());
  const auto below = [&random](std::int64_t limit) { return static_cast<std::int64_t>(random()) % limit; };
  const std::int64_t step = GetParam() % 3 == 0 ? 0 : 1 + below(5);
  FlinkModel flink{GetParam() % 3 == 1 ? step : step + 1 + below(12), step};
  script.declared.windows =
      step == 0 ? Windows<Ids>("windows", session(Milliseconds{flink.size}))
                : Windows<Ids>("windows", hopping(Milliseconds{flink.size}, Milliseconds{step}));
  const auto control = [this](std::int64_t time, int kind) {
    kit.record("item", {.key = "holder", .value = encode(json, Item{time, 0, kind})});
  };
  if (GetParam() % 2 == 0) control(0, holds);
  Results results;
  std::map<Output, std::int64_t> changelog;
  for (std::int64_t now = 30, value = 1; value <= 60; now += below(7), ++value) {
    const std::int64_t time = now - below(25);
    ASSERT_EQ(feed(time, value), flink.add(time, value)) << time;
    for (const Output& change : std::exchange(changes, {})) {
      const Output window(change.begin(), change.begin() + 2);
      if (change.size() == 3) changelog[window] = change[2];
      if (change.size() == 2) changelog.erase(window);
    }
    flink.advance(time - below(4));
    for (Output& result : advance(flink.watermark)) results.push_back(std::move(result));
  }
  is_holding = false;
  control(1000, releases);
  flink.advance(1000);
  for (Output& result : advance(1000)) results.push_back(std::move(result));
  EXPECT_THAT(results, testing::UnorderedElementsAreArray(flink.closed));
  EXPECT_EQ(changelog.size(), results.size());
  for (const Output& result : results) EXPECT_EQ((changelog[{result[0], result[1]}]), result[2]);
  EXPECT_THAT(kit.describe_rows("key"), ElementsAre());
}

INSTANTIATE_TEST_SUITE_P(Seeds, LateInputOracle, testing::Range(0U, 120U));

}  // namespace
}  // namespace shoal::tests
