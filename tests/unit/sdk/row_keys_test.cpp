// Goal: encoded keys are ordered like their values, and only well-formed keys of the right type are decoded.
// Method: all pairs of boundary values, and bytes written by hand.
#include "shoal/detail/row_keys.hpp"

#include <gmock/gmock.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace row_keys_test {

using namespace std::string_literals;
using shoal::DecodeError;
using shoal::detail::KeyParser;

template <class Key>
std::string encoded(const Key& key) {
  shoal::Buffer out;
  shoal::detail::append_key(key, out);
  return std::string(out.view());
}

template <class Key>
void expect_order_and_round_trip(const std::vector<Key>& keys) {
  for (const Key& one : keys) {
    const std::string bytes = encoded(one);
    ASSERT_TRUE(KeyParser(bytes).whole<Key>() == one) << testing::PrintToString(bytes);
    for (const Key& other : keys)
      ASSERT_EQ(bytes < encoded(other), one < other) << testing::PrintToString(bytes);
  }
}

TEST(RowKeys, AreOrderedLikeTheirValues) {
  std::vector<std::int64_t> integers{INT64_MIN, INT64_MAX};
  for (int bit = 0; bit < 63; bit += bit % 8 == 0 ? 7 : 1) {
    for (const int step : {-1, 0, 1}) {
      integers.push_back((std::int64_t{1} << bit) + step);
      integers.push_back(-(std::int64_t{1} << bit) + step);
    }
  }
  expect_order_and_round_trip(integers);
  expect_order_and_round_trip<std::uint64_t>({0, 1, 255, 256, INT64_MAX, 1ULL << 63, UINT64_MAX});
  expect_order_and_round_trip<std::int8_t>({-128, -1, 0, 127});
  enum class Side : char { buy = 'b', sell = 's' };
  expect_order_and_round_trip<Side>({Side::buy, Side::sell});
  using Time = std::chrono::sys_seconds;
  expect_order_and_round_trip<Time>({Time::min(), Time{}, Time::max()});

  std::vector<std::tuple<std::string, int>> pairs;
  for (const std::string& text :
       {""s, "\0"s, "\0\0"s, "\0\xFF"s, "\1"s, "\2"s, "a"s, "a\0"s, "a\1b"s, "\xFF"s}) {
    for (const int number : {-300, 0, 255}) pairs.emplace_back(text, number);
  }
  expect_order_and_round_trip(pairs);
}

// Stored rows depend on these bytes.
TEST(RowKeys, HaveAFixedEncodingThatIgnoresTheIntegerType) {
  EXPECT_EQ(encoded(std::tuple{"a\0\1"s, 0, 258, -1, -257}), "\2a\1\1\1\2\0\x20\x22\1\2\x1F\x1D\xFE\xFF"s);
  enum class Mark : char { last = '\xFF' };  // `char` is unsigned on arm64
  EXPECT_EQ(encoded(Mark::last), encoded(-1));
  EXPECT_EQ(encoded(std::uint8_t{200}), encoded(std::int64_t{200}));
}

TEST(RowKeys, RejectOtherTypesAndMalformedBytes) {
  for (const std::string& bytes :
       {""s, "\x21"s, "\x21\0"s, "\x1E\xFF"s, "\x29\1\1\1\1\1\1\1\1\1"s, "\x20\x20"s,
        "\x17\x7F\0\0\0\0\0\0\0"s, encoded("a"s), encoded(UINT64_MAX)})
    EXPECT_THROW(KeyParser(bytes).whole<std::int64_t>(), DecodeError) << testing::PrintToString(bytes);
  for (const std::string& bytes : {"\2a"s, "\2\1"s, "\2\1\0\0"s, "\2\1\3\0"s, encoded(1)})
    EXPECT_THROW(KeyParser(bytes).whole<std::string>(), DecodeError) << testing::PrintToString(bytes);
  EXPECT_THROW(KeyParser(encoded(-1)).whole<std::uint64_t>(), DecodeError);
  EXPECT_THROW(KeyParser(encoded(256)).whole<std::uint8_t>(), DecodeError);
}

}  // namespace row_keys_test
