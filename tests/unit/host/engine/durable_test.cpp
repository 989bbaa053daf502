// Goal: what a durable entity has answered for is there when its shard is recreated; nothing leaves before
// its record counts. Method: one lane with a log in memory that outlives it; both durabilities by the same
// tests.

#include <gmock/gmock.h>

#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <variant>
#include <vector>

#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

// What a log holds of an entity, and which emits it has.
struct Story {
  std::size_t snapshots = 0;
  bool is_early = false;        // one of them has more than the turns before it
  std::set<std::string> emits;  // SEQUENCE/INDEX
};

Story story_of(MemoryJournal& journal, const journal::LogShard& shard, std::string_view id) {
  Story story;
  std::uint64_t revision = 0;
  const std::lock_guard lock(journal.mutex);
  journal::RecordDecoder decoder;
  for (const std::string& bytes : journal.logs[shard].records) {
    const auto record = decoder.decode(bytes);
    const journal::RecordBody& body = record.value()->body;
    const journal::Effects* effects = nullptr;
    if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
      effects = &turn->effects;
      if (turn->entity == id) revision = turn->revision;
    } else if (const auto* states = std::get_if<journal::States>(&body)) {
      effects = &states->effects;
      for (const journal::StoredState& state : states->entities) {
        if (state.entity == id) revision = state.revision;
      }
    } else if (const auto* said = std::get_if<journal::Snapshot>(&body); said && said->state.entity == id) {
      ++story.snapshots;
      story.is_early |= said->state.revision > revision;
    }
    const std::string sequence = std::to_string(record.value()->header.sequence.value);
    for (std::size_t i = 0; effects != nullptr && i < effects->emits.size(); ++i)
      story.emits.insert(sequence + "/" + std::to_string(i));
  }
  return story;
}

TEST_P(DurableTest, WhatWasAnsweredIsThereAfterARestart) {
  {
    const auto host = start();
    EXPECT_EQ(host->add("a0", 5), sum(5, 1));
    EXPECT_EQ(host->add("a0", 2), sum(7, 2));
    EXPECT_EQ(host->add("b1", 1), sum(1, 1));
  }
  const auto host = start();
  EXPECT_EQ(host->query("a0"), sum(7, 2));
  EXPECT_EQ(host->query("b1"), sum(1, 1));
  EXPECT_EQ(host->query("c2"), sum(0, 0));
  EXPECT_EQ(host->add("a0", 3), sum(10, 3));
}

TEST_P(DurableTest, SoManyMessagesWaitWhileTheirShardIsRead) {
  { EXPECT_EQ(start()->add("a0", 5), sum(5, 1)); }
  journal_.holds_reads = true;
  const auto host = start();
  const std::string body = "{" + std::string(128 * 1024, ' ') + "}";
  std::vector<std::future<Result<Reply>>> queries;
  for (int i = 0; i < 128; ++i) {
    queries.push_back(host->start_ask("a0", "look", body));
    EXPECT_TRUE(
        comes_true([&] { return host->on_lane([](Lane& lane) { return lane.inbox_bytes() == 0; }); }));
  }
  EXPECT_NE(text_of(queries.back()).find("too many messages are queued while the shard recovers"),
            std::string::npos);
  queries.pop_back();
  journal_.let_read();
  for (auto& query : queries) EXPECT_EQ(text_of(query), sum(5, 1));
}

