// Checks which texts parse_number accepts, at the limits of each type and with stray characters.

#include "shoal/base/numbers.hpp"

#include <gtest/gtest.h>

#include <cstdint>

namespace shoal {
namespace {

TEST(ParseNumber, AcceptsExactlyTheRangeOfTheType) {
  EXPECT_EQ(parse_number<std::uint8_t>("0"), 0);
  EXPECT_EQ(parse_number<std::uint8_t>("0255"), 255);
  EXPECT_EQ(parse_number<std::uint8_t>("256"), std::nullopt);
  EXPECT_EQ(parse_number<std::uint8_t>("-0"), std::nullopt);
  EXPECT_EQ(parse_number<std::uint64_t>("18446744073709551615"), UINT64_MAX);
  EXPECT_EQ(parse_number<std::uint64_t>("18446744073709551616"), std::nullopt);
  EXPECT_EQ(parse_number<std::int64_t>("-9223372036854775808"), INT64_MIN);
  EXPECT_EQ(parse_number<std::int64_t>("-9223372036854775809"), std::nullopt);
}

TEST(ParseNumber, RejectsTextThatIsNotJustANumber) {
  for (const char* text : {"", "-", "+1", " 1", "1 ", "1\n", "1.0", "1e3", "0x1", "a"})
    EXPECT_EQ(parse_number<int>(text), std::nullopt) << text;
  EXPECT_EQ(parse_number<int>(std::string_view()), std::nullopt);
}

TEST(ParseNumber, ReadsOnlyTheViewInTheGivenBase) {
  EXPECT_EQ(parse_number<int>(std::string_view("123", 2)), 12);
  EXPECT_EQ(parse_number<int>("fF", 16), 255);
  EXPECT_EQ(parse_number<int>("0xff", 16), std::nullopt);
}

}  // namespace
}  // namespace shoal
