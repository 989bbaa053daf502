// Goal: an application has one canonical document, which resolves to what its file means on a host. Method:
// files that say the same in different ways, files with one fault each, and hosts that lack something.
#include "host/config/document_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "host/config/loader.hpp"

namespace shoal::config {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using ElementKind = Document::Kind;

const std::string source_of_a = "[[sources]]\nname = 'in'\ntopics = ['t']\ntype = 'a'\nmessage = 'm'\n";

Document valid_document(const std::string& text) {
  const auto document = read_document(text, "app.toml");
  EXPECT_TRUE(document) << document.error().message;
  return document ? document.value() : Document{};
}

template <class T>
std::string message_of(const Result<T>& result) {
  return result ? "" : result.error().message;
}

std::string document_refusal(const std::string& text) { return message_of(read_document(text, "app.toml")); }

TEST(DocumentText, BoundsTheElementsOfASection) {
  std::string types = "[types]\n";
  std::string sources = "sources = [{}";
  for (int number = 0; number < 1'024; ++number) {
    types += "t" + std::to_string(number) + " = {}\n";
    sources += ", {}";
  }
  EXPECT_EQ(document_refusal(types), "");
  EXPECT_EQ(document_refusal(types + "last = {}"),
            "app.toml:1:2: there are more than 1024 types: split the application");
  EXPECT_THAT(document_refusal(sources + "]"), HasSubstr("there are more than 1024 sources"));
}

TEST(DocumentText, BoundsTheKeysOfOverrides) {
  LoadOptions options;
  options.environment = {{"SHOAL_TYPES__A__CONFIG", "1"}};
  options.sets = {"types.a.config"};
  for (int part = 0; part < 40'000; ++part) {
    options.environment.front().first += "__A";
    options.sets.front() += ".a";
  }
  options.sets.front() += "=1";
  const std::string advice = ": the key has more than 64 parts: flatten it";
  EXPECT_THAT(message_of(load(options)), AllOf(HasSubstr("__A" + advice), HasSubstr(".a" + advice)));
}

HostConfig member_host() {
  HostConfig host;
  host.kafka.bootstrap_servers = "broker:1";
  host.cluster.seeds = {"127.0.0.1:1"};
  host.journal.mode = "on";
  host.base_directory = "/etc/shoal";
  return host;
}

std::vector<std::string> unresolved_names(const std::vector<Unresolved>& unresolved) {
  std::vector<std::string> names;
  names.reserve(unresolved.size());
  for (const Unresolved& one : unresolved) names.push_back(one.name);
  return names;
}

TEST(Document, OfAnEmptyFileIsEmpty) {
  EXPECT_EQ(valid_document("# nothing\n"), Document{});
  EXPECT_EQ(to_toml(Document{}), "");
  EXPECT_TRUE(resolve({}, {}));
}

TEST(Document, HasOnlyWhatDiffersFromTheDefaults) {
  const Document document = valid_document(source_of_a + R"(group = "a"
start = "committed"
commit_records = 100000
commit_interval = "2000ms"
[types.z]
local = false
config = {}
[types.a]
shards = 0x40
config = { fee = 2.5, "x.y" = { z = 'q' }, empty = {}, list = [{ key.host = "k" }], db.host = "db" }
[[modules]]
path = "./lib/../a.so"
role = ""
)");
  const std::string expected = R"([[modules]]
path = "./lib/../a.so"

[types.a]
shards = 64
config."x.y".z = "q"
config.db = { host = "db" }
config.empty = {}
config.fee = 2.5
config.list = [{ key = { host = "k" } }]

[[sources]]
name = "in"
commit_interval = "2s"
message = "m"
topics = ["t"]
type = "a"
)";
  EXPECT_EQ(to_toml(document), expected);
  EXPECT_EQ(valid_document(expected), document);
  EXPECT_NE(document.find(ElementKind::module, "./lib/../a.so"), nullptr);
}

