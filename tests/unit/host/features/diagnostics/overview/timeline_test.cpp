// Goal: the timeline groups what belongs together, and no kind of event crowds out another. Method: made-up
// moves, deployments and dead letters.
#include "host/features/diagnostics/overview/timeline.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/api/json_codec.hpp"

namespace shoal::management {
namespace {

using testing::ElementsAre;

std::vector<std::string> messages_in(const std::vector<TimelineEvent>& events) {
  std::vector<std::string> messages;
  messages.reserve(events.size());
  for (const TimelineEvent& event : events) messages.push_back(event.about + ": " + event.message);
  return messages;
}

TEST(TimelineTest, MovesBetweenTheSameHostsAreGrouped) {
  ChangeLog log;
  log.add({1'000, "t", "a", "b", "balance", 1});
  log.add({1'000, "t", "a", "", "gone", 2});
  log.add({9'000, "t", "a", "b", "balance", 3});
  log.add({30'000, "t", "a", "b", "balance", 4});
  log.add({30'000, "t", "", "b", "first", 2});
  EXPECT_THAT(messages_in(log.events()),
              ElementsAre("t: 2 shards of t moved from a to b", "t/2: shard t/2 left a without a new home",
                          "t/4: shard t/4 moved from a to b", "t/2: shard t/2 went to b"));
  for (std::uint32_t shard = 0; shard < 500; ++shard)
    log.add({0, "t", "a", std::to_string(shard), "", shard});
  EXPECT_EQ(log.events().size(), timeline_events_max);
}

TEST(TimelineTest, ADeploymentAppearsWhenItChanges) {
  ChangeLog log;
  for (const auto& [version, next] : std::vector<std::pair<std::string, std::string>>{
           {"", ""}, {"1", ""}, {"1", ""}, {"1", "2"}, {"2", ""}, {"", ""}})
    log.follow({{"m", 1, 1, 5, 0, version, next}}, 0);
  EXPECT_THAT(
      messages_in(log.events()),
      ElementsAre(": module m runs version 1", ": module m is switching 5 % of its entities from 1 to 2",
                  ": module m runs version 2", ": module m is not loaded"));
}

TEST(TimelineTest, DeadLettersOfOneCauseAreGrouped) {
  const auto events = dead_letter_events({{1, 10, "tell", "failed", "first", "t", "x", "", 0},
                                          {2, 20, "tell", "parked", "", "t", "y", "", 0},
                                          {3, 30, "tell", "failed", "last", "t", "z", "", 0}},
                                         "a");
  EXPECT_THAT(messages_in(events),
              ElementsAre("t: 2 dead letters for t on a", "t y: a dead letter for t y on a"));
  EXPECT_EQ(events[0].detail, "failed: last");
}

TEST(TimelineTest, AFloodOfDeadLettersHidesNoOtherEvent) {
  Timeline flood;
  for (std::int64_t time_ms = 10; time_ms < 400; ++time_ms)
    flood.events.push_back({time_ms, TimelineEvent::Kind::dead_letter});
  const ClusterMember member{"b:1", "b", 2, "Up", {}, false, {}};
  const Timeline timeline = merge_timeline(
      member_events({{1, 5, "UnreachableMember", member, ""}, {2, 6, "LeaderChanged", {}, ""}}),
      {{{1, "a", "a:1"}, write_json(value_of(flood))}, {{2, "b", "b:1"}, std::string("[")}});
  ASSERT_EQ(timeline.events.size(), timeline_events_max + 1);
  EXPECT_EQ(timeline.events.front().time_ms, 399);
  EXPECT_EQ(timeline.events.back().message, "b is unreachable");
  EXPECT_EQ(timeline.unanswered.at(0).name, "b");
}

}  // namespace
}  // namespace shoal::management
