// Goal: the meter warns while saving takes most of a lane's time, or a state is near its limit, and only
// then. Method: a processor clock that the test moves.

#include "host/engine/counters/save_meter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

class SaveMeterTest : public testing::Test {
 protected:
  SaveMeterTest() { cpu_ns = 0; }
  // Runs a second of turns, of which saving takes this share, and returns the warning.
  std::string run(std::size_t state_bytes, std::int64_t saving_percent, const char* entity = "a") {
    for (int turn = 0; turn < 1'000; ++turn) {
      meter_.begin();
      cpu_ns += saving_percent * 10'000;
      meter_.end(entity, state_bytes, 100'000);
      cpu_ns += (100 - saving_percent) * 10'000;
    }
    return meter_.warning(cpu_ns);
  }

  static inline std::int64_t cpu_ns;
  SaveMeter meter_{[] { return cpu_ns; }};
};

TEST_F(SaveMeterTest, WarnsWhileSavingLargeStatesTakesMostOfTheTime) {
  EXPECT_EQ(run(100, 90), "") << "rows would not help";
  EXPECT_EQ(run(20'000, 30), "");
  EXPECT_THAT(run(20'000, 80), testing::HasSubstr("up to 20000 bytes"));
  EXPECT_EQ(run(100, 80), "");
}

TEST_F(SaveMeterTest, WarnsOfAStateNearItsLimitUntilThatShrinks) {
  EXPECT_EQ(run(70'000, 1), "");
  EXPECT_THAT(run(80'000, 1), testing::HasSubstr("entity a has 80000 bytes"));
  EXPECT_NE(run(10, 1, "b"), "");
  EXPECT_EQ(run(10, 1), "");
}

}  // namespace
}  // namespace shoal::engine
