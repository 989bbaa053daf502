// Goal: a lane shows each shard's work, whatever its turns come from, its memory and its bytes of log.
// Method: a lane without a thread, by whose clock each turn takes a millisecond.
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class LaneLoadsTest : public LanePartTest {
 protected:
  ~LaneLoadsTest() override {
    lane_->for_each_shard(type_, [](Shard& one) { one.throw_away([](const Input&) {}); });
  }

  // Shard 0 is open, and is measured.
  void begin(Durability durability, std::shared_ptr<Hosts> hosts = nullptr) {
    LaneOptions options = ctx_.options;
    options.hosts = std::move(hosts);
    options.clock.context = this;
    options.clock.wall = options.clock.steady = [](void* self) {
      const LaneLoadsTest& test = *static_cast<LaneLoadsTest*>(self);
      return test.now_ns_ + static_cast<std::int64_t>(test.turns_.size()) * ns_per_ms;
    };
    options.clock.wait = [](void*, std::chrono::milliseconds) {};
    lane_ = make_lane(std::move(options));
    lane_->use_log(std::make_unique<MemoryLog>(journal_, [] {}));
    lane_->connect({&*lane_});
    TypePlan plan{
        std::make_shared<Placement>(2, [](shoal_bytes id, std::uint32_t) { return id.data[1] % 2U; }),
        std::make_shared<modules::EntityType>(nullptr, table_, &turns_),
        {}};
    plan.policy.durability = durability;
    plan.loads = loads_;
    lane_->open_type(plan);
    if (lane_->find_shard(type_, ShardId{0}) == nullptr) lane_->open_shard(type_, ShardId{0});
    run_ticks();
  }
  void run_ticks() {
    for (int round = 0; round < 5; ++round, pass_ms(100)) lane_->run_once();
  }
  void send(const std::string& id, const std::string& body) {
    tell(id, body);
    std::unique_ptr<MessageBatch> message_batch = ctx_.inbox.take_batch();
    EXPECT_TRUE(lane_->put(message_batch));
  }
  const ShardLoad& load(std::size_t shard = 0) const { return (*loads_)[shard]; }

  const std::shared_ptr<ShardLoads> loads_ = std::make_shared<ShardLoads>(2);
  std::unique_ptr<Lane> lane_;
};

TEST_F(LaneLoadsTest, MessagesTimersRemindersAndWhatHasWaitedAreWorkOfTheirShard) {
  begin(Durability::state);
  for (const char* body : {"timer", "remind", "stash", "unstash", "tell"}) send("a0", body);
  run_ticks();
  ASSERT_EQ(turns_.size(), 8U);
  EXPECT_EQ(load(0).work_ns, 7'000'000U);
  EXPECT_EQ(load(1).work_ns, 1'000'000U);
}

TEST_F(LaneLoadsTest, AMemberTimesBatchesOfRecords) {
  begin(Durability::none, std::make_shared<Hosts>(1));
  topic_.values = {"1", "2", "3"};
  ASSERT_TRUE(lane_->open_source(source_plan()));
  run_ticks();
  EXPECT_EQ(load().work_ns, 3'000'000U);
  EXPECT_EQ(load().log_bytes, 0U);
}

TEST_F(LaneLoadsTest, MemoryAndLogGrowWithTheEntities) {
  begin(Durability::state);
  const std::uint64_t empty_bytes = load().memory_bytes;
  for (char name = 'a'; name <= 'z'; ++name) send({name, '0', '0'}, "x");
  run_ticks();
  EXPECT_GE(load(0).memory_bytes, empty_bytes + 26 * sizeof(Entity));
  EXPECT_GE(load(0).log_bytes, load(1).log_bytes + 26 * 4);
  EXPECT_EQ(load(1).memory_bytes, empty_bytes);
}

}  // namespace
}  // namespace shoal::engine
