// Goal: a value that a handler returns is its reply. Method: a module runs in the testkit.
#include <gtest/gtest.h>

#include <cstdint>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

struct Next {};
struct Inspect {};

struct Ticket {
  std::int64_t number = 0;
  SHOAL_FIELDS(Ticket, number)

  std::int64_t on(shoal::Context&, const Next&) { return ++number; }
  const Ticket& on(shoal::Context&, const Inspect&) const { return *this; }
};

}  // namespace

SHOAL_MODULE(
    "tickets", "1.0.0",
    shoal::entity<Ticket>("ticket").on<Next>("next", shoal::json).on<Inspect, Ticket>("inspect", shoal::json))

TEST(ReturnedReply, AnswersAnAskAndIsDroppedForATell) {
  shoal::testkit::Kit kit("ticket");
  EXPECT_EQ(kit.ask("a", "next", "{}").reply.value().body, "1");
  EXPECT_TRUE(kit.tell("a", "next", "{}").ok());
  EXPECT_EQ(kit.ask("a", "inspect", "{}").reply.value().body, R"({"number":2})");
}
