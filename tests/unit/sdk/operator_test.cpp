// Goal: operators report mistakes with their remedies, stay within a turn's limits and survive hot-loads; the
// testkit moves watermarks as a host does. Method: scripted entities in a Kit and a Pipeline.
#include <set>

#include "allocations.hpp"
#include "operator_module.hpp"

namespace shoal::tests {
namespace {

using testing::HasSubstr;
using testkit::TimeFrom;
using Outputs = std::vector<Output>;

// By default, it counts items in windows of 10 ms.
class TimedKit : public testing::Test {
 protected:
  TimedKit() {
    script = {};
    script.on_item = [](Context& ctx, const Operators& all, const Item& item) { all.count(ctx, item); };
    script.on_alarm = [this](Context& ctx, const Operators& all) {
      all.windows.close(ctx, [&](Window window, const Ids& ids) {
        closed.push_back({ms_of(window.start), ms_of(window.end), std::ssize(ids.all)});
        if (ctx.id() != "all") ctx.tell({"second", "all"}, "item", Item{});
      });
      if (all.windows.empty(ctx)) ctx.erase();
    };
  }

  // These return the errors of their turns.
  std::string feed(const Item& item) { return kit.record("item", record_of(item)).error; }
  std::string advance(std::int64_t time_ms) {
    std::string errors;
    for (const auto& turn : kit.advance_watermark(at(time_ms))) errors += turn.error;
    return errors;
  }

