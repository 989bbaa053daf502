// Goal: Map, Set and Deque behave like the standard containers, and keep their rows through everything but
// an erasure. Method: the testkit runs each test's code as a turn; random operations are compared with an
// oracle.
#include "shoal/rows.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "allocations.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using namespace std::string_literals;
using shoal::Context;
using shoal::ScanOrder;
using shoal::Status;
using shoal::testkit::Kit;
using shoal::testkit::Turn;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

struct Run {};
struct Lot {
  std::int64_t price = 0;
  SHOAL_FIELDS(Lot, price)
};
struct NewerLot {
  std::int64_t price = 0;
  std::optional<std::string> buyer;
  SHOAL_FIELDS(NewerLot, price, buyer)
};
struct History {
  shoal::Deque<int> queue{"queue"};
  SHOAL_FIELDS(History, queue)
};

using Pair = std::tuple<std::string, int>;
struct Store;
std::function<void(Context&, Store&)> script;

// The name of `pairs` is a prefix of that of `lots`.
struct Store {
  shoal::Map<Pair, int> pairs{"lot"};
  const shoal::Map<std::int64_t, Lot> lots{"lots"};
  shoal::Set<std::string> words{"words"};
  History history;
  SHOAL_FIELDS(Store, pairs, lots, words, history)

  void on(Context& ctx, const Run&) { script(ctx, *this); }
};

struct OnlyRows {
  shoal::Set<int> seen{"seen"};
  SHOAL_FIELDS(OnlyRows, seen)

  OnlyRows() = default;
  explicit OnlyRows(Context& ctx) {
    if (ctx.id() == "early") seen.insert(ctx, 0);
  }
  void on(Context& ctx, const Run&) const { seen.insert(ctx, 1); }
  void on_stop(Context& ctx, shoal::StopReason) const {
    if (seen.contains(ctx, 1)) seen.erase(ctx, 1);
  }
};

struct Twice {
  shoal::Set<int> one{"queue"};
  History history;
  SHOAL_FIELDS(Twice, one, history)
  void on(Context&, const Run&) {}
};
struct Misnamed {
  shoal::Set<int> one{"a\0b"};
  SHOAL_FIELDS(Misnamed, one)
  void on(Context&, const Run&) {}
};
struct Leaky {
  int saved = 0;
  int lost = 0;
  SHOAL_FIELDS(Leaky, saved)
};
struct Leaking {
  shoal::Deque<Leaky> values{"values"};
  SHOAL_FIELDS(Leaking, values)
  void on(Context&, const Run&) {}
};
struct Undeclared {
  void on(Context& ctx, const Run&) const { shoal::Set<int>{"local"}.insert(ctx, 1); }
};

class Rows : public testing::Test {
 protected:
  Turn attempt(std::function<void(Context&, Store&)> code, std::string_view id = "a") {
    script = std::move(code);
    return kit.tell(id, "run");
  }
  void run(std::function<void(Context&, Store&)> code, std::string_view id = "a") {
    const Turn turn = attempt(std::move(code), id);
    EXPECT_TRUE(turn.ok()) << turn.error;
  }

  Kit kit{"store"};
};

struct Oracle {
  std::map<Pair, int> pairs;
  std::set<std::string> words;
  std::deque<int> queue;
};

class RandomOperations {
 public:
  explicit RandomOperations(unsigned seed) : random_(seed) {}

  int below(int end) { return static_cast<int>(random_() % static_cast<unsigned>(end)); }

  void change(Context& ctx, const Store& store, Oracle& oracle) {
    const Pair key = pair();
    const std::string& word = std::get<0>(key);
    const int value = below(1000);
    const auto& queue = store.history.queue;
    switch (below(9)) {
      case 0:
        oracle.pairs[key] = value;
        return store.pairs.put(ctx, key, value);
      case 1:
        ASSERT_EQ(store.pairs.update(ctx, key, [&](int& sum) { sum += value; }), oracle.pairs[key] += value);
        return;
      case 2:
        ASSERT_EQ(store.pairs.erase(ctx, key), oracle.pairs.erase(key) == 1);
        return;
      case 3:
        ASSERT_EQ(store.words.insert(ctx, word), oracle.words.insert(word).second);
        return;
      case 4:
        ASSERT_EQ(store.words.erase(ctx, word), oracle.words.erase(word) == 1);
        return;
      case 5:
        oracle.queue.push_back(value);
        return queue.push_back(ctx, value);
      case 6:
        oracle.queue.push_front(value);
        return queue.push_front(ctx, value);
      case 7:
        ASSERT_EQ(queue.pop_back(ctx), !oracle.queue.empty());
        if (!oracle.queue.empty()) oracle.queue.pop_back();
        return;
      default:
        ASSERT_EQ(queue.pop_front(ctx), !oracle.queue.empty());
        if (!oracle.queue.empty()) oracle.queue.pop_front();
    }
  }

