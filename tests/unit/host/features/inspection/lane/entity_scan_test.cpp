// Goal: a scan misses no entity that moves between the memory and the store, shows only committed states, and
// yields. Method: fakes, driven by hand, with turns and writes to the store between any two steps.
#include "host/features/inspection/lane/entity_scan.hpp"

#include <random>

#include "host/engine/inputs/due_turns.hpp"
#include "host/features/inspection/lane/lane_listing.hpp"
#include "host/features/inspection/lane/scan_run.hpp"
#include "journal/store/store_queue.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"
#include "tests/unit/host/engine/memory_states.hpp"

namespace shoal::engine {
namespace {

class EntityScanPart : public DeliveryPart {
 protected:
  static std::string id_of(std::size_t number) { return "e" + std::to_string(number) + "0"; }

  void fill(std::size_t count) {
    for (std::size_t number = 0; number < count; ++number) tell(id_of(number), "x");
    run_for_ms(0);
  }
  std::shared_ptr<LaneListing> start_scan() {
    const auto query =
        std::make_shared<const management::ListingQuery>(management::ListingQuery{{"fake", true}, {1}});
    auto scan = std::make_shared<LaneListing>(query, type_, std::vector{ShardId{0}});
    scans_.add({scan, [this](Result<void> pass) { passes_.push_back(std::move(pass)); }});
    return scan;
  }

  MemoryStates states_;
  IndexRun indexes_{ctx_};
  ScanRun scans_{ctx_, outflow_, indexes_};
  std::vector<Result<void>> passes_;
};

TEST_F(EntityScanPart, EachEntityAppearsOnceAndIsNoOlderThanItsPage) {
  ctx_.store = std::make_unique<journal::StoreQueue>(states_, [] {});
  ctx_.shared_state.store = ctx_.store.get();
  DueTurns due(ctx_, outflow_);
  const auto settle = [&] {
    ctx_.shards.apply_limits();
    due.passivate_idle();
    for (int round = 0; round < 3; ++round) {
      work();
      outflow_.backlog().write();
      while (static_cast<journal::StoreQueue&>(*ctx_.store).work()) continue;
    }
  };
  TypePolicy policy;
  policy.active_max = 20;
  open_durable(policy);
  settle();
  constexpr std::size_t count = 40;
  fill(count);
  std::mt19937 random(1);
  for (std::size_t limit = 1; limit < 2 * count; limit += 9) {
    std::map<std::string, int> seen;
    for (EntityScan::Position from; from.tag < EntityScan::Position::tag_end;) {
      const Lines turns_before = turns_;
      EntityScan scan({.type = "fake", .has_states = true, .limit = limit}, from);
      for (bool has_ended = false; !has_ended;) {
        has_ended = scan.step(&shard(), ctx_.turn).value() == EntityScan::Step::ended;
        tell(id_of(random() % count), "x");
        random() % 2 == 0 ? settle() : work();
        if (!scan.needs_store()) continue;
        ASSERT_TRUE(scan.read_store(states_));
        has_ended = false;
      }
      for (const EntityScan::Line& line : scan.take_lines()) {
        ASSERT_EQ(++seen[line.at.id], 1) << line.at.id;
        ASSERT_GE(std::stoi(line.text), std::ranges::count(turns_before, line.at.id + " x"));
      }
      from = scan.end();
    }
    ASSERT_EQ(seen.size(), count) << limit;
  }
  EXPECT_GT(states_.reads, count) << "the entities have moved";
}

TEST_F(EntityScanPart, APageWaitsForTheCommit) {
  open_durable();
  tell("a0", "x");
  messages_.run();
  const auto scan = start_scan();
  EXPECT_TRUE(scans_.run(LaneLoad::idle));
  outflow_.release();
  messages_.run();
  EXPECT_TRUE(passes_.empty());
  work();
  ASSERT_TRUE(passes_.at(0));
  EXPECT_THAT(scan->page().write(), testing::StartsWith(R"({"id":"a0","state":1,)"));
}

TEST_F(EntityScanPart, ASlowScanYieldsAndReturnsAShortPage) {
  add_shards();
  fill(20);
  const auto scan = start_scan();
  ns_per_clock_read_ = 100 * ns_per_ms;
  std::size_t slices = 0;
  while (scans_.run(LaneLoad::idle)) ++slices;
  ASSERT_TRUE(passes_.at(0));
  EXPECT_THAT(scan->page().entities(), testing::AllOf(testing::Gt(0U), testing::Lt(slices)));
  EXPECT_TRUE(scan->page().end());
}

TEST_F(EntityScanPart, APageFailsIfItsShardIsReopened) {
  open_durable();
  fill(2);
  ASSERT_TRUE(start_scan()->step(ctx_, indexes_));
  close(0);
  open(0);
  ASSERT_TRUE(shard().is_open());
  scans_.run(LaneLoad::idle);
  ASSERT_FALSE(passes_.at(0));
  EXPECT_EQ(passes_[0].error().code, ErrorCode::unavailable);
}

TEST_F(EntityScanPart, ALaneLimitsItsScansAndFailsThemAtShutdown) {
  for (std::size_t job = 0; job <= ScanRun::jobs_max; ++job) start_scan();
  ASSERT_EQ(passes_.size(), 1U);
  EXPECT_EQ(passes_[0].error().code, ErrorCode::overloaded);
  scans_.stop();
  EXPECT_EQ(passes_.size(), ScanRun::jobs_max + 1);
}

}  // namespace
}  // namespace shoal::engine
