// Goal: enums, sets, maps with number keys and renamed fields round-trip. Method: values go through both
// codecs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace field_types_test {

using testing::StartsWith;

enum class Phase { boarding, in_flight, unlisted };
SHOAL_ENUM(Phase, boarding, (in_flight, "in-flight"))
enum class Grade : char { low = 1, high = 7 };

struct Stop {
  std::set<int> gates;
  auto operator<=>(const Stop&) const = default;
  SHOAL_FIELDS(Stop, gates)
};

struct Order {
  int order_id = 0;
  Phase phase = Phase::boarding;
  Grade grade = Grade::low;
  std::set<std::string> tags;
  std::set<Stop> stops;
  std::map<std::int8_t, std::string> seats;
  std::map<Phase, std::uint64_t> times;
  bool operator==(const Order&) const = default;
  SHOAL_FIELDS(Order, (order_id, "order-id"), phase, grade, tags, stops, seats, times)
  SHOAL_DEFAULTED(Order, order_id, phase, grade, tags, stops, seats, times)
  SHOAL_REMOVED(Order, fax, "old-id")
};

Order sample() {
  return {7,
          Phase::in_flight,
          Grade::high,
          {"b", "a"},
          {{{2, 1}}, {{3}}},
          {{-3, "x"}, {10, "y"}},
          {{Phase::in_flight, 5}}};
}

std::string error_of(const std::string& text) {
  try {
    shoal::decode<Order>(shoal::json, text);
    return "";
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
}

Order stored(const std::string& text) {
  Order order;
  shoal::json.decode(text, shoal::detail::ValueSlot::of(order), {.input = shoal::detail::Input::stored});
  return order;
}

TEST(FieldTypes, RoundTripInBothCodecs) {
  EXPECT_EQ(
      shoal::encode(shoal::json, sample()),
      R"({"order-id":7,"phase":"in-flight","grade":7,"tags":["a","b"],)"
      R"("stops":[{"gates":[1,2]},{"gates":[3]}],"seats":{"-3":"x","10":"y"},"times":{"in-flight":5}})");
  for (const shoal::Codec* codec : {&shoal::json, &shoal::msgpack}) {
    EXPECT_TRUE(shoal::decode<Order>(*codec, shoal::encode(*codec, sample())) == sample()) << codec->name;
  }
}

TEST(FieldTypes, InvalidValuesNameTheirField) {
  EXPECT_THAT(error_of(R"({"phase":"landed"})"),
              StartsWith("field 'phase': expected one of: boarding, in-flight"));
  EXPECT_THAT(error_of(R"({"phase":1})"), StartsWith("field 'phase': expected a string"));
  EXPECT_THAT(error_of(R"({"grade":300})"), StartsWith("field 'grade': the integer is out of"));
  EXPECT_THAT(error_of(R"({"stops":[{"gates":[1,"x"]}]})"),
              StartsWith("field 'stops[0].gates[1]': expected"));
  EXPECT_THAT(error_of(R"({"seats":{"1x":""}})"), StartsWith("field 'seats[0]': the key is not an integer"));
  EXPECT_THAT(error_of(R"({"seats":{"128":""}})"), StartsWith("field 'seats[0]': the integer is out of"));
  EXPECT_THAT(error_of(R"({"seats":{"1":"","01":""}})"), StartsWith("field 'seats[1]': duplicate key"));
  EXPECT_THAT(error_of(R"({"times":{"1":1}})"), StartsWith("field 'times[0]': expected one of"));
  EXPECT_THROW(shoal::encode(shoal::json, Phase::unlisted), shoal::EncodeError);
}

TEST(FieldTypes, StoredDataMayPredateTheNamesOfAnEnum) {
  const Order order = stored(R"({"phase":1,"times":{"1":5},"fax":0,"old-id":0})");
  EXPECT_EQ(order.phase, Phase::in_flight);
  EXPECT_EQ(order.times, sample().times);
  EXPECT_THROW(stored(R"({"phase":2})"), shoal::DecodeError);
}

}  // namespace field_types_test