  void compare_map(const Context& ctx, const Store& store, const std::map<Pair, int>& oracle) {
    const Pair key = pair();
    ASSERT_EQ(store.pairs.contains(ctx, key), oracle.contains(key));
    ASSERT_EQ(store.pairs.get(ctx, key).value_or(-1), oracle.contains(key) ? oracle.at(key) : -1);
    ASSERT_EQ(store.pairs.empty(ctx), oracle.empty());

    shoal::KeyRange<Pair> range;
    std::vector<std::pair<Pair, int>> expected(oracle.begin(), oracle.end()), found;
    const auto restrict = [&](shoal::KeyBound<Pair>& bound, auto holds) {
      const Pair limit = pair();
      const int parts = below(5);
      if (parts == 1) bound = std::get<0>(limit);
      if (parts == 2) bound = limit;
      std::erase_if(expected, [&](const auto& row) {
        return (parts == 1 && !holds(std::get<0>(row.first), std::get<0>(limit))) ||
               (parts == 2 && !holds(row.first, limit));
      });
    };
    restrict(range.prefix, std::equal_to<>{});
    restrict(range.from, std::greater_equal<>{});
    restrict(range.after, std::greater<>{});
    restrict(range.before, std::less<>{});
    if (below(2) == 0) {
      range.order = ScanOrder::descending;
      std::reverse(expected.begin(), expected.end());
    }
    const auto count_max = static_cast<std::size_t>(below(30)) + 1;
    expected.resize(std::min(expected.size(), count_max));
    store.pairs.scan(ctx, range, [&](const Pair& each, int value) {
      found.emplace_back(each, value);
      return found.size() < count_max;
    });
    ASSERT_EQ(found, expected);
  }

  void compare_set(const Context& ctx, const Store& store, const std::set<std::string>& oracle) {
    const std::string start = text();
    ASSERT_EQ(store.words.contains(ctx, start), oracle.contains(start));
    std::vector<std::string> expected(oracle.begin(), oracle.end()), found;
    std::erase_if(expected, [&](const std::string& word) { return !word.starts_with(start); });
    store.words.scan(ctx, {.prefix = start}, [&](const std::string& word) { found.push_back(word); });
    ASSERT_EQ(found, expected);
  }

  void compare_deque(const Context& ctx, const shoal::Deque<int>& queue, const std::deque<int>& oracle) {
    ASSERT_EQ(queue.size(ctx), oracle.size());
    ASSERT_EQ(queue.front(ctx).value_or(-1), oracle.empty() ? -1 : oracle.front());
    ASSERT_EQ(queue.back(ctx).value_or(-1), oracle.empty() ? -1 : oracle.back());
    const auto index = static_cast<std::size_t>(below(10));
    ASSERT_EQ(queue.get(ctx, index).value_or(-1), index < oracle.size() ? oracle[index] : -1);
    ASSERT_FALSE(queue.get(ctx, SIZE_MAX));
    std::deque<int> forwards, backwards;
    queue.scan(ctx, [&](int value) { forwards.push_back(value); });
    queue.scan(ctx, ScanOrder::descending, [&](int value) { backwards.push_front(value); });
    ASSERT_EQ(forwards, oracle);
    ASSERT_EQ(backwards, oracle);
  }

 private:
  std::string text() {
    std::string made;
    for (int left = below(3); left > 0; --left) made += "\0\1a\xFF"[below(4)];
    return made;
  }
  Pair pair() { return {text(), below(5) * 255 - 511 + below(2)}; }

  std::mt19937 random_;
};

TEST_F(Rows, EqualAnOracleThroughFailedTurnsStopsReloadsAndErasures) {
  const unsigned seed = std::random_device{}();
  SCOPED_TRACE("seed " + std::to_string(seed));
  RandomOperations random(seed);
  std::map<std::string, Oracle> oracles;
  for (int step = 0; step < 1500 && !HasFailure(); ++step) {
    const std::string id = random.below(2) == 0 ? "a" : "b";
    const int outcome = random.below(200);
    Oracle changed = oracles[id];
    const auto code = [&](Context& ctx, Store& store) {
      for (int left = random.below(8); left > 0; --left) random.change(ctx, store, changed);
      random.compare_map(ctx, store, changed.pairs);
      random.compare_set(ctx, store, changed.words);
      random.compare_deque(ctx, store.history.queue, changed.queue);
      if (outcome < 40) throw std::runtime_error("planned");
      if (outcome < 50) ctx.passivate();
      if (outcome == 50) ctx.stop();
      if (outcome == 51) ctx.erase();
    };
    ASSERT_EQ(attempt(code, id).error, outcome < 40 ? "planned" : "");
    if (outcome >= 40) oracles[id] = outcome == 51 ? Oracle{} : changed;
    if (outcome >= 190) {
      ASSERT_EQ(kit.reload(id), Status::ok);
    }
  }
}

