// Goal: hash tables, deques, arrays, pairs, variants and times have the forms that sdk/turns.md documents.
// Method: values go through both codecs; dates are compared with the standard library's calendar.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace standard_types_test {

using namespace std::chrono_literals;
using std::chrono::sys_days;
using std::chrono::sys_seconds;
using testing::StartsWith;
using Milliseconds = std::chrono::sys_time<std::chrono::milliseconds>;
using Nanoseconds = std::chrono::sys_time<std::chrono::nanoseconds>;

struct Card {
  std::string digits;
  bool operator==(const Card&) const = default;
  SHOAL_FIELDS(Card, digits)
};
template <class T>
struct Voucher {
  bool operator==(const Voucher&) const = default;
};
using Payment = std::variant<std::monostate, Card, Voucher<Card>, int, std::string>;

struct Booking {
  std::unordered_map<std::string, int> seats;
  std::unordered_set<int> rows;
  std::deque<Payment> payments;
  std::array<double, 2> position{};
  std::pair<std::string, int> gate;
  std::tuple<bool> flags;
  Payment last;
  Milliseconds departure;
  std::chrono::minutes delay{};
  std::chrono::duration<double> taxiing{};
  bool operator==(const Booking&) const = default;
  SHOAL_FIELDS(Booking, seats, rows, payments, position, gate, flags, last, departure, delay, taxiing)
};

template <class T>
T from(const std::string& text) {
  return shoal::decode<T>(shoal::json, text);
}

