// Goal: a state is shown once it counts, and a closed shard is named. Method: fakes, driven by hand.
#include "host/engine/inputs/inspection.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class InspectionPart : public LanePartTest {
 protected:
  void describe(Shard* home) {
    describe_entity(ctx_, outflow_, home, "a0", [this](Result<std::string> state) {
      answers_.push_back(state ? state.value() : state.error().message);
    });
  }
};

TEST_F(InspectionPart, AStateIsShownWhenItCommits) {
  open_durable();
  tell("a0", "x");
  messages_.run();
  describe(&shard());
  outflow_.release();
  messages_.run();
  EXPECT_EQ(answers_, Lines{});
  poll_log();
  messages_.run();
  EXPECT_EQ(answers_, Lines{"1"});
}

TEST_F(InspectionPart, AShardThatIsNotHereIsNamed) {
  describe(nullptr);
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("the entity's shard is not open"));
}

}  // namespace
}  // namespace shoal::engine