// An owner that was killed may answer for its lease. Who ends before that is over has not outwaited it: the
// next one has to.
TEST_P(DurableTest, AHostThatEndsDuringAnEarlierLeaseDoesNotCloseItsLog) {
  { EXPECT_EQ(start()->add("a0", 5), sum(5, 1)); }
  EXPECT_TRUE(journal_.logs[shard_of("a0")].is_closed);
  // As if it had been killed, and its lease were long.
  MemoryJournal::Log& log = journal_.logs[shard_of("a0")];
  EXPECT_EQ(log.lease_ms, host().lease.count());
  log.is_closed = false;
  log.lease_ms = 600'000;
  {
    Host second(journal_, registry_, host());
    const auto is_open = [](Lane& lane) { return lane.counters().shards_closed == 0; };
    ASSERT_TRUE(comes_true([&] { return second.on_lane(is_open); }));
    EXPECT_TRUE(second.on_lane(is_open));
  }
  EXPECT_FALSE(log.is_closed);
  EXPECT_EQ(log.lease_ms, 600'000U);
  log.lease_ms = 1;
  EXPECT_EQ(start()->query("a0"), sum(5, 1));
}

TEST_P(DurableTest, NothingIsAnsweredBeforeItCommits) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.holds = true;
  const std::uint64_t commits = journal_.commits;
  auto reply = host->start_ask("a0", "add", R"({"by":1})");
  EXPECT_TRUE(comes_true([&] { return journal_.commits > commits; }));
  auto query = host->start_ask("a0", "look", "{}");
  auto described = host->start_describe("a0");
  EXPECT_EQ(reply.wait_for(std::chrono::milliseconds(300)), std::future_status::timeout);
  EXPECT_EQ(query.wait_for(std::chrono::milliseconds(0)), std::future_status::timeout);
  EXPECT_EQ(described.wait_for(std::chrono::milliseconds(0)), std::future_status::timeout);
  EXPECT_TRUE(comes_true([&] { return host->lane_counters().log_delay_ms >= 300; }));
  journal_.let_count();
  EXPECT_TRUE(comes_true([&] { return host->lane_counters().log_delay_ms == 0; }));
  EXPECT_EQ(text_of(reply), sum(6, 2));
  EXPECT_EQ(text_of(query), sum(6, 2));
  EXPECT_EQ(text_of(described), R"({"sum":6,"changes":2,"filling":""})");
}

// Once the lease is over somebody else may own the shard: then what it knows must prove true first.
TEST_P(DurableTest, WhatTheHostAnswersForATurnWaitsAsWell) {
  HostOptions options = host();
  options.lease = std::chrono::milliseconds(50);
  Host host(journal_, registry_, options);
  EXPECT_EQ(host.add("a0", 5), sum(5, 1));
  journal_.holds = true;
  EXPECT_TRUE(comes_true([over = Clock::now() + 2 * options.lease] { return Clock::now() > over; }));
  Message told;
  told.receipt = Receipt::processed;
  auto failed = host.start_ask("a0", "add", R"({"by":1,"then":"fail"})");
  auto receipt = host.start_ask(told, "a0", "look", "{}");
  EXPECT_EQ(receipt.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  EXPECT_EQ(failed.wait_for(std::chrono::milliseconds(0)), std::future_status::timeout);
  journal_.let_count();
  EXPECT_NE(text_of(failed).find("turn_failed"), std::string::npos);
  EXPECT_EQ(text_of(receipt), "");
}

// Also while what was sent before waits to count.
TEST_P(DurableTest, ATurnMayAskFromTheFirstOn) {
  const auto host = start();
  EXPECT_EQ(host->add_then("a0", 1, "ask"), sum(1, 1));
  journal_.holds = true;
  const std::uint64_t commits = journal_.commits;
  auto first = host->start_ask("a0", "add", R"({"by":1})");
  EXPECT_TRUE(comes_true([&] { return journal_.commits > commits; }));
  auto second = host->start_ask("a0", "add", R"({"by":1,"then":"ask"})");
  EXPECT_TRUE(comes_true([&] { return journal_.commits > commits + 1; }));
  journal_.let_count();
  EXPECT_EQ(text_of(first), sum(2, 2));
  EXPECT_EQ(text_of(second), sum(3, 3));
}

TEST_P(DurableTest, WhoWaitsForAForwardedAskIsToldThatTheTurnIsVoid) {
  const auto host = start();
  EXPECT_EQ(host->add_then("a0", 1, "forward"), sum(0, 0)) << "of z0";
  journal_.fails_next = true;
  EXPECT_NE(host->add_then("a0", 1, "forward").find("lost its log"), std::string::npos);
}

TEST_P(DurableTest, ARequestWhoseTurnCommitsIsRemembered) {
  const auto host = start();
  Message request;
  request.request_id = "r1";
  const auto add = [&] { return host->start_ask(request, "a0", "add", R"({"by":1})"); };
  auto first = add();
  EXPECT_EQ(text_of(first), sum(1, 1));
  journal_.fails_next = true;
  EXPECT_NE(host->add("a0", 1).find("lost its log"), std::string::npos);
  auto again = add();
  EXPECT_EQ(text_of(again), sum(1, 1));
  EXPECT_EQ(host->query("a0"), sum(1, 1));
}

TEST_P(DurableTest, ARequestWhoseTurnIsVoidRunsAgain) {
  const auto host = start();
  Message request;
  request.request_id = "r1";
  const auto add = [&] {
    auto reply = host->start_ask(request, "a0", "add", R"({"by":1})");
    return text_of(reply);
  };
  journal_.fails_next = true;
  EXPECT_NE(add().find("lost its log"), std::string::npos);
  EXPECT_EQ(add(), sum(1, 1));
  EXPECT_EQ(add(), sum(1, 1)) << "it has run";
  EXPECT_EQ(host->query("a0"), sum(1, 1));
}

TEST_P(DurableTest, ATurnThatFailsLeavesWhatTheOnesBeforeItDid) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  EXPECT_NE(host->add_then("a0", 100, "fail").find("turn_failed"), std::string::npos);
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  EXPECT_EQ(host->add("a0", 1), sum(6, 2));
}

