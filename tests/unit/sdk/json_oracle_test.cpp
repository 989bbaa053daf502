// Goal: the codecs agree with nlohmann-json, and never read outside their input. Method: valid texts are
// mutated and truncated, and decoded next to inaccessible pages; numbers and strings of every length are
// compared. tests/fuzz/sdk_json.cpp searches for further inputs with the same oracle.
#include "tests/fuzz/json_oracle.hpp"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <bit>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace json_oracle_test {

using shoal::fuzz::disagreement_with_nlohmann;

const char* const texts[] = {
    R"({"year":2013,"dep_delay":-2,"carrier":"UA","air_time":null,"hour":0,"must":true, "minute": 15, )"
    R"("sixteen_bytes_key":"sixteen byte text","sixteen_byte_key": "sixteen bytes ok","n":123456789,)"
    R"("i64":-1234567890123,"time_hour":"2013-01-01T10:00:00Z","wide":1.5e3})",
    "\xEF\xBB\xBF { \"must\" : false ,\n\t\"x\" : [ 1.0 , { \"y\" : \"\\ud800\" } , 1e999 ] }\r\n",
    R"({"must":true,"text":"é\u00e9\ud83d\ude00\n","table":{"a\"":[null,-0.5]},"legs":[{"to":"x"}],"u8":2})",
    R"({"must":true,"hashed":{"7":true},"pairs":[["a",[1,2]]],"either":{"integer":1},"day":"2013-01-31"})"};

// A page between two inaccessible ones.
class GuardedPage {
 public:
  GuardedPage()
      : pages_(static_cast<char*>(mmap(nullptr, 3 * size_, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0))) {
    EXPECT_EQ(mprotect(pages_ + size_, size_, PROT_READ | PROT_WRITE), 0);
  }
  GuardedPage(const GuardedPage&) = delete;
  GuardedPage& operator=(const GuardedPage&) = delete;
  ~GuardedPage() { munmap(pages_, 3 * size_); }

  std::string_view at_start(std::string_view text) { return copy(text, pages_ + size_); }
  std::string_view at_end(std::string_view text) { return copy(text, pages_ + 2 * size_ - text.size()); }

 private:
  static std::string_view copy(std::string_view text, char* to) { return {to, text.copy(to, text.size())}; }

  const std::size_t size_ = static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
  char* pages_;
};

TEST(JsonOracle, NoPrefixIsReadBeyondItsEnds) {
  GuardedPage page;
  for (const std::string text : texts) {
    const auto value = shoal::decode<shoal::fuzz::Sample>(shoal::json, page.at_end(text));
    for (const auto& [codec, bytes] : {std::pair{&shoal::json, text.substr(0, text.rfind('}') + 1)},
                                       std::pair{&shoal::msgpack, shoal::encode(shoal::msgpack, value)}}) {
      for (std::size_t size = 0; size <= bytes.size(); ++size) {
        for (const auto place : {&GuardedPage::at_start, &GuardedPage::at_end}) {
          const std::string_view prefix = (page.*place)(bytes.substr(0, size));
          EXPECT_EQ(shoal::fuzz::decoded(*codec, prefix, shoal::UnknownFields::skip).has_value(),
                    size == bytes.size());
        }
      }
    }
  }
}

TEST(JsonOracle, AgreesOnEveryMutationOfOneByte) {
  GuardedPage page;
  for (const std::string text : texts) {
    for (std::size_t i = 0; i < text.size(); ++i) {
      for (const std::string_view instead : {"", "\"", "\\", ",", " ", "0", "-", ".", "}", "\x1F", "\xC3"}) {
        const std::string changed = std::string(text).replace(i, 1, instead);
        ASSERT_EQ(disagreement_with_nlohmann(page.at_end(changed)), "") << changed;
      }
    }
  }
}

