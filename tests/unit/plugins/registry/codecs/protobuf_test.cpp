// Goal: Protobuf converts to and from the SDK's structs, and hostile input is refused with the field's name.
// Method: real structs in both codecs, and bytes that are written by hand from the specification.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

#include "conversions.hpp"
#include "plugins/registry/codecs/protobuf_built_in.hpp"

namespace shoal::registry {
namespace {

using namespace std::literals;
using testing::HasSubstr;

Conversions proto2(const std::string& text, const std::vector<SchemaReference>& references = {}) {
  return Conversions(compile_protobuf(text, references));
}

Conversions proto3(const std::string& fields) {
  return proto2(R"(syntax = "proto3"; package air;
    import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
    import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
    import "confluent/meta.proto"; import "confluent/type/decimal.proto";
    enum Stage { planned = 0; flown = -1; } message M {)" +
                fields + "}");
}

enum class Stage { planned, flown };
SHOAL_ENUM(Stage, planned, flown)

struct Span {
  std::chrono::seconds seconds = -90s;
  std::chrono::nanoseconds nanos = -5ms;
  bool operator==(const Span&) const = default;
  SHOAL_FIELDS(Span, seconds, nanos)
};

struct Trip {
  std::uint64_t id = UINT64_MAX;
  std::vector<Stage> stages{Stage::flown, Stage::planned};
  std::map<int, std::string> gates{{-1, "é"}, {0, ""}};
  std::chrono::sys_time<std::chrono::microseconds> at{-1ms};
  Span delay;
  std::optional<double> fuel = 0;
  std::optional<std::string> card;
  std::optional<int> cash = 0;
  std::string price = "-12.50";
  bool operator==(const Trip&) const = default;
  SHOAL_FIELDS(Trip, stages, id, gates, at, delay, fuel, card, cash, price)
};

TEST(Protobuf, AStructSurvivesInBothCodecsWithoutAllocations) {
  Conversions schema = proto3(R"(uint64 id = 1; repeated Stage stages = 2; map<sint32, string> gates = 3;
    google.protobuf.Timestamp at = 4; google.protobuf.Duration delay = 5;
    google.protobuf.DoubleValue fuel = 6; oneof payment { string card = 7; int32 cash = 8; }
    confluent.type.Decimal price = 536870911 [(confluent.field_meta) = { params: [{ key: "scale" }] }];)");
  const std::string binary = schema.write(encode(json, Trip{}));
  for (const Codec& codec : {json, msgpack}) {
    EXPECT_EQ(schema.write(encode(codec, Trip{}), codec), binary);
    EXPECT_TRUE(decode<Trip>(codec, schema.read(binary, codec)) == Trip{}) << schema.read(binary);
    EXPECT_EQ(schema.allocations_of_second_round_trip(encode(codec, Trip{}), codec), 0U);
  }
  EXPECT_EQ(schema.type_name, "air.M");
  EXPECT_EQ(schema.read(""), R"({"id":0,"stages":[],"gates":{}})");
}

TEST(Protobuf, ValuesHaveTheBytesOfTheSpecification) {
  const std::string cases[][3] = {
      {"int32", "150", "\x08\x96\x01"},
      {"int32", "0", ""},
      {"optional int32", "0", "\x08\0"s},
      {"sint64", "-2", "\x08\x03"},
      {"bytes", R"("AA==")", "\n\1\0"s},
      {"Stage", R"("planned")", ""},
      {"Stage", R"("7")", "\x08\x07"},
      {"repeated int32", "[3,270]", "\n\3\3\x8E\2"},
      {"map<bool, int32>", R"({"true":0})", "\n\4\x08\1\x10\0"s},
      {"google.protobuf.BoolValue", "false", "\n\0"s},
      {"google.protobuf.Timestamp", R"("1970-01-01T00:00:01.000000002Z")", "\n\4\x08\1\x10\2"},
      {"google.protobuf.Struct", R"({"k":[null]})", "\n\x0D\n\x0B\n\1k\x12\6\x32\4\n\2\x08\0"s},
      {"confluent.type.Decimal", R"("-1.28")", "\n\7\n\1\x80\x10\3\x18\2"}};
  for (const auto& [type, value, binary] : cases) {
    Conversions schema = proto3(type + " f = 1;");
    EXPECT_EQ(schema.read(binary), R"({"f":)" + value + "}") << type;
    EXPECT_EQ(schema.write(R"({"f":)" + value + "}"), binary) << type;
  }
}

TEST(Protobuf, RepeatedOccurrencesAreMergedAndUnknownOnesSkipped) {
  const std::string cases[][3] = {
      {"int32 a = 1;", "\x08\1\x13\x08\5\x14\x08\2\n\1x", R"({"a":2})"},
      {"repeated int32 a = 1;", "\x08\1\x10\1\n\2\2\3", R"({"a":[1,2,3]})"},
      {"map<int32, int32> a = 1;", "\n\2\x10\1\n\4\x10\2\x08\0"s, R"({"a":{"0":2}})"},
      {"M a = 1; repeated bool b = 2;", "\n\2\x10\1\n\2\x10\1", R"({"a":{"b":[true,true]},"b":[]})"},
      {"oneof o { M a = 1; int32 b = 2; }", "\n\2\x10\1\x10\1\n\0"s, R"({"a":{}})"}};
  for (const auto& [fields, binary, text] : cases) EXPECT_EQ(proto3(fields).read(binary), text) << fields;
}

TEST(Protobuf, Proto2HasDefaultsGroupsAndRequiredFields) {
  Conversions schema = proto2(R"(message M { required group G = 1 { repeated int32 n = 1; }
    optional sint32 a = 2 [default = -3]; optional string b = 3; extensions 9; }
    extend M { optional int32 e = 9; })");
  EXPECT_EQ(schema.write(R"({"g":{"n":[1]}})"), "\x0B\x08\1\x0C");
  EXPECT_EQ(schema.read("\x0B\x08\1\x0C\x48\1"), R"({"g":{"n":[1]},"a":-3})");
  EXPECT_EQ(schema.write("{}"), "field 'g': the required field has no value");
}

TEST(Protobuf, ImportsAreReferencesOrBuiltIn) {
  const std::string descriptor = "Ig4KAU0SCQoBZhgBIAEoBWIGcHJvdG8z";  // proto3: message M { int32 f = 1; }
  EXPECT_EQ(proto2(descriptor).read(""), R"({"f":0})");
  std::string text = "import 'm.proto'; import 'options.proto'; option (unknown) = 1;";
  for (const codecs::BuiltInFile& file : codecs::built_in_files)
    text += "import '" + std::string(file.name) + "';";
  text += "message N { optional M m = 1; optional google.type.Date d = 2; }";
  EXPECT_EQ(proto2(text, {{"m.proto", descriptor}}).read("\n\0\x12\0"s),
            R"({"m":{"f":0},"d":{"year":0,"month":0,"day":0}})");
  EXPECT_EQ(proto3("int32 a_b = 1; int32 ab = 2;").read(""), R"({"a_b":0,"ab":0})");
  EXPECT_EQ(proto2("package google.protobuf; message Timestamp {}").read(""), "{}");
}

// Registries print a map in this form if the schema was registered as a descriptor.
TEST(Protobuf, OptionsThatAffectTheEncodingApply) {
  Conversions schema = proto3(R"(repeated .air.M.KEntry k = 1; repeated int32 n = 2 [packed = false];
    message KEntry { option map_entry = true; string key = 1; int32 value = 2; })");
  EXPECT_EQ(schema.write(R"({"n":[1],"k":{"x":2}})"), "\n\5\n\1x\x10\2\x10\1");
}

TEST(Protobuf, IndexesSelectTheMessage) {
  Conversions schema = proto2("message A {} message B { message C { repeated fixed64 n = 1; } }");
  EXPECT_FALSE(schema.schema->indexes_of("C"));
  schema.indexes = schema.schema->indexes_of("B.C").value();
  EXPECT_THAT(schema.indexes, testing::ElementsAre(1, 0));
  EXPECT_EQ(schema.read(""), R"({"n":[]})");
  Buffer shape;
  EXPECT_EQ(schema.schema->describe({.bytes = "", .indexes = schema.indexes}, shape), "B.C");
  EXPECT_THAT(std::string(shape.view()), HasSubstr(R"("items":{"type":"integer","format":"uint64"})"));
  for (const int index : {-1, 2}) {
    schema.indexes = {index};
    EXPECT_THAT(schema.read(""), HasSubstr("no message with the index"));
  }
}

// The rule is that of toMessageIndexes in Confluent's ProtobufSchema.java.
TEST(Protobuf, IndexesCountOnlyTheMessagesThatTheTextDeclares) {
  Conversions schema = proto2(R"(package p; extend A { optional group Top = 9 {} }
    message A { map<string, string> tags = 1; optional group G = 2 {} extensions 9, 10;
      extend A { optional group Inner = 10 {} }
      message Refund { map<int32, int32> m = 1; message Line {} }
      message KEntry { option map_entry = true; optional string key = 1; optional int32 value = 2; }
      message Payment {} })");
  const std::pair<std::string, std::vector<int>> cases[] = {
      {"p.A", {0}}, {"p.A.Refund", {0, 0}}, {"p.A.Refund.Line", {0, 0, 0}}, {"p.A.Payment", {0, 2}}};
  for (const auto& [name, indexes] : cases) {
    EXPECT_EQ(schema.schema->indexes_of(name), indexes) << name;
    schema.indexes = indexes;
    schema.read("");
    EXPECT_EQ(schema.type_name, name);
  }
}

TEST(Protobuf, ASchemaOfOnePublicImportHasTheImportedMessages) {
  const std::vector<SchemaReference> references{
      {"m.proto", "package p; message A {} message B { map<int32, int32> m = 1; message C {} }"}};
  Conversions wrapper = proto2("import public 'm.proto';", references);
  EXPECT_EQ(wrapper.schema->indexes_of("p.B.C"), (std::vector{1, 0}));
  wrapper.indexes = {1};
  EXPECT_EQ(wrapper.read(""), R"({"m":{}})");
  EXPECT_FALSE(proto2("import public 'm.proto'; message Own {}", references).schema->indexes_of("p.A"));
}

TEST(Protobuf, InvalidValuesNameTheirField) {
  Conversions schema = proto3(R"(repeated M m = 1; oneof o { uint32 a = 2; Stage b = 3; }
    google.protobuf.Timestamp t = 4; map<int32, int32> k = 5;)");
  const std::string written[][2] = {{R"({"m":[{},{"a":-1}]})", "'m[1].a': the integer is out of"},
                                    {R"({"a":1,"b":"flown"})", "'b': another field of the same oneof"},
                                    {R"({"b":"lost"})", "'b': the schema's enum has no such"},
                                    {R"({"b":1})", "'b': expected a string, or an enum with SHOAL_ENUM"},
                                    {R"({"t":1})", "'t': expected a time point"},
                                    {R"({"k":{"x":1}})", "'k[0]': expected an integer"},
                                    {R"({"z":1})", "'z': the schema has no such field"}};
  for (const auto& [text, error] : written) EXPECT_THAT(schema.write(text), HasSubstr(error));
  const std::string read[][2] = {{"\n\2\x10\x80\x10\1", "'m[0].a': the value is truncated"},
                                 {"\x17", "'a': invalid wire type"},
                                 {"\0\0"s, "invalid field number"},
                                 {"\x22\7\x08\xFF\xFF\xFF\xFF\xFF\x7F", "'t': the timestamp is not between"},
                                 {repeated("\x7B", 100'000), "32 levels"}};
  for (const auto& [binary, error] : read) EXPECT_THAT(schema.read(binary), HasSubstr(error));
}

TEST(Protobuf, ResultsEndAt32LevelsAnd16MiB) {
  Conversions list = proto3("M m = 1;");
  const std::string deepest = repeated(R"({"m":)", 31) + "{" + repeated("}", 32);
  EXPECT_EQ(list.round_trip(deepest), deepest);
  EXPECT_THAT(list.read("\n\x3E" + list.write(deepest)), HasSubstr("32 levels"));
  Conversions wide = proto3("repeated M m = 1; int32 " + repeated("n", 10'000) + " = 2;");
  EXPECT_THAT(wide.read(repeated("\n\0"s, 2000)), HasSubstr("16 MiB"));
}

TEST(Protobuf, WellKnownTypesEndAt32LevelsToo) {
  const auto field = [](char tag, const std::string& bytes) {
    return std::string{tag, static_cast<char>(bytes.size() | 0x80), static_cast<char>(bytes.size() >> 7)} +
           bytes;
  };
  std::string value;
  for (int level = 0; level < 2'000; ++level) value = field('\x32', field('\n', value));
  EXPECT_THAT(proto3("google.protobuf.Value v = 1;").read(field('\n', value)), HasSubstr("32 levels"));
}

TEST(Protobuf, ALargeValueIsRefusedBeforeItsMemoryIsAllocated) {
  Conversions schema = proto3("int32 n = 1; string s = 2; map<string, int32> k = 3;");
  EXPECT_EQ(schema.read(repeated("\x08\1", 1'000'000)), R"({"n":1,"s":"","k":{}})");
  EXPECT_THAT(schema.read(repeated("\x08\1", 1'100'000)), HasSubstr("more than a million fields"));
  EXPECT_LE(schema.workspace.occurrences.capacity(), 1U << 20);
  const std::string text = "\x80\x80\x80\x10" + std::string(32 << 20, 'x');
  for (const std::string& start : {"\x12"s, "\x1A\x85\x80\x80\x10\n"s}) {
    EXPECT_THAT(schema.read(start + text), HasSubstr("16 MiB"));
    EXPECT_LT(schema.out.size(), 100U);
  }
}

TEST(Protobuf, InvalidSchemasAreRefused) {
  const std::string cases[][2] = {
      {"\nmessage {", "line 2"},
      {"enum E { A = 0; }", "has no message"},
      {"////", "not a file descriptor"},
      {"edition = '2023';", "editions are not supported"},
      {"import 'x.proto'; message M { optional X x = 1; }", "no reference: x.proto"},
      {"import 'loop.proto';", "cyclic"},
      {repeated("message M {", 100'000), "100 levels"}};
  for (const auto& each : cases) {
    const auto compile = [&] { return proto2(each[0], {{"loop.proto", "import 'loop.proto';"}}).read(""); };
    EXPECT_THAT(result_or<SchemaError>(compile), HasSubstr(each[1]));
  }
}

}  // namespace
}  // namespace shoal::registry
