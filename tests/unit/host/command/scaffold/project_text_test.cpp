// Goal: a project's structs and source fit every sampled record, and its configuration has no secret. Method:
// text is generated from samples in memory. tests/kafka/test_new.py builds and runs such projects.

#include "host/command/scaffold/project_text.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "host/command/scaffold/connection.hpp"

namespace shoal::command {
namespace {

using namespace std::string_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct SampledTopic {
  std::vector<std::optional<std::string>> values;
  std::vector<std::string> keys{"key"};  // repeated as needed
  std::vector<std::string> id_fields{};
  std::vector<std::string> schemas{};  // their ids start at 1
};

std::string with_schema(char id, const std::string& json) { return "\0\0\0\0"s + id + json; }

// Returns the structs, the source and the warnings, or else the error.
std::string generated(const SampledTopic& topic, const Language& language = cpp_language) {
  kafka::TopicSample sample{"orders", 1};
  for (const auto& value : topic.values) {
    const std::string& key = topic.keys[sample.records.size() % topic.keys.size()];
    sample.records.push_back({Partition{0}, Offset{std::ssize(sample.records)}, key, value});
  }
  const FormatCall registry = [&](FormatRequest request,
                                  const kafka::SampledRecord& record) -> Result<FormatReply> {
    const std::string_view bytes = request == FormatRequest::key ? record.key : *record.value;
    const auto id = static_cast<std::size_t>(static_cast<unsigned char>(bytes.at(4)));
    if (id > topic.schemas.size()) return error(ErrorCode::unreachable, "unknown schema");
    return FormatReply{request == FormatRequest::value_schema ? topic.schemas[id - 1]
                                                              : std::string(bytes.substr(5))};
  };
  const FormatCall connect = [](FormatRequest request, const kafka::SampledRecord&) -> Result<FormatReply> {
    return FormatReply{request == FormatRequest::value_schema ? "{}" : R"({"unwrapped":7})"};
  };
  auto project = project_text(sample, language, topic.id_fields,
                              {topic.schemas.empty() ? FormatCall() : registry, connect});
  if (!project) return "error: " + project.error().message;
  Placeholders& text = project.value().placeholders;
  return fmt::format("{}{}{}", text["@structs@"], text["@source@"],
                     fmt::join(project.value().warnings, "\n"));
}

std::string field_of(const std::string& first, const std::string& second,
                     const Language& language = cpp_language) {
  return generated({{"{\"f\":" + first + "}", "{\"f\":" + second + "}"}}, language);
}

TEST(ProjectText, AFieldIsWideEnoughForAllValues) {
  EXPECT_THAT(field_of("1", "null"), HasSubstr("std::optional<std::int64_t> f;"));
  EXPECT_THAT(field_of("1", "2.0"), HasSubstr("<double> f;"));
  EXPECT_THAT(field_of("1", "18446744073709551615"), HasSubstr("<std::uint64_t> f;"));
  EXPECT_THAT(field_of("-1", "18446744073709551615"), HasSubstr("<double> f;"));
  EXPECT_THAT(field_of(R"("2013-01-31")", "null"), HasSubstr("sys_days> f;"));
  EXPECT_THAT(field_of(R"("2013-01-31")", R"("2013-01-31 05:40+01")"), HasSubstr("<Time> f;"));
  EXPECT_THAT(field_of(R"("2013-01-31")", R"("0000-00-00")"), HasSubstr("<std::string> f;"));
  EXPECT_THAT(field_of("1", R"("a")"), HasSubstr("<std::variant<std::int64_t, std::string>> f;"));
  EXPECT_THAT(field_of("[]", "[1,null]"), HasSubstr("<std::vector<std::optional<std::int64_t>>> f;"));
  EXPECT_THAT(field_of(R"({"7":1})", R"({"8":0.5})"), HasSubstr("<std::map<std::string, double>> f;"));
  EXPECT_THAT(field_of(R"({"a":1})", R"({"newB":1})"), HasSubstr(R"((FValue, a, (new_b, "newB")))"));
}

TEST(ProjectText, APythonFieldIsWideEnoughForAllValues) {
  EXPECT_THAT(field_of("1", "2.5", python_language), HasSubstr("f: float | None = None"));
  EXPECT_THAT(field_of("2.5", R"("NaN")", python_language), HasSubstr("f: float | NonFinite | None"));
  EXPECT_THAT(field_of("[1,null]", R"(["a"])", python_language), HasSubstr("f: list[int | str | None] |"));
  EXPECT_THAT(field_of(R"({"from":1})", "{}", python_language),
              HasSubstr(R"(from_: int | None = msgspec.field(default=None, name="from"))"));
}

TEST(ProjectText, ATimeThatPythonCannotParseIsAString) {
  const auto beside_a_time = [](const std::string& text) {
    return field_of(R"("2013-01-31T05:40:00Z")", '"' + text + '"', python_language);
  };
  for (const char* text : {"2013-01-31", "2013-01-31 05:40:00.5-01:00", "2013-01-31T05:40+01"})
    EXPECT_THAT(beside_a_time(text), HasSubstr("f: datetime.datetime |")) << text;
  for (const char* text : {"0000-01-01T00:00:00Z", "+10000-01-01T00:00:00Z"})
    EXPECT_THAT(beside_a_time(text), HasSubstr("f: str |")) << text;
}

TEST(ProjectText, AValueWithoutAFixedTypeIsKeptAsItIs) {
  EXPECT_THAT(field_of("1", "{}"), HasSubstr("<shoal::Any> f;"));
  EXPECT_THAT(field_of("null", "[]"), HasSubstr("<std::vector<shoal::Any>> f;"));
  EXPECT_THAT(field_of("null", std::string(20, '[') + "1" + std::string(20, ']')),
              HasSubstr("<std::vector<shoal::Any>>"));
}

TEST(ProjectText, ManyRareKeysMakeAMap) {
  SampledTopic topic;
  for (int user = 0; user < 20; ++user)
    topic.values.emplace_back(fmt::format(R"({{"f":{{"u{}":true}}}})", user));
  EXPECT_THAT(generated(topic), HasSubstr("std::map<std::string, bool>"));
}

TEST(ProjectText, OnlyWhatAllSchemasRequireAndAllValuesHaveIsRequired) {
  const std::string start = R"({"type":"object","properties":{"a":{"type":"integer"},"b":{"type":"integer"},
                                "c":{"type":"integer"},"open":{}},"required":)";
  EXPECT_THAT(generated({.values = {with_schema(1, R"({"a":1,"b":1,"c":1,"open":true})"),
                                    with_schema(2, R"({"a":1,"b":1})")},
                         .schemas = {start + R"(["a","b","c"]})", start + R"(["a","c"]})"}}),
              AllOf(HasSubstr("  std::int64_t a = 0;"), HasSubstr("> b;"), HasSubstr("> c;"),
                    HasSubstr("<bool> open;"), HasSubstr("format = \"registry\"")));
}

