// Goal: lines are split into words, and words count themselves. Method: messages go through the testkit into
// the linked module.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "shoal/testkit.hpp"

namespace {

using shoal::testkit::Kit;
using shoal::testkit::Turn;
using Words = std::vector<std::string>;

Words words_of(const std::string& text) {
  Kit kit("line");
  const Turn turn = kit.record("text", {.key = "k", .value = text});
  EXPECT_TRUE(turn.ok()) << turn.error;
  Words words;
  for (const shoal::testkit::Message& tell : turn.tells) {
    EXPECT_EQ(tell.type + " " + tell.message + " " + tell.body.value_or(""), R"(word add {"count":1})");
    words.push_back(tell.id);
  }
  return words;
}

TEST(WordCount, ALineTellsEachOfItsWordsInLowerCase) {
  EXPECT_EQ(words_of(" To be, or NOT to be"), (Words{"to", "be", "or", "not", "to", "be"}));
  EXPECT_EQ(words_of("Grüße 4u!"), (Words{"grüße", "4u"}));
  EXPECT_EQ(words_of(" ... "), Words{});
  EXPECT_EQ(words_of(""), Words{});
}

TEST(WordCount, AWordEmitsItsTotal) {
  Kit kit("word", {.sinks = {{"counts"}}});
  kit.tell("be", "add", R"({"count":1})");
  const Turn turn = kit.tell("be", "add", R"({"count":2})");
  ASSERT_EQ(turn.emits.size(), 1U);
  EXPECT_EQ(turn.emits[0].key, "be");
  EXPECT_EQ(turn.emits[0].value, R"({"count":3})");
  EXPECT_EQ(kit.ask("be", "get").reply.value().body, R"({"count":3})");
}

TEST(WordCount, BothStagesRunAsAPipeline) {
  shoal::testkit::Pipeline pipeline;
  const auto trace = pipeline.record("line", "text", {.key = "hamlet", .value = "to be or not to be"});
  EXPECT_TRUE(trace.ok());
  EXPECT_EQ(trace.emits.size(), 6U);
  EXPECT_EQ(trace.steps.size(), 7U);
  EXPECT_EQ(pipeline.ask("word", "be", "get").reply.value().body, R"({"count":2})");
}

}  // namespace
