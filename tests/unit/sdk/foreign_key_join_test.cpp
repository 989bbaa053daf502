// Goal: a foreign-key join ends with the rows of a left join, never reports a stale value, and fans out in
// bounded turns. Method: a kit for each type, between which the test delivers the tells in any order.
#include "shoal/foreign_key_join.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::testkit::Kit;
using shoal::testkit::Message;
using shoal::testkit::Turn;
using testing::ElementsAre;
using testing::HasSubstr;

struct Profile {
  int number = 0;
  std::string padding = {};
  SHOAL_FIELDS(Profile, number, padding)
};

// `customer` is percent-encoded, so that JSON can hold any key.
struct Placed {
  int number = 0;
  std::optional<std::string> customer = {};
  SHOAL_FIELDS(Placed, number, customer)
};
struct Vanish {};
struct Get {};

// The numbers of the order and of its customer.
using Result = std::pair<int, std::optional<int>>;

struct Order {
  shoal::ForeignKeyJoin<Placed, Profile> buyer{"buyer", {.to = "customer", .erases_entity = true}};
  SHOAL_FIELDS(Order, buyer)

  void on(shoal::Context& ctx, const Placed& placed) const {
    buyer.put(ctx, placed, shoal::detail::percent_decoded(placed.customer.value_or("")));
  }
  void on(shoal::Context& ctx, shoal::Tombstone) const {
    buyer.erase(ctx);
    ctx.emit("out", ctx.id(), shoal::Tombstone{});
  }
  void on(shoal::Context& ctx, const Vanish&) const { ctx.erase(); }
  void on(shoal::Context& ctx, const shoal::JoinAnswer<Profile>& answer) const {
    buyer.receive(ctx, answer, [&](const Placed& placed, const std::optional<Profile>& profile) {
      ctx.emit("out", ctx.id(),
               Result{placed.number, profile ? std::optional(profile->number) : std::nullopt});
    });
  }
};

// The second version of both values.
struct Text {
  std::string text;
  SHOAL_FIELDS(Text, text)

  void migrate(const Profile& older) { text = std::to_string(older.number); }
  void revert(Profile& older) const { older.number = std::stoi(text); }
  void migrate(const Placed& older) { text = std::to_string(older.number); }
};

// It is on both sides, with an integer as its key.
struct Employee {
  shoal::Referenced<Text, Profile> value{"value"};
  shoal::ForeignKeyJoin<Text, Text, Placed> buyer{"buyer", {.to = "employee"}};
  SHOAL_FIELDS(Employee, value, buyer)

  void on(shoal::Context& ctx, const Text& text) const {
    value.put(ctx, text);
    buyer.put(ctx, text, std::optional(7));
  }
  auto on(shoal::Context& ctx, const Get&) const { return std::pair(value.get(ctx), buyer.get(ctx)); }
  void on(shoal::Context& ctx, const shoal::JoinRequest& request) const { value.receive(ctx, request); }
  void on(shoal::Context& ctx, const shoal::JoinAnswer<Text>& answer) const {
    buyer.receive(ctx, answer, [&](const Text& own, const std::optional<Text>& manager) {
      ctx.emit("out", ctx.id(), own.text + " for " + manager.value_or(Text{"nobody"}).text);
    });
  }
};

class ForeignKeyJoin : public testing::Test {
 protected:
  template <class Value>
  static shoal::testkit::RecordInput input(const std::string& key, const std::optional<Value>& value) {
    return {.key = key, .value = value ? std::optional(shoal::encode(shoal::json, *value)) : std::nullopt};
  }
  Turn change(const std::string& id, const std::optional<Profile>& profile) {
    return take(customers_.record("put", input(id, profile)));
  }
  Turn place(const std::string& id, const std::optional<Placed>& placed) {
    return take(orders_.record("placed", input(id, placed)));
  }

  Turn take(Turn turn) {
    EXPECT_EQ(turn.error, "");
    pending_.insert(pending_.end(), turn.tells.begin(), turn.tells.end());
    for (const auto& emit : turn.emits) {
      if (emit.value) {
        results_[*emit.key].push_back(shoal::decode<Result>(shoal::json, *emit.value));
      } else {
        results_.erase(*emit.key);
      }
    }
    return turn;
  }

  Turn deliver(std::size_t index = 0) {
    const Message message = pending_.at(index);
    pending_.erase(pending_.begin() + static_cast<std::ptrdiff_t>(index));
    return take(
        (message.type == "order" ? orders_ : customers_).tell(message.id, message.message, message.body));
  }
  // Returns the greatest number of tells of one turn.
  std::size_t drain() {
    std::size_t tells_max = 0;
    while (!pending_.empty()) tells_max = std::max(tells_max, deliver().tells.size());
    return tells_max;
  }