TEST(ProjectText, RecursiveAndExponentialSchemasAreBounded) {
  std::string schema =
      R"({"type":"object","properties":{"next":{"$ref":"#"},"loop":{"$ref":"#/properties/loop"},
      "all":{"type":"array","items":{"$ref":"#"}},"tree":{"$ref":"#/0"}})";
  for (int level = 0; level < 40; ++level) {
    schema += fmt::format(R"(,"{0}":{{"properties":{{"a":{{"$ref":"#/{1}"}},"b":{{"$ref":"#/{1}"}}}}}})",
                          level, level + 1);
  }
  EXPECT_THAT(generated({.values = {with_schema(1, "{}")}, .schemas = {schema + "}"}}),
              AllOf(HasSubstr("std::vector<Record>"), HasSubstr("<shoal::Any> next;"),
                    HasSubstr("<shoal::Any> loop;"), Not(HasSubstr("omitted"))));
}

TEST(ProjectText, KeyFormatsAreRecognized) {
  const auto source = [](const std::string& key) {
    return generated({.values = {"{}"}, .keys = {key}, .schemas = {"{}"}});
  };
  EXPECT_THAT(source("N123"), AllOf(HasSubstr("message ="), Not(HasSubstr("key_format"))));
  EXPECT_THAT(source("\0\0\0\7"s), HasSubstr("key_format = \"int\""));
  EXPECT_THAT(source("\0\0\0\0\0\0\0\7"s), HasSubstr("key_format = \"long\""));
  EXPECT_THAT(source(std::string(16, '\xff')), HasSubstr("key_format = \"uuid\""));
  EXPECT_THAT(source(R"({"id":7})"), HasSubstr("key_format = \"json\""));
  EXPECT_THAT(source(with_schema(1, "123")), HasSubstr("key_format = \"registry\""));
  EXPECT_THAT(source(with_schema(9, "123")), HasSubstr("key_format = \"long\""));
  EXPECT_EQ(source(with_schema(9, "1")), "error: unknown schema");
  EXPECT_THAT(generated({{"{}"}, {with_schema(1, "1")}}), HasSubstr("keys are framed"));
}

