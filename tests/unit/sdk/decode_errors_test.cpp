// Goal: an error about a record says where the fault is and of which kind, and shows nothing of the record,
// since it stands in logs. Method: a value in which every text, key and number can be recognized; every
// prefix of it, every byte changed, every field of another type; no error may have a part of it.
#include <gtest/gtest.h>

#include <cctype>
#include <map>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace decode_errors_test {

struct Line {
  std::string name;
  std::map<std::string, std::vector<double>> prices;
  SHOAL_FIELDS(Line, name, prices)
};

struct Order {
  std::string customer;
  std::int64_t number = 0;
  std::vector<Line> lines;
  std::map<std::string, Line> by_name;
  SHOAL_FIELDS(Order, customer, number, lines, by_name)
};

// Other types of the same fields: each one is refused.
struct OtherCustomer {
  std::int64_t customer = 0;
  SHOAL_FIELDS(OtherCustomer, customer)
};
struct OtherNumber {
  std::int8_t number = 0;
  SHOAL_FIELDS(OtherNumber, number)
};
struct OtherPrices {
  std::map<std::string, std::map<std::string, bool>> by_name;
  SHOAL_FIELDS(OtherPrices, by_name)
};

Order sample() {
  const Line line{"QQname", {{"QQeuro", {77777.5, 2}}, {"QQyen", {}}}};
  return {"QQbuyer", 7777777, {line, line}, {{"QQkey", line}}};
}

// The error that a turn reports, which the decoder may store instead of throwing it.
template <class T>
std::string first_error(const shoal::Codec& codec, const std::string& bytes, T&& value) {
  std::string first;
  try {
    codec.decode(bytes, shoal::detail::ValueSlot::of(value), {.first_error = &first});
  } catch (const shoal::DecodeError& error) {
    if (first.empty()) first = error.what();
  }
  return first;
}

// Whether it was refused.
template <class T>
bool check(const shoal::Codec& codec, const std::string& bytes) {
  try {
    shoal::decode<T>(codec, bytes);
    EXPECT_EQ(first_error(codec, bytes, T{}), "");
    return false;
  } catch (const shoal::DecodeError& error) {
    const std::string text = error.what();
    EXPECT_EQ(first_error(codec, bytes, T{}), text);
    for (const char* part : {"QQ", "777", "euro", "yen", "buyer"})
      EXPECT_EQ(text.find(part), std::string::npos) << text;
    for (const char character : text) EXPECT_TRUE(std::isprint(static_cast<unsigned char>(character)));
    return true;
  }
}

TEST(FirstError, IsStoredOnlyOutsideContainers) {
  for (const char* text : {R"({"customer":null,"number":"x","lines":1,"by_name":true})", "{}", "1"}) {
    Order order;
    std::string first;
    EXPECT_NO_THROW(shoal::json.decode(text, shoal::detail::ValueSlot::of(order), {.first_error = &first}));
    EXPECT_NE(first, "");
    EXPECT_TRUE(check<Order>(shoal::json, text));
  }
  for (const char* text : {R"({"lines":[0,0,0]})", R"({"customer":1,"lines":[{},{},{}]})"}) {
    Order order;
    EXPECT_NE(first_error(shoal::json, text, order), "");
    EXPECT_EQ(order.lines.size(), 1U);
  }
}

class DecodeErrors : public testing::TestWithParam<shoal::Codec> {};

TEST_P(DecodeErrors, ShowNothingOfTheValue) {
  const std::string bytes = shoal::encode(GetParam(), sample());
  EXPECT_FALSE(check<Order>(GetParam(), bytes));
  EXPECT_TRUE(check<OtherCustomer>(GetParam(), bytes));
  EXPECT_TRUE(check<OtherNumber>(GetParam(), bytes));
  EXPECT_TRUE(check<OtherPrices>(GetParam(), bytes));
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    EXPECT_TRUE(check<Order>(GetParam(), bytes.substr(0, i)));
    for (int byte = 0; byte < 256; byte += 3) {
      std::string changed = bytes;
      changed[i] = static_cast<char>(byte);
      check<Order>(GetParam(), changed);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Codecs, DecodeErrors, testing::Values(shoal::json, shoal::msgpack),
                         [](const auto& codec) { return std::string(codec.param.name); });

TEST(EncodeErrors, ShowNoKeyOfAMap) {
  try {
    shoal::encode(shoal::json, std::map<std::string, std::string>{{"QQkey", "\xFF"}});
    FAIL();
  } catch (const shoal::EncodeError& error) {
    EXPECT_STREQ(error.what(), "the text is not UTF-8");
  }
}

}  // namespace decode_errors_test
