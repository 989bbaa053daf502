// Goal: a standalone host takes a journal only when it is free, and preserves a cluster's records. Method:
// claims on a log in memory that answers at once.
#include "cluster/sharding/arbitration/standalone_claim.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/sharding/protocol/wire.hpp"

namespace shoal::sharding {
namespace {

class StandaloneClaimTest : public testing::Test {
 protected:
  struct Process {
    Process(std::uint64_t number, const std::string& name, const std::string& directory,
            ClusterName cluster = {"shoal"})
        : uid{number}, claim({uid, name, ""}, directory, std::move(cluster)) {}

    Uid uid;
    StandaloneClaim claim;
    std::string refusal;
  };

  void run(std::initializer_list<Process*> processes, std::int64_t for_ms) {
    for (const std::int64_t end_ms = now_ms_ + for_ms; now_ms_ < end_ms; now_ms_ += 100) {
      for (Process* process : processes) step(*process);
    }
  }
  void step(Process& process) {
    Outputs outputs;
    if (const auto stepped = process.claim.step(now_ms_, outputs); !stepped)
      process.refusal = stepped.error().message;
    if (outputs.reads_log) process.claim.log_read(log_, now_ms_);
    for (const LogCommand& command : outputs.log) {
      const bool claims = command.kind == LogCommand::Kind::claim;
      if (claims ? command.expected.value_or(log_.position) != log_.position : log_.owner != process.uid) {
        process.claim.log_lost(command.attempt, "fenced");
      } else if (claims) {
        log_.owner = process.uid;
        process.claim.log_claimed(command.attempt, ++log_.position.claim, log_.records);
      } else {
        if (command.kind == LogCommand::Kind::checkpoint) log_.records.clear();
        log_.records.insert(log_.records.end(), command.records.begin(), command.records.end());
        ++log_.position.sequence;
        process.claim.log_committed(command.attempt);
      }
    }
  }

  std::int64_t now_ms_ = 1'000;
  LogContents log_;
  Process production_{1, "production", "one"};
  Process staging_{2, "staging", "two"};
};

TEST_F(StandaloneClaimTest, OfTwoHostsThatStartTogetherOneIsRefused) {
  run({&production_, &staging_}, 4'000);
  EXPECT_TRUE(production_.claim.is_admitted());
  EXPECT_FALSE(staging_.claim.is_admitted());
  EXPECT_THAT(staging_.refusal, testing::HasSubstr("standalone host production"));
}

TEST_F(StandaloneClaimTest, OnlyAnotherHostWaitsAfterACrash) {
  Process same_name{3, "production", "three"};
  Process same_directory{4, "renamed", "three"};
  for (Process* process : {&production_, &same_name, &same_directory}) {
    run({process}, 500);
    EXPECT_TRUE(process->claim.is_admitted());
  }
  run({&staging_}, 4'900);
  EXPECT_FALSE(staging_.claim.is_admitted());
  run({&staging_}, 1'000);
  EXPECT_TRUE(staging_.claim.is_admitted());
  run({&production_}, 10'000);
  EXPECT_EQ(log_.owner, staging_.uid) << "a host that was only paused must not take the claim back";
}

TEST_F(StandaloneClaimTest, AClosedClaimIsFreeAtOnce) {
  run({&production_}, 500);
  production_.claim.close();
  run({&production_, &staging_}, 500);
  EXPECT_TRUE(production_.claim.has_ended() && staging_.claim.is_admitted());
}

TEST_F(StandaloneClaimTest, CheckpointsPreserveTheNameAndTheTableOfACluster) {
  Update table;
  table.version = {1, 1};
  log_ = {{1, 3}, Uid{9}, {encode(ClusterRecord{Uid{9}, "bank", "", {{Uid{9}, "a", "a:1"}}}), encode(table)}};
  Process standalone(1, "a", "one", {"bank"});
  run({&standalone}, 300'000);
  EXPECT_LT(log_.records.size(), 100U);
  EXPECT_THAT(log_.records, testing::Contains(encode(table)));
  EXPECT_EQ(last_cluster_record(log_.records).cluster, "bank");
  EXPECT_TRUE(last_cluster_record(log_.records).is_downed(Uid{9}));
}

TEST_F(StandaloneClaimTest, AFreeJournalOfAnotherClusterIsRefusedUnlessThatIsRenamed) {
  Process first(1, "a", "one");
  run({&first}, 1'000);
  first.claim.close();
  run({&first}, 1'000);
  Process other(2, "a", "two", {"other"});
  Process renamed(3, "c", "three", {"other", "shoal"});
  run({&other, &renamed}, 1'000);
  EXPECT_NE(other.refusal.find("belongs to cluster 'shoal'"), std::string::npos) << other.refusal;
  EXPECT_FALSE(other.claim.is_admitted());
  EXPECT_TRUE(renamed.claim.is_admitted());
}

}  // namespace
}  // namespace shoal::sharding
