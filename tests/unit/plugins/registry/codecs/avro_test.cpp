// Goal: Avro converts to and from the SDK's structs, and hostile input is refused with the field's name.
// Method: real structs in both codecs, and bytes that are written by hand from the specification.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <variant>

#include "conversions.hpp"

namespace shoal::registry {
namespace {

using namespace std::literals;
using testing::HasSubstr;
using testing::StartsWith;

Conversions avro(std::string_view text, const std::vector<SchemaReference>& references = {}) {
  return Conversions(compile_avro(text, references));
}

// A record whose only field is `f`.
Conversions avro_field(const std::string& type) {
  return avro(R"({"type":"record","name":"R","fields":[{"name":"f","type":)" + type + "}]}");
}

const std::string money = R"({"type":"bytes","logicalType":"decimal","precision":30,"scale":2})";

enum class Cabin { economy, first };
SHOAL_ENUM(Cabin, economy, first)

struct Ticket {
  std::int64_t id = INT64_MIN;
  float weight = 0.1F;
  Cabin cabin = Cabin::first;
  std::optional<std::string> note = "\"é\n";
  std::map<int, std::vector<std::optional<double>>> legs{{-1, {1.5, std::nullopt, 3}}, {2, {}}};
  std::string price = "-1234567890123456789012345.60";
  std::chrono::sys_time<std::chrono::nanoseconds> sold{-1'001ms};
  std::chrono::sys_seconds local{1'359'610'800s};
  std::chrono::sys_days day{std::chrono::days{15'736}};
  std::chrono::milliseconds boarding = 90min;
  std::vector<std::variant<std::int64_t, double, std::string>> seats{12, 0.5, "A"};
  bool operator==(const Ticket&) const = default;
  SHOAL_FIELDS(Ticket, weight, id, cabin, note, legs, price, sold, local, day, boarding, seats)
};

const std::string ticket_schema = R"({"type":"record","name":"Ticket","namespace":"air","fields":[
  {"name":"id","type":"long"}, {"name":"weight","type":"float"},
  {"name":"cabin","type":{"type":"enum","name":"Cabin","symbols":["first","economy"]}},
  {"name":"note","type":["null",{"type":"string","avro.java.string":"String"}]},
  {"name":"legs","type":{"type":"map","values":{"type":"array","items":["double","null"]}}},
  {"name":"price","type":{"type":"fixed","name":"P","size":16,"logicalType":"decimal","precision":30,
                          "scale":2}},
  {"name":"sold","type":{"type":"long","logicalType":"timestamp-millis"}},
  {"name":"local","type":{"type":"long","logicalType":"local-timestamp-nanos"}},
  {"name":"day","type":{"type":"int","logicalType":"date"}},
  {"name":"boarding","type":{"type":"int","logicalType":"time-millis"}},
  {"name":"seats","type":{"type":"array","items":["string","double","long"]}}]})";

TEST(Avro, AStructSurvivesInBothCodecsWithoutAllocations) {
  Conversions schema = avro(ticket_schema);
  const std::string binary = schema.write(encode(json, Ticket{}));
  for (const Codec& codec : {json, msgpack}) {
    EXPECT_EQ(schema.write(encode(codec, Ticket{}), codec), binary);
    EXPECT_TRUE(decode<Ticket>(codec, schema.read(binary, codec)) == Ticket{}) << schema.read(binary);
    EXPECT_EQ(schema.allocations_of_second_round_trip(encode(codec, Ticket{}), codec), 0U);
  }
  EXPECT_EQ(schema.type_name, "air.Ticket");
  for (std::size_t size = 0; size < binary.size(); ++size)
    EXPECT_THAT(schema.read(binary.substr(0, size)), testing::ContainsRegex("^field '.+truncated"));
}

TEST(Avro, ValuesHaveTheBytesOfTheSpecification) {
  const std::string cases[][3] = {
      {R"("int")", "64", "\x80\x01"},
      {R"("bytes")", R"("/wA=")", "\x04\xFF\0"s},
      {R"("float")", R"("-Infinity")", "\0\0\x80\xFF"s},
      {R"({"type":"array","items":"long"})", "[3,27]", "\x04\x06\x36\0"s},
      {R"(["float","long","int"])", "1", "\x04\x02"},
      {money, R"("-1.28")", "\x02\x80"},
      {money, R"("1.28")", "\x04\0\x80"s},
      {money, R"("0.00")", "\x02\0"s},
      {R"({"type":"bytes","logicalType":"big-decimal"})", R"("5e3")", "\x06\x02\x05\x05"},
      {R"({"type":"bytes","logicalType":"decimal","precision":1,"scale":2})", R"("YQ==")", "\2a"},
      {R"({"type":"long","logicalType":"timestamp-micros"})", R"("1969-12-31T23:59:59.999999Z")", "\x01"},
      {R"({"type":"int","logicalType":"date"})", R"("-5877641-06-23")", "\xFF\xFF\xFF\xFF\x0F"},
      {R"({"type":"int","logicalType":"time-millis"})", R"("00:00:00.001")", "\x02"},
      {R"({"type":"long","logicalType":"time-micros"})", R"("00:00:00.000001")", "\x02"},
      {R"({"type":"fixed","name":"U","size":16,"logicalType":"uuid"})",
       R"("30313233-3435-3637-3839-6a6b6c6d6eff")", "0123456789jklmn\xFF"},
      {R"({"type":"fixed","name":"D","size":12,"logicalType":"duration"})",
       R"({"months":1,"days":2,"milliseconds":3})", "\1\0\0\0\2\0\0\0\3\0\0\0"s}};
  for (const auto& [type, value, binary] : cases) {
    EXPECT_EQ(avro_field(type).read(binary), R"({"f":)" + value + "}") << type;
    EXPECT_EQ(avro_field(type).write(R"({"f":)" + value + "}"), binary) << type;
  }
  EXPECT_EQ(avro(R"({"type":"array","items":"int"})").read("\x03\x04\x02\x04\x02\x06\0"s), "[1,2,3]");
}

TEST(Avro, DebeziumsTypesApplyToValuesButLeaveIdsAsTheyAre) {
  const auto temporal = [](const std::string& type, const std::string& name) {
    return R"({"type":")" + type + R"(","connect.name":"io.debezium.time.)" + name + "\"}";
  };
  // A type, its bytes, and their JSON in a value and in a key.
  const std::string cases[][4] = {
      {temporal("int", "Date"), "\x02", R"("1970-01-02")", "1"},
      {temporal("long", "MicroTimestamp"), "\x02", R"("1970-01-01T00:00:00.000001")", "1"},
      {temporal("long", "MicroDuration"), "\x01", R"("-PT0.000001S")", "-1"},
      {temporal("string", "IsoDate"), "\0262026-03-04Z", R"("2026-03-04")", R"("2026-03-04Z")"},
      {R"({"type":"int","logicalType":"time-millis"})", "\x02", R"("00:00:00.001")", "1"},
      {R"({"type":"int","logicalType":"date"})", "\x02", R"("1970-01-02")", R"("1970-01-02")"},
      {R"({"type":"int","logicalType":"date"})", "\xFE\xFF\xFF\xFF\x0F", R"("+5881580-07-11")", "2147483647"},
      {R"({"type":"record","name":"V","connect.name":"io.debezium.data.VariableScaleDecimal","fields":[
          {"name":"scale","type":"int"},{"name":"value","type":"bytes"}]})",
       "\x04\x04\x07\xCF", R"("19.99")", R"({"scale":2,"value":"B88="})"}};
  for (const auto& [type, binary, in_value, in_key] : cases) {
    Conversions field = avro_field(type);
    EXPECT_EQ(field.read(binary), R"({"f":)" + in_value + "}");
    for (const std::string& text : {in_value, in_key})
      EXPECT_EQ(field.write(R"({"f":)" + text + "}"), binary);
    Buffer key;
    field.schema->decode({.bytes = binary, .is_key = true}, field.workspace, key);
    EXPECT_EQ(key.view(), R"({"f":)" + in_key + "}");
  }
  EXPECT_THAT(avro(temporal("int", "Time")).write(R"("noon")"), HasSubstr("a duration such as"));
  EXPECT_THAT(avro(temporal("int", "Time")).write(R"("P25D")"), HasSubstr("out of the field's range"));
}