  void subscribe(int count) {
    for (int number = 0; number < count; ++number) place(std::to_string(number), Placed{0, "c"});
    drain();
    results_.clear();
  }
  // The number of orders for each sequence of customers' numbers.
  std::map<std::vector<int>, int> histories() const {
    std::map<std::vector<int>, int> counts;
    for (const auto& [id, results] : results_) {
      std::vector<int> numbers;
      for (const Result& result : results) numbers.push_back(result.second.value_or(-1));
      ++counts[numbers];
    }
    return counts;
  }

  Kit customers_{"customer"};
  Kit orders_{"order"};
  std::deque<Message> pending_;
  std::map<std::string, std::vector<Result>> results_;
};

class ForeignKeyJoinOracle : public ForeignKeyJoin, public testing::WithParamInterface<unsigned> {
 protected:
  std::size_t below(std::size_t count) { return random_() % count; }
  static std::string key_of(const Placed& placed) {
    return shoal::detail::percent_decoded(placed.customer.value_or(""));
  }

  // Each value has a greater number than all before it.
  void change_something(int number) {
    const std::string& id = ids_[below(ids_.size())];
    if (below(2) == 0) {
      const auto profile = below(4) == 0 ? std::nullopt : std::optional(Profile{number});
      change(id, right_[id] = profile);
      owners_[number] = id;
      return;
    }
    std::optional<Placed> placed = Placed{number};
    if (below(5) != 0) placed->customer = shoal::detail::percent_encoded(ids_[below(ids_.size())]);
    place(id, left_[id] = below(5) == 0 ? std::nullopt : placed);
  }

  void deliver_any() {
    const Turn turn = deliver(below(pending_.size()));
    if (turn.emits.empty()) return;
    const auto& placed = left_[turn.entity_id];
    const std::vector<Result>& results = results_[turn.entity_id];
    const auto& [order, customer] = results.back();
    ASSERT_TRUE(placed);
    EXPECT_EQ(order, placed->number);
    if (!customer) return;
    EXPECT_EQ(owners_[*customer], key_of(*placed));
    for (std::size_t index = 0; index + 1 < results.size(); ++index) {
      EXPECT_TRUE(results[index].first != order || results[index].second < customer) << "it is stale";
    }
  }

  const std::vector<std::string> ids_{"a", "100%41", "caf\xC3\xA9", std::string("\0\1\xFF", 3)};
  std::mt19937 random_{GetParam()};
  std::map<std::string, std::optional<Placed>> left_;
  std::map<std::string, std::optional<Profile>> right_;
  std::map<int, std::string> owners_;
};

TEST_P(ForeignKeyJoinOracle, EqualsALeftJoinInAnyOrderOfMessages) {
  for (int number = 1; number <= 300; ++number) {
    change_something(number);
    for (std::size_t count = below(4); count > 0 && !pending_.empty(); --count) deliver_any();
    if (number % 30 != 0) continue;
    while (!pending_.empty()) deliver_any();
    std::map<std::string, Result> wanted, found;
    for (const auto& [id, placed] : left_) {
      if (!placed) continue;
      const std::optional<Profile>& profile = right_[key_of(*placed)];
      wanted[id] = {placed->number, profile ? std::optional(profile->number) : std::nullopt};
    }
    for (const auto& [id, results] : results_) found[id] = results.back();
    ASSERT_EQ(found, wanted);
  }
  for (const std::string& id : ids_) change(id, std::nullopt), place(id, std::nullopt);
  while (!pending_.empty()) deliver_any();
  EXPECT_TRUE(customers_.empty());
  EXPECT_TRUE(orders_.empty());
}

INSTANTIATE_TEST_SUITE_P(Seeds, ForeignKeyJoinOracle, testing::Range(0U, 30U));

TEST_F(ForeignKeyJoin, FollowsBothSides) {
  place("o", Placed{1, "c"});
  drain();
  for (const auto& profile : {Profile{10}, Profile{10}, Profile{11}}) change("c", profile);
  drain();
  place("o", Placed{2, "c"});
  drain();
  change("c", std::nullopt);
  EXPECT_TRUE(change("c", std::nullopt).tells.empty());
  drain();
  const std::optional<int> none;
  EXPECT_THAT(results_["o"],
              ElementsAre(Result{1, none}, Result{1, 10}, Result{1, 11}, Result{2, 11}, Result{2, none}));
}

TEST_F(ForeignKeyJoin, AnOrderThatChangesFasterThanItsAnswersArriveGetsResults) {
  change("c", Profile{10});
  place("o", Placed{1, "c"});
  deliver();
  place("o", Placed{2, "c"});
  deliver();
  EXPECT_THAT(results_["o"], ElementsAre(Result{2, 10}));
  drain();
  EXPECT_EQ(results_["o"].size(), 1U);
}

TEST_F(ForeignKeyJoin, AChangeDuringAFanOutGoesOnceAround) {
  subscribe(3 * 1024);
  EXPECT_EQ(change("c", Profile{1}).tells.size(), 1024U + 1);
  EXPECT_EQ(change("c", Profile{2}).tells.size(), 1024U + 1);
  EXPECT_EQ(pending_.size(), 2 * (1024U + 1));
  std::size_t turns = 0;
  for (; !pending_.empty(); ++turns) EXPECT_LE(deliver().tells.size(), 1024U + 1);
  EXPECT_EQ(turns, 4 * (1024U + 1) - 1);
  EXPECT_EQ(histories(), (std::map<std::vector<int>, int>{{{1, 2}, 1024}, {{2}, 2048}}));
}

