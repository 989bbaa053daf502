// Goal: a shard that no lane has goes from the store, and no other does. Method: a database in a temporary
// directory behind a lane's queue; the test works the queue, and sweeps.
#include "journal/store/store_sweeper.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <optional>

#include "journal/store/rocks_state_store.hpp"
#include "journal/store/store_queue.hpp"

namespace shoal::journal {
namespace {

constexpr LogShard staying_shard{TypeNumber(0xfffffff7), ShardId(3)};
constexpr LogShard leaving_shard{TypeNumber(0x80), ShardId(0x1ff)};

class StoreSweeperTest : public testing::Test {
 protected:
  StoreSweeperTest() {
    std::string name = (std::filesystem::temp_directory_path() / "shoal-sweep-XXXXXX").string();
    directory_ = mkdtemp(name.data());
    start();
    for (const LogShard shard : {staying_shard, leaving_shard}) {
      open(shard);
      const ReadState state{"e", 1, 1, "bytes"};
      queue_->write({{shard, 1}, 1, {state}, {Epoch(1), OwnerId(9), Sequence(5), {}, {}}});
      queue_->work();
    }
  }
  ~StoreSweeperTest() override {
    store_.reset();
    std::filesystem::remove_all(directory_);
  }

  void start() {
    store_.reset();
    OpenedStore opened = open_rocks_state_store({directory_.string(), 8 * 1024 * 1024}).value();
    store_ = std::move(opened.store);
    sweeper_.emplace(*store_, opened.shards);
    queue_.emplace(
        *store_, [] {}, &*sweeper_);
  }
  void open(LogShard shard) {
    queue_->open({shard, 1}, {{Epoch(1), OwnerId(9), Sequence(1), Sequence(6)}});
    queue_->work();
  }
  void close(LogShard shard) {
    queue_->close({shard, 1});
    queue_->work();
  }
  bool has(LogShard shard) {
    const std::string_view entity = "e";
    const bool has_state = store_->read(shard, {&entity, 1}).value()[0].has_value();
    EXPECT_EQ(store_->mark(shard).value().has_value(), has_state);
    return has_state;
  }

  std::filesystem::path directory_;
  std::unique_ptr<StateStore> store_;
  std::optional<StoreSweeper> sweeper_;
  std::optional<StoreQueue> queue_;
};

TEST_F(StoreSweeperTest, AShardThatIsBehindItsTruncatedLogGoesWithoutAComplaint) {
  struct Complaints final : StoreListener {
    void store_opened(const StoreOpened& outcome) override { text += outcome.dropped; }
    void states_written(const StatesWritten&) override {}
    void states_read(const StatesRead&) override {}
    void states_walked(const StatesWalked&) override {}
    void store_closed(const StoreClosed&) override {}
    void store_failed(const StoreFailed& outcome) override { text += outcome.message; }
    void store_stuck(const std::string& message) override { text += message; }
    void store_goes_on() override {}
    std::string text;
  };
  const auto complaints_at = [this](LogShard shard, Epoch oldest) {
    queue_->open({shard, 2}, {{oldest, OwnerId(10), Sequence(20), Sequence(30)}});
    queue_->work();
    Complaints complaints;
    EXPECT_TRUE(queue_->poll(complaints));
    EXPECT_FALSE(has(shard));
    return complaints.text;
  };
  EXPECT_EQ(complaints_at(leaving_shard, Epoch(2)), "");
  EXPECT_EQ(complaints_at(staying_shard, Epoch(0)), text_of(MarkVerdict::unknown_epoch));
}

TEST_F(StoreSweeperTest, AShardGoesWithTheSecondSweepAfterItWasClosed) {
  EXPECT_EQ(sweeper_->sweep(), 0U);
  close(leaving_shard);
  EXPECT_EQ(sweeper_->sweep(), 0U);
  EXPECT_TRUE(has(leaving_shard));
  EXPECT_EQ(sweeper_->sweep(), 1U);
  EXPECT_FALSE(has(leaving_shard));
  EXPECT_EQ(sweeper_->sweep(), 0U);
  EXPECT_TRUE(has(staying_shard));
}

TEST_F(StoreSweeperTest, AShardThatComesBackInTimeStays) {
  close(leaving_shard);
  sweeper_->sweep();
  open(leaving_shard);
  EXPECT_EQ(sweeper_->sweep(), 0U);
  EXPECT_TRUE(has(leaving_shard));
}

TEST_F(StoreSweeperTest, AShardThatIsNotOpenedAfterARestartGoes) {
  start();
  EXPECT_EQ(sweeper_->sweep(), 0U);
  open(staying_shard);
  EXPECT_EQ(sweeper_->sweep(), 1U);
  EXPECT_FALSE(has(leaving_shard));
  EXPECT_TRUE(has(staying_shard));
}

}  // namespace
}  // namespace shoal::journal
