// Goal: the fields of a struct beyond the 64th are read and checked like the others. Method: 80 fields.
#include <gtest/gtest.h>

#include <string>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace wide_struct_test {

#define TEN_FIELDS(a) a##0, a##1, a##2, a##3, a##4, a##5, a##6, a##7, a##8, a##9
#define ALL_FIELDS                                                                                         \
  TEN_FIELDS(a), TEN_FIELDS(b), TEN_FIELDS(c), TEN_FIELDS(d), TEN_FIELDS(e), TEN_FIELDS(f), TEN_FIELDS(g), \
      TEN_FIELDS(h)

struct Wide {
  int ALL_FIELDS;
  SHOAL_FIELDS(Wide, ALL_FIELDS)
};

std::string failure_of(const std::string& text) {
  try {
    shoal::decode<Wide>(shoal::json, text);
  } catch (const shoal::DecodeError& error) {
    return error.what();
  }
  return "";
}

TEST(WideStruct, ComesBackInBothCodecs) {
  Wide wide{};
  wide.a0 = 1;
  wide.h9 = 2;
  for (const shoal::Codec* codec : {&shoal::json, &shoal::msgpack}) {
    const auto read = shoal::decode<Wide>(*codec, shoal::encode(*codec, wide));
    EXPECT_EQ(std::pair(read.a0, read.h9), std::pair(1, 2));
  }
}

TEST(WideStruct, AMissingOrRepeatedFieldIsNamed) {
  std::string text = shoal::encode(shoal::json, Wide{});
  text.resize(text.rfind(",\"h9\""));
  EXPECT_NE(failure_of(text + "}").find("'h9': the field is missing"), std::string::npos);
  EXPECT_NE(failure_of(text + ",\"h8\":0}").find("'h8': duplicate field"), std::string::npos);
}

}  // namespace wide_struct_test