  testkit::Kit kit{"first", {.time = TimeFrom::message}};
  Outputs closed;
};

TEST_F(TimedKit, ClosesAWindowAtItsEndAndRefusesLateInput) {
  feed({0});
  advance(9);
  EXPECT_EQ(kit.alarm("key"), at(9));
  EXPECT_THAT(feed({-1}), HasSubstr("has no time"));
  EXPECT_TRUE(kit.tell("key", "item", encode(json, Item{}), at(9)).ok());
  EXPECT_EQ(kit.describe_rows("key").at(0),
            R"({"map":"windows","key":[0,10,10,10,0],"value":{"all":[0,0]}})");
  EXPECT_FALSE(kit.empty());
  advance(10);
  EXPECT_EQ(closed, (Outputs{{0, 10, 2}}));
  EXPECT_TRUE(kit.empty());
  EXPECT_THAT(feed({8}), HasSubstr("is late"));
  EXPECT_EQ(kit.tell("key", "item", encode(json, Item{}), at(9)).status, Status::dead_letter);
}

TEST_F(TimedKit, AnUntimedTurnCanOnlyRead) {
  feed({3, 7});
  const std::string body = encode(json, Item{});
  EXPECT_THAT(kit.ask("key", "item", body, at(3)).error, HasSubstr("'windows': this turn is not timed"));
  EXPECT_THAT(testkit::Kit("first").record("item", record_of({})).error,
              HasSubstr("set `time` in its sources"));
  testkit::Kit lenient("first", {.time = TimeFrom::message, .late_records = testkit::LateRecords::run});
  lenient.advance_watermark(at(10));
  EXPECT_THAT(lenient.record("item", record_of({4})).error, HasSubstr("check ctx.is_timed()"));
  script.on_item = [](Context& ctx, const Operators& all, const Item&) {
    EXPECT_FALSE(all.windows.get(ctx, Timestamp::max()) || all.windows.get(ctx, Timestamp::min()));
    ctx.reply(all.windows.get(ctx, at(9)).value());
  };
  EXPECT_EQ(kit.ask("key", "item", body).reply->body, R"({"all":[7]})");
}

TEST_F(TimedKit, AnAlarmThatMisusesAnOperatorFailsAndLosesNothing) {
  feed({0});
  const auto correct = std::exchange(script.on_alarm, [](Context& ctx, const Operators&) { ctx.erase(); });
  EXPECT_THAT(advance(10), HasSubstr("'windows' was skipped by on_alarm"));
  script.on_alarm = [](Context& ctx, const Operators& all) {
    all.windows.close(ctx, ignore);
    all.count(ctx, {});
  };
  EXPECT_THAT(advance(10), HasSubstr("in the order in which data flows"));
  script.on_item = [](Context& ctx, const Operators& all, const Item&) { all.windows.close(ctx, ignore); };
  EXPECT_THAT(feed({10}), HasSubstr("only in on_alarm"));
  script.on_alarm = correct;
  EXPECT_EQ(advance(10), "");
  EXPECT_EQ(closed, (Outputs{{0, 10, 1}}));
}

TEST_F(TimedKit, OpenWindowsCloseAsTheyWereAndNewOnesHaveTheNewSize) {
  script.declared.windows = {"windows", tumbling(60ms)};
  feed({0});
  script.declared.windows = {"windows", tumbling(30ms)};
  for (const int time : {1, 59, 60, 90}) EXPECT_EQ(feed({time}), "");
  script.declared.windows = {"windows", tumbling(60ms)};
  for (const int time : {119, 120}) EXPECT_EQ(feed({time}), "");
  EXPECT_EQ(advance(180), "");
  EXPECT_EQ(closed, (Outputs{{0, 60, 3}, {60, 90, 1}, {90, 120, 2}, {120, 180, 1}}));
}

TEST_F(TimedKit, AnOpenSessionContinuesWithTheNewGap) {
  script.declared.windows = {"windows", session(30ms)};
  for (const int time : {0, 100}) feed({time});
  script.declared.windows = {"windows", session(10ms)};
  for (const int time : {25, 35, 105}) EXPECT_EQ(feed({time}), "");
  EXPECT_EQ(advance(130), "");
  EXPECT_EQ(closed, (Outputs{{0, 35, 2}, {35, 45, 1}, {100, 130, 2}}));
}

TEST_F(TimedKit, ADroppedOperatorKeepsItsRowsForARollback) {
  feed({0});
  script.declared.windows = {"renamed", tumbling(20ms)};
  EXPECT_EQ(feed({15}), "");
  EXPECT_EQ(advance(15), "");
  script.declared = {};
  EXPECT_EQ(advance(20), "");
  EXPECT_EQ(closed, (Outputs{{0, 10, 1}}));
}

TEST_F(TimedKit, ChecksAWindowFunction) {
  const auto feed_with = [&](Window (*function)(Timestamp)) {
    script.declared.windows = {"windows", windows_by(function)};
    return feed({5});
  };
  EXPECT_THAT(feed_with([](Timestamp time) {
                return Window{time - 1ms, time};
              }),
              HasSubstr("does not contain"));
  EXPECT_THAT(feed_with([](Timestamp time) { return Window{time, time + 2ms}; }), HasSubstr("overlap"));
  EXPECT_EQ(feed_with([](Timestamp) { return Window{at(0), at(10)}; }), "");
}

TEST_F(TimedKit, RefusesArgumentsOutOfRange) {
  EXPECT_THROW(tumbling(0ms), std::invalid_argument);
  EXPECT_THROW(session(-1ms), std::invalid_argument);
  EXPECT_THROW(hopping(1s, 2s), std::invalid_argument);
  EXPECT_THROW(hopping(1h, 1ms), std::invalid_argument);
  EXPECT_THROW((Join<Item, Item>{"join", {.from = 1ms, .to = 0ms}}), std::logic_error);
  EXPECT_THROW((Sequence<Item>{"sequence", "AB", -1ms}), std::logic_error);
  EXPECT_THAT(feed({INT64_MAX}), HasSubstr("out of range"));
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    all.sequence.add(ctx, static_cast<char>(item.kind), item);
  };
  EXPECT_THAT(feed({.kind = 'C'}), HasSubstr("no step 'C'"));
  EXPECT_THAT(feed({.kind = 'A', .padding = std::string(200'000, 'x')}), HasSubstr("200,000 bytes"));
}

TEST_F(TimedKit, AJoinSpreadsManyOrLargePairsOverTurns) {
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    item.kind == 0 ? all.join.add_left(ctx, item) : all.join.add_right(ctx, item);
  };
  script.on_alarm = [](Context& ctx, const Operators& all) {
    all.join.release(ctx, [&](const Item& left, const Item&) { ctx.emit("pairs", "key", Ids{{left.id}}); });
  };
  const std::string large(199'900, 'x');
  for (int id = 0; id < 200; ++id) feed({0, id});
  feed({1, 0, 1});
  for (int id = 0; id < 5; ++id) feed({100, id, id / 4, large});
  std::size_t pairs = 0;
  for (const auto& turn : kit.advance_watermark(Timestamp::max())) {
    EXPECT_EQ(turn.error, "");
    EXPECT_LE(turn.emits.size(), 64U);
    pairs += turn.emits.size();
  }
  EXPECT_EQ(pairs, 204U);
}

TEST_F(TimedKit, AJoinsOnlyItemSkipsTheQueueUntilAnEarlierOneArrives) {
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    item.kind == 0 ? all.join.add_left(ctx, item) : all.join.add_right(ctx, item);
  };
  feed({5});
  EXPECT_EQ(kit.alarm("key"), at(15));
  feed({7, 0, 1});
  EXPECT_THAT(kit.describe_rows("key"), testing::ElementsAre(HasSubstr("[0,7,"), HasSubstr("[1,5,")));
  feed({4, 0, 1});
  EXPECT_THAT(kit.describe_rows("key"), testing::Each(HasSubstr(R"("key":[0,)")));
}

TEST_F(TimedKit, AnInnerJoinThatBecomesAnOuterOneKnowsItsMatches) {
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    item.kind == 0 ? all.join.add_left(ctx, item) : all.join.add_right(ctx, item);
  };
  script.on_alarm = [](Context& ctx, const Operators& all) { all.join.release(ctx, ignore); };
  for (const Item& item : {Item{0, 1}, Item{1, 2, 1}, Item{2, 3}}) feed(item);
  advance(5);
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.join.release(ctx, ignore, [&](const Item& left) { closed.push_back({left.id}); });
  };
  advance(20);
  EXPECT_EQ(closed, Outputs{{3}});
}

TEST_F(TimedKit, AnUnorderedJoinNeedsAnAlarmOnlyForVeryManyPairs) {
  const auto pair = [&](const Item& left, const Item& right) { closed.push_back({left.id, right.id}); };
  script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
    item.kind == 0 ? all.unordered.add_left(ctx, item, pair) : all.unordered.add_right(ctx, item, pair);
  };
  script.declared.unordered = {"unordered", {.from = -10ms, .to = 10ms}};
  for (int id = 0; id < 64; ++id) feed({10, id});
  feed({15, 100, 1});
  EXPECT_EQ(closed.size(), 64U);
  feed({10, 64});
  EXPECT_FALSE(kit.alarm("key"));
  feed({11, 101, 1});
  EXPECT_EQ(closed.size(), 65U);