TEST_F(Rows, AreUndoneBeforeATurnIsRepeated) {
  int attempts = 0;
  attempt([&](Context& ctx, Store& store) {
    store.history.queue.push_back(ctx, ++attempts);
    if (attempts == 1) throw shoal::Retry("later");
  });
  EXPECT_TRUE(kit.repeat("a").ok());
  EXPECT_THAT(kit.describe_rows("a"), ElementsAre(R"({"map":"queue","key":0,"value":2})"));
}

TEST_F(Rows, MayChangeDuringAScan) {
  run([](Context& ctx, Store& store) {
    for (const int key : {1, 2, 3, 5}) store.lots.put(ctx, key, {key});
    std::vector<std::int64_t> prices;
    store.lots.scan(ctx, [&](std::int64_t key, const Lot& lot) {
      store.lots.erase(ctx, key);
      if (key == 1) store.lots.erase(ctx, 2);
      if (key == 3) store.lots.put(ctx, 4, {40});
      store.lots.put(ctx, -key, {});
      prices.push_back(lot.price);
    });
    EXPECT_THAT(prices, ElementsAre(1, 3, 40, 5));
    store.lots.scan(ctx, {.before = 0U, .order = ScanOrder::descending},
                    [&](std::int64_t key) { store.lots.erase(ctx, key); });
    EXPECT_TRUE(store.lots.empty(ctx));
  });
}

TEST_F(Rows, AddNothingToTheStateAndAreDescribed) {
  run([](Context& ctx, Store& store) {
    store.pairs.put(ctx, {"JFK", -7}, 1);
    store.lots.put(ctx, 3, {30});
    store.words.insert(ctx, "w");
    shoal::Set<int>{"former"}.insert(ctx, 1);
  });
  EXPECT_EQ(kit.save("a"), R"({"history":{}})");
  kit.rows("a")["x"] = "";
  const std::string unknown = R"("value":null,"error":"the module has no collection with this name"})";
  EXPECT_THAT(
      kit.describe_rows("a"),
      ElementsAre(R"({"map":"former","key":1,)" + unknown, R"({"map":"lot","key":["JFK",-7],"value":1})",
                  R"({"map":"lots","key":3,"value":{"price":30}})",
                  R"({"map":"words","key":"w","value":null})", R"({"map":"x","key":null,)" + unknown));
}

TEST_F(Rows, KeepUnknownFieldsInAnUpdate) {
  run([](Context& ctx, Store& store) {
    const shoal::Map<std::int32_t, NewerLot> newer{"lots"};
    newer.put(ctx, 1, {10, "ann"});
    store.lots.update(ctx, 1, [](Lot& lot) { ++lot.price; });
    EXPECT_EQ(store.lots.get(ctx, 1)->price, 11);
    EXPECT_EQ(newer.get(ctx, 1)->buyer, "ann");
  });
}

