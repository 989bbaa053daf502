// Goal: a seek gets an offset for exactly the partitions that it names, and a bad target is refused by name.
// Method: made-up partitions, each with the offsets 10 to 20.
#include "host/sources/seek_targets.hpp"

#include <gtest/gtest.h>

#include "host/sources/partition_name.hpp"

namespace shoal::sources {
namespace {

using management::Seek;

// Returns the targets or the error as a text.
std::string targets_text(Seek::To to, std::vector<management::SeekOffset> offsets = {},
                         const std::string& second_topic = "a") {
  const auto find = [](const kafka::StartQuestion& question) -> Result<std::vector<kafka::StartOffset>> {
    const std::int64_t start = question.start == config::Start::earliest ? 10
                               : question.start == config::Start::latest ? 20
                                                                         : question.time_ms;
    return std::vector<kafka::StartOffset>(question.partitions.size(), {{}, {}, Offset{start}});
  };
  const Seek seek{{"source"}, to, 15, std::move(offsets)};
  const auto targets = seek_targets(seek, {{"a", Partition{0}}, {second_topic, Partition{1}}}, find);
  if (!targets) return targets.error().message;
  std::string text;
  for (const auto& [key, offset] : targets.value())
    text += name_of(key.first, key.second) + "=" + std::to_string(offset.value) + " ";
  return text;
}

TEST(SeekTargets, EndsAndTimesConcernAllPartitions) {
  EXPECT_EQ(targets_text(Seek::To::earliest), "a/0=10 a/1=10 ");
  EXPECT_EQ(targets_text(Seek::To::latest), "a/0=20 a/1=20 ");
  EXPECT_EQ(targets_text(Seek::To::time), "a/0=15 a/1=15 ");
}

TEST(SeekTargets, NamedOffsetsMustExist) {
  constexpr Seek::To named = Seek::To::offsets;
  EXPECT_EQ(targets_text(named, {{"", 1, 20}}), "a/1=20 ");
  EXPECT_EQ(targets_text(named, {{"b", 1, 10}}, "b"), "b/1=10 ");
  EXPECT_EQ(targets_text(named, {{"", 1, 9}}), "a/1 has no offset 9: choose one from 10 to 20");
  EXPECT_EQ(targets_text(named, {{"", 1, 21}}), "a/1 has no offset 21: choose one from 10 to 20");
  EXPECT_EQ(targets_text(named, {{"", 2, 10}}), "the source does not read a/2: see 'shoal status'");
  EXPECT_EQ(targets_text(named, {{"", 0, 10}, {"a", 0, 11}}), "a/0 is named twice: give it one offset");
  EXPECT_EQ(targets_text(named, {{"", 1, 10}}, "b"),
            "the source has several topics: write TOPIC/PARTITION=OFFSET");
}

}  // namespace
}  // namespace shoal::sources