  // The second alarm fails, so that an item arrives whose key the first one has passed.
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    if (closed.size() > 65) throw std::runtime_error("not yet");
    all.unordered.release(ctx, pair);
  };
  EXPECT_EQ(advance(12), "not yet");
  EXPECT_EQ(closed.size(), 65U + 63U);
  EXPECT_EQ(feed({5, 65}), "");
  script.on_alarm = [&](Context& ctx, const Operators& all) { all.unordered.release(ctx, pair); };
  EXPECT_EQ(advance(26), "");
  EXPECT_EQ(std::set(closed.begin(), closed.end()).size(), closed.size());
  EXPECT_THAT(closed, testing::IsSupersetOf(Outputs{{64, 101}, {65, 100}, {65, 101}}));
  EXPECT_EQ(closed.size(), 2 * 66U);
  EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());
}

TEST_F(TimedKit, AnEntryExpiresAfterItsLastWrite) {
  script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
    closed = {{all.counts.update(ctx, item.id, [](std::int64_t& count) { ++count; }),
               all.seen.insert(ctx, item.id)}};
    if (item.kind == 1) throw std::runtime_error("undone");
  };
  const auto result_of = [&](const Item& item) { return feed(item), closed.at(0); };
  EXPECT_EQ(result_of({0}), (Output{1, true}));
  EXPECT_EQ(result_of({10}), (Output{2, false}));
  EXPECT_EQ(result_of({11}), (Output{3, true}));
  EXPECT_EQ(result_of({22, 0, 1}), (Output{1, true}));
  EXPECT_FALSE(kit.alarm("key"));
  advance(21);
  EXPECT_EQ(kit.describe_rows("key").size(), 2U);
  advance(22);
  EXPECT_THAT(kit.describe_rows("key"), testing::IsEmpty());
  EXPECT_EQ(result_of({INT64_MAX}), (Output{1, true}));
  EXPECT_THAT(kit.ask("key", "item", encode(json, Item{})).error,
              testing::AllOf(HasSubstr("'counts', which has a time to live"), HasSubstr("ctx.is_timed()")));
  EXPECT_THROW((Set<int>{"seen", {.time_to_live = 0ms}}), std::logic_error);
}

