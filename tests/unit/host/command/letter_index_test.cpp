// Goal: dead letters are grouped, deduplicated and ordered across the pages of a scan. Method: made-up pages.
#include "host/command/letter_index.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::command {
namespace {

management::LetterCause cause_with(std::string_view id, std::string_view text) {
  return management::cause_of({"order", id, "pay", "turn_failed", text});
}

TEST(LetterIndex, IdsAndNumbersDoNotSplitACause) {
  const auto one = cause_with("ann", "cannot charge -1.5 to ann@a.org (5f0c-abcd-77) for ann.");
  EXPECT_EQ(one.error, "cannot charge * to * (*) for *.");
  EXPECT_EQ(cause_with("b o/b", "cannot charge 20 to b@c.de (aaaa-1) for b o/b.").cause, one.cause);
  EXPECT_NE(cause_with("a", "field 'x' is missing").cause, cause_with("a", "field 'y' is missing").cause);
}

TEST(LetterIndex, AReceiversOrderPrevailsOverTimesAndPages) {
  LetterIndex index;
  ASSERT_TRUE(index.add({{}, {{"x", "c", "a/0/0", 20, 2, "9"}, {"second", "c", "a/0/1", 10, 1, "2"}}}));
  ASSERT_TRUE(index.add({{}, {{"first", "c", "b/0/0", 30, 1, "1"}, {"second", "c", "b/1/0", 40, 1, "2"}}}));
  std::vector<std::string> places;
  for (const auto* letter : index.in_order()) places.push_back(letter->place);
  EXPECT_THAT(places, testing::ElementsAre("b/0/0", "a/0/0", "a/0/1 b/1/0"));
  EXPECT_EQ(index.causes().at(0).count, 3U);
}

TEST(LetterIndex, RareCausesAreFolded) {
  LetterIndex index;
  for (std::size_t number = 1; number <= 100; ++number) {
    const auto cause = cause_with("id", std::string(std::min<std::size_t>(number, 91), 'x'));
    ASSERT_TRUE(index.add({{cause}, {{std::to_string(number), cause.cause}}}));
  }
  const auto causes = index.causes();
  ASSERT_EQ(causes.size(), LetterIndex::causes_max + 1);
  EXPECT_EQ(causes.front().count, 10U);
  EXPECT_EQ(causes.back().count, 41U);
  EXPECT_EQ(causes.back().cause, "");
}

}  // namespace
}  // namespace shoal::command
