// Token files: their format, how they are edited, and how a running host follows a change.

#include <gmock/gmock.h>
#include <sys/stat.h>

#include <fstream>
#include <thread>

#include "cluster/transport/key_file.hpp"
#include "token_fixture.hpp"

namespace shoal::management {
namespace {

class TokenFileTest : public testing::Test {
 protected:
  std::string text() const { return transport::read_key_file(tokens_.path).value(); }
  void append(const std::string& line) const { std::ofstream(tokens_.path, std::ios::app) << line; }

  TemporaryTokens tokens_;
};

TEST(Grant, ParsesOnlyTheDocumentedForms) {
  for (const char* text : {"admin", "monitor", "read:account", "call:account", "call:account/Pay.v2"})
    EXPECT_EQ(Grant::parse(text).value().text(), text);
  for (const char* text :
       {"", ":", "none", "Admin", "read", "call", "call:", "call:*", "call:/pay", "call:a/", "call:a/b/c",
        "read:a/b", "admin:a", "monitor:a", "write:a", "call:a,read:a"})
    EXPECT_FALSE(Grant::parse(text)) << text;
}

TEST(MaskTokens, MasksEncodedAndPartialTokensButNoOtherHashes) {
  const std::string digits(64, 'c');
  EXPECT_EQ(mask_tokens("?a=shoal%5F" + digits + "&c=shoal_" + digits.substr(40)),
            "?a=shoal%5F***&c=shoal_***");
  EXPECT_EQ(mask_tokens("/shoal_data/" + digits), "/shoal_data/" + digits);
}

TEST_F(TokenFileTest, AcceptsOnlyTheExactTokenAndDoesNotStoreIt) {
  const std::string header = tokens_.add("shop", {"call:account"});
  const std::string token = header.substr(7);
  EXPECT_THAT(text(), testing::MatchesRegex("shop [0-9a-f]{64} call:account\n"));
  EXPECT_THAT(text(), testing::Not(testing::HasSubstr(token.substr(6))));
  const auto file = TokenFile::open(tokens_.path).value();
  EXPECT_EQ(file->authenticate(header)->name, "shop");
  EXPECT_NE(file->authenticate("bEARER   " + token), nullptr);
  const std::string hash = text().substr(5, 64);
  for (const std::string& wrong :
       std::vector<std::string>{"", "Bearer ", "Bearer    ", token, "Basic " + token, header + "0",
                                header + '\0', "Bearer " + hash})
    EXPECT_EQ(file->authenticate(wrong), nullptr) << wrong;
}

TEST_F(TokenFileTest, RotatesATokenAndKeepsOtherLinesTheModeAndALink) {
  append("# a comment without a newline");
  ::chmod(tokens_.path.c_str(), 0640);
  const std::string old_token = tokens_.add("shop", {"monitor"});
  const std::string other = tokens_.add("ops", {"admin"});
  const std::string new_token = tokens_.add("shop", {"monitor"});
  const auto link = tokens_.path.parent_path() / "link";
  std::filesystem::create_symlink("tokens", link);
  const auto file = TokenFile::open(link).value();
  EXPECT_TRUE(file->authenticate(old_token) && file->authenticate(new_token));

  EXPECT_EQ(remove_tokens(link, "shop", 1).value(), 1U);
  ASSERT_TRUE(file->refresh());
  EXPECT_TRUE(!file->authenticate(old_token) && file->authenticate(new_token) && file->authenticate(other));
  EXPECT_EQ(remove_tokens(link, "shop", 0).value(), 1U);
  EXPECT_EQ(remove_tokens(link, "shop", 0).error().code, ErrorCode::not_found);
  EXPECT_EQ(remove_tokens(link, "ops", 0).value(), 1U);
  ASSERT_TRUE(file->refresh());
  EXPECT_EQ(file->authenticate(other), nullptr);
  EXPECT_EQ(text(), "# a comment without a newline\n");
  EXPECT_EQ(std::filesystem::status(tokens_.path).permissions(), std::filesystem::perms{0640});
}

TEST_F(TokenFileTest, KeepsThePreviousTokensIfTheFileIsBrokenMissingOrWorldWritable) {
  const std::string header = tokens_.add("shop", {"monitor"});
  const auto file = TokenFile::open(tokens_.path).value();
  const auto expect_error = [&](const std::string& words) {
    const Result<void> refreshed = file->refresh();
    ASSERT_FALSE(refreshed);
    EXPECT_EQ(refreshed.error().code, ErrorCode::bad_config);
    EXPECT_THAT(refreshed.error().message, testing::HasSubstr(words));
    EXPECT_THAT(refreshed.error().message, testing::Not(testing::HasSubstr(header.substr(13))));
    EXPECT_NE(file->authenticate(header), nullptr);
  };
  const std::string valid = text();
  const std::string token = header.substr(7);
  const std::string hash(64, 'a');
  for (const std::string& line :
       {token, "a " + token + " admin", token + " " + hash + " admin", "a " + hash + " " + token, valid}) {
    std::ofstream(tokens_.path) << valid << line;
    expect_error("tokens:2: ");
    EXPECT_FALSE(add_token(tokens_.path, {"b", {{Right::admin}}}));
  }
  std::ofstream(tokens_.path) << valid;
  ::chmod(tokens_.path.c_str(), 0666);
  expect_error("world-writable");
  std::filesystem::remove(tokens_.path);
  expect_error("shoal token add");
}

TEST_F(TokenFileTest, RejectsANameThatWouldBreakTheFile) {
  for (const char* name : {"", "two words", "a\nb", "#a"})
    EXPECT_EQ(add_token(tokens_.path, {name, {{Right::admin}}}).error().code, ErrorCode::invalid_argument);
  EXPECT_FALSE(std::filesystem::exists(tokens_.path));
}

TEST_F(TokenFileTest, ConcurrentEditsLoseNoToken) {
  std::vector<std::thread> editors;
  for (int index = 0; index < 8; ++index)
    editors.emplace_back([&, index] { tokens_.add("name" + std::to_string(index), {"monitor"}); });
  for (std::thread& editor : editors) editor.join();
  EXPECT_EQ(read_tokens(tokens_.path).value().size(), 8U);
}

}  // namespace
}  // namespace shoal::management