TEST_F(TimedKit, AnEntryThatHasExpiredForOneInputRemainsForAnEarlierOne) {
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    all.counts.put(ctx, item.id, 0);
  };
  for (const int id : {1, 2, 3, 4, 5}) feed({id % 2 == 0 ? 5 : 0, id});
  script.on_item = [&](Context& ctx, const Operators& all, const Item&) {
    closed = {{}, {all.counts.contains(ctx, 3), all.counts.erase(ctx, 1)}};
    for (const ScanOrder order : {ScanOrder::ascending, ScanOrder::descending})
      all.counts.scan(ctx, {.order = order}, [&](std::int64_t key) { closed[0].push_back(key); });
  };
  feed({11});
  EXPECT_EQ(closed, (Outputs{{2, 4, 4, 2}, {false, false}}));
  feed({10});
  EXPECT_EQ(closed, (Outputs{{2, 3, 4, 5, 5, 4, 3, 2}, {true, true}}));
}

TEST_F(TimedKit, InOrderServesAsTimers) {
  script.on_item = [](Context& ctx, const Operators& all, const Item& item) {
    all.sorted.add_at(ctx, at(item.id), item);
  };
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.sorted.release(ctx, [&](const Item& item) {
      closed.push_back({ms_of(ctx.event_time()), item.id});
      all.sorted.add_at(ctx, ctx.event_time() + 10ms, item);
    });
  };
  feed({1, 8});
  feed({2, 2});
  EXPECT_THAT(feed({2, 1}), HasSubstr("before that of this turn"));
  EXPECT_EQ(advance(18), "");
  EXPECT_EQ(closed, (Outputs{{2, 2}, {8, 8}, {12, 2}}));
}

TEST_F(TimedKit, TouchReportsADeadlineThatTheAlarmHasNotReached) {
  script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
    if (all.expiry.touch(ctx, 10ms)) closed.push_back({item.time});
  };
  script.on_alarm = [](Context& ctx, const Operators& all) {
    if (all.expiry.expired(ctx)) ctx.erase();
  };
  for (const int time : {0, 10, 21, 15}) feed({time});
  EXPECT_EQ(closed, Outputs{{21}});
  advance(31);
  EXPECT_FALSE(kit.empty());
  advance(32);
  EXPECT_TRUE(kit.empty());
}

