// Goal: MessagePack goes into structs and back, within its bounds whatever the bytes. Method: round trips of
// every shape; bytes written by hand: every prefix, every changed byte, sizes that are not there, nesting
// beyond the bound.
#include "shoal/msgpack.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "allocations.hpp"
#include "tests/sampling.hpp"

namespace msgpack_test {

using namespace std::string_literals;

struct Leg {
  std::string dest;
  std::optional<std::int32_t> delay;
  SHOAL_FIELDS(Leg, dest, delay)
  friend bool operator==(const Leg&, const Leg&) = default;
};

struct Trip {
  bool booked = false;
  std::int64_t small = 0;
  std::uint64_t large = 0;
  double miles = 0;
  float share = 0;
  std::string name;
  std::vector<Leg> legs;
  std::map<std::string, std::vector<int>> seats;
  SHOAL_FIELDS(Trip, booked, small, large, miles, share, name, legs, seats)
  friend bool operator==(const Trip&, const Trip&) = default;
};

struct Node {
  std::vector<Node> children;
  SHOAL_FIELDS(Node, children)
  SHOAL_DEFAULTED(Node, children)
};

template <class T>
T from(const std::string& bytes) {
  return shoal::decode<T>(shoal::msgpack, bytes);
}

template <class T>
std::string error_of(const std::string& bytes) {
  try {
    from<T>(bytes);
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
  return "no error";
}

Trip sample() {
  return {true,
          INT64_MIN,
          UINT64_MAX,
          -0.0,
          0.1F,
          "any bytes \xFF\0 in text"s,
          {{"IAH", 5}, {"MIA", {}}},
          {{"a", {1, -200, 70000}}, {"", {}}}};
}

TEST(Msgpack, RoundTripsEveryShape) {
  EXPECT_EQ(from<Trip>(shoal::encode(shoal::msgpack, sample())), sample());
  EXPECT_EQ(from<Trip>(shoal::encode(shoal::msgpack, Trip{})), Trip{});
}

TEST(Msgpack, RoundTripsNumbersOfEveryWidth) {
  for (const std::int64_t number : {0L, 1L, -1L, -32L, -33L, 127L, 128L, 255L, 256L, 65535L, 65536L, -129L,
                                    -32769L, 4294967295L, 4294967296L, -2147483649L}) {
    EXPECT_EQ(from<std::int64_t>(shoal::encode(shoal::msgpack, number)), number);
  }
  for (const double number : {0.1, -0.0, 1e300, std::numeric_limits<double>::infinity()}) {
    EXPECT_EQ(from<double>(shoal::encode(shoal::msgpack, number)), number);
  }
  EXPECT_TRUE(std::isnan(from<double>(shoal::encode(shoal::msgpack, std::nan("")))));
}

TEST(Msgpack, WritesWhatOthersRead) {
  EXPECT_EQ(shoal::encode(shoal::msgpack, Leg{"IAH", 5}),
            "\x82\xA4"
            "dest\xA3"
            "IAH\xA5"
            "delay\x05");
  EXPECT_EQ(shoal::encode(shoal::msgpack, Leg{"", {}}),
            "\x82\xA4"
            "dest\xA0\xA5"
            "delay\xC0");
}

// Versions of msgpack-cxx differ in which reals they pack as integers, but stored bytes must not.
TEST(Msgpack, WritesRealsAlikeWithEveryVersionOfTheLibrary) {
  const auto bytes_of = [](auto number) { return shoal::encode(shoal::msgpack, number); };
  EXPECT_EQ(bytes_of(1400.0), "\xCD\x05\x78");
  EXPECT_EQ(bytes_of(-0.0F), "\0"s);
  EXPECT_EQ(bytes_of(0.5), "\xCB\x3F\xE0\0\0\0\0\0\0"s);
  EXPECT_EQ(bytes_of(0x1p62), "\xCF\x40\0\0\0\0\0\0\0"s);
  EXPECT_EQ(bytes_of(0x1p63), "\xCB\x43\xE0\0\0\0\0\0\0"s);
  EXPECT_EQ(bytes_of(-0x1p63), "\xCB\xC3\xE0\0\0\0\0\0\0"s);
  EXPECT_EQ(bytes_of(0x1p64), "\xCB\x43\xF0\0\0\0\0\0\0"s);
  EXPECT_EQ(bytes_of(0x1p63F), "\xCA\x5F\0\0\0"s);
  EXPECT_EQ(bytes_of(0x1p64F), "\xCA\x5F\x80\0\0"s);
}

TEST(Msgpack, TakesWholeNumbersInAnyEncoding) {
  EXPECT_EQ(from<int>("\xCB\x40\x95\xE0\0\0\0\0\0"s), 1400) << "the double 1400.0";
  EXPECT_EQ(from<int>("\xD3\0\0\0\0\0\0\0\x07"s), 7) << "a wide positive number";
  EXPECT_EQ(from<unsigned>("\xD1\0\x07"s), 7U) << "a signed encoding of a positive number";
  EXPECT_EQ(from<double>("\x07"s), 7.0);
  EXPECT_NE(error_of<unsigned>("\xFF"s), "no error");
  EXPECT_NE(error_of<std::int8_t>("\xCC\x80"s), "no error");
  EXPECT_NE(error_of<int>("\xCB\x3F\xE0\0\0\0\0\0\0"s), "no error") << "the double 0.5";
}

TEST(Msgpack, TakesBinForAString) { EXPECT_EQ(from<std::string>("\xC4\x02\xFF\0"s), "\xFF\0"s); }

TEST(Msgpack, SkipsUnknownFieldsWhateverTheyHold) {
  const auto leg = from<Leg>(
      "\x84\xA1x\x92\x81\xA1y\xC0\xC3\xA4"
      "dest\xA3"
      "IAH\xA1"
      "e\xD4\x01\x02\xA1z\xC4\x01z"s);
  EXPECT_EQ(leg, (Leg{"IAH", {}}));
}

TEST(Msgpack, NamesFieldAndPosition) {
  EXPECT_EQ(error_of<Leg>("\x80"s), "field 'dest': the field is missing (at byte 1 of 1)");
  EXPECT_EQ(error_of<Leg>("\x81\xA4"
                          "dest\x05"s),
            "field 'dest': expected a string, found an integer (at byte 7 of 7)");
  EXPECT_EQ(error_of<Leg>("\x81\xA4"
                          "dest\xD4\x01\x02"s),
            "field 'dest': expected a string, found an extension (at byte 9 of 9)");
  EXPECT_NE(error_of<Leg>("\x81\xC0\x02"s).find("a map key is not a string"), std::string::npos);
  EXPECT_NE(error_of<Leg>("\x81\x90\x02"s).find("a map key is not a string"), std::string::npos);
  EXPECT_NE(error_of<Leg>("\xC1"s).find("not MessagePack"), std::string::npos);
  EXPECT_NE(error_of<Leg>("\x82\xA4"
                          "dest\xA0\xA4"
                          "dest\xA0"s)
                .find("duplicate"),
            std::string::npos);
}

TEST(Msgpack, NamesTheFieldOfMalformedInput) {
  const std::string dest = "\x81\xA4" + "dest"s;
  EXPECT_EQ(error_of<Leg>(dest + "\xA3IA"), "field 'dest': unexpected end of input (at byte 6 of 9)");
  EXPECT_EQ(error_of<Leg>(dest + "\xDB\xFF\xFF\xFF\xFF"),
            "field 'dest': unexpected end of input (at byte 6 of 11)");
  EXPECT_EQ(error_of<Leg>(dest + "\xDD\xFF\xFF\xFF\xFF"),
            "field 'dest': a declared size exceeds the remaining input (at byte 11 of 11)");
  EXPECT_EQ(error_of<Leg>(dest + "\xC1"),
            "field 'dest': not MessagePack: invalid type byte (at byte 6 of 7)");
}

TEST(Msgpack, AllocatesNothingToSkipALargeValue) {
  const std::string bytes = "\x81\xA1x\xDD\0\x01\0\0"s + std::string(65'536, '\x90');
  shoal::tests::reset_allocations();
  from<Node>(bytes);
  EXPECT_EQ(shoal::tests::allocations().count, 0U);
}

TEST(Msgpack, RefusesEveryPrefixAndWhatFollows) {
  const std::string bytes = shoal::encode(shoal::msgpack, sample());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const std::vector<char> prefix(bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(size));
    EXPECT_THROW(shoal::decode<Trip>(shoal::msgpack, std::string_view(prefix.data(), size)),
                 shoal::DecodeError);
  }
  EXPECT_EQ(error_of<int>("\x01\x02"s), "trailing bytes after the value (at byte 1 of 2)");
}

TEST(Msgpack, SurvivesEveryChangedByte) {
  const std::string bytes = shoal::encode(shoal::msgpack, sample());
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    for (int byte = 0; byte < 256; byte += shoal::tries_a_part() ? 7 : 1) {
      std::string changed = bytes;
      changed[i] = static_cast<char>(byte);
      error_of<Trip>(changed);
    }
  }
}

TEST(Msgpack, TakesThirtyTwoLevelsAndNoMore) {
  std::string skipped = "\x81\xA1x";
  EXPECT_EQ(error_of<Node>(skipped + std::string(30, '\x91') + "\x90"), "no error");
  EXPECT_NE(error_of<Node>(skipped + std::string(31, '\x91') + "\x90").find("32 levels"), std::string::npos);
  EXPECT_NE(error_of<Node>(skipped + std::string(1'000'000, '\x91')).find("32 levels"), std::string::npos);
  std::string wanted;
  for (int i = 0; i < 16; ++i)
    wanted +=
        "\x81\xA8"
        "children\x91";
  EXPECT_NE(error_of<Node>(wanted + "\x80").find("32 levels"), std::string::npos);
}

// Sizes that the bytes at hand cannot hold, alone and inside others.
TEST(Msgpack, AllocatesNothingForSizesThatAreNotThere) {
  const std::string huge[] = {
      "\xDD\xFF\xFF\xFF\xFF"s,                      // an array
      "\xDF\xFF\xFF\xFF\xFF"s,                      // a map
      "\xDF\x7F\xFF\xFF\xFF\xA1x"s,                 // a map, its first key
      "\xDB\xFF\xFF\xFF\xFF"s,                      // text
      "\xC6\xFF\xFF\xFF\xFF"s,                      // binary
      "\xC9\xFF\xFF\xFF\xFF\x01"s,                  // an extension
      "\x92\xDC\xFF\xFF\xDC\xFF\xFF"s,              // arrays in an array
      "\xDC\x00\x04\xDC\x00\x04\xDC\x00\x04\x01"s,  // each fits by itself, all together do not
  };
  for (const std::string& bytes : huge) {
    shoal::tests::reset_allocations();
    EXPECT_NE((error_of<std::vector<std::vector<std::map<std::string, int>>>>(bytes)), "no error");
    EXPECT_LT(shoal::tests::allocations().bytes_max, 1024U) << "only the error's text";
    EXPECT_NE((error_of<std::string>(bytes)), "no error");
    EXPECT_LT(shoal::tests::allocations().bytes_max, 1024U);
  }
}

TEST(Msgpack, SaysThatMoreIsDeclaredThanIsLeft) {
  EXPECT_NE(
      error_of<std::vector<int>>("\xDD\xFF\xFF\xFF\xFF"s).find("a declared size exceeds the remaining input"),
      std::string::npos);
  EXPECT_NE(error_of<std::string>("\xDB\xFF\xFF\xFF\xFF"s).find("unexpected end of input"),
            std::string::npos);
}

TEST(Msgpack, AllocatesNothingToWriteWhatFitsTheBuffer) {
  const Leg leg{"IAH", 5};
  shoal::Buffer out;
  shoal::tests::reset_allocations();
  shoal::encode_into(shoal::msgpack, leg, out);
  EXPECT_EQ(shoal::tests::allocations().count, 0U);
}

TEST(Raw, CodecTakesNoStruct) {
  EXPECT_THROW(shoal::encode(shoal::raw, Leg{}), shoal::EncodeError);
  EXPECT_THROW(shoal::decode<Leg>(shoal::raw, "x"), shoal::DecodeError);
  EXPECT_EQ(shoal::encode(shoal::raw, shoal::Raw{"x"}), "x");
}

}  // namespace msgpack_test
