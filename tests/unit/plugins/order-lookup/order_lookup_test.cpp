// Goal: an order is emitted with its customer's name, and never without a successful lookup. Method: messages
// go through the testkit into the linked module, and the test answers the asks.
#include <gtest/gtest.h>

#include "shoal/json.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::testkit::Ask;
using shoal::testkit::Kit;
using shoal::testkit::Turn;

Ask place(Kit& kit) {
  const Turn turn = kit.record("placed", {.key = "o1", .value = R"({"customer":"c1","cents":250})"});
  EXPECT_TRUE(turn.emits.empty());
  return turn.asks.at(0);
}

TEST(OrderLookup, ACustomerRepliesWithItsLatestName) {
  Kit kit("customer");
  EXPECT_EQ(kit.ask("c1", "get").reply.value().body, R"({"name":null})");
  kit.record("profile", {.key = "c1", .value = R"({"name":"Ada"})"});
  EXPECT_EQ(kit.ask("c1", "get").reply.value().body, R"({"name":"Ada"})");
}

TEST(OrderLookup, AnOrderIsEmittedWhenItsCustomerReplies) {
  Kit kit("order", {.sinks = {{"enriched"}}});
  const Ask ask = place(kit);
  EXPECT_EQ(ask.type + "/" + ask.id + " " + ask.message, "customer/c1 get");
  const Turn turn = kit.answer(ask, R"({"name":"Ada"})", shoal::json);
  ASSERT_EQ(turn.emits.size(), 1U);
  EXPECT_EQ(turn.emits[0].key, "o1");
  EXPECT_EQ(turn.emits[0].value, R"({"customer":"c1","name":"Ada","cents":250})");
}

TEST(OrderLookup, AFailedLookupFailsTheTurn) {
  Kit kit("order");
  EXPECT_FALSE(kit.refuse(place(kit), shoal::Status::deadline, "no reply").ok());
}

}  // namespace
