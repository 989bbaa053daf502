// Goal: what happens to one shard, or to the disk for a while, keeps no other one from going on. Method: a
// log on a disk in memory, whose thread is the test, step by step; the lane looks only where it was woken.
#include "journal/file/file_lane_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <random>
#include <set>
#include <thread>

#include "tests/sim/journal/memory_disk.hpp"
#include "tests/sim/journal/owner.hpp"

namespace shoal::journal {
namespace {

using sim::Call;
using sim::DiskCall;
using sim::Fault;
using testing::ElementsAre;
using testing::UnorderedElementsAre;

constexpr std::uint64_t lane_segment_bytes = 8 * 1024;

std::string name(const char* what, LogShard shard) {
  return std::string(what) + " " + std::to_string(shard.shard.value);
}

// What it hears, in words.
class Recorder final : public LogListener {
 public:
  void claimed(const Claimed& outcome) override {
    if (records_claims) lines.push_back(name("claimed", outcome.shard));
  }
  void claim_refused(const ClaimRefused& outcome) override { lines.push_back("refused: " + outcome.message); }
  void committed(const Committed& outcome) override { lines.push_back(name("counted", outcome.shard)); }
  void failed(const Failed& outcome) override { lines.push_back(name("failed", outcome.shard)); }
  void read_chunk(const ReadChunk& chunk) override { log->give_back(chunk); }
  void read_end(const ReadEnd& outcome) override { lines.push_back(name("read", outcome.shard)); }
  void shard_closed(LogShard shard) override { lines.push_back(name("closed", shard)); }
  void disk_full(const std::string&) override { lines.emplace_back("full"); }
  void disk_has_space() override { lines.emplace_back("room"); }

