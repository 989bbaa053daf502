// Goal: with bookmarks, a lane reads only the tail of a volume that its shards share. Method: logs on a disk
// in memory, whose thread is the test; a hook notes which segments are read.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>

#include "journal/file/file_lane_log.hpp"
#include "journal/record_header.hpp"
#include "tests/sim/journal/memory_disk.hpp"
#include "tests/sim/journal/owner.hpp"

namespace shoal::journal {
namespace {

using sim::log_shard;

class FileBookmark : public testing::Test, private LogListener {
 protected:
  // Each of two shards writes a light checkpoint behind twelve segments, and shard 1 does so first.
  FileBookmark() {
    restart();
    fill(12);
    for (const std::uint32_t shard : {1, 0}) {
      from_[shard] = append_light(shard);
      fill(1);
    }
  }

  void restart() {
    log_.reset();
    storage_ = disk_->process(++processes_);
    FileLaneLogOptions options;
    options.log.owner = OwnerId(random_());
    options.log.data = {8 * 1024, [this] { return random_(); }};
    options.record_bytes_max = 4 * 1024;
    options.scan_step_bytes = 8 * 1024;
    options.ahead = std::launch::deferred;
    options.wake = [] {};
    log_ = FileLaneLog::open(*storage_, std::move(options)).value();
    for (const std::uint32_t shard : {0, 1})
      log_->claim({sim::type_name, ShardId(shard), std::nullopt, 0, from_[shard].bookmark});
    settle();
    read();
  }
  void read() {
    first_ = {};
    for (const std::uint32_t shard : {0, 1}) log_->read(log_shard(shard), from_[shard]);
    settle();
  }
  void settle() {
    while (log_->work() || log_->poll(*this)) continue;
  }
  void fill(int segments) {
    const std::string state(1'000, 'x');
    for (int i = 0; i < 6 * segments; ++i) {
      log_->append(log_shard(i % 2), Snapshot{{"e", 1, 1, state}, {}});
      log_->submit();
      settle();
    }
  }
  ReadFrom append_light(std::uint32_t shard) {
    ReadFrom from{{}, log_->bookmark(log_shard(shard))};
    from.sequence = log_->append(log_shard(shard), LightBegin{});
    log_->append(log_shard(shard), LightEnd{from.sequence});
    return from;
  }
  // Every scan reads the head of a volume's first segment.
  void forbid_early_segments() {
    disk_->set_hook([](const sim::DiskCall& call) {
      const bool is_segment = call.call == sim::Call::read && call.path.starts_with("data/");
      const int index = is_segment ? std::stoi(call.path.substr(call.path.find('.') + 1), nullptr, 16) : 0;
      EXPECT_TRUE(index == 0 || index >= 9) << call.path;
      return sim::Fault::none;
    });
  }
  void expect_tails() const {
    EXPECT_THAT(first_, testing::ElementsAre(from_[0].sequence, from_[1].sequence));
  }

  std::unique_ptr<sim::MemoryDisk> disk_ = std::make_unique<sim::MemoryDisk>();
  std::uint32_t processes_ = 0;
  std::mt19937_64 random_;
  std::unique_ptr<Storage> storage_;
  std::unique_ptr<FileLaneLog> log_;
  std::array<ReadFrom, 2> from_;
  std::array<Sequence, 2> first_;  // of the last read
  std::array<Sequence, 2> next_;   // of the last claim

 private:
  void claimed(const Claimed& outcome) override { next_.at(outcome.shard.shard.value) = outcome.next; }
  void claim_refused(const ClaimRefused& outcome) override { ADD_FAILURE() << outcome.message; }
  void committed(const Committed&) override {}
  void failed(const Failed& outcome) override { ADD_FAILURE() << outcome.message; }
  void read_chunk(const ReadChunk& chunk) override {
    Sequence& first = first_.at(chunk.shard.shard.value);
    if (first.value == 0) first = header_of(chunk.bytes)->sequence;
    log_->give_back(chunk);
  }
  void read_end(const ReadEnd&) override {}
  void shard_closed(LogShard) override {}
  void disk_full(const std::string&) override {}
  void disk_has_space() override {}
};

TEST_F(FileBookmark, AReloadAndRepeatedRestartsReadOnlyTheTail) {
  forbid_early_segments();
  read();
  expect_tails();
  for (int restarts = 0; restarts < 3; ++restarts) {
    restart();
    expect_tails();
    EXPECT_THAT(next_, testing::Each(Sequence(45)));
  }
}

TEST_F(FileBookmark, AFollowerAndTheClaimAfterItReadOnlyTheTail) {
  restart();
  log_->close(log_shard(0));
  settle();
  log_->idle();
  forbid_early_segments();
  LogFollower& follower = *log_->follower();
  follower.follow(sim::type_name, ShardId(0), from_[0]);
  follower.refresh(0);
  settle();
  EXPECT_EQ(follower.take().value().epochs.size(), 2U);
  const Followed followed = follower.take().value();
  EXPECT_EQ(header_of(followed.records).value().sequence, from_[0].sequence);
  while (follower.take()) continue;
  follower.hand_over(log_shard(0));
  log_->claim({sim::type_name, ShardId(0), std::nullopt});
  settle();
  EXPECT_EQ(next_[0], Sequence(46));
  from_[0].bookmark = followed.bookmark;
  read();
  expect_tails();
}

TEST_F(FileBookmark, ALaterCheckpointSupersedesIt) {
  const Sequence begin = log_->append(log_shard(0), CheckpointBegin{});
  log_->append(log_shard(0), CheckpointEnd{begin});
  log_->submit();
  read();
  EXPECT_EQ(first_[0], begin);
  for (int restarts = 0; restarts < 2; ++restarts) {
    restart();
    EXPECT_EQ(first_[0], begin);
  }
}

TEST_F(FileBookmark, ItIsIgnoredInABackupThatEndsBeforeIt) {
  for (const int segments : {0, 3}) {
    auto backup = std::make_unique<sim::MemoryDisk>(
        disk_->after_power_failure(sim::MemoryDisk::Unsynced::is_retained, nullptr));
    const Sequence next = append_light(0).sequence;
    fill(segments);
    log_->submit();
    settle();
    append_light(1);
    log_->submit();
    settle();
    from_[0] = append_light(0);
    log_.reset();
    storage_.reset();
    disk_ = std::move(backup);
    restart();
    EXPECT_EQ(next_[0], next) << segments;
    fill(1);
  }
}

}  // namespace
}  // namespace shoal::journal