TEST(Avro, ALongNumberBecomesAnExactDecimal) {
  const std::string number = "-12345678901234567890.12";
  Conversions decimal = avro_field(money);
  const std::string binary = decimal.write(R"({"f":")" + number + R"("})");
  EXPECT_EQ(decimal.write(R"({"f":)" + number + "}"), binary);
  EXPECT_EQ(decimal.write("\x81\xA1\x66\xC7\x18J" + number, msgpack), binary);
}

TEST(Avro, EverySmallIntegerHasItsDigits) {
  Conversions schema = avro(R"("int")");
  for (int i = -10'001; i <= 10'001; ++i) ASSERT_EQ(schema.round_trip(std::to_string(i)), std::to_string(i));
}

TEST(Avro, AFloatIsRoundedOnce) { EXPECT_EQ(avro(R"("float")").round_trip("7.038531e-26"), "7.038531e-26"); }

TEST(Avro, StructsReadNotANumberAndBytes) {
  for (const Codec& codec : {json, msgpack})
    EXPECT_TRUE(std::isnan(decode<double>(codec, avro(R"("float")").read("\0\0\xC0\x7F"s, codec))));
  Conversions bytes = avro(R"("bytes")");
  EXPECT_EQ(decode<std::string>(msgpack, bytes.read("\xFF\0"s, msgpack)), "\xFF\0"s);
  EXPECT_EQ(bytes.write(encode(msgpack, "\xFF\0"s), msgpack), "\xFF\0"s);
}