TEST_F(TimedKit, WaitingInputHoldsTheWatermark) {
  feed({0});
  const auto count =
      std::exchange(script.on_item, [](Context& ctx, const Operators&, const Item&) { ctx.stash(); });
  feed({1});
  EXPECT_TRUE(kit.advance_watermark(at(10)).empty());
  script.on_item = [&](Context& ctx, const Operators& all, const Item& item) {
    count(ctx, all, item);
    ctx.unstash();
  };
  feed({10});
  const auto working = std::exchange(script.on_item, [](auto&&...) { throw Retry("later"); });
  kit.tell("other", "item", encode(json, Item{}), at(11));
  advance(20);
  EXPECT_EQ(closed, (Outputs{{0, 10, 2}}));
  script.on_item = working;
  kit.repeat("other");
  advance(20);
  EXPECT_TRUE(kit.empty());
}

TEST_F(TimedKit, AFailedAlarmOrAnOpenAskHoldsTheTypesDownstream) {
  testkit::Pipeline pipeline({.time = {{"first", TimeFrom::message}}, .upstream = {{"second", {"first"}}}});
  pipeline.record("first", "item", record_of({1}));
  const auto close = std::exchange(script.on_alarm, ignore);
  EXPECT_FALSE(pipeline.advance_watermark(at(10)).ok());
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    if (ctx.id() == "key") ctx.ask({"outside", "id"}, "item", Item{});
    close(ctx, all);
  };
  const testkit::Trace asked = pipeline.advance_watermark(at(10));
  EXPECT_TRUE(asked.ok());
  EXPECT_TRUE(pipeline.answer(asked.external_asks.at(0), "{}", json).ok());
  EXPECT_TRUE(pipeline.advance_watermark(at(10)).ok());
  EXPECT_EQ(closed, (Outputs{{0, 10, 1}, {0, 10, 2}}));
}

TEST_F(TimedKit, OnlyTellsFromUpstreamAreTimed) {
  for (const bool is_upstream : {true, false}) {
    testkit::PipelineOptions options{.time = {{"first", TimeFrom::message}, {"second", TimeFrom::message}}};
    if (is_upstream) options.upstream["second"] = {"first"};
    testkit::Pipeline pipeline(options);
    pipeline.record("first", "item", record_of({1}));
    EXPECT_EQ(pipeline.advance_watermark(Timestamp::max()).ok(), is_upstream);
    EXPECT_TRUE(pipeline.empty());
  }
  EXPECT_THROW(testkit::Pipeline({.upstream = {{"second", {"first"}}}}), testkit::Misuse);
  EXPECT_THROW(testkit::Pipeline({.upstream = {{"second", {"second"}}}}), testkit::Misuse);
}

TEST(UnorderedJoin, AnEntitysOnlyItemTakesOneSeekAndOneWrite) {
  static std::string calls;
  static shoal_status put_status;
  calls.clear();
  put_status = SHOAL_STATUS_OK;
  shoal_effects effects{};
  effects.origin = [](const shoal_turn*) { return std::uint64_t{0}; };
  effects.row_seek = [](const shoal_turn*, shoal_bytes, shoal_seek, shoal_row*) -> shoal_status {
    calls += "seek ";
    return SHOAL_STATUS_NOT_FOUND;
  };
  effects.row_put_expiring = [](const shoal_turn*, const shoal_row*, std::int64_t expires_ms) {
    calls += "put until " + std::to_string(expires_ms);
    return put_status;
  };
  shoal_turn turn{};
  turn.effects = &effects;
  turn.timing = SHOAL_TIMING_TIMED;
  const detail::TypeInfo type;
  Context ctx(turn, type);
  const auto add = [&] { Operators{}.unordered.add_left(ctx, {}, ignore); };
  add();
  EXPECT_EQ(calls, "seek put until 10");
  put_status = SHOAL_STATUS_UNSUPPORTED;
  EXPECT_THAT(add, testing::ThrowsMessage<EffectError>(HasSubstr("shoal cluster raise-version 4")));
}