TEST(Document, OfAHostsFileIncludesTheOverrides) {
  LoadOptions options;
  options.host_name = "machine";
  options.working_directory = "/etc";
  options.environment = {{"SHOAL_SOURCES__0__GROUP", "007"}};
  options.sets = {"modules.0.path=1.5", "types.a.shards=4", "kafka.bootstrap_servers=b:1"};
  const auto loaded = load_text(source_of_a, options);
  ASSERT_TRUE(loaded) << loaded.error().message;
  EXPECT_EQ(
      loaded.value().document,
      valid_document(source_of_a + "group = '007'\n[[modules]]\npath = '1.5'\n[types.a]\nshards = 4\n"));
  EXPECT_EQ(loaded.value().config.modules.at(0).name, "");
  options.sets.push_back("modules.0.sha256=" + std::string(64, 'a'));
  EXPECT_THAT(message_of(load_text(source_of_a, options)),
              HasSubstr("names modules by path: remove the key"));
}

TEST(Document, RefusesWhatIsNotAnApplication) {
  EXPECT_THAT(document_refusal("\n[node]\nlanes = 2"), HasSubstr("app.toml:2:2: [node] is a host's setting"));
  EXPECT_THAT(document_refusal("values.db = 'x'"), HasSubstr("move it to each host's own file"));
  EXPECT_THAT(document_refusal("application.version = 2"), HasSubstr("pass consents with --allow"));
  EXPECT_THAT(document_refusal("types.a.shard = 2"), HasSubstr("did you mean 'types.a.shards'?"));
  EXPECT_THAT(document_refusal("types.a = {standbys = 2, durability = 'none'}"),
              HasSubstr("requires a log to read"));
  EXPECT_THAT(document_refusal(source_of_a + source_of_a), HasSubstr("source 'in' is defined twice"));
  EXPECT_THAT(document_refusal("modules = [{path = 'a.so'}, {path = './a.so'}]"), HasSubstr("defined twice"));
  EXPECT_THAT(document_refusal("modules = [{path = 'a.so', sha256 = 'abc'}]"), HasSubstr("must be 64 of"));
}