TEST(Avro, DefaultsFillFieldsWithoutAValue) {
  EXPECT_EQ(avro_field(R"("int","default":7)").round_trip(R"({"f":null,"other":null})"), R"({"f":7})");
  EXPECT_EQ(avro_field(R"(["int","null"],"default":7)").round_trip(R"({"f":null})"), R"({"f":null})");
  EXPECT_EQ(avro_field(R"(["int","null"])").round_trip("{}"), R"({"f":null})");
  EXPECT_EQ(avro_field(R"(["bytes","string"],"default":"a")").write("{}"), "\0\2a"s);
  EXPECT_EQ(avro_field(money + R"(,"default":"\u00ff")").round_trip("{}"), R"({"f":"-0.01"})");
  Conversions invalid = avro_field(R"("string","default":null)");
  EXPECT_EQ(invalid.read("\2a"), R"({"f":"a"})");
  EXPECT_EQ(invalid.write("{}"), "field 'f': the field has no value, and the schema's default is invalid");
}

TEST(Avro, AUnionOfReferencesNamesAndSelectsItsBranch) {
  Conversions schema = avro(
      R"(["a.Open","a.Close","a.Cancel"])",
      {{"a.Open", R"({"type":"record","name":"a.Open","fields":[{"name":"n","type":"int","default":0}]})"},
       {"a.Close", R"({"type":"record","name":"a.Close","fields":[]})"},
       {"a.Cancel", R"({"type":"record","name":"a.Cancel","fields":[]})"}});
  EXPECT_EQ(schema.round_trip("{}"), "{}");
  EXPECT_EQ(schema.type_name, "a.Close");
  EXPECT_EQ(schema.write(R"({"Cancel":{}})"), "\x04");
  Buffer shape;
  EXPECT_EQ(schema.schema->describe({"\0\0"sv}, shape), "a.Open");
  EXPECT_EQ(shape.view(), R"({"$ref":"#/$defs/a.Open","$defs":{"a.Open":{"title":"Open","type":"object",)"
                          R"("properties":{"n":{"type":"integer"}},"required":["n"]}}})");
}

TEST(Avro, AValueThatDoesNotFitNamesItsField) {
  const std::string cases[][3] = {
      {R"("int")", "2147483648", "f': the integer is out of"},
      {R"("long")", "4503599627370497.5", "f': expected an integer"},
      {R"("int")", "null", "f': the field has no value"},
      {R"("int")", R"(1,"g":2)", "g': the schema has no such field"},
      {R"("int")", R"(1,"f":2)", "f': duplicate field"},
      {R"("float")", "1e39", "f': the number is out of"},
      {R"("bytes")", R"("a b")", "f': expected bytes in base64"},
      {R"(["null","R"])", R"({"f":{"f":1}})", "f.f.f': expected an object, found an integer"},
      {R"({"type":"map","values":["null","int"]})", R"({"a":1,"b":1.5})", "f[1]': expected an integer"},
      {R"({"type":"enum","name":"E","symbols":["a"]})", R"("b")", "f': the schema's enum has no such"},
      {R"({"type":"fixed","name":"F","size":2})", R"("YQ==")", "f': the size differs"},
      {R"({"type":"long","logicalType":"timestamp-nanos"})", R"("9999-01-01")", "f': the time is out of"},
      {money, "0.125", "f': the decimal has more decimal places"},
      {money, "1e28", "f': the decimal has more digits"},
      {money, R"("1e999999999")", "f': the decimal has more than 2,000"}};
  for (const auto& [type, value, error] : cases)
    EXPECT_THAT(avro_field(type).write(R"({"f":)" + value + "}"), StartsWith("field '" + error));
  EXPECT_EQ(avro(R"("string")").write("\xA1\xFF", msgpack), "the text is not UTF-8");
}

TEST(Avro, DamagedValuesAreRefused) {
  const std::string cases[][3] = {
      {R"("long")", repeated("\xFF", 11), "'f': a variable-length integer"},
      {R"("string")", "\x01", "'f': the value is truncated"},
      {R"("string")", "\x02\xFF", "'f': the text is not UTF-8"},
      {R"(["null"])", "\x02", "'f': the union has no such branch"},
      {R"({"type":"enum","name":"E","symbols":["a"]})", "\x01", "'f': the enum has no such symbol"},
      {R"("int")", "\x02\x02", "trailing bytes"},
      {money, "\x80\x10" + repeated("a", 1024), "'f': the decimal has more than 2,000"}};
  for (const auto& [type, binary, error] : cases)
    EXPECT_THAT(avro_field(type).read(binary), HasSubstr(error));
}

