// Goal: views and answers come back from JSON as they were, and bad text is refused with its field's name.
// Method: written texts, and random views.

#include "shoal/allocation_json.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "shoal/testkit/views.hpp"

namespace shoal {
namespace {

using testing::HasSubstr;

template <class Read>
std::string error_of(Read read, const std::string& text) {
  try {
    read(text);
  } catch (const DecodeError& error) {
    return error.what();
  }
  return "no error";
}

std::string repeated(const std::string& text, std::size_t count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

// Saved files outlive a version: this text must stay readable.
TEST(AllocationJson, AViewHasALineForEachMemberAndShard) {
  const AllocationView view{
      "aircraft", {{"a", 4, {"big", "eu"}, 1, 2, 3, UINT64_MAX}, {"b"}}, {{1, true, 5, 6, 7}, {}}};
  const std::string text = R"({
  "type": "aircraft",
  "members": [
    {"number": 0, "name": "a", "lanes": 4, "roles": ["big", "eu"], "other_shards": 1, "other_work_us": 2, )"
                           R"("other_memory_bytes": 3, "memory_bytes_max": 18446744073709551615},
    {"number": 1, "name": "b", "lanes": 1}
  ],
  "shards": [
    {"number": 0, "home": 1, "fixed": true, "work_us": 5, "memory_bytes": 6, "log_bytes": 7},
    {"number": 1, "home": null}
  ]
}
)";
  EXPECT_EQ(view_to_json(view), text);
  EXPECT_EQ(view_from_json(text), view);
}

TEST(AllocationJson, RandomViewsComeBack) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const AllocationView view = testkit::random_view(seed);
    ASSERT_EQ(view_from_json(view_to_json(view)), view) << seed;
  }
}

TEST(AllocationJson, AbsentFieldsHaveDefaultsAndUnknownOnesArePassedOver) {
  EXPECT_EQ(view_from_json(R"({"new": [{"a": -1e9}], "shards": [{"lag": 1}], "members": [{"rack": null}]})"),
            (AllocationView{"", {{""}}, {{}}}));
}

TEST(AllocationJson, ReadsEscapes) {
  const auto view = view_from_json(
      R"({"type": "\"\\\/\n\u0041\u00e9\u20AC\ud83d\ude00\ud83dx", "members": [{}], "shards": [{}]})");
  EXPECT_EQ(view.type, "\"\\/\nAé€😀\xEF\xBF\xBDx");
}

TEST(AllocationJson, ErrorsOfViewsNameTheField) {
  const std::pair<std::string, std::string> cases[] = {
      {"", "expected an object (at byte 0 of 0)"},
      {R"({"shards": [{}]})", "field 'members': a view needs at least one member"},
      {R"({"members": [{}]})", "field 'shards': a view needs at least one shard"},
      {R"({"members": [{}, {"lanes": 0}], "shards": [{}]})", "field 'members[1].lanes': a member needs"},
      {R"({"members": [{}], "shards": [{"home": 1}]})", "field 'shards[0].home': there is no member 1"},
      {R"({"members": [{}], "shards": [{"warm": [1]}]})", "field 'shards[0].warm': there is no member 1"},
      {R"({"shards": [{}, {"work_us": 4294967296}]})",
       "field 'shards[1].work_us': expected an integer from 0 to 4294967295"},
      {R"({"shards": [{"home": -1}]})", "field 'shards[0].home': expected an integer"},
      {R"({"shards": [{"log_bytes": 1.5}]})", "field 'shards[0].log_bytes': expected an integer"},
      {R"({"shards": [{"fixed": 1}]})", "field 'shards[0].fixed': expected true or false"},
      {R"({"shards": [{"number": 1}]})", "field 'shards[0].number': expected 0"},
      {R"({"members": [{"roles": ["a", 1]}]})", "field 'members[0].roles[1]': expected a string"},
      {"{\"type\": \"\xFF\"}", "field 'type': expected a string in UTF-8"},
      {R"({"members": {}})", "field 'members': expected an array"},
      {R"({"members": [{})", "field 'members': expected ',' or ']'"},
      {R"({"type" "a"})", "expected ':'"},
      {R"({"type": "a")", "expected ',' or '}'"},
      {"{} {}", "expected the end of the text"},
      {"{\"new\": " + std::string(100'000, '['), "field 'new': expected a JSON value of at most 32 levels"},
      {"{\"members\": [" + repeated("{},", allocation_members_max), "there are more than 4096"},
      {"{\"shards\": [" + repeated("{},", allocation_shards_max), "there are more than 65536"},
      {R"({"members": [{"roles": [)" + repeated("\"\",", allocation_roles_max), "there are more than 256"},
      {std::string(allocation_json_bytes_max + 1, ' '), "the text is larger than 16 MiB"}};
  for (const auto& [text, error] : cases) EXPECT_THAT(error_of(view_from_json, text), HasSubstr(error));
}

TEST(AllocationJson, AnswersComeBack) {
  const AllocationAnswer answer{{1, no_member, 7}, {{0, "\"é\""}, {2, ""}}};
  EXPECT_EQ(
      answer_to_json(answer),
      R"({"homes": [1,null,7], "reasons": [{"shard": 0, "reason": "\"é\""}, {"shard": 2, "reason": ""}]})");
  EXPECT_EQ(answer_from_json(answer_to_json(answer)), answer);
  for (std::size_t fault = 1; fault < std::size(allocation_fault_names); ++fault) {
    const auto dropped = AllocationAnswer::dropped(static_cast<AllocationFault>(fault), "it has tried");
    EXPECT_EQ(answer_from_json(answer_to_json(dropped)), dropped);
  }
}

TEST(AllocationJson, TextsOfAnswersAreMadeHarmless) {
  const AllocationAnswer answer{{0}, {{0, "a\xFF\x1B[2J\nb"}, {1, repeated("€", 100)}}};
  EXPECT_THAT(
      answer_from_json(answer_to_json(answer)).reasons,
      testing::ElementsAre(testing::Pair(0, "a\xEF\xBF\xBD[2J b"), testing::Pair(1, repeated("€", 66))));
  const auto dropped = AllocationAnswer::dropped(AllocationFault::failed, std::string(10'000, 'x'));
  EXPECT_EQ(answer_from_json(answer_to_json(dropped)).failure.size(), allocation_failure_bytes_max);
}

TEST(AllocationJson, ErrorsOfAnswersNameTheField) {
  const std::pair<std::string, std::string> cases[] = {
      {R"({"homes": [0, "a"]})", "field 'homes[1]': expected an integer"},
      {R"({"reasons": [{"reason": "a"}]})", "field 'reasons[0]': the reason has no field 'shard'"},
      {R"({"fault": "tired"})", "field 'fault': unknown fault"},
      {"{\"homes\": [" + repeated("0,", allocation_shards_max), "field 'homes': there are more than 65536"}};
  for (const auto& [text, error] : cases) EXPECT_THAT(error_of(answer_from_json, text), HasSubstr(error));
}

}  // namespace
}  // namespace shoal
