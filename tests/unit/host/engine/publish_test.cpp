// Goal: a publishing type emits each committed change once, with its entity's id, and nothing else. Method:
// one lane with a log in memory that outlives it, and a sink that records what it gets; both durabilities.

#include <gmock/gmock.h>

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

class PublishTest : public DurableTest {
 protected:
  std::unique_ptr<Host> start_publishing() {
    HostOptions options = host();
    options.policy.publish = "alerts";
    options.alerts = &sink_;
    return std::make_unique<Host>(journal_, registry_, options);
  }
  // The record for the entity a0 after its change number `changes`, which added `by`.
  static std::string change(int by, int total, int changes) {
    if (GetParam().takes_events) {
      return "a0 shoal-event=added shoal-version=1 shoal-revision=" + std::to_string(changes) +
             " {\"by\":" + std::to_string(by) + "}";
    }
    return "a0 shoal-version=1 {\"sum\":" + std::to_string(total) +
           ",\"changes\":" + std::to_string(changes) + ",\"filling\":\"\"}";
  }
  void expect_published(const std::vector<std::string>& records) const {
    EXPECT_TRUE(comes_true([&] { return sink_.records().size() >= records.size(); }));
    EXPECT_EQ(sink_.records(), records);
  }

  AlertSink sink_;
};

TEST_P(PublishTest, EachChangeIsPublishedButNoQueryAndNoFailedTurn) {
  {
    const auto host = start_publishing();
    host->query("a0");
    host->add("a0", 5);
    host->query("a0");
    host->add_then("a0", 100, "fail");
    host->add("a0", 2);
    expect_published({change(5, 5, 1), change(2, 7, 2)});
  }
  const auto host = start_publishing();
  host->query("a0");
  host->add("a0", 1);
  expect_published({change(5, 5, 1), change(2, 7, 2), change(1, 8, 3)});
}

TEST_P(PublishTest, TurnsThatShareALogRecordArePublishedSeparately) {
  const auto host = start_publishing();
  host->on_lane([&](Lane&) {
    for (int i = 0; i < 3; ++i) host->start_ask("a0", "add", R"({"by":1})");
    return true;
  });
  expect_published({change(1, 1, 1), change(1, 2, 2), change(1, 3, 3)});
  std::set<std::string> ids;
  for (const std::string& taken : sink_.taken()) ids.insert(taken.substr(0, taken.find(' ')));
  EXPECT_EQ(ids.size(), 3U);
}

TEST_P(PublishTest, AnErasureIsATombstoneThatSurvivesARestart) {
  sink_.mood = AlertSink::Mood::refuses;
  {
    const auto host = start_publishing();
    host->add("a0", 5);
    host->add_then("a0", 1, "erase");
    host->add("a0", 3);
    EXPECT_EQ(host->erase("a0"), "erased");
    EXPECT_NE(host->erase("a0"), "erased");
  }
  sink_.mood = AlertSink::Mood::takes;
  const auto host = start_publishing();
  expect_published({change(5, 5, 1), "a0 null", change(3, 3, 1), "a0 null"});
}

TEST_P(PublishTest, TheCommandPublishesATombstoneAtOnce) {
  const auto host = start_publishing();
  host->add("a0", 5);
  EXPECT_EQ(host->erase("a0"), "erased");
  host->add("a0", 1);
  expect_published({change(5, 5, 1), "a0 null", change(1, 1, 1)});
}

TEST_P(PublishTest, AChangeThatCannotBePublishedDoesNotTakeEffect) {
  HostOptions options = host();
  options.policy.publish = "alerts";
  options.alerts = &sink_;
  options.record_bytes_max = 16;
  EXPECT_THAT(Host(journal_, registry_, options).add("a0", 5),
              testing::HasSubstr("too large to publish to sink alerts"));
  EXPECT_EQ(start()->query("a0"), sum(0, 0));
}

INSTANTIATE_TEST_SUITE_P(Each, PublishTest,
                         testing::Values(Kind{"account", true, false}, Kind{"register", false, false}),
                         [](const auto& test) { return std::string(test.param.type); });

}  // namespace
}  // namespace shoal::engine::durable_test
