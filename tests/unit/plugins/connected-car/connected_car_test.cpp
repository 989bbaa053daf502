// Goal: a car keeps its average, and the current model decides about alerts. Method: reports go through the
// testkit into the linked module, whose replica is set from the model's own state.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "shoal/json.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::testkit::Kit;
using shoal::testkit::Turn;
using testing::HasSubstr;

Turn report(Kit& cars, const std::string& road, int speed_kmh) {
  const std::string value = R"({"road":")" + road + R"(","speed_kmh":)" + std::to_string(speed_kmh) + "}";
  return cars.record("report", {.key = "car-1", .value = value});
}

TEST(ConnectedCar, TheCurrentModelDecidesWhatIsSpeeding) {
  shoal::testkit::Pipeline pipeline;
  Kit& cars = pipeline.kit("car");
  const auto set_tolerance = [&](const std::string& percent) {
    pipeline.tell("speed-model", "current", "set",
                  R"({"limits_kmh":{"city":50},"tolerance_percent":)" + percent + "}");
    cars.replicas()["speed-model"]["current"] = pipeline.kit("speed-model").describe("current");
  };
  cars.replicas()["speed-model"] = {};
  EXPECT_TRUE(report(cars, "city", 90).emits.empty());
  set_tolerance("10");
  EXPECT_TRUE(report(cars, "city", 54).emits.empty());
  EXPECT_TRUE(report(cars, "track", 202).emits.empty());
  set_tolerance("0");
  EXPECT_EQ(report(cars, "city", 54).emits.at(0).value, R"({"road":"city","speed_kmh":54,"limit_kmh":50})");
  EXPECT_THAT(cars.describe("car-1"),
              testing::AllOf(HasSubstr(R"("reports":4)"), HasSubstr(R"("alerts":1)")));
}

TEST(ConnectedCar, KeepsTheAverageSpeed) {
  Kit cars("car");
  cars.replicas()["speed-model"] = {};
  report(cars, "city", 30);
  report(cars, "city", 50);
  EXPECT_EQ(cars.ask("car-1", "get").reply.value().body, R"({"reports":2,"average_kmh":40,"alerts":0})");
}

TEST(ConnectedCar, AMissingOrMismatchedReplicaFailsTheTurn) {
  Kit cars("car");
  EXPECT_THAT(report(cars, "city", 30).error, HasSubstr("types.car.reads"));
  cars.replicas()["speed-model"]["current"] = R"({"limits_kmh":{}})";
  const Turn turn = report(cars, "city", 30);
  EXPECT_EQ(turn.status, shoal::Status::failed);
  EXPECT_THAT(turn.error, HasSubstr("tolerance_percent"));
}

}  // namespace