// The first failure reverts to a copy, and the second to the state that it has loaded.
TEST_P(DurableTest, ATurnThatFailsDoesNotReadALongLog) {
  {
    const auto host = start();
    EXPECT_EQ(host->add("a0", 5), sum(5, 1));
    for (int other = 0; other < 60; ++other) host->add("b" + std::to_string(other) + "0", 1);
    journal_.holds_reads = true;
    for (const char* then : {"fail", "erase and fail"})
      EXPECT_NE(host->add_then("a0", 100, then).find("turn_failed"), std::string::npos);
    EXPECT_EQ(host->add("a0", 1), sum(6, 2));
    journal_.let_read();
  }
  EXPECT_EQ(start()->query("a0"), sum(6, 2));
}

// The first of them has its turn in the same batch as the one that fails.
TEST_P(DurableTest, ATurnThatFailsInABatchLeavesTheOthersOfIt) {
  const auto host = start();
  auto first = host->start_ask("a0", "add", R"({"by":5})");
  auto second = host->start_ask("a0", "add", R"({"by":100,"then":"fail"})");
  auto third = host->start_ask("a0", "add", R"({"by":1})");
  EXPECT_EQ(text_of(first), sum(5, 1));
  EXPECT_FALSE(second.get().has_value());
  EXPECT_EQ(text_of(third), sum(6, 2));
}