void expect_same_double(const std::string& number) {
  if (!nlohmann::json::accept(number)) {
    EXPECT_THROW(shoal::decode<double>(shoal::json, number), shoal::DecodeError) << number;
    return;
  }
  const auto expected = std::bit_cast<std::uint64_t>(nlohmann::json::parse(number).get<double>());
  for (const char* padding : {"", "        "}) {
    EXPECT_EQ(std::bit_cast<std::uint64_t>(shoal::decode<double>(shoal::json, number + padding)), expected)
        << number;
  }
}

TEST(JsonOracle, RoundsNumbersAlike) {
  for (const char* number : {"-0", "-0.0", "0e999999999999999999999", "1e-999999999999999999999", "4.9e-324",
                             "2.4e-324", "1e23", "1.7976931348623158e308", "1.7976931348623159e308",
                             "9007199254740993", "9007199254740993.0", "18446744073709551615",
                             "18446744073709551616", "-9223372036854775808", "-9223372036854775809", "-01"})
    expect_same_double(number);
  const auto seed = std::random_device()();
  SCOPED_TRACE("seed " + std::to_string(seed));
  std::mt19937 random(seed);
  const auto digits = [&](std::size_t count_max) {
    std::string text(1 + random() % count_max, '0');
    for (char& digit : text) digit = static_cast<char>('0' + random() % 10);
    return text;
  };
  for (int i = 0; i < 5000; ++i) {
    std::string number = (random() % 2 == 0 ? "-" : "") + digits(i % 2 == 0 ? 6 : 22);
    if (random() % 2 == 0) number += '.' + digits(12);
    if (random() % 2 == 0) number += (random() % 2 == 0 ? "e-" : "E+") + digits(3);
    expect_same_double(number);
  }
}

TEST(JsonOracle, AllowsForNumbersThatADoubleCannotCarry) {
  for (const std::string member : {R"("i64":4503599627370497.5)", R"("u8":1e-400)", R"("real":7.038531e-26)"})
    EXPECT_EQ(disagreement_with_nlohmann(R"({"must":true,)" + member + "}"), "") << member;
}

TEST(JsonOracle, WritesAndReadsASpecialCharacterAtEveryPosition) {
  GuardedPage page;
  for (std::size_t size = 0; size < 36; ++size) {
    for (std::size_t i = 0; i <= size; ++i) {
      for (const std::string_view special : {"", "\"", "\\", "\x01", "é"}) {
        const std::string text =
            std::string("abcdefghijklmnopqrstuvwxyz !#[]~\x7F{}", size).insert(i, special);
        const std::string written = shoal::encode(shoal::json, page.at_end(text));
        ASSERT_EQ(written, nlohmann::json(text).dump());
        ASSERT_EQ(shoal::decode<std::string>(shoal::json, page.at_end(written)), text);
      }
    }
  }
}

TEST(JsonOracle, MessagePackHasTheSameBytesAtEachChangeOfFormat) {
  const auto expect_same_bytes = []<class T>(const T& value) {
    std::string expected;
    nlohmann::json::to_msgpack(nlohmann::json(value), expected);
    EXPECT_TRUE(shoal::encode(shoal::msgpack, value) == expected);
    EXPECT_TRUE(shoal::decode<T>(shoal::msgpack, expected) == value);
  };
  for (int bits = 0; bits < 63; ++bits) {
    const std::int64_t power = std::int64_t{1} << bits;
    expect_same_bytes(std::vector{power - 1, power, -power, -power - 1});
  }
  for (const std::size_t size : {0, 15, 16, 31, 32, 255, 256, 65'535, 65'536}) {
    SCOPED_TRACE(size);
    expect_same_bytes(std::string(size, 'x'));
    expect_same_bytes(std::vector<int>(size));
    std::map<std::string, bool> map;
    while (map.size() < size && size < 1000) map[std::to_string(map.size())] = true;
    expect_same_bytes(map);
  }
}

}  // namespace json_oracle_test