TEST_F(ForeignKeyJoin, LargeValuesMakeTurnsShorterAndFrequentChangesStarveNobody) {
  subscribe(8);
  for (int number = 1; number <= 3; ++number)
    EXPECT_EQ(change("c", Profile{number, std::string(100'000, 'x')}).tells.size(), 3U + 1);
  EXPECT_EQ(drain(), 3U + 1);
  EXPECT_EQ(histories(), (std::map<std::vector<int>, int>{{{1, 3}, 3}, {{2, 3}, 3}, {{3}, 2}}));
}

TEST_F(ForeignKeyJoin, AnErasedOrderIsUnsubscribedByTheNextChange) {
  subscribe(1);
  take(orders_.tell("0", "vanish"));
  change("c", Profile{1});
  drain();
  EXPECT_TRUE(results_.empty());
  EXPECT_EQ(customers_.rows("c").size(), 1U);
}

TEST_F(ForeignKeyJoin, AnOrderRejoinsAnErasedCustomerWithItsNextChange) {
  subscribe(1);
  for (const int number : {1, 2, 3}) change("c", Profile{number});
  drain();
  customers_.rows("c").clear();
  change("c", Profile{4});
  place("0", Placed{1, "c"});
  drain();
  EXPECT_EQ(results_["0"].back(), (Result{1, 4}));
}

TEST_F(ForeignKeyJoin, RowsAreMigratedAndReverted) {
  change("c", Profile{5});
  subscribe(1);
  Kit employees("employee");
  employees.rows("e") = customers_.rows("c");
  employees.rows("e").insert(*orders_.rows("0").begin());
  EXPECT_EQ(employees.ask("e", "get").reply->body, R"([{"text":"5"},{"text":"0"}])");
  EXPECT_THAT(employees.describe_rows("e"), testing::Each(testing::Not(HasSubstr("error"))));

  EXPECT_TRUE(employees.tell("e", "set", R"({"text":"6"})").ok());
  customers_.rows("c") = employees.rows("e");
  place("0", Placed{1, "c"});
  drain();
  EXPECT_THAT(results_["0"], ElementsAre(Result{1, 6}));
}

TEST(ForeignKeyJoinInAPipeline, ATypeJoinsWithItself) {
  shoal::testkit::Pipeline pipeline;
  std::vector<std::string> results;
  for (const auto& [id, text] : {std::pair{"1", "100"}, {"7", "700"}}) {
    for (const auto& emit :
         pipeline.tell("employee", id, "set", shoal::encode(shoal::json, Text{text})).emits)
      results.push_back(shoal::decode<std::string>(shoal::json, *emit.value));
  }
  EXPECT_THAT(results, ElementsAre("100 for nobody", "100 for 700", "700 for 700"));
}

TEST_F(ForeignKeyJoin, MistakesAreNamed) {
  const auto error_of_order = [&](const std::string& id, const std::string& customer) {
    return orders_.record("placed", input(id, std::optional(Placed{1, customer}))).error;
  };
  EXPECT_EQ(error_of_order(std::string(800, 'o'), std::string(1024, 'c')), "");
  EXPECT_THAT(error_of_order("o", std::string(1025, 'c')),
              HasSubstr("'buyer' got a foreign key of over 1,024"));
  EXPECT_THAT(error_of_order(std::string(801, 'o'), "c"),
              HasSubstr("'buyer' needs an entity id of at most 800"));
  EXPECT_THAT(
      customers_.record("put", input("c", std::optional(Profile{1, std::string(200'000, 'x')}))).error,
      HasSubstr("'value' got a value of over 200,000 bytes"));
  EXPECT_THAT(
      orders_.tell("o", "buyer", shoal::encode(shoal::json, shoal::JoinAnswer<Profile>{"seller"})).error,
      HasSubstr("'buyer' got an answer for 'seller'"));
  const auto without_type = [] { return shoal::ForeignKeyJoin<Placed, Profile>("buyer", {}); };
  EXPECT_THAT(without_type, testing::ThrowsMessage<std::logic_error>(HasSubstr("{.to = ")));
}

}  // namespace

SHOAL_MODULE("joins", "1.0.0", shoal::referenced_table<Profile>("customer", shoal::json),
             shoal::entity<Order>("order")
                 .on<Placed>("placed", shoal::json)
                 .on<Vanish>("vanish", shoal::json)
                 .on<shoal::JoinAnswer<Profile>>("buyer", shoal::json),
             shoal::entity<Employee>("employee")
                 .on<Text>("set", shoal::json)
                 .on<Get>("get", shoal::json)
                 .on<shoal::JoinRequest>("join-request", shoal::json)
                 .on<shoal::JoinAnswer<Text>>("buyer", shoal::json))
