// Goal: a host reads ahead where the table says so, and reports only what the coordinator needs. Method:
// updates and samples by hand.

#include "cluster/sharding/protocol/readers.hpp"

#include <gtest/gtest.h>

#include "cluster/sharding/protocol/wire.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

class ReadersTest : public testing::Test {
 protected:
  // Gives the shard this entry, and returns the commands that follow.
  std::string decide(std::uint64_t owner, std::uint64_t former, std::vector<Uid> standbys,
                     std::uint64_t warming = 0) {
    Update update = next_of(table_);
    if (update.is_whole()) update.types = {{cars, cars_spec(1)}};
    Home home = home_at(owner, {1, owner}, {Uid{former}, {}});
    home.standbys = std::move(standbys);
    home.warm_up = {Uid{warming}, update.version, Cause::balance, ""};
    update.homes = {{key_, home}};
    table_.apply(update);
    region_.follow(update);
    readers_.follow(update);
    return commands();
  }

  std::string commands() {
    Outputs outputs;
    region_.step(now_ms_, outputs);
    readers_.step(now_ms_, outputs);
    std::string text;
    for (const ReaderCommand& each : outputs.readers)
      text += each.kind == ReaderCommand::Kind::start ? "start" : "stop";
    for (const ShardCommand& each : outputs.shards)
      text += each.kind == ShardCommand::Kind::open ? "open" : "close";
    return text;
  }

  ReaderState sample(const ReaderProgress& progress) {
    now_ms_ = readers_.wakeup_ms();
    readers_.sample(now_ms_, [&](ShardKey) { return progress; });
    return readers_.report().at(0).state;
  }

  const Uid self_{1};
  const ShardKey key_ = car_shard(0);
  HomeTable table_;
  Region region_{self_, table_};
  Readers readers_{table_, region_};
  std::int64_t now_ms_ = 0;
};

TEST_F(ReadersTest, AReaderContinuesUntilTheShardOpens) {
  EXPECT_EQ(decide(2, 0, {}, 1), "start");
  EXPECT_EQ(decide(1, 2, {}), "");
  EXPECT_EQ(decide(1, 0, {}), "open");
  EXPECT_TRUE(readers_.report().empty());
}

TEST_F(ReadersTest, AFormerOwnerReadsAheadOnlyAfterItHasClosedTheShard) {
  decide(1, 0, {});
  EXPECT_EQ(decide(2, 1, {self_}), "close");
  EXPECT_EQ(decide(2, 0, {self_}), "");
  region_.closed(key_, "");
  EXPECT_EQ(commands(), "start");
}

TEST_F(ReadersTest, AReaderStopsWhenItIsNotListedOrItsHostLeaves) {
  decide(2, 0, {self_});
  EXPECT_EQ(decide(2, 0, {Uid{3}}), "stop");
  EXPECT_EQ(decide(2, 0, {self_}), "start");
  region_.stop_opening();
  EXPECT_EQ(commands(), "stop");
}

TEST_F(ReadersTest, AReaderIsCaughtUpWithin1MiBOr200Ms) {
  decide(2, 0, {self_});
  EXPECT_EQ(sample({true, caught_up_bytes, 2}), ReaderState::catching_up);  // it has only just started
  EXPECT_EQ(sample({false, 0, 0}), ReaderState::starting);
  EXPECT_EQ(sample({true, caught_up_bytes, 200}), ReaderState::catching_up);
  EXPECT_EQ(sample({true, caught_up_bytes, 199}), ReaderState::caught_up);
  EXPECT_EQ(sample({true, caught_up_bytes - 1, 200}), ReaderState::caught_up);
  EXPECT_EQ(sample({true, 0, outdated_lag_ms}), ReaderState::catching_up);
  EXPECT_EQ(sample({true, 0, 0, "the disk is full"}), ReaderState::blocked);
}

TEST_F(ReadersTest, OnlyTheProgressOfAWarmUpIsReportedAndOnlyFourTimesASecond) {
  for (const std::uint64_t warming : {0U, 1U}) {
    decide(2, 0, {self_}, warming);
    std::uint64_t lag_bytes = 100 * caught_up_bytes;
    sample({true, lag_bytes, 5'000});
    const std::uint64_t revision = readers_.revision();
    for (const std::int64_t end_ms = now_ms_ + 10'000; now_ms_ < end_ms;) sample({true, --lag_bytes, 5'000});
    EXPECT_NEAR(static_cast<double>(readers_.revision() - revision), warming == 0 ? 0 : 38,
                2.0 * static_cast<double>(warming));
  }
}

TEST(ReadersSizeTest, AReaderTakesLessOfAMessageThanTheShardWould) {
  Report with_shard;
  with_shard.shards.emplace_back();
  Report with_reader;
  with_reader.readers.emplace_back();
  EXPECT_LT(encode(with_reader).size(), encode(with_shard).size());
  EXPECT_LT(encode(Loads{.readers = {{}}}).size(), encode(Loads{.shards = {{}}}).size());
}

}  // namespace
}  // namespace shoal::sharding