// One reading of the log reloads those that had failed before it began, the next one the others.
TEST_P(DurableTest, WhoFailsWhileTheLogIsReadForAnotherIsReadNext) {
  const auto host = start();
  for (const char* id : {"a0", "b0", "c0"}) EXPECT_EQ(host->add(id, 5), sum(5, 1));
  journal_.holds_reads = true;
  for (const char* id : {"a0", "b0", "c0"})
    EXPECT_NE(host->add_then(id, 100, "fail").find("turn_failed"), std::string::npos);
  auto query = host->start_ask("a0", "look", "{}");
  EXPECT_EQ(query.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
  journal_.let_read();
  EXPECT_EQ(text_of(query), sum(5, 1));
  for (const char* id : {"a0", "b0", "c0"}) EXPECT_EQ(host->add(id, 1), sum(6, 2));
}

TEST_P(DurableTest, ATurnThatIsTooLargeFailsAlone) {
  AlertSink alerts;
  HostOptions options = this->host();
  options.alerts = &alerts;
  options.turn_limit.bytes_max = 256 * 1024;
  Host host(journal_, registry_, options);
  EXPECT_EQ(host.add("a0", 5), sum(5, 1));
  EXPECT_THAT(host.add_then("a0", 1, "long alert"), testing::HasSubstr("journal.turn_size_max"));
  EXPECT_EQ(host.add("a0", 1), sum(6, 2));
  EXPECT_TRUE(alerts.taken().empty());
}

// Of durability `state`; events may make a state of any size.
TEST_P(DurableTest, AStateThatIsTooLargeIsNamedWithItsSizeAndWhatToDo) {
  if (GetParam().takes_events) return;
  HostOptions options = this->host();
  options.turn_limit.bytes_max = 512 * 1024;
  const auto host = std::make_unique<Host>(journal_, registry_, options);
  host->ask("a0", "fill", "{\"bytes\":10}");
  const std::string refused = host->ask("a0", "fill", "{\"bytes\":600000}");
  EXPECT_THAT(refused,
              testing::MatchesRegex(".*the state of entity a0 of type register has 6000[0-9]+ bytes, which "
                                    "exceeds journal.turn_size_max.*among several entities.*"));
  EXPECT_EQ(host->add("a0", 1), sum(1, 2));
}

TEST_P(DurableTest, AnEntityThatFailsInItsFirstTurnIsNew) {
  const auto host = start();
  EXPECT_NE(host->add_then("a0", 100, "fail").find("turn_failed"), std::string::npos);
  EXPECT_EQ(host->add("a0", 1), sum(1, 1));
}

TEST_P(DurableTest, AnEntityThatStopsComesBackAsItWas) {
  const auto host = start();
  EXPECT_EQ(host->add_then("a0", 5, "stop"), sum(5, 1));
  EXPECT_EQ(host->add("a0", 1), sum(6, 2));
}

TEST_P(DurableTest, WhoHadNoTurnIsToldWhileOthersWaitForTheLog) {
  const auto host = start();
  journal_.holds = true;
  auto waits = host->start_ask("a0", "add", "{\"by\":5}");
  Message nowhere;
  nowhere.type = TypeNumber{7};
  auto refused = host->start_ask(std::move(nowhere), "a0", "look", "{}");
  EXPECT_NE(text_of(refused).find("the type is not open"), std::string::npos);
  journal_.let_count();
  EXPECT_EQ(text_of(waits), sum(5, 1));
}

TEST_P(DurableTest, WhatOnlyReadsWritesNothing) {
  HostOptions options = this->host();
  options.lease = std::chrono::minutes(10);  // a look after its end would append a renewal
  const auto host = std::make_unique<Host>(journal_, registry_, options);
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  const std::uint64_t records = journal_.records_of(shard_of("a0"));
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  EXPECT_EQ(journal_.records_of(shard_of("a0")), records);
}

TEST_P(DurableTest, WhatTheLogHoldsOfAnEntityIsShown) {
  const auto host = start();
  for (int changes = 1; changes <= 3; ++changes) EXPECT_EQ(host->add("a0", 1), sum(changes, changes));
  EXPECT_EQ(host->add("b0", 1), sum(1, 1));
  EXPECT_EQ(host->start_history("a0").get(), "3");
  EXPECT_EQ(host->start_history("a0", 2).get(), "more");
  EXPECT_EQ(host->start_history("c0").get(), "0");
  EXPECT_EQ(host->add("a0", 1), sum(4, 4)) << "the shard is as it was";
}

// Three reads of one log at once; each gets its own.
TEST_P(DurableTest, AnEntityThatFailsIsReadAgainBesideThoseThatAreShown) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.holds_reads = true;
  auto early = host->start_history("a0");
  EXPECT_NE(host->add_then("a0", 100, "fail").find("turn_failed"), std::string::npos);
  auto late = host->start_history("a0");
  journal_.let_read();
  EXPECT_EQ(early.get(), "1");
  EXPECT_EQ(late.get(), "1");
  EXPECT_EQ(host->query("a0"), sum(5, 1));
}