  LaneLog* log = nullptr;
  bool records_claims = false;
  std::vector<std::string> lines;
};

class FileLaneLogTest : public testing::Test {
 protected:
  // Another host, which has shards for a while.
  sim::Owner& owner(std::uint32_t process) {
    storages_.push_back(disk_.process(process));
    owners_.push_back(
        std::make_unique<sim::Owner>(*storages_.back(), lane_segment_bytes, [this] { return random_(); }));
    EXPECT_TRUE(owners_.back()->open());
    return *owners_.back();
  }
  // With shards 0 and 1. Gives what was heard.
  std::vector<std::string> open(std::uint32_t process) {
    storages_.push_back(disk_.process(process));
    FileLaneLogOptions options;
    options.log.owner = OwnerId(random_());
    options.log.data.segment_bytes = lane_segment_bytes;
    options.log.data.random = [this] { return random_(); };
    options.record_bytes_max = 4 * 1024;
    options.gather_bytes = gather_bytes_;
    options.scan_step_bytes = lane_segment_bytes;
    options.ahead = ahead_;
    options.wake = [this] { is_woken_ = true; };
    auto opened = FileLaneLog::open(*storages_.back(), std::move(options));
    EXPECT_TRUE(opened) << opened.error().message;
    log_ = std::move(opened).value();
    recorder_.log = log_.get();
    claim({0, 1});
    return settle();
  }
  void claim(std::initializer_list<std::uint32_t> shards) {
    for (const std::uint32_t shard : shards) log_->claim({sim::type_name, ShardId(shard), std::nullopt, 0});
  }
  void append(std::uint32_t shard) {
    const std::array events{Event{0, 1, "a"}};
    TurnRecord turn;
    turn.entity = "e";
    turn.events = events;
    log_->append(sim::log_shard(shard), turn);
    log_->submit();
  }
  // Both sides go on until neither has anything to do. Gives what was heard.
  std::vector<std::string> settle() {
    for (bool goes_on = true; goes_on;) {
      goes_on = log_->work();
      if (!goes_on) log_->idle();
      if (!std::exchange(is_woken_, false)) continue;
      log_->poll(recorder_);
      goes_on = true;
    }
    return std::exchange(recorder_.lines, {});
  }
  // Fills twelve segments with records of the shards.
  static void fill(sim::Owner& owner, std::initializer_list<std::uint32_t> shards) {
    for (const std::uint32_t shard : shards) owner.claim(shard);
    while (owner.log().data().segments() < 12) {
      for (const std::uint32_t shard : shards) owner.append(shard, std::string(1'000, 'x'));
      owner.commit();
    }
  }
  // Commits in shard 0 until `line` is heard. Gives the most segments that were read for one commit.
  std::size_t segments_a_commit_until(const std::string& line) {
    std::set<std::string> segments;
    disk_.set_hook([&](const DiskCall& call) {
      if (call.call == Call::read && call.path.starts_with("data/")) segments.insert(call.path);
      return Fault::none;
    });
    std::size_t most = 0;
    for (int commits = 0; commits < 1'000 && std::ranges::count(recorder_.lines, line) == 0; ++commits) {
      recorder_.lines.clear();
      segments.clear();
      append(0);
      log_->work();
      log_->poll(recorder_);
      EXPECT_THAT(recorder_.lines, testing::Contains("counted 0"));
      most = std::max(most, segments.size());
    }
    EXPECT_THAT(recorder_.lines, testing::Contains(line));
    disk_.set_hook(nullptr);
    return most;
  }

  sim::MemoryDisk disk_;
  std::mt19937_64 random_{3};
  std::vector<std::unique_ptr<Storage>> storages_;
  std::vector<std::unique_ptr<sim::Owner>> owners_;
  Recorder recorder_;
  bool is_woken_ = false;
  std::size_t gather_bytes_ = 1024;
  std::launch ahead_ = std::launch::deferred;
  std::unique_ptr<FileLaneLog> log_;
};

TEST_F(FileLaneLogTest, AShardThatCannotBeReadFailsAlone) {
  for (const std::uint32_t process : {1U, 2U}) {
    sim::Owner& before = owner(process);
    for (const std::uint32_t shard : {0U, 1U}) {
      before.claim(shard);
      before.append(shard, "x");
    }
    before.commit();
  }
  ASSERT_TRUE(storages_.back()->remove("shards/list/0/1"));
  open(3);
  for (const std::uint32_t shard : {0U, 1U}) log_->read(sim::log_shard(shard), Sequence(0));
  EXPECT_THAT(settle(), ElementsAre("failed 0", "read 1"));
}

TEST_F(FileLaneLogTest, ShardsThatAreClaimedTogetherAreReadInOneGo) {
  open(1);
  log_->read(sim::log_shard(0), Sequence(0));
  EXPECT_THAT(settle(), ElementsAre()) << "the other one may have records in between";
  log_->read(sim::log_shard(1), Sequence(0));
  EXPECT_THAT(settle(), UnorderedElementsAre("read 0", "read 1"));
}

TEST_F(FileLaneLogTest, AReadDoesNotWaitForAShardThatIsClosed) {
  open(1);
  log_->read(sim::log_shard(0), Sequence(0));
  log_->close(sim::log_shard(1));
  EXPECT_THAT(settle(), ElementsAre("counted 1", "closed 1", "read 0"));
}

TEST_F(FileLaneLogTest, AReadDoesNotWaitForAShardThatIsLost) {
  open(1);
  log_->read(sim::log_shard(0), Sequence(0));
  owner(2).claim(1);
  append(1);
  EXPECT_THAT(settle(), ElementsAre("failed 1", "read 0"));
}

TEST_F(FileLaneLogTest, WhatIsHandedOverLastFollowsACommitOfWhichNothingComes) {
  gather_bytes_ = 1;
  open(1);
  owner(2).claim(0);
  append(0);
  // While that is written the lane goes on: two commits wait, the third has no place yet.
  bool is_written = false;
  disk_.set_hook([&](const DiskCall& call) {
    if (call.call == Call::datasync && !std::exchange(is_written, true)) {
      for (const std::uint32_t shard : {0U, 0U, 1U}) append(shard);
    }
    return Fault::none;
  });
  EXPECT_THAT(settle(), ElementsAre("failed 0", "counted 1"));
}

TEST_F(FileLaneLogTest, WhatIsCommittedWhileTheLogWritesIsSyncedTogether) {
  open(1);
  append(0);
  int syncs = 0;
  disk_.set_hook([&](const DiskCall& call) {
    if (call.call == Call::datasync && ++syncs == 1) {
      for (const std::uint32_t shard : {0U, 1U, 1U}) append(shard);
    }
    return Fault::none;
  });
  EXPECT_THAT(settle(), ElementsAre("counted 0", "counted 0", "counted 1"));
  EXPECT_EQ(syncs, 2);
}

TEST_F(FileLaneLogTest, ACommitWaitsForOneClaimAtMost) {
  open(1);
  recorder_.records_claims = true;
  disk_.set_hook([this](const DiskCall& call) {
    if (call.call == Call::create && call.path.starts_with("shards/")) append(0);  // during each claim
    return Fault::none;
  });
  claim({2, 3, 4});
  EXPECT_THAT(settle(),
              ElementsAre("claimed 2", "counted 0", "claimed 3", "counted 0", "claimed 4", "counted 0"));
}

TEST_F(FileLaneLogTest, AClaimWaitsForOneCommitAtMost) {
  gather_bytes_ = 1;
  open(1);
  recorder_.records_claims = true;
  for (int i = 0; i < 3; ++i) append(0);
  claim({2, 3});
  EXPECT_THAT(settle(), ElementsAre("claimed 2", "counted 0", "claimed 3", "counted 0", "counted 0"));
}

TEST_F(FileLaneLogTest, ClaimsGoOnWhileACommitWaitsForSpace) {
  open(1);
  recorder_.records_claims = true;
  disk_.set_hook([](const DiskCall& call) {
    return call.call == Call::write && call.path.starts_with("data/") ? Fault::disk_full : Fault::none;
  });
  append(0);
  claim({2, 3});
  EXPECT_THAT(settle(), ElementsAre("claimed 2", "full", "claimed 3"));
}

TEST_F(FileLaneLogTest, ShardsWhoseClaimsLetCommitsPassAreStillReadInOneGo) {
  owner(2).claim(3, Decision{5, 1});
  open(1);
  for (const std::uint32_t shard : {0U, 1U}) log_->read(sim::log_shard(shard), Sequence(0));
  settle();
  claim({2});
  log_->claim({sim::type_name, ShardId(3), Decision{1, 1}, 0});
  claim({4});
  const auto claim_and_commit = [this] {
    append(0);
    log_->work();
    log_->poll(recorder_);
    return std::exchange(recorder_.lines, {});
  };
  claim_and_commit();
  log_->read(sim::log_shard(2), Sequence(0));
  EXPECT_THAT(claim_and_commit(), ElementsAre(testing::StartsWith("refused"), "counted 0"))
      << "all that are claimed are asked for, but one claim is still to come";
  claim_and_commit();
  log_->read(sim::log_shard(4), Sequence(0));
  EXPECT_THAT(settle(), UnorderedElementsAre("read 2", "read 4"));
}

TEST_F(FileLaneLogTest, AnotherOwnersVolumeIsScannedOnceForAllClaims) {
  sim::Owner& before = owner(2);
  for (const std::uint32_t shard : {2U, 3U, 4U}) before.claim(shard);
  while (before.log().data().segments() < 4) {
    for (const std::uint32_t shard : {2U, 3U, 4U}) before.append(shard, std::string(1'000, 'x'));
    before.commit();
  }
  open(1);
  const std::string middle = segment_path(before.log().data().volume(), 1);
  int reads = 0;
  disk_.set_hook([&](const DiskCall& call) {
    if (call.call == Call::read && call.path == middle) ++reads;
    return Fault::none;
  });
  claim({2});
  EXPECT_THAT(settle(), ElementsAre());
  EXPECT_GT(std::exchange(reads, 0), 0);
  claim({3, 4});
  EXPECT_THAT(settle(), ElementsAre());
  EXPECT_EQ(reads, 0);
}

TEST_F(FileLaneLogTest, CommitsGoOnWhileTheVolumeOfAPredecessorIsScanned) {
  fill(owner(2), {2});
  open(1);
  recorder_.records_claims = true;
  claim({2});
  EXPECT_LE(segments_a_commit_until("claimed 2"), 4U);
}

TEST_F(FileLaneLogTest, CommitsGoOnWhileTheVolumesOfAReadAreScanned) {
  fill(owner(2), {1});
  owner(3).claim(1);  // the last owner, whose volume is empty
  open(1);
  while (log_->space().bytes < 12 * lane_segment_bytes) {
    append(0);
    settle();
  }
  // From behind the end, so that only the plan reads anything.
  for (const std::uint32_t shard : {0U, 1U}) log_->read(sim::log_shard(shard), Sequence(1'000'000));
  EXPECT_LE(segments_a_commit_until("read 1"), 6U);
}

TEST_F(FileLaneLogTest, AScanThatFailsIsNotBegunAgainWithoutEnd) {
  sim::Owner& before = owner(2);
  fill(before, {0, 1});
  for (const std::uint32_t shard : {0U, 1U}) owner(3 + shard).claim(shard);
  open(1);
  const std::string middle = segment_path(before.log().data().volume(), 6);
  int failures = 0;
  disk_.set_hook([&](const DiskCall& call) {
    return call.call == Call::read && call.path == middle && ++failures < 100 ? Fault::input_output
                                                                              : Fault::none;
  });
  for (const std::uint32_t shard : {0U, 1U}) log_->read(sim::log_shard(shard), Sequence(0));
  EXPECT_THAT(settle(), UnorderedElementsAre("failed 0", "failed 1"));
}

// It appends again what its predecessor may not have synced, for which there is no room in the first segment.
TEST_F(FileLaneLogTest, AClaimTakesTheSegmentThatWasRequestedForTheNextCommit) {
  sim::Owner& before = owner(2);
  before.claim(2);
  for (int i = 0; i < 2; ++i) before.append(2, std::string(3'000, 'x'));
  before.commit();
  ahead_ = std::launch::async;
  open(1);
  const std::size_t files = disk_.files().size();
  std::size_t appended = 0;
  const auto append_one = [&] {
    append(0);
    ++appended;
    EXPECT_THAT(settle(), ElementsAre("counted 0"));
  };
  while (disk_.files().size() == files) {
    append_one();
    ASSERT_LT(appended, 1'000U);
    const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(2);
    while (disk_.files().size() == files && std::chrono::steady_clock::now() < until)
      std::this_thread::yield();
  }
  claim({2});
  EXPECT_THAT(settle(), ElementsAre());
  for (int i = 0; i < 200; ++i) append_one();
  sim::Owner& next = owner(3);
  next.claim(0);
  const auto texts = next.read(0);
  ASSERT_TRUE(texts) << texts.error().message;
  EXPECT_EQ(texts.value().size(), appended);
}

TEST_F(FileLaneLogTest, NoMarkIsWrittenWhileACommitWaitsForSpace) {
  open(1);
  append(0);
  bool is_full = false;
  int writes = 0;
  disk_.set_hook([&](const DiskCall& call) {
    if (call.call == Call::datasync && !std::exchange(is_full, true)) append(0);
    if (call.call != Call::write || !is_full) return Fault::none;
    ++writes;
    return Fault::disk_full;
  });
  EXPECT_THAT(settle(), ElementsAre("counted 0", "full"));
  const int tried = writes;
  EXPECT_THAT(settle(), ElementsAre());
  EXPECT_EQ(writes, tried + 1) << "of the commit";
  disk_.set_hook(nullptr);
  EXPECT_THAT(settle(), ElementsAre("room", "counted 0"));
}

TEST_F(FileLaneLogTest, AMarkForWhichThereIsNoSpaceBreaksNothing) {
  open(1);
  append(0);
  int writes = 0;
  disk_.set_hook([&](const DiskCall& call) {
    return call.call == Call::write && ++writes == 2 ? Fault::disk_full : Fault::none;
  });
  EXPECT_THAT(settle(), ElementsAre("counted 0"));
  EXPECT_EQ(writes, 2);
  append(0);
  EXPECT_THAT(settle(), ElementsAre("counted 0"));
}

}  // namespace
}  // namespace shoal::journal