TEST(ProjectText, OnlyEnvelopesOfKafkaConnectGetItsFormat) {
  const std::string envelope = R"({"schema":{"type":"struct"},"payload":{}})";
  EXPECT_THAT(generated({{envelope}, {envelope}}),
              AllOf(HasSubstr("> unwrapped;"), HasSubstr("\nformat = \"connect\""),
                    HasSubstr("key_format = \"connect\"")));
  for (const char* other :
       {R"({"schema":"public","payload":{}})", R"({"schema":{},"payload":{},"id":7})", R"({"schema":{}})"})
    EXPECT_THAT(generated({{other}}), Not(HasSubstr("connect"))) << other;
}

TEST(ProjectText, TheFirstIdFieldThatIsSetIsTheId) {
  SampledTopic topic{{R"({"after":{"id":1}})", R"({"old.id":"a"})", std::nullopt}, {""}};
  EXPECT_THAT(generated(topic), HasSubstr(R"(--id-field, such as "after.id", "old.id")"));
  topic.id_fields = {"after"};
  EXPECT_THAT(generated(topic), HasSubstr(R"(no string or integer field "after")"));
  topic.id_fields = {"after.id", "old.id"};
  EXPECT_THAT(generated(topic), AllOf(HasSubstr("if (after && after->id) return std::to_string(*after->id);\n"
                                                "    if (old_id && !old_id->empty()) return *old_id;"),
                                      HasSubstr("id = \"message\""), HasSubstr("1 sampled tombstones")));
}

TEST(ProjectText, AWideStructKeepsItsIdField) {
  std::string value = "{";
  for (int number = 0; number < 262; ++number) value += fmt::format("\"f{}\":1,", number);
  EXPECT_THAT(generated({.values = {value + "\"id\":1}"}, .id_fields = {"id"}}),
              AllOf(HasSubstr("to_string(*id)"), HasSubstr("omitted fields: 7")));
}

TEST(ProjectText, UnrecognizedValuesAreLocated) {
  EXPECT_THAT(generated({{"{}", "a,b", "{}"}}),
              HasSubstr("1 of 3 sampled values will become dead letters (partition 0 offset 1: the text is "
                        "not JSON: expected a value (at byte 0 of 3))"));
  EXPECT_THAT(generated({{"[1]"}}), AllOf(HasSubstr("error: topic orders"), HasSubstr("not an object")));
  EXPECT_THAT(generated({{std::string(100'000, '[')}}), HasSubstr("deeper than 32 levels"));
  EXPECT_THAT(generated({.values = {with_schema(2, "{}")}, .schemas = {"{}"}}),
              HasSubstr("offset 0: unknown schema"));
}

TEST(ProjectText, SecretsAreOmittedButTheirFilesAreNamed) {
  const ConnectionOptions options{
      "broker:1",
      {{"ssl.key.password", "hidden"}, {"sasl.password_file", "a"}},
      "https://me:hidden@registry",
      {{"headers.authorization", "hidden"}, {"token_path", "b"}, {"password_file", "c"}}};
  const Connection connection = connection_of(options, "registry.so", "/base", Secrets::omit);
  EXPECT_THAT(connection.host_toml, AllOf(Not(HasSubstr("hidden")), HasSubstr("/base/a"),
                                          HasSubstr(R"(registry_password = { file = "/base/c" })")));
  EXPECT_THAT(connection.module_toml, AllOf(Not(HasSubstr("hidden")), HasSubstr("/base/b"),
                                            HasSubstr(R"(password = { host = "registry_password" })")));
  EXPECT_THAT(connection.secret_variables,
              testing::ElementsAre("SHOAL_KAFKA__CLIENT__SSL__KEY__PASSWORD",
                                   "SHOAL_REGISTRY_HEADERS_AUTHORIZATION", "SHOAL_REGISTRY_URL"));
}

}  // namespace
}  // namespace shoal::command
