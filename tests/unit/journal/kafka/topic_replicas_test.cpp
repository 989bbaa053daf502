// Goal: a new topic gets the best replication that the brokers allow, and an existing one the right advice.
// Method: a controller that counts its brokers and applies a policy.
#include "journal/kafka/topic_replicas.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

namespace shoal::journal {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

class TopicReplicasTest : public testing::Test {
 protected:
  // Returns the request that the controller has accepted.
  std::optional<NewKafkaTopic> create() const {
    std::optional<NewKafkaTopic> created;
    negotiate_topic(wanted_, layout_, defaults_, [&](const NewKafkaTopic& topic) {
      EXPECT_FALSE(created);
      if (!accepts_(topic)) return CreationVerdict::refused_by_policy;
      if (topic.replicas > usable_) return CreationVerdict::too_few_brokers;
      created = topic;
      return CreationVerdict::final;
    });
    return created;
  }

  NewKafkaTopic wanted_{"t"};
  KafkaLayout layout_{{1}};
  BrokerDefaults defaults_;
  std::uint32_t usable_ = 3;  // the brokers on which the controller places replicas
  std::function<bool(const NewKafkaTopic&)> accepts_ = [](const NewKafkaTopic&) { return true; };
};

TEST_F(TopicReplicasTest, UpToThreeReplicasAlsoOnBrokersThatAreNotRunning) {
  for (usable_ = 1; usable_ <= 5; ++usable_) {
    const NewKafkaTopic topic = create().value();
    EXPECT_EQ(topic.replicas, std::min(usable_, 3U));
    EXPECT_EQ(topic.settings.contains(in_sync_setting), usable_ >= 3);
  }
  EXPECT_THAT(create().value().settings, ElementsAre(Pair(in_sync_setting, "2")));
}

TEST_F(TopicReplicasTest, WaitsForABrokerThatOtherTopicsName) {
  layout_ = {{1, 2}, {{"other", {{0, {3}}}}}};
  usable_ = 2;
  EXPECT_FALSE(create());
}

TEST_F(TopicReplicasTest, NeverLessThanTheBrokersDefaults) {
  defaults_ = {5, 3};
  EXPECT_FALSE(create());
  usable_ = 6;
  EXPECT_EQ(create().value().replicas, 5U);
  EXPECT_THAT(create().value().settings, IsEmpty());
}

TEST_F(TopicReplicasTest, TheOperatorsChoiceIsExact) {
  defaults_.replicas = 3;
  wanted_.replicas = 2;
  EXPECT_EQ(create().value().replicas, 2U);
  usable_ = 1;
  EXPECT_FALSE(create());
  accepts_ = [](const NewKafkaTopic& topic) { return topic.replicas == 0; };
  EXPECT_FALSE(create());
}

TEST_F(TopicReplicasTest, OnlyWhatAServiceRefusesIsGivenUp) {
  wanted_.settings = {{"needed", "1"}};
  wanted_.optional_settings = {{"optional", "1"}};
  accepts_ = [](const NewKafkaTopic& topic) { return !topic.settings.contains(in_sync_setting); };
  EXPECT_THAT(create().value().settings, ElementsAre(Pair("needed", "1"), Pair("optional", "1")));
  accepts_ = [](const NewKafkaTopic& topic) { return !topic.settings.contains("optional"); };
  EXPECT_THAT(create().value().settings, ElementsAre(Pair(in_sync_setting, "2"), Pair("needed", "1")));
  EXPECT_EQ(create().value().replicas, 3U);
  accepts_ = [](const NewKafkaTopic& topic) { return topic.replicas == 0; };
  EXPECT_THAT(create().value().settings, ElementsAre(Pair("needed", "1"), Pair("optional", "1")));
  accepts_ = [](const NewKafkaTopic& topic) { return !topic.settings.contains("needed"); };
  EXPECT_FALSE(create());
}

TEST_F(TopicReplicasTest, OneRefusedSettingDoesNotCostTheOthers) {
  wanted_.optional_settings = {{"a", "1"}, {"b", "1"}, {"c", "1"}};
  accepts_ = [](const NewKafkaTopic& topic) { return !topic.settings.contains("b"); };
  EXPECT_THAT(create().value().settings,
              ElementsAre(Pair("a", "1"), Pair("c", "1"), Pair(in_sync_setting, "2")));
  accepts_ = [](const NewKafkaTopic& topic) { return topic.settings.size() < 2; };
  EXPECT_THAT(create().value().settings, ElementsAre(Pair(in_sync_setting, "2")));
}

TEST_F(TopicReplicasTest, RaisingTheMinimumStopsNoWritesAndOverridesNoChoice) {
  EXPECT_TRUE(allows_in_sync_default({{0, {1, 2, 3}, 2}}));
  EXPECT_FALSE(allows_in_sync_default({{0, {1, 2, 3}, 3}, {1, {1, 2, 3}, 1}}));
  EXPECT_FALSE(allows_in_sync_default({{0, {1, 2, 3}, 3}, {1, {1, 2}, 2}}));
  EXPECT_FALSE(allows_in_sync_default({}));
  EXPECT_TRUE(lacks_in_sync_default({{{in_sync_setting, "1"}}, {}}));
  EXPECT_FALSE(lacks_in_sync_default({{{in_sync_setting, "3"}}, {}}));
  EXPECT_FALSE(lacks_in_sync_default({{{in_sync_setting, "1"}}, {{in_sync_setting, "1"}}}));
}

TEST_F(TopicReplicasTest, AReassignmentOnlyAddsReplicas) {
  const auto grown = add_replicas({{0, {2}}, {1, {9, 1, 2}}, {2, {9}}}, {1, 2, 3, 4}, 3);
  ASSERT_EQ(grown.size(), 2U);
  EXPECT_THAT(grown[0].brokers, ElementsAre(2, 1, 3));
  EXPECT_THAT(grown[1].brokers, ElementsAre(9, 3, 4));
  EXPECT_THAT(add_replicas({{0, {1}}}, {1}, 3), IsEmpty());
}

}  // namespace
}  // namespace shoal::journal
