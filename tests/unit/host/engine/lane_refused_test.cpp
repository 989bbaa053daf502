// Goal: what a durable entity emits and Kafka refuses holds up neither its log nor anybody else, and comes
// in the end. Method: one lane with a log in memory and a sink that refuses for a while; both durabilities.

#include <gmock/gmock.h>

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

using Mood = AlertSink::Mood;
using testing::HasSubstr;

class LaneRefusedTest : public DurableTest {
 protected:
  std::unique_ptr<Host> start_with(AlertSink* alerts) {
    HostOptions options = host();
    options.checkpoint_bytes = 1;
    options.alerts = alerts;
    return std::make_unique<Host>(journal_, registry_, options);
  }
  std::string alert_of(std::uint64_t sequence, int sum) const {
    return "ab01000000000000/" + std::string(GetParam().type) + "/0/" + std::to_string(sequence) + "/0 " +
           durable_test::sum(sum, sum);
  }
  static auto shows(Host& host, const std::string& text) {
    return comes_true([&] { return host.lane_counters().refused.text().find(text) != std::string::npos; });
  }

  AlertSink alerts_;
};

TEST_P(LaneRefusedTest, ItIsSentAgainAndTheLogIsCut) {
  const auto host = start_with(&alerts_);
  alerts_.mood = GetParam().takes_events ? Mood::refuses : Mood::reports_refusals;
  EXPECT_EQ(host->add_then("a0", 1, "alert"), sum(1, 1));
  EXPECT_TRUE(shows(*host, std::string("type ") + GetParam().type + " shard 0 retains"));
  EXPECT_TRUE(shows(*host, "sink 'alerts', topic alert-topic: told to; fix the cause"));
  EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  alerts_.mood = Mood::takes;
  EXPECT_TRUE(comes_true([&] { return !alerts_.taken().empty(); }));
  EXPECT_TRUE(comes_true([&] { return host->lane_counters().refused.text().empty(); }));
  EXPECT_EQ(alerts_.taken(), std::vector{alert_of(1, 1)});
}

TEST_P(LaneRefusedTest, ItIsSentAgainByTheNextHost) {
  for (int i = 1; i <= 2; ++i) {
    const auto host = start_with(&alerts_);
    alerts_.mood = Mood::reports_refusals;
    EXPECT_EQ(host->add_then("a0", 1, "alert"), sum(i, i));
    EXPECT_TRUE(shows(*host, "told to"));
    EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  }
  {
    const auto host = start_with(nullptr);
    EXPECT_TRUE(shows(*host, "sink 'alerts': no such sink is configured; add it to [[sinks]]"));
    EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  }
  alerts_.mood = Mood::takes;
  const auto host = start_with(&alerts_);
  ASSERT_TRUE(comes_true([&] { return alerts_.taken().size() == 2; }));
  const std::vector<std::string> taken = alerts_.taken();
  EXPECT_EQ(taken[0], alert_of(1, 1));
  EXPECT_THAT(taken[1], HasSubstr(sum(2, 2)));
}

TEST_P(LaneRefusedTest, ItKeepsItsOutputWhenItsSinkIsRetargetedAndRemoved) {
  const auto host = start_with(&alerts_);
  OutputTable table{{"alerts"}, {{"alert-topic", {}}, {"new-topic", {}}}, {}};
  const auto follow = [&](std::vector<OutputIndex> sinks) {
    table.sinks.set_sinks(std::move(sinks));
    host->on_lane([&table](Lane& lane) {
      lane.follow_outputs(table);
      return true;
    });
  };
  alerts_.mood = Mood::reports_refusals;
  EXPECT_EQ(host->add_then("a0", 1, "alert"), sum(1, 1));
  follow({table.sinks.add("alerts")});
  EXPECT_EQ(host->add_then("a0", 1, "alert"), sum(2, 2));
  follow({});
  EXPECT_THAT(host->add_then("a0", 1, "alert"), HasSubstr("alerts"));
  alerts_.mood = Mood::takes;
  const auto& outputs = host->lane_counters().outputs;
  EXPECT_TRUE(comes_true([&] { return outputs[0].acknowledged == 1 && outputs[1].acknowledged == 1; }));
  EXPECT_EQ(alerts_.taken().size(), 2U);
}

// Its id says where it stands among those of its record.
TEST_P(LaneRefusedTest, WhatCannotBeEmittedTakesNoId) {
  const auto host = start_with(&alerts_);
  EXPECT_EQ(host->add_then("a0", 1, "try"), sum(1, 1));
  EXPECT_TRUE(comes_true([&] { return !alerts_.taken().empty(); }));
  EXPECT_EQ(alerts_.taken(), std::vector{alert_of(1, 1)});
}

TEST_P(LaneRefusedTest, WithTooMuchOfItOutsideCallersAreToldToComeBack) {
  const auto host = start_with(&alerts_);
  alerts_.mood = Mood::reports_refusals;
  int sent = 0;
  std::string said;
  while (sent < 100 && (said = host->add_then("a0", 1, "long alert")) == sum(sent + 1, sent + 1)) ++sent;
  EXPECT_GE(sent, 20);
  EXPECT_LT(sent, 30);
  EXPECT_THAT(said, HasSubstr("until Kafka accepts its outputs"));
  alerts_.mood = Mood::takes;
  EXPECT_TRUE(comes_true([&] { return alerts_.taken().size() == static_cast<std::size_t>(sent); }));
  host->await_tick();  // the lane has taken the sink's reports by then
  EXPECT_EQ(host->add_then("a0", 0, "long alert"), sum(sent, sent + 1));
}

std::string name_of(const testing::TestParamInfo<Kind>& info) {
  return info.param.takes_events ? "Events" : "State";
}

INSTANTIATE_TEST_SUITE_P(Durabilities, LaneRefusedTest,
                         testing::Values(Kind{"account", true, false}, Kind{"register", false, false}),
                         name_of);

}  // namespace
}  // namespace shoal::engine::durable_test
