// Goal: an entity that is not active is in the state store and nowhere else, and whatever is wrong with the
// store, nothing is lost. Method: one lane with a log and a store in memory, both of which outlive it; both
// durabilities by the same tests.

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

class StoredTest : public DurableTest {
 protected:
  // Adds, and is then no object any more: its state is in the store.
  void evict(Host& host, const std::string& id, int by, const std::string& expected) {
    EXPECT_EQ(host.add_then(id, by, "stop"), expected);
    EXPECT_TRUE(states_.has_state(shard_of(id), id));
  }
  // The next host that starts finds the entity in the store only, and believes it.
  void leave_in_store(const std::string& id, int by) {
    evict(*start(), id, by, sum(by, 1));
    const auto host = start();
    EXPECT_TRUE(states_.has_checkpoint(shard_of(id)));
  }
};

TEST_P(StoredTest, WhoLeavesMemoryComesBackFromTheStore) {
  const auto host = start();
  evict(*host, "a0", 5, sum(5, 1));
  EXPECT_TRUE(comes_true([&] {
    const std::uint64_t before = states_.reads;
    EXPECT_EQ(host->query("a0"), host->query("a0"));
    EXPECT_NE(host->add_then("a0", 0, "stop"), "");
    return states_.reads > before;
  }));
  EXPECT_NE(host->query("a0").find("\"sum\":5"), std::string::npos);
}

// Messages of an entity whose state is on its way wait, in their order, and others go on.
TEST_P(StoredTest, MessagesWaitForWhatIsReadInTheirOrder) {
  const auto host = start();
  evict(*host, "a0", 5, sum(5, 1));
  std::vector<std::future<Result<Reply>>> replies;
  for (int i = 0; i < 20; ++i) replies.push_back(host->start_ask("a0", "add", R"({"by":2})"));
  EXPECT_EQ(host->add("b0", 1), sum(1, 1));
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(text_of(replies[static_cast<std::size_t>(i)]), sum(7 + 2 * i, i + 2));
  }
}

TEST_P(StoredTest, NothingThatDoesNotCountIsInTheStore) {
  const auto host = start();
  EXPECT_EQ(host->add("b0", 1), sum(1, 1));
  journal_.holds = true;
  auto reply = host->start_ask("a0", "add", R"({"by":5,"then":"stop"})");
  EXPECT_EQ(reply.wait_for(std::chrono::milliseconds(500)), std::future_status::timeout);
  EXPECT_FALSE(states_.state(shard_of("a0"), "a0"));
  journal_.let_count();
  EXPECT_EQ(text_of(reply), sum(5, 1));
  EXPECT_TRUE(states_.has_state(shard_of("a0"), "a0"));
}

// With a mark that stands, what a checkpoint appends once more is not written again.
TEST_P(StoredTest, WhatTheStoreHasIsNotRecreatedAfterARestart) {
  {
    const auto host = start();
    evict(*host, "a0", 5, sum(5, 1));
    EXPECT_EQ(host->add("b0", 1), sum(1, 1));
  }
  {
    // A recovery causes a checkpoint.
    const auto host = start();
    EXPECT_EQ(host->query("b0"), sum(1, 1));
    EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
    EXPECT_TRUE(states_.has_checkpoint(shard_of("a0")));
    EXPECT_EQ(host->add("b0", 1), sum(2, 2));
    EXPECT_EQ(host->add("c0", 1), sum(1, 1));
  }
  const std::uint64_t reads = states_.reads;
  const auto host = start();
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  EXPECT_GT(states_.reads, reads);
  EXPECT_EQ(host->query("b0"), sum(2, 2));
  EXPECT_EQ(host->query("c0"), sum(1, 1));
  EXPECT_EQ(host->query("d0"), sum(0, 0));
  EXPECT_EQ(states_.dropped, 0U);
}

TEST_P(StoredTest, AMarkThatTheLogDoesNotKnowIsNotBelieved) {
  {
    const auto host = start();
    evict(*host, "a0", 5, sum(5, 1));
  }
  states_.forge_mark(shard_of("a0"));
  const auto host = start();
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  EXPECT_EQ(states_.dropped, 1U);
  EXPECT_EQ(host->lane_counters().store_rebuilds, 1U);
}

