// Goal: each type that a record of Kafka Connect declares reaches a struct with its meaning, and a bad record
// is refused with the field's name. Method: envelopes that follow JsonConverter's source, in both codecs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>

#include "conversions.hpp"
#include "plugins/registry/connect_converter.hpp"
#include "shoal/any.hpp"

namespace shoal::registry {
namespace {

using namespace std::literals;
using testing::HasSubstr;
using testing::StartsWith;

std::string named(const std::string& type, const std::string& name) {
  return R"("type":")" + type + R"(","optional":true,"version":1,"name":")" + name + '"';
}
std::string of_connect(const std::string& type, const std::string& name) {
  return named(type, "org.apache.kafka.connect.data." + name);
}
std::string of_debezium(const std::string& type, const std::string& name) {
  return named(type, "io.debezium.time." + name);
}
std::string decimal_of_scale(const std::string& scale) {
  return of_connect("bytes", "Decimal") + R"(,"parameters":{"scale":")" + scale + "\"}";
}
std::string map_of(const std::string& keys, const std::string& values) {
  return R"("type":"map","keys":{)" + keys + R"(},"values":{)" + values + "}";
}

const std::string cents = decimal_of_scale("2");
const std::string variable_scale =
    named("struct", "io.debezium.data.VariableScaleDecimal") +
    R"(,"fields":[{"type":"int32","field":"scale"},{"type":"bytes","field":"value"}])";

// A struct whose only field is `f`.
std::string struct_of(const std::string& keywords) {
  return R"({"type":"struct","name":"shop.Row","fields":[{"field":"f",)" + keywords + "}]}";
}
std::string envelope(const std::string& schema, const std::string& payload) {
  return R"({"schema":)" + schema + R"(,"payload":)" + payload + "}";
}

class Connect : public testing::Test {
 protected:
  std::string read(const std::string& record, const Codec& codec = json) {
    return result_or<DecodeError>([&] {
      out_.clear();
      type_name_ = converter_.decode({record, codec.id}, workspace_, out_);
      return std::string(out_.view());
    });
  }
  std::string read_field(const std::string& keywords, const std::string& value, const Codec& codec = json) {
    return read(envelope(struct_of(keywords), R"({"f":)" + value + "}"), codec);
  }
  template <class T>
  T field_as(const std::string& keywords, const std::string& value, const Codec& codec) {
    return decode<std::map<std::string, T>>(codec, read_field(keywords, value, codec)).at("f");
  }

  ConnectConverter converter_;
  Workspace workspace_;
  Buffer out_;
  std::string type_name_;
};

TEST_F(Connect, EachLogicalTypeBecomesText) {
  const std::string cases[][3] = {
      {cents, R"("B88=")", "19.99"},
      {cents, R"("\/h3G")", "-1234.50"},
      {cents, " 12345678901234567890.10", "12345678901234567890.10"},
      {cents, "-7", "-7"},
      {decimal_of_scale("-3"), R"("BQ==")", "5e3"},
      {variable_scale, R"({"scale":3,"value":"B88="})", "1.999"},
      {variable_scale, R"({"value":"B88=","scale":0})", "1999"},
      {of_connect("int32", "Date"), "20516", "2026-03-04"},
      {of_connect("int32", "Time"), "20400250", "05:40:00.250"},
      {of_connect("int64", "Timestamp"), "1772600767250", "2026-03-04T05:06:07.250Z"},
      {of_debezium("int32", "Date"), "-1", "1969-12-31"},
      {of_debezium("int32", "Date"), "-719529", "-0001-12-31"},
      {of_debezium("int32", "Time"), "0", "00:00:00"},
      {of_debezium("int64", "MicroTime"), "-3020399000000", "-838:59:59"},
      {of_debezium("int64", "NanoTime"), "20400000000001", "05:40:00.000000001"},
      {of_debezium("int64", "Timestamp"), "1772600767250", "2026-03-04T05:06:07.250"},
      {of_debezium("int64", "Timestamp"), "9223372036854775807", "+292278994-08-17T07:12:55.807"},
      {of_debezium("int64", "MicroTimestamp"), "1772600767250001", "2026-03-04T05:06:07.250001"},
      {of_debezium("int64", "NanoTimestamp"), "1772600767250001002", "2026-03-04T05:06:07.250001002"},
      {of_debezium("int64", "MicroDuration"), "90250000", "PT90.250S"},
      {of_debezium("int64", "NanoDuration"), "-9223372036854775808", "-PT9223372036.854775808S"},
      {of_debezium("string", "IsoDate"), R"("2026-03-04Z")", "2026-03-04"},
      {of_debezium("string", "ZonedTimestamp"), R"("2026-03-04T05:06:07Z")", "2026-03-04T05:06:07Z"}};
  for (const auto& [type, value, text] : cases) {
    EXPECT_EQ(read_field(type, value), R"({"f":")" + text + "\"}") << type;
    EXPECT_EQ(field_as<std::string>(type, value, msgpack), text) << type;
    EXPECT_EQ(read_field(type, "null"), R"({"f":null})") << type;
  }
  EXPECT_EQ(read_field(of_debezium("int32", "Year"), "2026"), R"({"f":2026})");
  EXPECT_EQ(read_field(named("int32", "date"), "7"), R"({"f":7})");
  EXPECT_EQ(read_field(of_debezium("double", "MicroDuration"), "1.5"), R"({"f":1.5})");
}

