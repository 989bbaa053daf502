// Goal: the short cuts of the codecs change no result. Method: compares them with the general codecs, at
// the boundaries of each format, and on messages whose layouts vary and are mutated.
#include <gtest/gtest.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <random>
#include <thread>
#include <vector>

#include "shoal/detail/flat_reader.hpp"
#include "tests/fuzz/short_cut_laws.hpp"

namespace shoal::fuzz {
namespace {

bool is_always_written_alike(const FlatSample& value) {
  return is_written_alike<json>(value) && is_written_alike<msgpack>(value);
}

TEST(FlatWriter, WritesNumbersAsTheCodecsDo) {
  for (unsigned bit = 0; bit < 64; ++bit) {
    for (const std::uint64_t near : {std::uint64_t{1} << bit, 0 - (std::uint64_t{1} << bit)}) {
      for (const std::uint64_t bits : {near - 1, near, near + 1}) {
        const auto number = static_cast<std::int64_t>(bits);
        for (const double real :
             {static_cast<double>(number), static_cast<double>(bits) / 3, std::bit_cast<double>(bits)})
          EXPECT_TRUE(
              is_always_written_alike({number, bits, static_cast<std::int8_t>(bits), real, bit % 2 == 0, {}}))
              << number;
      }
    }
  }
}

TEST(FlatWriter, WritesTextAsTheCodecsDo) {
  for (const std::size_t size : {0, 1, 7, 8, 30, 31, 32, 254, 255, 256, 5'000}) {
    for (const char* last : {"", "\"", "\n", "é", "\xFF"})
      EXPECT_TRUE(is_always_written_alike({0, {}, {}, {}, {}, std::string(size, 'x') + last})) << size;
  }
  Buffer out;
  EXPECT_TRUE(detail::write_flat<SHOAL_CODEC_JSON>(FlatSample{1, 2, {}, 0.5, true, "x"}, out));
  EXPECT_EQ(out.view(), R"({"count":1,"natural":2,"small":null,"real":0.5,"flag":true,"text":"x"})");
  EXPECT_THROW(encode(json, FlatSample{0, {}, {}, NAN, {}, {}}), EncodeError);
}

TEST(FlatWriter, WritesElementsAsTheCodecsDo) {
  const FlatSample plain{1, 2, {}, 0.5, true, "x"};
  const FlatSample declined{3, {}, {}, {}, {}, std::string(300, '"')};
  for (const Codec* codec : {&json, &msgpack}) {
    for (const auto& [a, b] : {std::pair{plain, declined}, {declined, plain}, {plain, plain}}) {
      using General = std::optional<FlatSample>;
      EXPECT_EQ(encode(*codec, std::vector{a, b}), encode(*codec, std::vector<General>{a, b}));
      EXPECT_EQ(encode(*codec, std::map<int, FlatSample>{{1, a}, {2, b}}),
                encode(*codec, std::map<int, General>{{1, a}, {2, b}}));
    }
  }
  Buffer out;
  detail::JsonWriter writer(out, detail::Unwritable::refuse);
  EXPECT_NO_THROW(detail::write_value(std::vector{plain}, writer, detail::depth_max - 2));
  EXPECT_THROW(detail::write_value(std::vector{plain}, writer, detail::depth_max - 1), EncodeError);
}

TEST(ShortDecimals, AreWrittenAsTheStandardLibraryWritesThem) {
  const auto compare = [](double middle) {
    for (const double value : {std::nextafter(middle, 0.0), middle, -middle, std::nextafter(middle, 1e9)}) {
      if (detail::is_integral(value)) continue;
      char text[32];
      const char* const end = std::to_chars(text, text + 32, value, std::chars_format::general).ptr;
      ASSERT_EQ(encode(json, value), std::string_view(text, end));
    }
  };
  for (int power = -20; power < 25; ++power) compare(std::ldexp(1, power));
  std::mt19937_64 random(1);
  for (std::uint64_t bound = 10; bound < 100'000'000'000'000'000; bound *= 10) {
    for (double divisor = 1; divisor < 1e13; divisor *= 10) {
      for (const std::uint64_t digits : {bound - 1, bound}) compare(static_cast<double>(digits) / divisor);
      for (int count = 0; count < 100; ++count) compare(static_cast<double>(random() % bound) / divisor);
    }
  }
}

struct FlatNumbers {
  std::int64_t count = 0;
  std::uint64_t natural = 0;
  std::int8_t small = 0;
  double real = 0;
  SHOAL_FIELDS(FlatNumbers, count, natural, small, real)
};

// Returns false if the flat reader leaves the bytes to the codec.
bool reads_as_the_codec_does(const std::string& bytes) {
  FlatNumbers value;
  if (!detail::read_flat(bytes, value)) return false;
  FlatNumbers wanted;
  msgpack.decode(bytes, detail::ValueSlot::of(wanted), {.input = detail::Input::stored});
  EXPECT_EQ(encode(msgpack, value), encode(msgpack, wanted));
  return true;
}

TEST(FlatReader, ReadsAllThatIsWrittenAndNothingThatTheCodecReadsOtherwise) {
  for (unsigned bit = 0; bit < 64; ++bit) {
    for (const std::uint64_t near : {std::uint64_t{1} << bit, 0 - (std::uint64_t{1} << bit)}) {
      for (const std::uint64_t bits : {near - 1, near}) {
        const auto number = static_cast<std::int64_t>(bits);
        const double real = bits == near ? static_cast<double>(number) : std::bit_cast<double>(bits);
        const std::string bytes =
            encode(msgpack, FlatNumbers{number, bits, static_cast<std::int8_t>(bits), real});
        EXPECT_TRUE(reads_as_the_codec_does(bytes)) << number;
        EXPECT_FALSE(reads_as_the_codec_does(bytes + '\0'));
        for (std::size_t at = 0; at < bytes.size(); ++at) {
          EXPECT_FALSE(reads_as_the_codec_does(bytes.substr(0, at)));
          for (const char byte : std::string_view("\x7F\x80\xC0\xCA\xCB\xCC\xCF\xD0\xD3\xD4\xDF\xE0\xFF"))
            reads_as_the_codec_does(std::string(bytes).replace(at, 1, 1, byte));
        }
      }
    }
  }
}

std::string varied_message(std::mt19937& random) {
  std::vector<std::string> members{R"("count":-12)",   R"("year":2013)",     R"("real": 1.5)",
                                   R"("list":[1,{}])", R"("te\u0078t":"a")", R"("é" :null)",
                                   R"("flag":true)",   R"("count":3)"};
  members.resize(members.size() - random() % 3);
  if (random() % 4 == 0) std::swap(members[random() % members.size()], members[random() % members.size()]);
  std::string text;
  for (const std::string& member : members) text.append(text.empty() ? "{" : ",").append(member);
  text += '}';
  if (random() % 2 == 0) text[random() % text.size()] = "\",:{} 0x"[random() % 8];
  if (random() % 8 == 0) text.resize(random() % text.size());
  return text;
}

TEST(KnownKeys, ChangeNoValueAndNoErrorWhileThreadsAddThem) {
  const FlatDecoder general(false);
  for (unsigned round = 0; round < 50; ++round) {
    FlatDecoder learning(true);
    const auto compare = [&](unsigned seed) {
      std::mt19937 random(seed);
      for (int count = 0; count < 200; ++count) {
        const std::string text = varied_message(random);
        FlatSample value;
        FlatSample wanted;
        ASSERT_EQ(learning.outcome(text, value), general.outcome(text, wanted)) << text;
      }
    };
    std::thread other(compare, 2 * round);
    compare(2 * round + 1);
    other.join();
    EXPECT_TRUE(learning.knows_keys());
  }
}

}  // namespace
}  // namespace shoal::fuzz
