// Goal: a pause follows a source that is renamed, and no other. Method: made-up names and streams.
#include "host/engine/group/paused_sources.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

class PausedSourcesTest : public testing::Test {
 protected:
  using Names = std::set<std::string>;

  void pause(const std::string& name) {
    for (const std::string& entry : pauses_.to_pause({name})) pauses_.entries.insert(entry);
  }
  void resume(const std::string& name) {
    for (const std::string& entry : pauses_.to_resume({name})) pauses_.entries.erase(entry);
  }

  void SetUp() override { pauses_.follow({{"orders", {"1"}}, {"refunds", {"2"}}}); }

  PausedSources pauses_;
};

TEST_F(PausedSourcesTest, ARenamedSourceStaysPausedUntilItIsResumed) {
  pause("orders");
  pauses_.follow({{"sales", {"1"}}, {"refunds", {"2"}}});
  EXPECT_EQ(pauses_.names(), (Names{"orders", "sales"}));
  pauses_.follow({{"deals", {"3", "1"}}, {"refunds", {"2"}}});
  EXPECT_EQ(pauses_.names(), (Names{"deals", "sales"})) << "the former name has yet to stop";
  resume("deals");
  EXPECT_EQ(pauses_.entries, Names{});
}

TEST_F(PausedSourcesTest, AnotherSourceMayTakeTheFormerName) {
  pause("orders");
  pauses_.follow({{"sales", {"1"}}, {"orders", {"3"}}});
  EXPECT_EQ(pauses_.names(), Names{"sales"});
  pause("orders");
  EXPECT_EQ(pauses_.names(), (Names{"orders", "sales"}));
  resume("orders");
  EXPECT_EQ(pauses_.names(), Names{"sales"});
  resume("sales");
  EXPECT_EQ(pauses_.entries, Names{});
}

TEST_F(PausedSourcesTest, ASourceThatChangesItsTopicStaysPaused) {
  pause("orders");
  pauses_.follow({{"orders", {"3"}}});
  EXPECT_EQ(pauses_.names(), Names{"orders"});
  resume("orders");
  EXPECT_EQ(pauses_.entries, Names{});
}

TEST_F(PausedSourcesTest, ASecondSourceOfTheSameStreamRuns) {
  pause("orders");
  pauses_.follow({{"orders", {"1"}}, {"copy", {"1"}}});
  resume("copy");
  EXPECT_EQ(pauses_.names(), Names{"orders"});
}

}  // namespace
}  // namespace shoal::engine
