// Goal: messages accept the forms of MessagePack that other programs write and the SDK does not. Method:
// bytes written by hand from the specification.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "shoal/msgpack.hpp"

namespace msgpack_foreign_test {

using namespace std::string_literals;
using std::chrono::sys_seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;
using testing::StartsWith;
using Nanoseconds = std::chrono::sys_time<std::chrono::nanoseconds>;
using Bytes = std::vector<std::uint8_t>;

struct Point {
  int x = 0;
  std::optional<int> y;
  SHOAL_FIELDS(Point, x, y)
  friend bool operator==(const Point&, const Point&) = default;
};

struct Path {
  std::vector<Point> points;
  SHOAL_FIELDS(Path, points)
};

template <class T>
T from(const std::string& bytes) {
  return shoal::decode<T>(shoal::msgpack, bytes);
}

template <class T>
std::string error_of(const std::string& bytes, const shoal::detail::ReadOptions& options = {}) {
  try {
    T value{};
    shoal::msgpack.decode(bytes, shoal::detail::ValueSlot::of(value), options);
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
  return "no error";
}

template <class Time>
std::int64_t ticks_in(const std::string& bytes) {
  return from<Time>(bytes).time_since_epoch().count();
}

TEST(ForeignMsgpack, ATimePointAcceptsEachSizeOfTimestamp) {
  EXPECT_EQ(ticks_in<sys_seconds>("\xD6\xFF\xFF\xFF\xFF\xFF"), 4'294'967'295);
  EXPECT_EQ(ticks_in<Nanoseconds>("\xD7\xFF\xEE\x6B\x27\xFD\0\0\0\x01"s), 4'294'967'297'999'999'999);
  const std::string before_1970 = "\xC7\x0C\xFF\0\0\0\x01"s + std::string(8, '\xFF');
  EXPECT_EQ(ticks_in<Nanoseconds>(before_1970), -999'999'999);
  EXPECT_EQ(ticks_in<sys_seconds>(before_1970), -1) << "rounded down";
  EXPECT_EQ((from<std::variant<int, sys_seconds>>("\xD6\xFF\0\0\0\x01"s).index()), 1U);
}

TEST(ForeignMsgpack, RejectsInvalidTimestamps) {
  const std::string invalid[] = {"\xD6\x01\0\0\0\0"s,                 // another type
                                 "\xD5\xFF\0\0"s,                     // another size
                                 "\xC7\0\xFF"s,                       // no data
                                 "\xD7\xFF\xEE\x6B\x28\0\0\0\0\0"s};  // 10^9 nanoseconds
  for (const std::string& bytes : invalid)
    EXPECT_THAT(error_of<sys_seconds>(bytes), StartsWith("the extension is not a valid timestamp"));
  for (const char first : {'\x7F', '\x80'}) {
    EXPECT_THAT(error_of<Nanoseconds>("\xC7\x0C\xFF\0\0\0\0"s + first + std::string(7, '\0')),
                StartsWith("the time is out of the field's range"));
  }
}

TEST(ForeignMsgpack, ContainersOfBytesAcceptBin) {
  const std::string bin = "\xC4\x02\xFF\0"s;
  Bytes replaced{1, 2, 3};
  shoal::decode_into(shoal::msgpack, bin, replaced);
  EXPECT_THAT(replaced, ElementsAre(255, 0));
  EXPECT_THAT(from<Bytes>("\xC4\0"s), ElementsAre());
  EXPECT_THAT((from<std::array<std::uint8_t, 2>>(bin)), ElementsAre(255, 0));
  EXPECT_EQ((from<std::variant<int, Bytes>>(bin).index()), 1U);
  EXPECT_THAT((error_of<std::array<std::uint8_t, 1>>(bin)), StartsWith("expected binary data of length 1"));
  EXPECT_THAT(error_of<std::vector<int>>(bin), StartsWith("expected an array, found binary data"));
  EXPECT_EQ(shoal::encode(shoal::msgpack, replaced), "\x92\xCC\xFF\0"s) << "stored bytes must not change";
}

TEST(ForeignMsgpack, MapsAcceptIntegerKeys) {
  EXPECT_THAT((from<std::map<int, int>>("\x82\xFF\x01\xCD\x01\0\x02"s)),
              ElementsAre(Pair(-1, 1), Pair(256, 2)));
  EXPECT_THAT((from<std::map<std::int64_t, int>>("\x81\xD3\x80\0\0\0\0\0\0\0\x01"s)),
              ElementsAre(Pair(INT64_MIN, 1)));
  EXPECT_THAT((from<std::map<std::string, int>>("\x81\xCF" + std::string(8, '\xFF') + "\x01")),
              ElementsAre(Pair("18446744073709551615", 1)));
  EXPECT_THAT((error_of<std::map<unsigned, int>>("\x81\xFF\x01")), HasSubstr("out of the field's range"));
  EXPECT_THAT((error_of<std::map<int, int>>("\x82\x07\x01\xA1\x37\x02")), HasSubstr("duplicate key"));
}

TEST(ForeignMsgpack, SkippedFieldsMayHaveAnyKeys) {
  EXPECT_EQ(from<Point>("\x83\x07\xC0\xA1z\x82\x01\x02\x91\xC0\x03\xA1x\x05"), (Point{5, {}}));
  EXPECT_THAT(error_of<Point>("\x81\xA1z" + std::string(1'000'000, '\x81')), HasSubstr("32 levels"));
}

TEST(ForeignMsgpack, AStructAcceptsAnArray) {
  EXPECT_THAT(from<Path>("\x91\x93\x92\x01\x02\x91\x03\x93\x04\xC0\x91\xA1z").points,
              ElementsAre(Point{1, 2}, Point{3, {}}, Point{4, {}}));
  EXPECT_THAT(error_of<Path>("\x91\x91\x90"), StartsWith("field 'points[0].x': the field is missing"));
  EXPECT_THAT(error_of<Path>("\x91\x91\x92\x01\xA0"), StartsWith("field 'points[0].y': expected an integer"));
}

TEST(ForeignMsgpack, StoredDataAndSettingsNeedFieldNames) {
  for (const auto input : {shoal::detail::Input::stored, shoal::detail::Input::settings})
    EXPECT_THAT(error_of<Point>("\x92\x01\x02", {.input = input}), StartsWith("expected an object"));
}

}  // namespace msgpack_foreign_test
