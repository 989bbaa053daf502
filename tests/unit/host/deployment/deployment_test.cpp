// Goal: deployments and reports come back from their bytes, stay within their bounds, and nothing else
// decodes. Method: values with every field set, cut and changed.

#include <gmock/gmock.h>

#include "host/deployment/report.hpp"

namespace shoal::deployment {
namespace {

Deployment largest_deployment() {
  const auto file = [](char digit) { return File{std::string(64, digit), std::string(64, 'v'), 3}; };
  Deployment made{std::string(64, 'm'),
                  7,
                  Deployment::Step::switching,
                  Deployment::Cause::rollback,
                  file('a'),
                  file('b'),
                  file('c'),
                  5,
                  {{0b0101}},
                  6,
                  1'000,
                  2'000,
                  std::string(5'000, 'n')};
  for (int index = 100; index < 200; ++index) {
    made.types.push_back(std::string(61, 't') + std::to_string(index));
    made.removed_messages.push_back({made.types.back(), "gone"});
  }
  for (std::uint32_t share = 1; share <= full_share; ++share) made.promotion.steps.push_back(share);
  made.baseline = {1, 2};
  made.failed_ms = 3'000;
  trim(made);
  return made;
}

TEST(Deployment, TheLargestOneFitsAnEntryAndComesBack) {
  const Deployment made = largest_deployment();
  EXPECT_EQ(made.removed_messages.back().type, made.types.back()) << "the oldest are dropped";
  const Entry entry = to_entry(made);
  EXPECT_EQ(entry.types, made.types);
  const auto read = decode_deployment(entry.bytes);
  ASSERT_TRUE(read.has_value()) << read.error().message;
  EXPECT_EQ(read.value(), made);
  EXPECT_EQ(to_entry(read.value()).bytes, entry.bytes);
  EXPECT_FALSE(decode_deployment(entry.bytes.substr(0, entry.bytes.size() - 1)).has_value());
  EXPECT_EQ(decode_deployment(entry.bytes + "a later field").value(), made);
}

TEST(Deployment, NamesThatCouldLeaveTheirDirectoryDoNotDecode) {
  Deployment made = largest_deployment();
  made.module = "../m";
  EXPECT_FALSE(decode_deployment(to_entry(made).bytes).has_value());
  made = largest_deployment();
  made.new_file = File{"../" + std::string(61, 'a'), "1"};
  EXPECT_FALSE(decode_deployment(to_entry(made).bytes).has_value());
}

TEST(Report, ComesBackAndABadOneIsNoAnswer) {
  const File file{std::string(64, 'a'), "1", 4};
  Progress progress{
      true, {{"1", file.sha256, 1, 2, 3}}, {{"t", true, false, true, 4, 1, {0, 3}}}, 1, {{"t", "id", "why"}}};
  progress.evidence = {5, 4, 3, 2, 1, "example"};
  const Report report{
      7,       true,           {file},
      true,    {{file, "no"}}, Differences{"a", "b", "c", "d", "e", {{"t", "x"}}, {{"t", "y"}}},
      progress};
  const Answers answers =
      decode_answers({{{1, "a"}, encode(report)}, {{2, "b"}, "?"}, {{3, "c"}, std::nullopt}});
  EXPECT_EQ(answers.at(0).report, report);
  EXPECT_FALSE(answers.at(1).report.has_value());
  EXPECT_FALSE(answers.at(2).report.has_value());
}

}  // namespace
}  // namespace shoal::deployment
