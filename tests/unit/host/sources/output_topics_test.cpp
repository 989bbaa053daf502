// Goal: each dead letter of a type is routed to the topic that the configuration implies, and outputs
// keep their indexes when the configuration changes. Method: configurations by hand.
#include "host/sources/output_topics.hpp"

#include <gmock/gmock.h>

#include "host/engine/messages/output_tag.hpp"
#include "journal/ids.hpp"

namespace shoal::sources {
namespace {

class OutputTopicsTest : public testing::Test {
 protected:
  OutputTopicsTest() {
    config_.kafka.bootstrap_servers = "broker:9092";
    config::Source& source = config_.sources.emplace_back();
    source.name = "in";
    source.topics = {"lines"};
    source.type = "line";
    config::EntityType& word = config_.types.emplace_back();
    word.name = "word";
    word.durability = config::Durability::state;
  }

  // Empty if the letter has no topic.
  std::string topic_of(std::string_view type, std::string_view sender) const {
    const OutputTopics outputs = output_topics(config_).value();
    const auto output = outputs.routes.find(journal::type_number(type), journal::type_number(sender));
    return output ? outputs.topics.at(*output) : "";
  }

  config::Config config_;
};

TEST_F(OutputTopicsTest, TheDefaultIsThatOfTheSendersSourceElseTheTypesOwn) {
  EXPECT_EQ(topic_of("word", "line"), "lines.dead-letters");
  EXPECT_EQ(topic_of("word", "word"), "word.dead-letters");
  config_.sources[0].dead_letter_topic = "";
  EXPECT_EQ(topic_of("word", "line"), "");
}

TEST_F(OutputTopicsTest, TheTypesSettingTakesPrecedence) {
  config_.types[0].dead_letter_topic = "letters";
  EXPECT_EQ(topic_of("word", "line"), "letters");
  config_.types[0].dead_letter_topic = "";
  EXPECT_EQ(topic_of("word", "line"), "");
  EXPECT_EQ(topic_of("word", "word"), "");
}

TEST_F(OutputTopicsTest, OnlyTopicsThatNoSourceUsesAreLazy) {
  const OutputTopics outputs = output_topics(config_).value();
  EXPECT_THAT(outputs.topics, testing::ElementsAre("lines.dead-letters", "word.dead-letters"));
  EXPECT_THAT(outputs.lazy, testing::ElementsAre(1U));
  config_.types[0].dead_letter_topic = "lines.dead-letters";
  EXPECT_EQ(output_topics(config_).value().topics.size(), 1U);
}

TEST_F(OutputTopicsTest, ThereIsNoDefaultWithoutKafka) {
  config_.sources.clear();
  EXPECT_EQ(topic_of("word", "word"), "word.dead-letters");
  config_.kafka.bootstrap_servers.clear();
  EXPECT_TRUE(output_topics(config_).value().topics.empty());
}

TEST_F(OutputTopicsTest, ASourceMustNotReadTheDeadLettersOfAType) {
  config_.sources[0].topics = {"word.dead-letters"};
  const auto outputs = output_topics(config_);
  ASSERT_FALSE(outputs);
  EXPECT_THAT(outputs.error().message, testing::HasSubstr("set types.word.dead_letter_topic"));
}

TEST_F(OutputTopicsTest, AnOutputKeepsItsIndexAndItsTopic) {
  OutputTopics outputs;
  const auto follow = [&](std::vector<config::Sink> sinks) {
    config_.sinks = std::move(sinks);
    outputs = output_topics(config_, outputs).value();
  };
  follow({{"out", "a"}});
  config_.sources[0].dead_letter_topic = "letters";
  follow({{"new", "a"}, {"out", "b"}});
  EXPECT_THAT(outputs.topics,
              testing::ElementsAre("a", "lines.dead-letters", "word.dead-letters", "a", "b", "letters"));
  EXPECT_EQ(outputs.names.find_sink("out"), 4U);
  EXPECT_EQ(outputs.routes.find(journal::type_number("word"), journal::type_number("line")), 5U);
  follow({{"out", "a"}});
  EXPECT_EQ(outputs.names.find_sink("out"), 0U);
  follow({});
  EXPECT_EQ(outputs.topics.size(), 6U);
  EXPECT_THAT(outputs.written, testing::ElementsAre("letters", "word.dead-letters"));
  EXPECT_EQ(outputs.names.find_sink("out"), std::nullopt);
  EXPECT_EQ(outputs.names.find_logged("out"), 0U);
  EXPECT_EQ(outputs.names.find_sink("dead-letters:letters"), std::nullopt);
}

TEST_F(OutputTopicsTest, FormerOutputsHaveALimitThatARestartResets) {
  OutputTopics outputs;
  outputs.topics.resize(engine::output_indexes - 8, "topic-0");
  while (outputs.names.size() < outputs.topics.size()) outputs.names.add("out");
  while (outputs.topics.size() < engine::output_indexes) {
    config_.sinks = {{"out", "topic-" + std::to_string(outputs.topics.size())}};
    outputs = output_topics(config_, std::move(outputs)).value();
  }
  config_.sinks = {{"out", "topic-0"}};
  EXPECT_TRUE(output_topics(config_, outputs));
  config_.sinks = {{"out", "another"}};
  const auto refused = output_topics(config_, outputs);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, testing::HasSubstr("restart the host"));
  EXPECT_TRUE(output_topics(config_));
}

}  // namespace
}  // namespace shoal::sources
