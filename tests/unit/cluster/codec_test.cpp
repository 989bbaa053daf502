// Goal: the codec reads what it and later versions write, and a build knows which versions it supports.
// Method: a struct in its present form, and with an appended field.
#include "cluster/codec.hpp"

#include <gmock/gmock.h>

namespace shoal::cluster {
namespace {

using CodecPins = std::vector<std::pair<std::string, std::int32_t>>;

void pins_of_today(Codec& codec, CodecPins& pins) {
  codec.list("pins", pins, 2, [](Codec& each, auto& pin) { each.text("host", pin.first, Codec::any_size); });
}

template <Version version>
void pins_since(Codec& codec, CodecPins& pins) {
  codec.list("pins", pins, 2, [](Codec& each, auto& pin) {
    each.text("host", pin.first, Codec::any_size);
    if (each.since(version)) each.number("weight", pin.second);
  });
}

TEST(Codec, AnAppendedFieldIsWrittenOnceItsVersionIsActiveAndSkippedByEarlierBuilds) {
  const CodecPins pins{{"a", -1}, {"b", 2}};
  const CodecPins bare{{"a", 0}, {"b", 0}};
  const std::string before = Codec::encode(pins, pins_since<1'000>);
  const std::string after = Codec::encode(pins, pins_since<1>);
  EXPECT_EQ(before, Codec::encode(pins, pins_of_today));
  EXPECT_EQ(Codec::decode<CodecPins>("list", before, pins_since<1>).value(), bare);
  EXPECT_EQ(Codec::decode<CodecPins>("list", after, pins_of_today).value(), bare);
  EXPECT_EQ(Codec::decode<CodecPins>("list", after, pins_since<1'000>).value(), pins);
}

TEST(Codec, LengthsAroundTheLongFormReadBack) {
  for (std::size_t size = 65'530; size < 65'540; ++size) {
    const CodecPins pins{{std::string(size, 'x'), 0}, {"b", 0}};
    const std::string bytes = Codec::encode(pins, pins_of_today);
    EXPECT_EQ(bytes.size(), Codec::encoded_bytes(pins, pins_of_today));
    EXPECT_TRUE(Codec::decode<CodecPins>("list", bytes, pins_of_today).value() == pins);
  }
}

TEST(Build, OpensEveryOlderVersionAndNamesBothVersionsInARefusal) {
  const Build build{"0.3.0", 2, 3};
  for (const Version version : {1U, 2U, 3U}) EXPECT_TRUE(build.check_can_open(version, "it"));
  EXPECT_FALSE(build.supports(1));
  EXPECT_THAT(build.check_can_open(4, "it").error().message,
              testing::ContainsRegex("version 4.*at most version 3"));
}

TEST(Build, TestsRunAtItsNewestVersion) { EXPECT_EQ(active_version(), this_build().version_max); }

}  // namespace
}  // namespace shoal::cluster