TEST(Document, HasALimitedSize) {
  EXPECT_THAT(document_refusal(std::string(document_bytes_max + 1, '#')), HasSubstr("the limit is 262144"));
  // The canonical form repeats the table's name in every key.
  std::string text = "[types.a.config." + std::string(1'000, 'x') + "]\n";
  for (int key = 0; key < 300; ++key) text += "k" + std::to_string(key) + " = 1\n";
  EXPECT_THAT(document_refusal(text), HasSubstr("the limit is 262144"));
}

TEST(Document, RefusesLiteralSecretsWithoutShowingThem) {
  const std::pair<const char*, const char*> cases[] = {
      {"db.password = 'hunter2'", "db.password"},
      {"db.password_file = 'hunter2'", "db.password"},
      {"api.key = 'hunter2'", "api.key"},
      {"credentials = { user = 'hunter2' }", "credentials"},
      {"url = 'postgres://joe:hunter2@db'", "url"},
      {"dsn = 'host=db Password=hunter2'", "dsn"},
      {"servers = [{ token = 'hunter2' }]", "servers"},
  };
  for (const auto& [line, key] : cases) {
    const std::string remedy = std::string{"config."} + key + " = { host = \"NAME\" }";
    EXPECT_THAT(document_refusal(std::string{"[types.a.config]\n"} + line),
                AllOf(HasSubstr("app.toml:2:"), HasSubstr("write " + remedy), Not(HasSubstr("hunter2"))));
    EXPECT_EQ(document_refusal("[types.a]\n" + remedy), "");
  }
  EXPECT_THAT(document_refusal(source_of_a + "assignment = 'group'\ninstance_id = 'one'"),
              HasSubstr("'sources.in.instance_id' must differ between hosts"));
  EXPECT_EQ(document_refusal("types.a.config = { use_token = true, password = '', url = 'ssh://joe@db:22' }"),
            "");
}

TEST(Resolve, GivesWhatTheFileMeansOnTheHost) {
  Document document = valid_document(source_of_a + R"(assignment = "group"
instance_id = { host = "ordinal" }
[[modules]]
path = "lib/a.so"
role = "backend"
config = { host = "plain", servers = [{ token = { host = "db" } }] }
[types.a]
workers = 3
strategy = "mine"
)");
  document.elements.at(0).name = "orders";
  HostConfig host = member_host();
  host.values = {{"db", "\"hunter2\""}, {"ordinal", "7"}};
  const auto resolved = resolve(document, host);
  ASSERT_TRUE(resolved) << resolved.error().message;
  const Config& config = resolved.value().config;
  EXPECT_THAT(resolved.value().unresolved, IsEmpty());
  EXPECT_EQ(config.kafka.bootstrap_servers, "broker:1");
  EXPECT_EQ(config.modules.at(0).name, "orders");
  EXPECT_EQ(config.modules.at(0).path, "/etc/shoal/lib/a.so");
  EXPECT_EQ(config.modules.at(0).role, "backend");
  EXPECT_EQ(config.modules.at(0).config.json, R"({"host":"plain","servers":[{"token":"hunter2"}]})");
  EXPECT_EQ(config.types.at(0).shards, 3U);
  EXPECT_EQ(config.strategies.at("a").name, "mine");
  EXPECT_EQ(config.sources.at(0).instance_id, "7");
  EXPECT_EQ(config.sources.at(0).group, "a");
}

TEST(Resolve, UploadedModulesMayShareALabel) {
  const auto uploaded = [](char digit) {
    return "[[modules]]\npath = 'plugin.so'\nsha256 = '" + std::string(64, digit) + "'\n";
  };
  const Document document = valid_document(uploaded('a') + uploaded('b'));
  EXPECT_NE(document.elements.at(0).name, document.elements.at(1).name);
  const auto resolved = resolve(document, member_host());
  ASSERT_TRUE(resolved) << resolved.error().message;
  EXPECT_EQ(resolved.value().config.modules.at(1).path, "plugin.so");
}

TEST(Resolve, LeavesOutWhatTheHostCannotRun) {
  const Document document = valid_document(source_of_a + R"(
[types.a]
reads = ["b"]
[types.b]
durability = "state"
replicated = true
config.password = { host = "db" }
[types.c]
shards = 2
)");
  const auto resolved = resolve(document, member_host());
  ASSERT_TRUE(resolved) << resolved.error().message;
  ASSERT_THAT(unresolved_names(resolved.value().unresolved), ElementsAre("b", "a"));
  EXPECT_THAT(resolved.value().unresolved[0].message,
              HasSubstr("'types.b.config.password' refers to the value 'db', which this host lacks: set db"));
  ASSERT_EQ(resolved.value().config.types.size(), 1U);
  EXPECT_EQ(resolved.value().config.types[0].name, "c");
  EXPECT_THAT(resolved.value().config.sources, IsEmpty());
}

TEST(Resolve, ATypeDoesNotRunWithoutItsSourceOrItsSink) {
  const Document document = valid_document(source_of_a + R"(
[types.b]
durability = "state"
publish = "out"
[[sinks]]
name = "out"
topic = "out"
)");
  Document newer = document;
  for (auto& element : newer.elements) {
    if (element.kind != ElementKind::type) element.keys["novelty"] = "1";
  }
  const auto resolved = resolve(newer, member_host());
  ASSERT_TRUE(resolved) << resolved.error().message;
  ASSERT_THAT(unresolved_names(resolved.value().unresolved), ElementsAre("in", "out", "a", "b"));
  EXPECT_THAT(resolved.value().unresolved[0].message,
              HasSubstr("does not know the key 'sources.in.novelty'"));
  EXPECT_THAT(resolved.value().config.sources, IsEmpty());
  EXPECT_THAT(resolved.value().config.sinks, IsEmpty());
}

TEST(Resolve, ABadValueIsNamedButNotShown) {
  HostConfig host = member_host();
  host.values = {{"id", "\"hunter 2\""}};
  const auto resolved =
      resolve(valid_document(source_of_a + "assignment = 'group'\ninstance_id.host = 'id'"), host);
  ASSERT_TRUE(resolved) << resolved.error().message;
  EXPECT_THAT(resolved.value().unresolved.at(0).message,
              AllOf(HasSubstr("the value 'id', which must be at most 249"), Not(HasSubstr("hunter"))));
}

TEST(Resolve, RefusesWhatContradictsTheHost) {
  const Document durable =
      valid_document("types.a.durability = 'state'\n" + source_of_a + "assignment = 'group'\n");
  HostConfig host = member_host();
  EXPECT_EQ(message_of(resolve(durable, host)), "");
  host.journal.mode = "off";
  EXPECT_THAT(message_of(resolve(durable, host)), HasSubstr("set journal.mode = \"on\""));
  host = member_host();
  host.kafka.bootstrap_servers.clear();
  EXPECT_THAT(message_of(resolve(durable, host)), HasSubstr("source 'in' needs a Kafka cluster"));
  host = member_host();
  host.cluster.seeds.clear();
  EXPECT_THAT(message_of(resolve(durable, host)), HasSubstr("only within a cluster"));
}

const std::string sink_out = "[[sinks]]\nname = 'out'\ntopic = 'out'\n";

TEST(DocumentText, CarriesTheContentOfSchemaFiles) {
  std::string pattern = testing::TempDir() + "shoal-schema-XXXXXX";
  ASSERT_NE(::mkdtemp(pattern.data()), nullptr);
  const std::filesystem::path directory = pattern;
  const std::string text = sink_out + "key_format = 'registry'\nkey_schema_file = 'key.proto'\n";
  const auto read_with = [&](const std::string& content) {
    std::ofstream(directory / "key.proto") << content;
    return read_document(text, "app.toml", directory);
  };
  EXPECT_THAT(message_of(read_document(text, "app.toml", directory)), HasSubstr("cannot be read"));
  EXPECT_THAT(message_of(read_with("")), HasSubstr("must contain a schema"));
  EXPECT_THAT(message_of(read_with("\xff")), HasSubstr("UTF-8"));
  EXPECT_THAT(message_of(read_with(std::string(document_bytes_max + 1, ' '))), HasSubstr("is larger"));
  const std::string schema = "syntax = \"proto3\";\r\n\tmessage Key {} // \\ é\n";
  const Document sent = valid_document(to_toml(read_with(schema).value()));
  std::filesystem::remove_all(directory);
  EXPECT_EQ(resolve(sent, member_host()).value().config.sinks.at(0).key.schema, schema);
}

TEST(DocumentText, RefusesSchemasThatCannotBeUsed) {
  // A request must not make a host read its own files.
  EXPECT_THAT(document_refusal(sink_out + "format = 'f'\nschema_file = '/etc/passwd'"),
              HasSubstr("set 'schema'"));
  EXPECT_THAT(document_refusal(sink_out + "format = 'f'\nschema = '{}'"), HasSubstr("set schema_file"));
  EXPECT_THAT(document_refusal(sink_out + "key_format = 'json'"), HasSubstr("emit JSON"));
  EXPECT_THAT(document_refusal(sink_out + "subject = 's'"), HasSubstr("set format"));
  EXPECT_THAT(document_refusal(sink_out + "key_format = 'int'\nkey_subject = 's'"),
              HasSubstr("set key_format"));
  EXPECT_THAT(document_refusal(sink_out + "key_format = ''"), HasSubstr("the name of a format"));
}

}  // namespace
}  // namespace shoal::config
