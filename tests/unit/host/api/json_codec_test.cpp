// Goal: a described struct is written and read as its description says; requests are read strictly and
// replies leniently. Method: one struct with a field of every kind.
#include "host/api/json_codec.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::management {

struct CodecSample {
  enum class Color : std::uint8_t { red, green };

  std::string id;
  std::uint32_t limit = 7;
  std::int32_t offset = 0;
  std::uint64_t uid = 0;
  Color color = Color::red;
  bool is_on = false;
  double ratio = 0;
  std::string note;
  std::string raw;
  std::optional<std::map<std::string, std::vector<std::uint32_t>>> groups;
};

static void describe(Fields& fields, CodecSample& sample) {
  fields.add("id", sample.id, "The id.").percent_encoded();
  fields.add("limit", sample.limit).range(1, 10).optional();
  fields.add("offset", sample.offset).optional();
  fields.add("uid", sample.uid).decimal_string().optional();
  fields.add("color", sample.color).one_of({"red", "green"}).optional();
  fields.add("on", sample.is_on).optional();
  fields.add("ratio", sample.ratio).optional();
  fields.add("note", sample.note).null_if_empty();
  fields.add("raw", sample.raw).json().optional();
  fields.add("groups", sample.groups).optional();
  fields.add_computed("id_bytes", sample.id.size()).optional();
}

namespace {

std::string request_error(const std::string& members) {
  CodecSample sample;
  const Result<void> read = read_request("{" + members + "}", value_of(sample).fields().all);
  return read ? "" : read.error().message;
}

TEST(JsonCodec, WritesWhatItReads) {
  const std::string json =
      R"({"id":"a%2F","limit":3,"offset":-5,"uid":"18446744073709551615","color":"green","on":true,)"
      R"("ratio":4.0,"note":"\"x\"","raw":[1.00, {}],"groups":{"a":[1,2],"b":[]},"id_bytes":2})";
  const Result<CodecSample> sample = read_reply<CodecSample>(" " + json + "\n");
  ASSERT_TRUE(sample) << sample.error().message;
  EXPECT_EQ(sample.value().id, "a/");
  EXPECT_EQ(write_json(value_of(sample.value())), json);
}

TEST(JsonCodec, EmptyValuesAreNullOrOmitted) {
  EXPECT_EQ(write_json(value_of(CodecSample{})),
            R"({"id":"","limit":7,"offset":0,"uid":"0","color":"red","on":false,"ratio":0.0,"note":null,)"
            R"("id_bytes":0})");
}

TEST(JsonCodec, AnInvalidRequestNamesTheFieldAndItsConstraint) {
  EXPECT_EQ(request_error(R"("id": "a", "note": null)"), "");
  const std::map<std::string, std::string> invalid{
      {R"("note": null)", R"("id" is missing. The id.)"},
      {R"("id": "")", "not empty"},
      {R"("limit": 11)", R"("limit" must be an integer from 1 to 10)"},
      {R"("limit": "1")", "from 1 to 10"},
      {R"("offset": -2147483649)", "an integer"},
      {R"("color": "blue")", "one of red, green"},
      {R"("on": 1)", "true or false"},
      {R"("ratio": null)", "a number"},
      {R"("groups": {"a": [1, -1]})", R"("groups.a[1]")"},
      {R"("size": 1)", R"(unknown field "size")"}};
  for (const auto& [members, words] : invalid) EXPECT_THAT(request_error(members), testing::HasSubstr(words));
}

TEST(JsonCodec, AReplyMayComeFromAnotherVersion) {
  const Result<CodecSample> sample = read_reply<CodecSample>(R"({"size": 1, "limit": 11, "color": "blue"})");
  ASSERT_TRUE(sample);
  EXPECT_EQ(sample.value().limit, 11U);
  EXPECT_THAT(write_json(value_of(sample.value())), testing::HasSubstr(R"("color":null)"));
  for (const char* json : {"", "[]", R"({"id": 1})", R"({"groups": []})"})
    EXPECT_FALSE(read_reply<CodecSample>(json)) << json;
}

}  // namespace
}  // namespace shoal::management