TEST(Windows, AddingToAnOpenWindowTakesTwoCallsAndNoAllocation) {
  int calls = 0;
  shoal_effects effects{};
  effects.size = sizeof(effects);
  effects.row_seek = [](const shoal_turn* turn, shoal_bytes key, shoal_seek, shoal_row* row) -> shoal_status {
    *row = {key, detail::to_abi(std::string_view("\1"))};
    ++*static_cast<int*>(turn->state);
    return SHOAL_STATUS_OK;
  };
  effects.row_put = [](const shoal_turn* turn, const shoal_row*) -> shoal_status {
    ++*static_cast<int*>(turn->state);
    return SHOAL_STATUS_OK;
  };
  shoal_turn turn{};
  turn.size = sizeof(turn);
  turn.effects = &effects;
  turn.state = &calls;
  turn.timing = SHOAL_TIMING_TIMED;
  const detail::TypeInfo type;
  Context ctx(turn, type);
  reset_allocations();
  Windows<int>{"counts", tumbling(1h)}.add(ctx, [](int& count) { ++count; });
  EXPECT_EQ(allocations().count, 0U);
  EXPECT_EQ(calls, 2);
}

TEST(Windows, ClosingALongHoppingWindowSeeksEachPaneOnce) {
  struct Host {
    testkit::Rows stored = {};
    testkit::Expiries expiries = {};
    testkit::TurnRows rows{stored, expiries, "key", 0};
    int seeks = 0;
    std::int64_t alarm_ms = 0;
  } host;
  static constexpr auto of = [](const shoal_turn* turn) { return static_cast<Host*>(turn->state); };
  shoal_effects effects{};
  effects.row_seek = [](const shoal_turn* turn, shoal_bytes key, shoal_seek seek, shoal_row* row) {
    ++of(turn)->seeks;
    return of(turn)->rows.seek(detail::to_view(key), seek, *row);
  };
  effects.row_put = [](const shoal_turn* turn, const shoal_row* row) {
    return of(turn)->rows.put(detail::to_view(row->key), detail::to_view(row->value), INT64_MAX);
  };
  effects.set_alarm = [](const shoal_turn* turn, std::int64_t time_ms) -> shoal_status {
    of(turn)->alarm_ms = time_ms;
    return SHOAL_STATUS_OK;
  };
  effects.row_erase = [](const shoal_turn* turn, shoal_bytes key) {
    return of(turn)->rows.erase(detail::to_view(key));
  };
  shoal_turn turn{};
  turn.effects = &effects;
  turn.state = &host;
  turn.timing = SHOAL_TIMING_TIMED;
  detail::TypeInfo type;
  type.hooks.on_alarm = true;
  Scripted entity;
  script = {};
  script.declared.windows = {"windows", hopping(100ms, 1ms)};
  std::vector<std::int64_t> ids;
  for (std::int64_t id = 0; id < 100; ++id) {
    turn.event_time_ms = turn.watermark_ms = 1000 + id;
    Context ctx(turn, type);
    script.declared.count(ctx, {.id = ids.emplace_back(id)});
  }
  std::vector<std::int64_t> last;
  script.on_alarm = [&](Context& ctx, const Operators& all) {
    all.windows.close(ctx, [&](Window, const Ids& found) { last = found.all; });
  };
  for (std::int64_t time_ms = 1000; time_ms < 1100; ++time_ms) {
    turn.event_time_ms = turn.watermark_ms = time_ms;
    host.seeks = 0;
    Context ctx(turn, type);
    detail::run_alarm_pass(entity, ctx);
    ASSERT_EQ(host.alarm_ms, time_ms + 1);
  }
  EXPECT_EQ(last, ids);
  EXPECT_LE(host.seeks, 100 + 15);
}

}  // namespace
}  // namespace shoal::tests

SHOAL_MODULE("operators", "1",
             shoal::entity<shoal::tests::Scripted>("first").on<shoal::tests::Item>("item", shoal::json),
             shoal::entity<shoal::tests::Scripted>("second").on<shoal::tests::Item>("item", shoal::json))