TEST_P(StoredTest, AStoreThatIsGoneIsRecreated) {
  {
    const auto host = start();
    evict(*host, "a0", 5, sum(5, 1));
    EXPECT_EQ(host->add("b0", 2), sum(2, 1));
  }
  EXPECT_TRUE(states_.drop(shard_of("a0")));
  const auto host = start();
  EXPECT_TRUE(states_.has_state(shard_of("a0"), "a0"));
  EXPECT_TRUE(states_.has_state(shard_of("a0"), "b0"));
  EXPECT_EQ(host->add("a0", 1), sum(6, 2));
  EXPECT_EQ(host->add("b0", 1), sum(3, 2));
}

// A damaged value costs the shard a reading of its log.
TEST_P(StoredTest, WhatIsDamagedIsRecreatedFromTheLog) {
  const auto host = start();
  evict(*host, "a0", 5, sum(5, 1));
  EXPECT_TRUE(comes_true([&] {
    states_.is_damaged = true;
    host->query("a0");
    host->add_then("a0", 0, "stop");
    return states_.dropped > 0;
  }));
  EXPECT_NE(host->add("a0", 1).find("\"sum\":6"), std::string::npos);
}

// Nor does the next checkpoint record that there is no such entity.
TEST_P(StoredTest, WhatTheStoreHasLostIsRecreatedFromTheLog) {
  leave_in_store("a0", 5);
  states_.lose(shard_of("a0"), "a0");
  {
    const auto host = start();
    EXPECT_TRUE(comes_true([&] { return states_.dropped == 1; }));
    EXPECT_TRUE(states_.has_checkpoint(shard_of("a0")));
  }
  EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of("a0")));
  EXPECT_EQ(start()->query("a0"), sum(5, 1));
  EXPECT_EQ(states_.dropped, 1U);
}

TEST_P(StoredTest, WhoIsAskedForAndNotInTheStoreIsReadFromTheLog) {
  leave_in_store("a0", 5);
  const std::uint64_t last = states_.mark(shard_of("a0")).value()->checkpoint_begin.value;
  const auto host = start();
  EXPECT_TRUE(states_.has_checkpoint(shard_of("a0"), last + 1));
  states_.lose(shard_of("a0"), "a0");
  EXPECT_TRUE(comes_true([&] { return host->query("a0") == sum(5, 1); }));
  EXPECT_EQ(states_.dropped, 1U);
}

TEST_P(StoredTest, EventsFollowTheStateThatTheStoreHasLost) {
  leave_in_store("a0", 5);
  EXPECT_EQ(start()->add("a0", 1), sum(6, 2));
  states_.lose(shard_of("a0"), "a0");
  EXPECT_EQ(start()->query("a0"), sum(6, 2));
}

// An owner that was killed may answer for its lease: a shard that is to be recreated meanwhile does not
// record that it has closed its log, for whoever is next would answer at once.
TEST_P(StoredTest, AShardThatIsRecreatedDuringAnEarlierLeaseDoesNotEndThat) {
  constexpr std::uint32_t long_bytes = 600'000;
  {
    const auto host = start();
    evict(*host, "a0", 5, sum(5, 1));
  }
  MemoryJournal::Log& log = journal_.logs[shard_of("a0")];
  log.is_closed = false;
  log.lease_ms = long_bytes;
  std::vector<std::future<Result<Reply>>> asked;
  {
    const auto host = start();
    EXPECT_TRUE(comes_true([&] {
      states_.is_damaged = true;
      const std::uint64_t written = states_.written;
      asked.push_back(host->start_ask("a0", "look", "{}"));
      asked.push_back(host->start_ask("a0", "add", R"({"by":0,"then":"stop"})"));
      const auto is_made_again = [&] { return host->lane_counters().store_rebuilds > 0; };
      EXPECT_TRUE(comes_true([&] { return states_.written > written || is_made_again(); }));
      return is_made_again();
    }));
  }
  for (auto& reply : asked) EXPECT_FALSE(reply.get().has_value());
  EXPECT_EQ(log.lease_ms, long_bytes);
  EXPECT_FALSE(log.is_closed);
  log.lease_ms = 1;
  states_.is_damaged = false;
  EXPECT_NE(start()->add("a0", 1).find("\"sum\":6"), std::string::npos);
}