TEST_P(DurableTest, OnlySoManyHistoriesAreReadAtATime) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.holds_reads = true;
  std::vector<std::future<std::string>> shown;
  for (std::size_t i = 0; i < LogReads::histories_max; ++i) shown.push_back(host->start_history("a0"));
  EXPECT_NE(host->start_history("a0").get().find("too many"), std::string::npos);
  journal_.let_read();
  for (auto& each : shown) EXPECT_EQ(each.get(), "1");
  EXPECT_EQ(host->start_history("a0").get(), "1");
}

TEST_P(DurableTest, WhoWaitsForAHistoryIsToldThatTheLogIsLost) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.holds_reads = true;
  auto lost = host->start_history("a0");
  journal_.fails_next = true;
  EXPECT_NE(host->add("a0", 100).find("lost its log"), std::string::npos);
  EXPECT_NE(lost.get().find("closed or lost"), std::string::npos);
  EXPECT_NE(host->start_history("a0").get().find("does not currently own the log"), std::string::npos);
  journal_.let_read();
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  // A checkpoint follows a recovery, and may have appended it once more.
  EXPECT_GE(std::stoi(host->start_history("a0").get()), 1);
}

TEST_P(DurableTest, AHistoryIsWithWhoeverHasTheLog) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.failure = journal::LogFailure::newer_claim;
  journal_.fails_next = true;
  EXPECT_NE(host->add("a0", 100).find("lost its log"), std::string::npos);
  EXPECT_NE(host->start_history("a0").get().find("another host has the log"), std::string::npos);
}

TEST_P(DurableTest, AShardWhoseLogIsRevokedIsRecreatedFromIt) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.fails_next = true;
  EXPECT_NE(host->add("a0", 100).find("lost its log"), std::string::npos);
  EXPECT_EQ(host->query("a0"), sum(5, 1));
  EXPECT_EQ(host->add("a0", 1), sum(6, 2));
}

TEST_P(DurableTest, AShardThatAnotherHostHasTakenRefusesItsMessages) {
  const auto host = start();
  EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  journal_.failure = journal::LogFailure::newer_claim;
  journal_.fails_next = true;
  EXPECT_NE(host->add("a0", 100).find("lost its log"), std::string::npos);
  EXPECT_NE(host->query("a0").find("shard_lost: another host has the log"), std::string::npos);
  EXPECT_NE(host->add("a0", 1).find("shard_lost"), std::string::npos);
}

TEST_P(DurableTest, AShardWhoseLogCannotBeReadRefusesItsMessages) {
  {
    const auto host = start();
    EXPECT_EQ(host->add("a0", 5), sum(5, 1));
  }
  journal_.spoil(shard_of("a0"));
  const auto host = start();
  EXPECT_NE(host->query("a0").find("shard_lost"), std::string::npos);
  std::string elsewhere = "b";
  while (shard_of(elsewhere) == shard_of("a0")) elsewhere += 'b';
  EXPECT_EQ(host->add(elsewhere, 1), sum(1, 1)) << "the other shards go on";
}

// Such an entity is appended once more: not before the turns that have made it what it is, whose record might
// be missing then, and not under the number that its emits bear. An emit that nobody answers for keeps the
// checkpoint open.
TEST_P(DurableTest, WhoComesBackDuringACheckpointIsAppendedBetweenItsTurns) {
  AlertSink alerts;
  HostOptions options = this->host();
  options.alerts = &alerts;
  options.checkpoint_bytes = 500;
  Host host(journal_, registry_, options);
  alerts.mood = AlertSink::Mood::never_reports;
  host.add_then("a0", 1, "alert");
  for (int i = 1; journal_.checkpoints_of(shard_of("a0")) == 0; ++i) EXPECT_EQ(host.add("b0", 1), sum(i, i));
  std::vector<std::future<Result<Reply>>> replies;
  // All in one batch.
  host.on_lane([&](Lane&) {
    for (const char* then : {"stop", "alert", "stop", "alert"})
      replies.push_back(host.start_ask("c0", "add", std::string("{\"by\":1,\"then\":\"") + then + "\"}"));
    return true;
  });
  for (int i = 1; i <= 4; ++i) EXPECT_EQ(text_of(replies[static_cast<std::size_t>(i) - 1]), sum(i, i));

  const Story story = story_of(journal_, shard_of("c0"), "c0");
  EXPECT_GE(story.snapshots, 2U);
  EXPECT_FALSE(story.is_early);
  for (const std::string& alert : alerts.taken()) {
    const std::string id = alert.substr(0, alert.find(' '));
    const std::size_t sequence = id.rfind('/', id.rfind('/') - 1) + 1;
    EXPECT_TRUE(story.emits.contains(id.substr(sequence))) << id;
  }
}

