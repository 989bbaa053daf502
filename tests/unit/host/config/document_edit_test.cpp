// Goal: an edit changes only what differs, keeps every comment, and gives the wanted application. Method:
// exact texts for each way of writing a table, and every pair of applications in every layout.
#include "host/config/document_edit.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "host/config/document_text.hpp"

namespace shoal::config {
namespace {

using testing::HasSubstr;

Document document_of(const std::string& text) {
  const auto document = read_document(text, "app.toml");
  EXPECT_TRUE(document) << document.error().message;
  return document ? document.value() : Document{};
}

std::string edited(const std::string& text, const std::string& wanted) {
  const auto result = edit_document(text, document_of(wanted), "app.toml");
  EXPECT_TRUE(result) << result.error().message << "\n" << text << "\n" << wanted;
  return result ? result.value() : "";
}

// `expected` is the exact result of editing `text` so that it says the same.
void expect_edit(const std::string& text, const std::string& expected) {
  EXPECT_EQ(edited(text, expected), expected);
}

std::string as_on_windows(const std::string& text) {
  std::string result = "\xEF\xBB\xBF";
  for (const char letter : text) result += letter == '\n' ? "\r\n" : std::string(1, letter);
  return result;
}

TEST(DocumentEdit, ChangesAddsAndRemovesKeysInPlace) {
  const std::string before =
      "# größe\n[types.a]  # ours\n  shards   = 0x4   # why\n  role = 'r' # old\n  standbys = 0\n\n# end";
  const std::string after =
      "# größe\n[types.a]  # ours\n  shards   = 8   # why\n  # old\n  standbys = 0\n  module = \"m\"\n\n# "
      "end";
  expect_edit(before, after);
  expect_edit(as_on_windows(before), as_on_windows(after));
}

TEST(DocumentEdit, KeepsTheStyleOfDottedKeysAndInlineTables) {
  expect_edit("types.a.shards = 4\ntypes.b.shards = 2 # b\n",
              "types.a.shards = 4\ntypes.a.role = \"r\"\ntypes.b.shards = 2 # b\ntypes.c.shards = 3\n");
  expect_edit("types.a = {role = 'r', shards = 4, module = 'm'} # a\n",
              "types.a = {shards = 4, config.fee = 1} # a\n");
  expect_edit("[[modules]]\npath = 'a.so'\n[modules.config]\n'x.y' = '#' # z\n",
              "[[modules]]\npath = 'a.so'\n[modules.config]\n'x.y' = \"]\" # z\nfee = 1\n");
}

TEST(DocumentEdit, AddsAndRemovesElementsAmongTheirKind) {
  expect_edit(
      "[[sinks]]\nname = 'a'\ntopic = 't'\n\n[[sinks]]\nname = 'b'\ntopic = 't'\n\n[types.a]\nshards = 2\n",
      "[[sinks]]\nname = 'b'\ntopic = 't'\n\n[[sinks]]\nname = \"c\"\ntopic = \"t\"\n\n"
      "[types.a]\nshards = 2\n");
  expect_edit("sinks = [\n  {name = 'a', topic = 't'}, # a\n  {name = 'b', topic = 't'} # b\n]\n",
              "sinks = [\n  # a\n  {name = 'b', topic = 't'}, # b\n  {name = \"c\", topic = \"t\"}\n]\n");
  expect_edit("", "[[modules]]\npath = \"a.so\"\n\n[types.a]\nshards = 2\n");
}

TEST(DocumentEdit, MovesTheCommentsOfAReplacedValueAboveIt) {
  expect_edit("[types.a]\nconfig.list = [ # one\n  '# no', # two\n] # three\n",
              "[types.a]\n# one\n# two\nconfig.list = [2] # three\n");
}

TEST(DocumentEdit, AModuleKeepsItsPlaceWithAnotherFileAndItsPinComesAndGoes) {
  const std::string plain = "[[modules]] # m\npath = \"a.so\" # p\nconfig.fee = 1\n";
  const std::string pinned = "[[modules]] # m\npath = \"b.so\" # p\nconfig.fee = 1\nsha256 = \"" +
                             std::string(64, 'a') + "\"  # remove this line to deploy a new build\n";
  expect_edit(plain, pinned);
  expect_edit(pinned, plain);
}

TEST(DocumentEdit, RemovesADefaultThatAnotherKeyHasChanged) {
  const std::string source = "[[sources]]\nname = 's'\ntopics = ['t']\nmessage = 'm'\n";
  expect_edit(source + "type = 'a'\ngroup = 'a'\n", source + "type = \"b\"\n");
}

TEST(DocumentEdit, FailsInsteadOfWritingAnotherApplication) {
  Document invalid = document_of("types.a.shards = 2");
  invalid.elements.at(0).keys["of_a_later_release"] = "1";
  const auto result = edit_document("# mine\n", invalid, "app.toml");
  ASSERT_FALSE(result);
  EXPECT_THAT(result.error().message, HasSubstr("app.toml is unchanged"));
}

// Each comment is "#" and a capital letter.
const std::vector<std::string> layouts{"#A",
                                       R"(#A
[[modules]] #B
path = "a.so" #C
[modules.config] #D
text = """
[types.no] # no \""""" #E
when = 1979-05-27 07:32:00 #F
[modules.config.db]
port = 1 #G
[[modules.config.rules]]
limit = 1 #H
[[modules.config.rules]]
limit = 2
[[ modules ]]
path = 'b.so'
[ types . "a" . config ] #I
db = { host = "db" } #J
[[sinks]]
name = "x"
topic = "t"
[types.b]
shards = 2 #K
)",
                                       R"(modules = [ #A
  {path = "b.so", config = {db.port = 2, list = [ #B
    1 ]}} #C
  , {path = "c.so"},
]
types = {a = {shards = 3, config.db.port = 1}, c.shards = 2} #D
sinks = [{name = "y", topic = "t"}, {name = "x", topic = "u"}] #E)",
                                       R"(modules = [] #A
types.a.config.db = {} #B
types.c.role = '''r''' #C
types.a.shards = 5
sources = [{name = "s", topics = ["t"], type = "a", message = "m"}]
[types.d] #D
)",
                                       R"([types] #A
	b = {} #B
	a.config.db = 7 #C
[[sources]]
	name = "s"
	topics = [
		"t", #D
		"u",
	]
	type = "b"
	message = "m"
[[modules]]
	path = "a.so"
	config.db.port = 3 #E
)"};

void expect_comments_and_application(const std::string& text, const std::string& wanted) {
  const std::string result = edited(text, wanted);
  EXPECT_TRUE(std::ranges::is_permutation(document_of(result).elements, document_of(wanted).elements));
  for (char letter = 'A'; letter <= 'Z'; ++letter) {
    const std::string comment{'#', letter};
    EXPECT_EQ(result.find(comment) == std::string::npos, text.find(comment) == std::string::npos) << result;
  }
  if (text.find('\r') == std::string::npos) return;
  EXPECT_EQ(std::ranges::count(result, '\r'), std::ranges::count(result, '\n')) << result;
}

TEST(DocumentEdit, TurnsEveryLayoutIntoEveryApplication) {
  for (const std::string& text : layouts) {
    EXPECT_EQ(edited(text, text), text);
    for (const std::string& wanted : layouts) {
      expect_comments_and_application(text, wanted);
      expect_comments_and_application(as_on_windows(text), wanted);
    }
  }
}

}  // namespace
}  // namespace shoal::config