TEST_P(StoredTest, AStoreThatCannotBeWrittenCostsNothing) {
  const auto host = start();
  states_.fails_writes = true;
  EXPECT_EQ(host->add_then("a0", 5, "stop"), sum(5, 1));
  EXPECT_TRUE(comes_true([&] { return states_.refused > 3; }));
  EXPECT_EQ(host->add_then("a0", 1, "stop"), sum(6, 2));
  states_.fails_writes = false;
  EXPECT_TRUE(comes_true([&] {
    const auto state = states_.state(shard_of("a0"), "a0");
    return state && state->revision == 2;
  }));
  EXPECT_EQ(host->query("a0"), sum(6, 2));
}

// Nothing waits for a store without room: neither who fails, nor who leaves memory, nor a shard that is
// opened.
TEST_P(StoredTest, EntitiesGoOnWithoutAStoreThatCannotBeWritten) {
  {
    const auto host = start();
    evict(*host, "a0", 5, sum(5, 1));
    states_.fails_writes = true;
    for (int i = 0; i < 20; ++i) host->add_then("b0", 1, "stop");
    EXPECT_TRUE(comes_true([&] { return host->lane_counters().store_stuck == 1; }));
    for (int i = 0; i < 20; ++i) host->add_then("b0", 1, "stop");
    EXPECT_NE(host->add_then("b0", 1, "fail").find("told to fail"), std::string::npos);
    EXPECT_NE(host->query("b0").find("\"sum\":40"), std::string::npos);
    EXPECT_EQ(host->query("a0"), sum(5, 1));
  }
  states_.forge_mark(shard_of("a0"));
  {
    const auto host = start();
    EXPECT_EQ(host->add("a0", 1), sum(6, 2));
    EXPECT_TRUE(comes_true([&] { return host->lane_counters().store_stuck == 1; }));
    EXPECT_EQ(host->add("c1", 1), sum(1, 1));
    states_.fails_writes = false;
    EXPECT_TRUE(states_.has_checkpoint(shard_of("a0")));
    EXPECT_TRUE(comes_true([&] { return host->lane_counters().store_stuck == 0; }));
  }
  EXPECT_EQ(start()->query("a0"), sum(6, 2));
}

TEST_P(StoredTest, AShardIsRecreatedWhileTheStoreCannotBeWritten) {
  const auto host = start();
  evict(*host, "a0", 5, sum(5, 1));
  states_.fails_writes = true;
  for (const char* id : {"b0", "b1"}) EXPECT_EQ(host->add_then(id, 1, "stop"), sum(1, 1));
  EXPECT_TRUE(comes_true([&] { return host->lane_counters().store_stuck == 1; }));
  states_.is_damaged = true;
  host->query("a0");
  EXPECT_TRUE(comes_true([&] { return host->query("a0") == sum(5, 1); }));
  EXPECT_EQ(host->add("b0", 1), sum(2, 2));
  states_.fails_writes = false;
  EXPECT_TRUE(states_.has_checkpoint(shard_of("a0")));
  EXPECT_TRUE(states_.has_state(shard_of("b1"), "b1"));
}

// Those that are in the store only are appended to a checkpoint: another host, with another store, has them.
TEST_P(StoredTest, ACheckpointHoldsWhatOnlyTheStoreHas) {
  {
    const auto host = start();
    for (int i = 0; i < 50; ++i)
      EXPECT_EQ(host->add_then("a" + std::to_string(i), i + 100, "stop"), sum(i + 100, 1));
    for (int i = 0; i < 50; ++i)
      EXPECT_TRUE(states_.has_state(shard_of("a" + std::to_string(i)), "a" + std::to_string(i)));
  }
  {
    const auto host = start();
    for (const char* id : {"a0", "a1", "a2", "a3"})
      EXPECT_TRUE(journal_.forget_before_checkpoint(shard_of(id)));
  }
  MemoryStates other;
  HostOptions options = this->host();
  options.states = &other;
  Host host(journal_, registry_, options);
  for (int i = 0; i < 50; ++i) EXPECT_EQ(host.query("a" + std::to_string(i)), sum(i + 100, 1));
}

INSTANTIATE_TEST_SUITE_P(Each, StoredTest,
                         testing::Values(Kind{"account", true, true}, Kind{"register", false, true}),
                         [](const auto& test) { return std::string(test.param.type); });

}  // namespace
}  // namespace shoal::engine::durable_test