TEST(Avro, NestingEndsAt32Levels) {
  Conversions list = avro_field(R"(["null","R"])");
  const std::string deepest = repeated("\x02", 31) + '\0';
  EXPECT_EQ(list.write(list.read(deepest)), deepest);
  EXPECT_THAT(list.read("\x02" + deepest), HasSubstr("32 levels"));
  EXPECT_THAT(list.write(R"({"f":)" + list.read(deepest) + "}"), HasSubstr("32 levels"));
  EXPECT_THAT(avro_field(R"("R")").read(""), HasSubstr("32 levels"));
  EXPECT_THAT(avro_field(R"("R","default":{})").write("{}"), HasSubstr("32 levels"));
}

TEST(Avro, ResultsEndAt16MiB) {
  Conversions nulls = avro_field(R"({"type":"array","items":"null"})");
  EXPECT_THAT(nulls.read(repeated("\xFF", 9) + "\x01\0"s),
              StartsWith("field 'f': the converted value is larger"));
  Conversions wide = avro(R"({"type":"array","items":{"type":"record","name":"R","fields":[{"name":")" +
                          repeated("n", 10'000) + R"(","type":"null"}]}})");
  for (const Codec& codec : {json, msgpack})
    EXPECT_THAT(wide.read("\x80\x40\0"s, codec), HasSubstr("16 MiB"));
  Conversions bytes = avro(R"("bytes")");
  const std::string largest(codecs::converted_bytes_max - 5, 'a');
  EXPECT_EQ(bytes.read(largest, msgpack).size(), codecs::converted_bytes_max);
  EXPECT_THAT(bytes.read(largest + "a", msgpack), HasSubstr("16 MiB"));
  EXPECT_THAT(bytes.write(encode(msgpack, largest + "aaaaaa"), msgpack), HasSubstr("16 MiB"));
}

TEST(Avro, ASchemaWithItsReferencesAndAnEmitHaveLimitedValues) {
  const std::string half = R"({"type":"int","doc":[)" + repeated("0,", 100'000) + "0]}";
  EXPECT_EQ(avro(half).read("\x02"), "1");
  EXPECT_THAT(result_or<SchemaError>([&] {
                return avro(half, {{"other", half}}).read("\x02");
              }),
              HasSubstr("there are more than"));
  EXPECT_THAT(avro(R"({"type":"array","items":"int"})").write("[" + repeated("0,", 1 << 20) + "0]"),
              HasSubstr("more than 1048576 values"));
}

TEST(Avro, RecordsThatDoubleAtEachLevelAreBounded) {
  std::string type = R"({"type":"record","name":"R0","fields":[]})";
  for (int i = 1; i < 32; ++i) {
    type = R"({"type":"record","name":"R)" + std::to_string(i) +
           R"(","fields":[{"name":"a","default":{},"type":)" + type +
           R"(},{"name":"b","default":{},"type":"R)" + std::to_string(i - 1) + "\"}]}";
  }
  Conversions schema = avro(type);
  schema.workspace.bytes_max = 10'000;
  EXPECT_THAT(schema.read(""), HasSubstr("the converted value is larger"));
  EXPECT_THAT(schema.write("{}"), HasSubstr("the defaults have too many values"));
}

// Each level fails as A only after its whole subtree, so plain backtracking would take 2^32 steps.
TEST(Avro, NestedUnionsDoNotBacktrackExponentially) {
  Conversions schema = avro(R"([{"type":"record","name":"A","fields":[{"name":"n","type":["null","A",
    {"type":"record","name":"B","fields":[{"name":"n","type":["null","A","B"]},{"name":"x","type":"int"}]}]},
    {"name":"x","type":"string"}]},"B"])");
  const auto around = [](const char* leaf) {
    return repeated(R"({"n":)", 32) + leaf + repeated(R"(,"x":1})", 32);
  };
  EXPECT_EQ(schema.round_trip(around("null")), around("null"));
  EXPECT_THAT(schema.write(around("5")), HasSubstr("n.n': expected an object"));
}

TEST(Avro, InvalidSchemasAreRefused) {
  const std::string cases[][2] = {
      {"{", "not JSON"},
      {R"("a.B")", "field 'f': neither the schema nor its references define 'a.B'"},
      {R"([["int"]])", "contains another union"},
      {R"({"type":"array"})", "\"items\" is missing"},
      {R"({"type":"fixed","name":"F","size":-1})", "no valid \"size\""},
      {R"("int"},{"name":"f","type":"int")", "'R' has 'f' twice"},
      {repeated("[", 100'000), "512 levels"}};
  for (const auto& each : cases)
    EXPECT_THAT(result_or<SchemaError>([&] { return avro_field(each[0]).read(""); }), HasSubstr(each[1]));
}

}  // namespace
}  // namespace shoal::registry
