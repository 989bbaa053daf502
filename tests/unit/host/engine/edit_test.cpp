// Goal: an operator's edit is committed, published and recovered like a turn, also for an entity that cannot
// run. Method: one lane with a log and a store in memory that outlive it; both durabilities, with and without
// a store.

#include <gmock/gmock.h>

#include <random>

#include "host/features/repair/lane/edit_run.hpp"
#include "tests/unit/host/engine/compacted_log.hpp"

namespace shoal::engine::durable_test {
namespace {

using management::EditStatus;

class EditTest : public CompactedLogTest {
 protected:
  static management::Edit whole(const std::string& id, int total) {
    return {.id = id, .state = fmt::format(R"({{"sum":{},"changes":0,"filling":""}})", total)};
  }
  static std::future<EditStatus> start_edit(Host& host, const management::Edit& edit) {
    const auto status = std::make_shared<std::promise<EditStatus>>();
    host.on_lane([&](Lane& lane) {
      edit_entities(lane.core().ctx, lane.core().outflow, lane.find_shard(host.type(), ShardId{0}),
                    {"", {edit}, {management::EditMode::overwrite}}, [status](const auto& result) {
                      status->set_value(result ? result.value().outcomes.front().status
                                               : management::failed_edit(result.error()).status);
                    });
      return true;
    });
    return status->get_future();
  }
  static EditStatus edit(Host& host, const management::Edit& wanted) {
    EditStatus status{};
    EXPECT_TRUE(
        comes_true([&] { return (status = start_edit(host, wanted).get()) != EditStatus::unavailable; }));
    return status;
  }
  // Makes the states and events with the number 7777 undecodable.
  void damage_log() {
    for (std::string& record : journal_.logs[shard_of("a0")].records) {
      if (const std::size_t at = record.find(":7777"); at != std::string::npos)
        record.replace(at, 5, ":true");
    }
  }
};

TEST_P(EditTest, IsAnsweredAndPublishedOnlyOnceCommitted) {
  AlertSink sink;
  const auto host = start_with([&](HostOptions& options) {
    options.policy.publish = "alerts";
    options.alerts = &sink;
  });
  host->add("a0", 5);
  ASSERT_TRUE(comes_true([&] { return sink.records().size() == 1; }));
  journal_.holds = true;
  auto status = start_edit(*host, whole("a0", 9));
  host->await_tick();
  EXPECT_EQ(status.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  EXPECT_EQ(sink.records().size(), 1U);
  journal_.let_count();
  EXPECT_EQ(status.get(), EditStatus::changed);
  ASSERT_TRUE(comes_true([&] { return sink.records().size() == 2; }));
  EXPECT_EQ(sink.records().back(),
            (GetParam().takes_events ? "a0 shoal-event=$state shoal-version=1 shoal-revision=2 "
                                     : "a0 shoal-version=1 ") +
                whole("a0", 9).state);
}

TEST_P(EditTest, AFailedCommitIsInDoubt) {
  {
    const auto host = start();
    host->add("a0", 5);
    journal_.fails_next = true;
    EXPECT_EQ(edit(*host, whole("a0", 9)), EditStatus::in_doubt);
  }
  EXPECT_EQ(start()->query("a0"), sum(5, 1));
}

TEST_P(EditTest, AStateThatIsTooLargeChangesNothing) {
  const auto host = start_with([](HostOptions& options) { options.turn_limit.bytes_max = 32 * 1024; });
  host->add("a0", 5);
  for (const std::size_t bytes : {40'000U, 600'000U})
    EXPECT_EQ(edit(*host, {.id = "a0", .patch = R"({"sum":1,"filling":")" + std::string(bytes, 'x') + "\"}"}),
              EditStatus::invalid);
  EXPECT_EQ(host->add("a0", 1), sum(6, 2));
}

TEST_P(EditTest, WaitsForAReloadAndLeavesTheEntityParked) {
  {
    const auto host =
        start_with([](HostOptions& options) { options.policy.failure.on_failure = OnFailure::park; });
    host->add("a0", 5);
    journal_.holds_reads = true;
    host->add_then("a0", 1, "fail");
    EXPECT_EQ(start_edit(*host, whole("a0", 9)).get(), EditStatus::unavailable);
    journal_.let_read();
    EXPECT_EQ(edit(*host, {.id = "a0", .patch = R"({"sum":9})"}), EditStatus::changed);
    EXPECT_THAT(host->query("a0"), testing::HasSubstr("parked"));
  }
  EXPECT_EQ(start()->query("a0"), sum(9, 1));
}

// The damaged records stay in the log, so each reload and recovery meets them before the repair.
TEST_P(EditTest, RepairsAnUnreadableEntity) {
  {
    const auto host = start_with([](HostOptions& options) { options.states = nullptr; });
    for (const int by : {7777, 1, -1}) {
      for (const char* id : {"a0", "b0"}) host->add(id, by);
    }
  }
  damage_log();
  {
    const auto host = start();
    EXPECT_THAT(host->query("a0"), testing::HasSubstr("could not be recovered"));
    EXPECT_EQ(edit(*host, {.id = "a0", .patch = R"({"sum":9})"}), EditStatus::invalid);
    EXPECT_EQ(edit(*host, whole("a0", 9)), EditStatus::changed);
    host->add("a0", 1);
    host->add_then("a0", 100, "fail");
    EXPECT_EQ(host->query("a0"), sum(10, 1));
  }
  {
    const auto host = start();
    EXPECT_EQ(host->query("a0"), sum(10, 1));
    EXPECT_EQ(edit(*host, whole("b0", 2)), EditStatus::changed);
    compact(*host);
  }
  EXPECT_EQ(start()->query("b0"), sum(2, 0));
}

TEST_P(EditTest, AgreesWithAnOracleThroughFailuresCheckpointsAndRestarts) {
  const unsigned seed = std::random_device()();
  SCOPED_TRACE(seed);
  std::mt19937 random(seed);
  std::map<std::string, std::pair<int, int>> oracle;
  for (int life = 0; life < 4; ++life) {
    const auto host = start();
    for (int step = 0; step < 60; ++step) {
      const std::string id = std::to_string(random() % 12 * 10);
      auto& [total, changes] = oracle[id];
      const auto action = random() % 6;
      if (action < 2) {
        changes = 0;
        ASSERT_LT(edit(*host, whole(id, ++total)), EditStatus::unchanged);
      } else if (action < 5) {
        ASSERT_EQ(host->add_then(id, 1, action == 2 ? "" : "stop"), sum(++total, ++changes));
      } else {
        host->add_then(id, 1, "fail");
      }
      if (step % 20 != 0) continue;
      on_shard(*host, [](Shard& shard) {
        shard.journal()->checkpoint().request();
        return true;
      });
      host->await_tick();
    }
    journal_.forget_before_last_end(shard_of("a0"));
  }
}

INSTANTIATE_TEST_SUITE_P(Each, EditTest,
                         testing::Values(Kind{"account", true, true}, Kind{"register", false, true},
                                         Kind{"account", true, false}, Kind{"register", false, false}),
                         [](const auto& test) {
                           return std::string(test.param.type) + (test.param.has_store ? "_stored" : "");
                         });

}  // namespace
}  // namespace shoal::engine::durable_test