TEST_F(Connect, AFieldGetsTheValueInItsOwnUnit) {
  using std::chrono::milliseconds;
  for (const Codec& codec : {json, msgpack}) {
    EXPECT_EQ(field_as<double>(cents, R"("B88=")", codec), 19.99);
    EXPECT_EQ(field_as<int>(variable_scale, R"({"scale":0,"value":"B88="})", codec), 1999);
    EXPECT_EQ(field_as<milliseconds>(of_debezium("int64", "MicroTime"), "20400250000", codec),
              340min + 250ms);
    EXPECT_EQ(field_as<milliseconds>(of_debezium("int64", "NanoDuration"), "-1500000000", codec), -1500ms);
    EXPECT_EQ(field_as<std::chrono::sys_seconds>(of_debezium("int32", "Date"), "2", codec).time_since_epoch(),
              48h);
    // This is PostgreSQL's `infinity`.
    EXPECT_EQ(field_as<std::chrono::sys_seconds>(of_debezium("int64", "MicroTimestamp"),
                                                 "9223372036825200000", codec)
                  .time_since_epoch(),
              9'223'372'036'825s);
    EXPECT_TRUE(std::isnan(field_as<double>(R"("type":"double")", R"("NaN")", codec)));
  }
  EXPECT_EQ(field_as<std::string>(R"("type":"bytes")", R"("/wA=")", json), "/wA=");
  EXPECT_EQ(field_as<std::string>(R"("type":"bytes")", R"("/wA=")", msgpack), "\xFF\0"s);
}

TEST_F(Connect, TypesApplyInsideContainers) {
  const std::string cases[][3] = {
      {R"("type":"array","items":{)" + cents + "}", R"(["BQ==",null])", R"(["0.05",null])"},
      {map_of(R"("type":"string")", cents), R"({"a\n":"BQ=="})", R"({"a\n":"0.05"})"},
      {map_of(R"("type":"int32")", cents), R"([[ -1,"BQ=="],[2,null]])", R"({"-1":"0.05","2":null})"},
      {map_of(of_connect("int32", "Date"), cents), R"([[0,"BQ=="]])", R"({"1970-01-01":"0.05"})"},
      {map_of(R"("type":"boolean")", cents), "[]", "{}"},
      {R"("type":"map","keys":)" + struct_of(cents) + R"(,"values":{"type":"int8"})", R"([[{"f":"BQ=="},1]])",
       R"([[{"f":"0.05"},1]])"},
      {R"("type":"struct","fields":[{"field":"a","type":"int8"},{"field":"b",)" + cents + "}]",
       R"({"b":"BQ==","new":[true,1.5,{}],"a":-1})", R"({"b":"0.05","new":[true,1.5,{}],"a":-1})"}};
  for (const auto& [type, value, expected] : cases) {
    EXPECT_EQ(read_field(type, value), R"({"f":)" + expected + "}");
    EXPECT_EQ(encode(json, field_as<Any>(type, value, msgpack)), expected);
  }
}

TEST_F(Connect, EachRecordIsReadWithItsOwnSchema) {
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(read_field(cents, R"("B88=")"), R"({"f":"19.99"})");
    EXPECT_EQ(type_name_, "shop.Row");
    EXPECT_EQ(read_field(decimal_of_scale("3"), R"("B88=")"), R"({"f":"1.999"})");
    EXPECT_THAT(read_field(decimal_of_scale("x"), R"("B88=")"), HasSubstr("field 'f': \"scale\" must be"));
    EXPECT_EQ(read(envelope("null", R"({"f":"B88="})")), R"({"f":"B88="})");
    EXPECT_EQ(type_name_, "");
    EXPECT_EQ(read(R"( { "payload" : "B88=" , "schema" : {)" + cents + "} } "), R"("19.99")");
  }
}

