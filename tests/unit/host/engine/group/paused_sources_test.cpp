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

  PausedSources pauses_{{}, {{"orders", "1"}, {"refunds", "2"}}};
};

TEST_F(PausedSourcesTest, ARenamedSourceStaysPausedUntilItIsResumed) {
  pause("orders");
  pauses_.streams = {{"sales", "1"}, {"refunds", "2"}};
  EXPECT_EQ(pauses_.names(), (Names{"orders", "sales"}));
  resume("sales");
  EXPECT_EQ(pauses_.entries, Names{});
}

TEST_F(PausedSourcesTest, ASecondSourceOfTheSameStreamRuns) {
  pause("orders");
  pauses_.streams["copy"] = "1";
  resume("copy");
  EXPECT_EQ(pauses_.names(), Names{"orders"});
}

}  // namespace
}  // namespace shoal::engine
