// Goal: the horizon passes no input that may still lead to a tell. Method: a report in each second.
#include "host/features/expiry/input_horizon.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

class InputHorizonTest : public testing::Test {
 protected:
  // Returns the horizon after ten reports. `change` edits those of an application without a backlog.
  template <class Change>
  std::int64_t run(Change change) {
    for (int round = 0; round < 10; ++round, now_ms_ += 1'000) {
      engine::InputReport report{{{"first", {1, {0}, now_ms_}}, {"second", {2, {0, 1}, now_ms_}}}};
      change(report);
      horizon_.add(decode_input_report(encode_input_report(report)), {"first", "second"},
                   {now_ms_, now_ms_ + 1});
    }
    return horizon_.unix_ms();
  }

  InputHorizon horizon_;
  std::int64_t now_ms_ = 100'000;
};

TEST_F(InputHorizonTest, WaitsForTheBacklogOfAnyType) {
  EXPECT_EQ(run([](auto& report) { report.types["first"].finished_until_ms = 50; }), 50);
  EXPECT_NE(horizon_.obstacle().find("first"), std::string::npos);
  EXPECT_GT(run([](auto&) {}), 110'000);
}

TEST_F(InputHorizonTest, WaitsForTellsAndClosedShards) {
  EXPECT_EQ(run([this](auto& report) { report.tell_age_ms = now_ms_; }), 0);
  EXPECT_EQ(run([](auto& report) { report.types["second"].open_shards = {1}; }), 0);
  EXPECT_GT(run([](auto&) {}), 100'000);
}

TEST(SendersApart, AreThoseWithoutAPathToTheType) {
  // Type 9 is not durable, so its receivers are unknown.
  const KnownSenders senders{{"target", {1, {5}}},  {"direct", {2, {1}}}, {"indirect", {3, {2}}},
                             {"unknown", {4, {9}}}, {"below", {5, {}}},   {"ping", {6, {7}}},
                             {"pong", {7, {5, 6}}}};
  EXPECT_EQ(senders_apart_from("target", senders), (std::set<std::string>{"below", "ping", "pong"}));
}

TEST(SendersApart, DoNotDelayTheReportOfTheOthers) {
  const engine::InputReport sent{{{"first", {1, {0}, 50, 9'000, {3, 4}}}, {"second", {1, {0}, 60, 7}}},
                                 9'000};
  const engine::InputReport report = decode_input_report(encode_input_report(sent));
  EXPECT_EQ(report.types.at("first").receivers, (std::set<std::uint32_t>{3, 4}));
  EXPECT_EQ(without_types(report, {"first"}).tell_age_ms, 7);
  EXPECT_EQ(without_types(report, {"second"}).tell_age_ms, 9'000);
}

}  // namespace
}  // namespace shoal::control