template <class T>
std::string error_of(const std::string& text, const shoal::detail::ReadOptions& options = {}) {
  try {
    T value{};
    shoal::json.decode(text, shoal::detail::ValueSlot::of(value), options);
    return "no error";
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
}

TEST(StandardTypes, RoundTripInBothCodecs) {
  const Booking booking{{{"b", 2}, {"c", 3}, {"a", 1}},
                        {2, 10, 1},
                        {{}, Card{"42"}, Voucher<Card>{}, 7},
                        {40.5, -73},
                        {"B", 12},
                        {true},
                        "cash",
                        Milliseconds{1'359'610'800'250ms},
                        90min,
                        1500ms};
  EXPECT_EQ(shoal::encode(shoal::json, booking),
            R"({"seats":{"a":1,"b":2,"c":3},"rows":[1,2,10],)"
            R"("payments":[{"monostate":{}},{"Card":{"digits":"42"}},{"Voucher":{}},{"integer":7}],)"
            R"("position":[40.5,-73],"gate":["B",12],"flags":[true],"last":{"string":"cash"},)"
            R"("departure":"2013-01-31T05:40:00.250Z","delay":90,"taxiing":1.5})");
  for (const shoal::Codec* codec : {&shoal::json, &shoal::msgpack}) {
    EXPECT_TRUE(shoal::decode<Booking>(*codec, shoal::encode(*codec, booking)) == booking) << codec->name;
  }
}

TEST(StandardTypes, AHashTableHasTheBytesOfAnOrderedMap) {
  std::unordered_map<int, int> hashed;
  for (int i = -50; i < 50; ++i) hashed[i * 7919 % 1000] = i;
  const std::map<int, int> ordered(hashed.begin(), hashed.end());
  EXPECT_EQ(shoal::encode(shoal::msgpack, hashed), shoal::encode(shoal::msgpack, ordered));
}

TEST(StandardTypes, InvalidValuesNameTheirField) {
  const std::string one_of =
      "field 'last': expected an object with exactly one of these fields: monostate, Card";
  const std::pair<const char*, std::string> cases[] = {
      {R"({"seats":{"a":1,"a":2}})", "field 'seats[1]': duplicate key"},
      {R"({"position":[1]})", "field 'position': expected an array of length 2"},
      {R"({"position":[1,2,3]})", "field 'position': expected an array of length 2"},
      {R"({"gate":["B","x"]})", "field 'gate[1]': expected an integer"},
      {R"({"last":{}})", one_of},
      {R"({"last":{"Cheque":{}}})", one_of},
      {R"({"last":{"integer":1,"string":""}})", one_of},
      {R"({"payments":[{"Card":{}}]})", "field 'payments[0].Card.digits': the field is missing"},
      {R"({"departure":true})", "field 'departure': expected an ISO 8601 time or a number"},
      {R"({"departure":"noon"})", "field 'departure': expected an ISO 8601 time"},
      {R"({"delay":1.5})", "field 'delay': expected an integer"}};
  for (const auto& [text, error] : cases) EXPECT_THAT(error_of<Booking>(text), StartsWith(error));
}

TEST(StandardTypes, OnlyAMessageMayHaveABareAlternativeOrInfinity) {
  EXPECT_TRUE(from<Payment>("-7") == Payment(-7));
  EXPECT_TRUE(from<Payment>(R"("cash")") == Payment("cash"));
  EXPECT_THAT(error_of<Payment>("true"), StartsWith("expected an object, found a boolean"));
  EXPECT_LT(from<double>(R"("-Infinity")"), -1e308);
  for (const auto input : {shoal::detail::Input::stored, shoal::detail::Input::settings}) {
    EXPECT_THAT(error_of<Payment>("7", {.input = input}), StartsWith("expected an object"));
    EXPECT_THAT(error_of<double>(R"("Infinity")", {.input = input}), StartsWith("expected a number"));
  }
}

TEST(StandardTypes, AStoredAlternativeDoesNotLoseAnUnknownField) {
  shoal::detail::PreservedFields preserved;
  EXPECT_THAT(error_of<Booking>(R"({"last":{"Card":{"digits":"","holder":""}}})",
                                {.input = shoal::detail::Input::stored, .preserved = &preserved}),
              StartsWith("field 'last.Card.holder': the struct has no such field"));
}

TEST(StandardTypes, TimesAreReadFromTextAndFromIntegers) {
  for (const char* text :
       {R"("2013-01-31T05:40:00Z")", R"("2013-01-31 05:40")", R"("2013-01-31t05:40:00,9999999999z")",
        R"("2013-01-31T11:10:00+05:30")", R"("2013-01-31T00:10:00-0530")", R"("2013-01-30T23:40-06")",
        R"("2013-01-31T05:39:60Z")", "1359610800"}) {
    EXPECT_EQ(from<sys_seconds>(text).time_since_epoch().count(), 1'359'610'800) << text;
  }
  EXPECT_EQ(from<Milliseconds>("1359610800250").time_since_epoch().count(), 1'359'610'800'250);
  EXPECT_EQ(from<Milliseconds>(R"("1969-12-31T23:59:59.9985Z")").time_since_epoch().count(), -2);
  EXPECT_EQ(from<sys_days>(R"("1969-12-31T23:59:59Z")").time_since_epoch().count(), -1);
  for (const std::string bad :
       {"", "2013", "2013-1-31", "2013-00-01", "2013-13-01", "2013-01-00", "2013-04-31", "1900-02-29",
        "2013-01-31T", "2013-01-31T24:00", "2013-01-31T05:60", "2013-01-31T05:40:00.", "2013-01-31T05:40+1",
        "2013-01-31T05:40Z "}) {
    EXPECT_THAT(error_of<sys_seconds>('"' + bad + '"'), StartsWith("expected an ISO 8601 time")) << bad;
  }
  EXPECT_THAT(error_of<Nanoseconds>(R"("2263-01-01")"), StartsWith("the time is out of the field's range"));
}

TEST(StandardTypes, DatesFollowTheCalendar) {
  const sys_days end{std::chrono::year{10'000} / 1 / 1};
  for (sys_days day{std::chrono::year{0} / 1 / 1}; day < end; day += std::chrono::days{997}) {
    const std::chrono::year_month_day date(day);
    const int digits =
        static_cast<int>(date.year()) * 10'000 +
        static_cast<int>(static_cast<unsigned>(date.month()) * 100 + static_cast<unsigned>(date.day()));
    const std::string text = std::to_string(100'000'000 + digits).substr(1).insert(6, "-").insert(4, "-");
    ASSERT_EQ(shoal::encode(shoal::json, day), '"' + text + "T00:00:00Z\"");
    ASSERT_TRUE(from<sys_days>('"' + text + '"') == day) << text;
  }
}

template <class Time>
void expect_limits_round_trip() {
  for (const Time time : {Time::min(), Time::max(), Time{} - typename Time::duration{1}})
    EXPECT_TRUE(from<Time>(shoal::encode(shoal::json, time)) == time) << shoal::encode(shoal::json, time);
}

TEST(StandardTypes, TheEarliestAndLatestTimesRoundTrip) {
  expect_limits_round_trip<Nanoseconds>();
  expect_limits_round_trip<sys_seconds>();
  expect_limits_round_trip<sys_days>();
}

static_assert(!shoal::detail::TimePoint<std::chrono::steady_clock::time_point>);

}  // namespace standard_types_test