TEST_F(Rows, ThatCannotBeDecodedFailTheTurnAndStay) {
  run([](Context& ctx, Store&) {
    shoal::Map<int, std::string>{"lots"}.put(ctx, 7, "text");
    shoal::Set<int>{"words"}.insert(ctx, 8);
  });
  const shoal::testkit::Rows before = kit.rows("a");
  const Turn turn = attempt([](Context& ctx, Store& store) { store.lots.update(ctx, 7, [](Lot&) {}); });
  EXPECT_EQ(turn.status, Status::failed);
  EXPECT_THAT(turn.error, AllOf(HasSubstr("row 7 of 'lots' cannot be decoded"), HasSubstr("erase the row")));
  EXPECT_THAT(attempt([](Context& ctx, Store& store) { store.words.scan(ctx, [](const auto&) {}); }).error,
              HasSubstr("row 8 of 'words' cannot be decoded: the key does not match"));
  EXPECT_EQ(kit.rows("a"), before);
  EXPECT_THAT(kit.describe_rows("a").front(), HasSubstr(R"("key":7,"value":null,"error":"row 7 of)"));
  run([](Context& ctx, Store& store) { EXPECT_TRUE(store.lots.erase(ctx, 7)); });
}

TEST_F(Rows, HaveLimitsPerKeyAndPerTurn) {
  const std::string longest(1024 - "words\0\2\0"s.size(), 'x');
  run([&](Context& ctx, Store& store) {
    store.words.insert(ctx, longest);
    EXPECT_FALSE(store.words.contains(ctx, longest + 'x'));
    EXPECT_FALSE(store.words.erase(ctx, longest + 'x'));
    for (int i = 0; i < 16'200; ++i) store.pairs.put(ctx, {longest.substr(9), 0}, i);
  });
  EXPECT_THAT(attempt([&](Context& ctx, Store& store) { store.words.insert(ctx, longest + 'x'); }).error,
              AllOf(HasSubstr("xx... of 'words'"), HasSubstr("use a shorter key")));
  const auto insert = [&](int count) {
    return attempt([&](Context& ctx, Store& store) {
      for (int i = 0; i < count; ++i) store.words.insert(ctx, std::to_string(i) + longest.substr(5));
    });
  };
  EXPECT_THAT(insert(16'200).error, HasSubstr("spread them over several turns"));
  EXPECT_EQ(kit.rows("a").size(), 2U);
  EXPECT_TRUE(insert(16'000).ok());
}

TEST(RowTypes, MayHaveOnlyRowsWhichNeedATurn) {
  Kit kit("only-rows");
  EXPECT_TRUE(kit.tell("a", "run").ok());
  EXPECT_EQ(kit.save("a"), "{}");
  EXPECT_EQ(kit.reload("a"), Status::ok);
  EXPECT_THAT(kit.stop("a", shoal::StopReason::shutdown).error, HasSubstr("erase row 1 of 'seen': a const"));
  EXPECT_EQ(kit.rows("a").size(), 1U);
  EXPECT_THAT(kit.tell("early", "run").error, HasSubstr("a constructor cannot use rows"));
}

TEST(RowTypes, AreCheckedAtLoading) {
  const auto refused = [](const char* text) {
    return testing::ThrowsMessage<shoal::testkit::Misuse>(HasSubstr(text));
  };
  EXPECT_THAT([] { Kit kit("twice"); }, refused("the collection name 'queue' is used twice"));
  EXPECT_THAT([] { Kit kit("misnamed"); }, refused("the collection name 'a"));
  EXPECT_THAT([] { Kit kit("leaking"); }, refused("Leaky has a member that is not saved"));
  Kit kit("undeclared");
  EXPECT_EQ(kit.type().flags & SHOAL_ENTITY_TYPE_ROWS, 0U);
  EXPECT_THAT(kit.tell("a", "run").error, HasSubstr("list the collection in the behaviour's SHOAL_FIELDS"));
}

// A host that always finds the same row.
struct FixedHost {
  FixedHost() {
    effects.size = sizeof(effects);
    effects.row_seek = [](const shoal_turn*, shoal_bytes, shoal_seek, shoal_row* row) -> shoal_status {
      row->key = shoal::detail::to_abi(std::string_view("queue\0\x21\5", 8));
      return SHOAL_STATUS_OK;
    };
    effects.row_put = [](const shoal_turn*, const shoal_row*) -> shoal_status { return SHOAL_STATUS_OK; };
    effects.row_erase = [](const shoal_turn*, shoal_bytes) -> shoal_status { return SHOAL_STATUS_OK; };
    turn.effects = &effects;
  }

  shoal_effects effects{};
  shoal_turn turn{};
  shoal::detail::TypeInfo type;
};

TEST(RowCalls, DoNotAllocate) {
  const FixedHost host;
  Context ctx(host.turn, host.type);
  const shoal::Deque<Lot> queue{"queue"};
  shoal::tests::reset_allocations();
  queue.push_back(ctx, {1});
  const bool popped = queue.size(ctx) == 1 && queue.pop_front(ctx);
  shoal::Map<Pair, Lot>{"lots"}.put(ctx, {"a key that is too long for a small string", 1}, {2});
  EXPECT_EQ(shoal::tests::allocations().count, 0U);
  EXPECT_TRUE(popped);
}

}  // namespace

SHOAL_MODULE("rows", "1", shoal::entity<Store>("store").on<Run>("run", shoal::json),
             shoal::entity<OnlyRows>("only-rows").on<Run>("run", shoal::json),
             shoal::entity<Twice>("twice").on<Run>("run", shoal::json),
             shoal::entity<Misnamed>("misnamed").on<Run>("run", shoal::json),
             shoal::entity<Leaking>("leaking").on<Run>("run", shoal::json),
             shoal::entity<Undeclared>("undeclared").on<Run>("run", shoal::json))
