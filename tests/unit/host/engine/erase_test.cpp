// Goal: an erased entity never comes back, and a new entity with its id loses nothing. Method: one lane with
// a log and a store in memory that outlive it; both durabilities, with and without a store.

#include "tests/unit/host/engine/compacted_log.hpp"

namespace shoal::engine::durable_test {
namespace {

class EraseTest : public CompactedLogTest {};

TEST_P(EraseTest, AnErasedEntityIsNotInTheNextCheckpoint) {
  {
    const auto host = start();
    host->add_then("a0", 5, "stop");
    host->add("b0", 7);
    compact(*host);
    EXPECT_EQ(host->add_then("a0", 1, "erase"), sum(6, 2));
    EXPECT_EQ(host->counters().entities, 1U);
  }
  const auto host = start();
  compact(*host);
  EXPECT_EQ(host->start_history("a0").get(), "0");
  EXPECT_FALSE(states_.state(shard_of("a0"), "a0"));
  EXPECT_EQ(host->query("a0"), sum(0, 0));
  EXPECT_EQ(host->query("b0"), sum(7, 1));
  EXPECT_EQ(host->lane_counters().store_rebuilds, 0U);
}

// XXH3 multiplies an id's second eight bytes by zero if its first eight are those of the hash's secret.
TEST_P(EraseTest, AnIdWithTheSameHashKeepsItsState) {
  const std::string prefix = "\xb8\xfe\x6c\x39\x23\xa4\x4b\xbe";
  const std::string erased = prefix + "erased--0000000000000000";
  const std::string kept = prefix + "kept----0000000000000000";
  ASSERT_EQ(hash_of(erased), hash_of(kept));
  {
    const auto host = start();
    for (const std::string& id : {erased, kept}) host->add_then(id, 5, "stop");
    compact(*host);
  }
  {
    const auto host = start();
    EXPECT_EQ(host->query(erased), sum(5, 1));
    EXPECT_EQ(host->erase(erased), "erased");
    EXPECT_EQ(host->query(kept), sum(5, 1));
  }
  const auto host = start();
  EXPECT_EQ(host->query(kept), sum(5, 1));
  EXPECT_EQ(host->query(erased), sum(0, 0));
}

TEST_P(EraseTest, AFailedTurnErasesNothing) {
  {
    const auto host = start();
    host->add("a0", 5);
    EXPECT_NE(host->add_then("a0", 1, "erase and fail").find("told to fail"), std::string::npos);
    EXPECT_EQ(host->query("a0"), sum(5, 1));
  }
  EXPECT_EQ(start()->query("a0"), sum(5, 1));
}

// The new entity has a lower revision than the erased one, in the log and in the store.
TEST_P(EraseTest, AnEntityIsErasedAndCreatedAgainInOneBatch) {
  {
    const auto host = start();
    for (int i = 0; i < 4; ++i) host->add("a0", 100);
    compact(*host);
    std::vector<std::future<Result<Reply>>> replies;
    // The lane finds all of these messages in its inbox at once.
    host->on_lane([&](Lane&) {
      for (const char* body : {R"({"by":1,"then":"stop"})", R"({"by":1})", R"({"by":1,"then":"erase"})",
                               R"({"by":2})", R"({"by":2,"then":"erase"})", R"({"by":3})"})
        replies.push_back(host->start_ask("a0", "add", body));
      return true;
    });
    EXPECT_EQ(text_of(replies.back()), sum(3, 1));
    host->add_then("a0", 1, "fail");
    EXPECT_EQ(host->query("a0"), sum(3, 1)) << "after a reload";
  }
  EXPECT_EQ(start()->add("a0", 1), sum(4, 2));
  EXPECT_EQ(start()->query("a0"), sum(4, 2));
}

TEST_P(EraseTest, TheCommandErasesActiveInactiveAndParkedEntities) {
  {
    const auto host =
        start_with([](HostOptions& options) { options.policy.failure.on_failure = OnFailure::park; });
    host->add("a0", 1);
    host->add_then("b0", 1, "stop");
    host->add("c0", 1);
    host->add_then("c0", 1, "fail");
    EXPECT_NE(host->query("c0").find("parked"), std::string::npos);
    compact(*host);
    for (const char* id : {"a0", "b0", "c0"}) {
      EXPECT_EQ(host->erase(id), "erased");
      EXPECT_TRUE(host->erase(id).starts_with("no entity")) << id;
    }
    EXPECT_EQ(host->add("c0", 2), sum(2, 1));
  }
  const auto host = start();
  EXPECT_EQ(host->query("a0"), sum(0, 0));
  EXPECT_EQ(host->query("b0"), sum(0, 0));
  EXPECT_EQ(host->query("c0"), sum(2, 1));
}

TEST_P(EraseTest, AReloadInProgressDoesNotRestoreAnErasedEntity) {
  const auto host = start();
  host->add("a0", 5);
  journal_.holds_reads = true;
  host->add_then("a0", 1, "fail");
  auto queued = host->start_ask("a0", "add", R"({"by":2})");
  EXPECT_EQ(host->erase("a0"), "erased");
  EXPECT_EQ(text_of(queued), sum(2, 1));
  journal_.let_read();
  compact(*host);
  EXPECT_EQ(host->query("a0"), sum(2, 1));
}

TEST_P(EraseTest, ErasingAnEntityWithoutARecoverableStateLetsCheckpointsResume) {
  MemoryStates first;
  MemoryStates second;
  {
    const auto host = start_with([&](HostOptions& options) { options.states = &first; });
    host->add("a0", 5);
    compact(*host);
    host->add("a0", 1);
  }
  journal_.forget_snapshots(shard_of("a0"));
  const auto host = start_with([&](HostOptions& options) { options.states = &second; });
  EXPECT_EQ(host->query("a0").find("could not be recovered") != std::string::npos, GetParam().takes_events);
  EXPECT_EQ(host->erase("a0"), "erased");
  compact(*host);
  EXPECT_EQ(host->query("a0"), sum(0, 0));
}

// The other host's checkpoint has replaced the erasures, so only the old store knows the ids.
TEST_P(EraseTest, AHostThatGetsItsShardBackDoesNotResurrectEntities) {
  {
    const auto host = start();
    for (const char* id : {"a0", "b0", "b0", "b0"}) host->add_then(id, 5, "stop");
    compact(*host);
    EXPECT_TRUE(!GetParam().has_store || states_.has_checkpoint(shard_of("a0")));
  }
  {
    MemoryStates other;
    const auto host = start_with([&](HostOptions& options) { options.states = &other; });
    for (const char* id : {"a0", "b0"}) host->add_then(id, 0, "erase");
    host->add("b0", 1);
    compact(*host);
  }
  compact(*start());
  const auto host = start();
  EXPECT_EQ(host->query("a0"), sum(0, 0));
  EXPECT_EQ(host->query("b0"), sum(1, 1));
}

TEST_P(EraseTest, AnErasedEntityIsNoLongerRemembered) {
  const auto remembering = [](HostOptions& options) { options.policy.remembered_starts_a_second = 1'000; };
  const auto remembered = [](Shard& shard) { return shard.journal()->remembered().size(); };
  {
    const auto host = start_with(remembering);
    for (const char* id : {"a0", "b0", "c0"}) host->add(id, 1);
    host->add_then("a0", 0, "erase");
    host->erase("b0");
    EXPECT_EQ(on_shard(*host, remembered), 1U);
  }
  const auto host = start_with(remembering);
  EXPECT_EQ(host->query("c0"), sum(1, 1));
  EXPECT_EQ(on_shard(*host, remembered), 1U);
}

TEST_P(EraseTest, ANonDurableTypeCannotErase) {
  const auto host = start_with([](HostOptions& options) {
    options.type = "register";
    options.policy.durability = Durability::none;
  });
  EXPECT_NE(host->add_then("a0", 1, "erase").find("types.register.durability"), std::string::npos);
  EXPECT_NE(host->erase("a0").find("types.register.durability"), std::string::npos);
}

INSTANTIATE_TEST_SUITE_P(Each, EraseTest,
                         testing::Values(Kind{"account", true, true}, Kind{"register", false, true},
                                         Kind{"account", true, false}, Kind{"register", false, false}),
                         [](const auto& test) {
                           return std::string(test.param.type) + (test.param.has_store ? "_stored" : "");
                         });

}  // namespace
}  // namespace shoal::engine::durable_test
