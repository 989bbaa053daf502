// Goal: the lanes get the controller's decisions, one at a time, and the operator is told. Method: lanes that
// record their commands, memory that is a number, and the time as an argument.
#include "host/features/memory/memory_shedder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <utility>

namespace shoal::control {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class MemoryShedderTest : public testing::Test {
 protected:
  explicit MemoryShedderTest(std::uint64_t limit_mib = 1'000) {
    MemoryShedder::Options options;
    options.pressure = {limit_mib << 20U, 80, 75};
    options.lane_count = 2;
    options.used_bytes = [this] { return used_mib_ << 20U; };
    options.shed = [this](std::uint32_t lane, const engine::ShedCommand& command,
                          MemoryShedder::OnShed done) {
      factors_[lane].push_back(command.factor);
      if (lane == 1 && is_stuck_) {
        held_reply_ = std::move(done);
      } else {
        done(candidates_);
      }
    };
    options.warn = [this](const std::string& text) { warnings_.push_back(text); };
    options.inform = [this](const std::string& text) { lines_.push_back(text); };
    shedder_.emplace(std::move(options));
  }

  // Polls every 50 ms, as the control thread does.
  void run(std::uint64_t used_mib, std::chrono::milliseconds time = 50ms) {
    used_mib_ = used_mib;
    for (const auto end = now_ + time; now_ < end; now_ += 50ms)
      shedder_->poll(MemoryShedder::Clock::time_point(now_));
  }

  std::uint64_t used_mib_ = 0;
  engine::ShedCandidates candidates_{.entities = 100, .reusable_bytes = 10 << 20U};
  bool is_stuck_ = false;
  MemoryShedder::OnShed held_reply_;
  std::array<std::vector<std::optional<double>>, 2> factors_;
  std::vector<std::string> warnings_;
  std::vector<std::string> lines_;
  std::chrono::milliseconds now_ = 1h;
  std::optional<MemoryShedder> shedder_;
};

TEST_F(MemoryShedderTest, TheLanesGetCommandsOnlyUnderPressure) {
  run(700, 1s);
  EXPECT_THAT(factors_[0], IsEmpty());
  run(820, 1s);
  EXPECT_TRUE(shedder_->status().is_shedding);
  EXPECT_EQ(shedder_->status().used_bytes, 800U << 20U);
  run(700, 6s);
  EXPECT_FALSE(shedder_->status().is_shedding);
  EXPECT_EQ(std::ranges::count(factors_[0], std::optional<double>()), 1);
  EXPECT_FALSE(factors_[0].back());
  EXPECT_THAT(lines_, ElementsAre(HasSubstr("820 of 1000 MiB are in use: limiting"), HasSubstr("no longer")));
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(MemoryShedderTest, AStuckLaneGetsTheMergedDecisionsAndDelaysNoOther) {
  is_stuck_ = true;
  for (const std::uint64_t used_mib : {820, 860, 880}) run(used_mib);
  EXPECT_EQ(factors_[0].size(), 3U);
  EXPECT_EQ(factors_[1].size(), 1U);
  held_reply_(candidates_);
  run(880);
  EXPECT_NEAR(factors_[1].back().value(), 0.25, 0.001);
}

TEST_F(MemoryShedderTest, WarnsOnceIfNoEntityMayBePassivated) {
  candidates_ = {};
  run(900, 10s);
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("no entity can be passivated")));
}

class NoLimitTest : public MemoryShedderTest {
 protected:
  NoLimitTest() : MemoryShedderTest(0) {}
};

TEST_F(NoLimitTest, NothingIsMeasured) {
  run(900, 1s);
  EXPECT_THAT(factors_[0], IsEmpty());
  EXPECT_EQ(shedder_->status().used_bytes, 0U);
}

}  // namespace
}  // namespace shoal::control
