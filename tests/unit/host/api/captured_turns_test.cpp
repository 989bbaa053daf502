// Goal: whatever bytes a turn has, the reply is bounded and readable. Method: hand-made captures, which pass
// through JSON as they do for a client.

#include "host/api/captured_turns.hpp"

#include <gtest/gtest.h>

#include "host/api/json_codec.hpp"

namespace shoal::management {
namespace {

EntityTurn as_read_by_client(CapturedTurn turn) {
  turn.number = 1;
  turn.shown.kind = "tell";
  const TurnsPage page = page_of({.next = {1, 1}, .turns = {std::make_shared<CapturedTurn>(turn)}});
  const auto read = read_reply<TurnsPage>(write_json(value_of(page)));
  EXPECT_TRUE(read) << read.error().message;
  return read ? read.value().turns.at(0) : EntityTurn{};
}

TEST(CapturedTurns, NameTheChangedFields) {
  const auto changes = [](const char* before, const char* after) {
    std::string text;
    for (const JsonChange& change : as_read_by_client({.before = before, .after = after}).changes)
      text += change.field + ":" + change.before + ">" + change.after;
    return text;
  };
  EXPECT_EQ(changes("[1,2,3]", "[2,3]"), "[0]:1>");
  EXPECT_EQ(changes("[1]", "[1,1]"), "[1]:>1");
  EXPECT_EQ(changes("", R"({"a":null})"), "a:>null");
  EXPECT_EQ(as_read_by_client({.before = "{}", .after = "{"}).notes.size(), 1U);
}

TEST(CapturedTurns, BoundTheChanges) {
  std::string after = "[\"" + std::string(2'000, 'x') + '"';
  for (int element = 0; element < 40; ++element) after += ",1";
  const EntityTurn turn = as_read_by_client({.before = "[]", .after = after + "]"});
  ASSERT_EQ(turn.changes.size(), 32U);
  EXPECT_TRUE(turn.changes[0].after.ends_with("x... (2002 bytes)\""));
  EXPECT_EQ(turn.notes, std::vector<std::string>{"9 more changes"});
}

TEST(CapturedTurns, ShowAnyBody) {
  const auto shown = [](const std::string& bytes, std::optional<shoal_codec> codec = {}) {
    return as_read_by_client({.body = {bytes, bytes.size(), codec}}).body;
  };
  const std::string deep = std::string(32, '[') + std::string(32, ']');
  EXPECT_EQ(shown("\x91\x01"), "[1]");
  EXPECT_EQ(shown("x"), "\"x\"");
  EXPECT_EQ(shown("{", SHOAL_CODEC_JSON), "\"{\"");
  EXPECT_EQ(shown("\xff\xfe"), R"({"base64":"//4="})");
  EXPECT_EQ(shown(deep), '"' + deep + '"');
  EXPECT_TRUE(as_read_by_client({.body = {"\xe2\x82", 9}}).body.ends_with("... (9 bytes)\""));
}

TEST(CapturedTurns, AcceptOnlyTheirOwnCursors) {
  EXPECT_EQ(read_turn_cursor(page_of({.next = {UINT64_MAX, 7}}).cursor).value().watch, UINT64_MAX);
  for (const char* text : {"1", "1-", "-1", "1x2", "1-2x", "99999999999999999999-1"})
    EXPECT_FALSE(read_turn_cursor(text)) << text;
}

}  // namespace
}  // namespace shoal::management