// Of events; as state it is one record of the log.
TEST_P(DurableTest, AStateThatFitsNoCheckpointIsRetained) {
  const int bytes = GetParam().takes_events ? 700'000 : 500'000;
  // A snapshot leaves room for one log record below the limit of a fragmented record.
  journal_.record_bytes_max = journal::joined_record_bytes_max - 600'000;
  HostOptions options = this->host();
  options.checkpoint_bytes = 500;
  {
    Host host(journal_, registry_, options);
    host.ask("a0", "fill", "{\"bytes\":" + std::to_string(bytes) + "}");
    EXPECT_EQ(host.add_then("a0", 5, "stop"), sum(5, 2));
    for (int i = 1; i <= 100; ++i) EXPECT_EQ(host.add("b0", 1), sum(i, i));
    EXPECT_EQ(host.query("a0"), sum(5, 2));
    const std::uint64_t growing = GetParam().takes_events ? 1 : 0;
    EXPECT_TRUE(comes_true([&] { return host.lane_counters().shards_growing == growing; }));
    EXPECT_EQ(host.lane_counters().blocked_checkpoint.text().find("entity a0") != std::string::npos,
              growing > 0);
  }
  Host host(journal_, registry_, options);
  EXPECT_EQ(host.query("a0"), sum(5, 2));
  EXPECT_EQ(host.add("a0", 1), sum(6, 3));
  EXPECT_EQ(host.query("b0"), sum(100, 100));
}

// Its time to passivate comes when half of what the log holds of it has been read.
TEST(DurableReadTest, NobodyStopsWhileTheLogIsRead) {
  MemoryJournal journal;
  tests::TestDirectory directory;
  tests::LogLines log;
  modules::Registry registry({directory / "copies", log.function(), "0.1.0"});
  ASSERT_TRUE(registry.load(tests::test_module("durable"), {}, {}));
  AlertSink alerts;
  HostOptions options{.type = "account", .policy = policy_of(Durability::events), .alerts = &alerts};
  {
    Host host(journal, registry, options);
    for (int i = 1; i <= 2; ++i) EXPECT_EQ(host.add("bye0", 1), sum(i, i));
  }
  const std::size_t before = alerts.taken().size();
  options.policy.passivate_after = std::chrono::milliseconds(1);
  journal.holds_reads = true;
  journal.gives_first = true;
  StoppableClock clock;
  clock.stop();
  options.clock = clock.for_lane();
  Host host(journal, registry, options);
  EXPECT_TRUE(comes_true([&] { return host.counters().entities == 1; }));
  clock.resume();
  EXPECT_TRUE(comes_true([&] { return host.counters().entities == 0; }));
  journal.let_read();
  EXPECT_EQ(host.query("bye0"), sum(2, 2));
  EXPECT_TRUE(comes_true([&] { return alerts.taken().size() > before; }));
  for (const std::string& alert : alerts.taken()) EXPECT_TRUE(alert.ends_with(sum(2, 2))) << alert;
}

INSTANTIATE_TEST_SUITE_P(Each, DurableTest,
                         testing::Values(Kind{"account", true, false}, Kind{"register", false, false},
                                         Kind{"account", true, true}, Kind{"register", false, true}),
                         [](const auto& test) {
                           return std::string(test.param.type) +
                                  (test.param.has_store ? "_store" : "_memory");
                         });

}  // namespace
}  // namespace shoal::engine::durable_test
