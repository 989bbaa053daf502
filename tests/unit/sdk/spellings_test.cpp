// Goal: a message's field reads each way of writing a value, or refuses it. Method: the table in
// sdk/spellings.json, which the Python SDK's tests use too, also converted to MessagePack and back.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <variant>

#include "shoal/any.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "tests/paths.hpp"

namespace spellings_test {

using Json = nlohmann::json;
using std::chrono::sys_time;
using testing::EndsWith;
using testing::StartsWith;

template <class T>
struct Message {
  T value{};
  SHOAL_FIELDS(Message, value)
};

struct AvroDuration {
  std::uint32_t months = 0, days = 0, milliseconds = 0;
  SHOAL_FIELDS(AvroDuration, months, days, milliseconds)
};

// Returns null if the field refuses its value.
template <class T>
Json read(const shoal::Codec& codec, const std::string& bytes) {
  try {
    return Json::parse(shoal::encode(shoal::json, shoal::decode<Message<T>>(codec, bytes).value));
  } catch (const shoal::DecodeError& error) {
    EXPECT_THAT(error.what(), StartsWith("field 'value': "));
    return nullptr;
  }
}

template <class T>
std::string error_of(const std::string& text, shoal::detail::Input input = shoal::detail::Input::message) {
  try {
    Message<T> message;
    shoal::json.decode(text, shoal::detail::ValueSlot::of(message), {.input = input});
    return "no error";
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
}

TEST(Spellings, EachHasItsValueOrIsRefused) {
  const std::map<std::string, Json (*)(const shoal::Codec&, const std::string&)> readers = {
      {"time", read<sys_time<std::chrono::milliseconds>>},
      {"date", read<sys_time<std::chrono::duration<std::int32_t, std::chrono::days::period>>>},
      {"duration_ms", read<std::chrono::milliseconds>},
      {"time_of_day", read<std::chrono::milliseconds>},
      {"int64", read<std::int64_t>},
      {"uint64", read<std::uint64_t>},
      {"int8", read<std::int8_t>},
      {"double", read<double>},
      {"decimal", read<std::string>},
      {"uuid", read<std::string>},
      {"avro_duration", read<AvroDuration>}};
  const Json types = Json::parse(std::ifstream(shoal::tests::in_sources("sdk/spellings.json"))).at("types");
  ASSERT_EQ(types.size(), readers.size());
  for (const auto& [type, reader] : readers) {
    for (const Json& row : types.at(type)) {
      const std::string text = R"({"value":)" + row[0].get<std::string>() + "}";
      EXPECT_EQ(reader(shoal::json, text), row[1]) << type << ' ' << row;
      const std::string packed = shoal::encode(shoal::msgpack, shoal::decode<shoal::Any>(shoal::json, text));
      EXPECT_EQ(reader(shoal::msgpack, packed), row[1]) << "MessagePack: " << type << ' ' << row;
      const std::string again = shoal::encode(shoal::json, shoal::decode<shoal::Any>(shoal::msgpack, packed));
      EXPECT_EQ(reader(shoal::json, again), row[1]) << "JSON again: " << type << ' ' << row;
    }
  }
}

TEST(Spellings, ATimeKeepsItsNanoseconds) {
  for (const std::string text :
       {"1772600767.250001002", "177260076725.0001002e-2", "[2026,3,4,5,6,7,250001002]"}) {
    EXPECT_EQ(read<sys_time<std::chrono::nanoseconds>>(shoal::json, R"({"value":)" + text + "}"),
              "2026-03-04T05:06:07.250001002Z");
  }
}

TEST(Spellings, UnixSecondsAreRefusedOnlyAsNewMilliseconds) {
  using Milliseconds = sys_time<std::chrono::milliseconds>;
  const std::string text = R"({"value":1772600767})";
  EXPECT_THAT(error_of<Milliseconds>(text),
              StartsWith("field 'value': the time seems to be in seconds: send"));
  EXPECT_EQ(error_of<Milliseconds>(text, shoal::detail::Input::stored), "no error");
  EXPECT_EQ(error_of<std::chrono::sys_seconds>(text), "no error");
  EXPECT_EQ(error_of<sys_time<std::chrono::nanoseconds>>(text), "no error");
}

TEST(Spellings, AYearWithASignMayHaveMoreDigits) {
  using Milliseconds = sys_time<std::chrono::milliseconds>;
  EXPECT_EQ(read<Milliseconds>(shoal::json, R"({"value":"+292278994-08-17T07:12:55.807Z"})"), INT64_MAX);
  EXPECT_EQ(read<Milliseconds>(shoal::json, R"({"value":"+292278994-08-17T07:12:55.808Z"})"), nullptr);
  EXPECT_EQ(read<std::chrono::sys_days>(shoal::json, R"({"value":"-0001-12-31"})"), -719'529);
  EXPECT_EQ(read<std::chrono::sys_days>(shoal::json, R"({"value":"+1000000000-01-01"})"), nullptr);
}

TEST(Spellings, ADurationInTextArrivesInTheUnitOfItsField) {
  const std::string text = R"({"value":"-00:01:30"})";
  EXPECT_EQ(read<std::chrono::microseconds>(shoal::json, text), -90'000'000);
  EXPECT_EQ(read<std::chrono::minutes>(shoal::json, text), -2);
  using Minutes = std::chrono::duration<double, std::ratio<60>>;
  EXPECT_EQ(read<Minutes>(shoal::json, text), -1.5);
}

TEST(Spellings, AVariantPrefersTheAlternativeOfTheValuesOwnKind) {
  using Either = std::variant<std::int64_t, std::chrono::sys_seconds>;
  EXPECT_EQ(read<Either>(shoal::json, R"({"value":7})"), Json({{"integer", 7}}));
  EXPECT_EQ(read<Either>(shoal::json, R"({"value":[1970,1,2]})"), Json({{"time", "1970-01-02T00:00:00Z"}}));
  using Id = std::variant<std::int64_t, std::string>;
  EXPECT_EQ(read<Id>(shoal::json, R"({"value":"7"})"), Json({{"string", "7"}}));
}

TEST(Spellings, OnlyAMessageMayQuoteANumber) {
  for (const auto input : {shoal::detail::Input::stored, shoal::detail::Input::settings}) {
    EXPECT_THAT(error_of<int>(R"({"value":"1"})", input), StartsWith("field 'value': expected an integer"));
    EXPECT_THAT(error_of<double>(R"({"value":"1"})", input), StartsWith("field 'value': expected a number"));
  }
}

TEST(Spellings, ASyntaxErrorInASkippedValueNamesItsOwnPosition) {
  // The bar marks the position.
  for (std::string text :
       {R"({"x":[1,2,|tru]})", R"({"x":{"a":[1 |2]}})", R"({"x":{"a":1,|}})", R"({"x":{|a:1}})",
        R"({"x":{"a" |1}})", R"({"x":[[|"\q"]]})", R"({"x":[1|}})", R"({"x":[1,|)"}) {
    const std::size_t at = text.find('|');
    text.erase(at, 1);
    EXPECT_THAT(error_of<int>(text),
                EndsWith("(at byte " + std::to_string(at) + " of " + std::to_string(text.size()) + ")"))
        << text;
  }
}

}  // namespace spellings_test
