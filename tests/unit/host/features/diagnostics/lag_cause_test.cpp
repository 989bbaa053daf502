// Goal: the main cause of a late partition is the right one, also if two occur at once. Method: a table of
// evidence, each row built from the evidence of one or two causes.
#include "host/features/diagnostics/lag_cause.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "host/api/issue_codes.hpp"

namespace shoal::control {
namespace {

using engine::Bottleneck;
using Symptom = std::function<void(LagEvidence&)>;

LagEvidence evidence_with(const std::vector<Symptom>& symptoms) {
  LagEvidence evidence{"flights/17", 240'000, false, 6'000, 100, 100};
  for (const Symptom& symptom : symptoms) symptom(evidence);
  return evidence;
}

Symptom waits_for(Bottleneck bottleneck, std::uint32_t samples = 10) {
  return
      [=](LagEvidence& evidence) { evidence.bottlenecks.at(static_cast<std::size_t>(bottleneck)) = samples; };
}

Symptom turn_runs(std::int64_t running_ms) {
  return [=](LagEvidence& evidence) {
    evidence.running = {"aircraft N1", "aircraft N1"};
    evidence.running_ms = running_ms;
  };
}

Symptom entity_takes(double share, double of_all) {
  return [=](LagEvidence& evidence) {
    evidence.hottest = {"aircraft N2", "aircraft N2"};
    evidence.hottest_share = share;
    evidence.busy_share = of_all;
  };
}

Symptom reads_store(double share, std::int64_t wait_ms = 0) {
  return [=](LagEvidence& evidence) {
    evidence.store_share = share;
    evidence.store_read_us = 900;
    evidence.store_wait_ms = wait_ms;
  };
}

Symptom shard_is(LagEvidence::ShardState state, const char* detail) {
  return [=](LagEvidence& evidence) {
    evidence.shard = state;
    evidence.shard_detail = detail;
  };
}

Symptom finishes(double per_second) {
  return [=](LagEvidence& evidence) { evidence.finished_per_second = per_second; };
}

struct Row {
  std::vector<Symptom> symptoms;
  const char* code;
  const char* cause;
};

void expect_causes(const std::vector<Row>& rows) {
  for (const Row& row : rows) {
    SCOPED_TRACE(&row - rows.data());
    management::HealthIssue issue = explain_lag(evidence_with(row.symptoms));
    EXPECT_EQ(issue.code, row.code);
    EXPECT_THAT(issue.cause, testing::HasSubstr(row.cause));
    EXPECT_EQ(issue.message, "flights/17 is 4 min late");
    EXPECT_EQ(issue.severity, management::HealthIssue::Level::warning);
    management::add_default_texts(issue);
    EXPECT_NE(issue.next_step, "");
  }
}

TEST(LagCause, IsTheOneThatHoldsThePartitionUpMost) {
  const Symptom moves = shard_is(LagEvidence::ShardState::moving, "is moving to b");
  const Symptom is_homeless = shard_is(LagEvidence::ShardState::unassigned, "has no home");
  const Symptom hangs = turn_runs(200'000);
  const Symptom is_hot = entity_takes(0.9, 1);
  const Symptom is_busy = waits_for(Bottleneck::turns);
  expect_causes({
      {{moves}, "shard_moving", "its shard is moving to b"},
      {{waits_for(Bottleneck::recovery)}, "shard_moving", "opened"},
      {{is_homeless}, "shard_unassigned", "its shard has no home"},
      {{hangs}, "turn_stuck", "a turn of aircraft N1 has been running for 3 min"},
      {{is_busy, is_hot}, "hot_entity", "aircraft N2 takes 90 %"},
      {{waits_for(Bottleneck::receiver)}, "slow_receiver", "receivers"},
      {{waits_for(Bottleneck::journal), [](LagEvidence& e) { e.journal_delay_ms = 7'000; }},
       "slow_journal",
       "7 s"},
      {{waits_for(Bottleneck::sink), [](LagEvidence& e) { e.fullest_output = "alerts"; }},
       "slow_sink",
       "topic alerts"},
      {{waits_for(Bottleneck::broker)}, "slow_broker", "broker"},
      {{waits_for(Bottleneck::stash)}, "records_stashed", "stashed"},
      {{waits_for(Bottleneck::retry)}, "turns_retried", "retried"},
      {{waits_for(Bottleneck::unreadable)}, "unreadable_states", "cannot be read"},
      {{waits_for(Bottleneck::tracing)}, "crash_tracing", "lost two hosts"},
      {{waits_for(Bottleneck::join)}, "join_waiting", "joined"},
      {{is_busy, finishes(60)}, "overloaded", "100 records arrive per second, and 60 are finished"},
      // A long turn that explains little of the lag, and entities that do not dominate.
      {{is_busy, turn_runs(1'000)}, "overloaded", ""},
      {{is_busy, entity_takes(0.4, 1)}, "overloaded", ""},
      {{is_busy, entity_takes(0.05, 0.05)}, "overloaded", ""},
      // Short turns, and a pool with many busy threads.
      {{is_busy, entity_takes(0.3, 0.35)}, "hot_entity", ""},
      {{is_busy, entity_takes(0.95, 6)}, "hot_entity", ""},
      // Two at once.
      {{hangs, is_hot, is_busy}, "turn_stuck", "N1"},
      {{hangs, moves}, "turn_stuck", ""},
      {{hangs, is_homeless}, "shard_unassigned", ""},
      {{hangs, waits_for(Bottleneck::turns, 8), waits_for(Bottleneck::sink, 2)}, "turn_stuck", ""},
      {{hangs, waits_for(Bottleneck::broker)}, "slow_broker", ""},
      {{moves, waits_for(Bottleneck::journal)}, "shard_moving", ""},
      {{is_hot, waits_for(Bottleneck::turns, 2), waits_for(Bottleneck::sink, 8)}, "slow_sink", ""},
      {{is_hot, waits_for(Bottleneck::turns, 8), waits_for(Bottleneck::sink, 2)}, "hot_entity", ""},
      {{waits_for(Bottleneck::journal, 6), waits_for(Bottleneck::broker, 4)}, "slow_journal", ""},
      {{waits_for(Bottleneck::journal, 3), waits_for(Bottleneck::receiver, 7)}, "slow_receiver", ""},
  });
}

TEST(LagCause, NamesADiskThatLimitsTheLane) {
  const Symptom moves = shard_is(LagEvidence::ShardState::moving, "is moving to b");
  const Symptom hangs = turn_runs(200'000);
  const Symptom is_hot = entity_takes(0.9, 1);
  const Symptom is_busy = waits_for(Bottleneck::turns);
  expect_causes({
      {{is_busy, reads_store(0.8)}, "slow_store", "80 % of its time reading the state store, at 900 µs"},
      {{waits_for(Bottleneck::store_reads)}, "slow_store", "states from the state store"},
      {{waits_for(Bottleneck::store_writes)}, "slow_store", "the state store's writes"},
      // The module is not blamed for the disk, and the disk not for the log.
      {{hangs, reads_store(1, 9'000)}, "store_stuck", "one read of the state store for 9 s"},
      {{hangs, is_hot, reads_store(0.9)}, "slow_store", "90 %"},
      {{hangs, reads_store(0.1)}, "turn_stuck", ""},
      {{moves, reads_store(1, 9'000)}, "store_stuck", ""},
      {{waits_for(Bottleneck::store_writes), [](LagEvidence& e) { e.journal_delay_ms = 7'000; }},
       "slow_journal",
       "7 s"},
  });
}

TEST(LagCause, SaysWhenThePartitionWillHaveCaughtUp) {
  EXPECT_EQ(explain_lag(evidence_with({finishes(300)})).catch_up_ms, 30'000);
  EXPECT_EQ(explain_lag(evidence_with({finishes(102)})).catch_up_ms, std::nullopt);
  EXPECT_EQ(explain_lag(evidence_with({finishes(50)})).catch_up_ms, std::nullopt);
  EXPECT_EQ(explain_lag(evidence_with({finishes(300), turn_runs(4'500)})).catch_up_ms, std::nullopt);
  EXPECT_EQ(explain_lag(evidence_with({finishes(300), reads_store(0.9)})).catch_up_ms, 30'000);
  EXPECT_EQ(explain_lag(evidence_with({finishes(300), reads_store(0.9, 2'000)})).catch_up_ms, std::nullopt);
}

TEST(LagCause, AdmitsThatABacklogMayBeOlder) {
  const auto issue = explain_lag(evidence_with({[](LagEvidence& e) { e.is_lag_lower_bound = true; }}));
  EXPECT_EQ(issue.message, "flights/17 is at least 4 min late");
  EXPECT_EQ(issue.lag_ms, 240'000);
}

}  // namespace
}  // namespace shoal::control