TEST_F(Connect, AKnownSchemaTakesNoAllocation) {
  const std::string records[] = {envelope(struct_of(cents), R"({"f":"B88="})"),
                                 envelope(struct_of(of_debezium("int64", "MicroTimestamp")), R"({"f":1})")};
  for (const std::string& record : records) read(record);
  tests::reset_allocations();
  for (const int index : {0, 0, 1, 0}) {
    out_.clear();
    converter_.decode({records[index]}, workspace_, out_);
  }
  EXPECT_EQ(tests::allocations().count, 0U);
}

TEST_F(Connect, ABadRecordIsRefusedWithItsCause) {
  const std::string cases[][3] = {
      {cents, R"("19.99")", "field 'f': expected bytes in base64"},
      {cents, R"("")", "field 'f': the decimal has no bytes"},
      {cents, '"' + repeated("AQEB", 300) + '"', "field 'f': the decimal has more than 2,000 digits"},
      {variable_scale, R"({"scale":1})", "field 'f': expected an object with the fields scale and value"},
      {variable_scale, R"({"scale":2147483648})", "field 'f': the integer is out of"},
      {of_connect("int64", "Timestamp"), "1.5", "field 'f': expected an integer, found a number"},
      {of_connect("int64", "Timestamp"), "9223372036854775808", "field 'f': the integer is out of"},
      {R"("type":"array","items":{)" + cents + "}", "[null,true]", "field 'f[1]': expected a string"},
      {map_of(R"("type":"int8")", cents), "[[1]]", "field 'f[0]': expected an array with a key and a value"},
      {map_of(R"("type":"int8")", cents), "[[null,1]]", "field 'f[0]': a map's key must be a scalar"},
      {R"("type":"uuid")", "1",
       "the record's schema is invalid: field 'f': Kafka Connect has no type 'uuid'"},
      {R"("type":"array")", "[]", "the record's schema is invalid: field 'f': \"items\" is missing"}};
  for (const auto& [type, value, error] : cases) EXPECT_THAT(read_field(type, value), StartsWith(error));
  for (const char* record : {"7", "{}", R"({"id":7})", R"({"schema":null})", R"({"payload":1,"id":7})",
                             R"({"schema":null,"payload":1,"id":7})"})
    EXPECT_THAT(read(record), HasSubstr("schemas.enable=false")) << record;
  const std::string whole = envelope(struct_of(cents), R"({"f":"B88="})");
  ASSERT_EQ(read(whole), R"({"f":"19.99"})");
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_THAT(read(whole.substr(0, size)), HasSubstr("not JSON")) << size;
  EXPECT_THAT(read(whole + "}"), HasSubstr("trailing bytes"));
}

TEST_F(Connect, DepthAndSizeAreBounded) {
  const auto nested = [](std::size_t depth) { return repeated("[", depth) + repeated("]", depth); };
  const std::string wide_decimals = R"("type":"array","items":{)" + decimal_of_scale("2000") + "}";
  for (const Codec& codec : {json, msgpack}) {
    EXPECT_THAT(read(envelope("null", nested(32)), codec), testing::Not(HasSubstr("32 levels")));
    EXPECT_THAT(read(envelope("null", nested(33)), codec), HasSubstr("32 levels"));
    EXPECT_THAT(read_field(wide_decimals, "[" + repeated(R"("AQ==",)", 9'000) + "null]", codec),
                HasSubstr("16 MiB"));
  }
  EXPECT_THAT(read(envelope(nested(100'000), "1")), HasSubstr("32 levels"));
  EXPECT_THAT(read(envelope("[" + repeated("0,", 200'000) + "0]", "1")),
              HasSubstr("more than 200000 values"));
}

TEST_F(Connect, TheDescriptionHasTheConvertedTypes) {
  const std::string record = envelope(struct_of(of_debezium("int64", "MicroTimestamp")), "null");
  converter_.describe({record}, out_);
  EXPECT_THAT(std::string(out_.view()),
              HasSubstr(R"({"title":"Row","type":"object","properties":{"f":{"anyOf":[{"type":"null"},)"
                        R"({"type":"string","format":"date-time"}]}})"));
}

}  // namespace
}  // namespace shoal::registry
