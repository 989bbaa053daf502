// Goal: what is held is counted from the turn that sent it until its batch has left, also where a batch
// leaves bit by bit or loses something before it leaves; what shards have sent that lose their logs goes, and
// nothing of the others. Method: batches of messages of known size; shards without a log.

#include "host/lanes/durable/held_outputs.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "host/lanes/durable/shard_journal.hpp"
#include "host/modules/registry.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::lanes {
namespace {

class HeldOutputsTest : public testing::Test {
 protected:
  // Gives the bytes it takes.
  std::size_t send(std::size_t body_bytes) {
    const std::string body(body_bytes, 'b');
    EnvelopeParts parts;
    parts.body = to_bytes(body);
    EXPECT_TRUE(held_.open().outputs.outgoing.add(parts));
    return Envelope::size_of(parts);
  }
  void take_outgoing() {
    held_.front()->outputs.outgoing.take_all([](Envelope&, const AskStart*) {});
  }

  HeldOutputs held_;
};

TEST_F(HeldOutputsTest, BatchesAreCountedUntilTheyHaveLeft) {
  EXPECT_EQ(held_.bytes(), 0U);
  const std::size_t first = send(100) + send(1'000);
  held_.seal();
  const std::size_t second = send(5'000'000);
  EXPECT_EQ(held_.bytes(), first + second);
  held_.seal();
  EXPECT_EQ(held_.batches(), 2U);
  const std::size_t third = send(10);
  EXPECT_EQ(held_.bytes(), first + second + third);
  take_outgoing();
  held_.pop();
  EXPECT_EQ(held_.bytes(), second + third);
  // What had to be left out of a batch before it left.
  held_.front()->outputs = {};
  held_.pop();
  EXPECT_EQ(held_.bytes(), third);
  held_.seal();
  take_outgoing();
  held_.pop();
  EXPECT_EQ(held_.bytes(), 0U);
  EXPECT_TRUE(held_.empty());
  EXPECT_EQ(held_.front(), nullptr);
}

TEST_F(HeldOutputsTest, ABatchWhoseMemoryIsUsedAgainHasNothingOfTheOneBefore) {
  for (int i = 0; i < 10; ++i) {
    const std::size_t bytes = send(100);
    held_.add_record(1, Ticket{7});
    EXPECT_EQ(held_.bytes(), bytes);
    held_.seal();
    EXPECT_TRUE(held_.open().empty());
    ASSERT_EQ(held_.front()->records.size(), 1U);
    EXPECT_EQ(held_.front()->records[0].count, 1U);
    take_outgoing();
    held_.pop();
    EXPECT_EQ(held_.bytes(), 0U);
  }
}

// Three shards that send one after another: a record and a reply each.
class LostShardsTest : public testing::Test {
 protected:
  LostShardsTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {}).has_value());
    for (std::uint32_t shard = 0; shard < 3; ++shard) {
      ShardJournal::Options options;
      options.type = registry_.find_type("account");
      options.shard = ShardId{shard};
      shards_.push_back(std::make_unique<ShardJournal>(std::move(options)));
    }
    for (std::uint32_t shard = 0; shard < 3; ++shard) {
      held_.add_part(*shards_[shard], shards_[shard]->ownership(), held_.open().outputs.mark());
      held_.open().outputs.records.add({shard, 0, null_bytes, null_bytes, {}, -1});
      EnvelopeParts reply;
      reply.kind = EnvelopeKind::reply;
      reply.reply_to.slot = shard;
      held_.open().outputs.outgoing.add_unbounded(reply);
    }
    held_.seal();
  }

  void lose(std::uint32_t shard) {
    shards_[shard]->revoke();
    held_.front()->drop_lost([this](const ReplyAddress& address) { told_.push_back(address.slot); });
  }
  // Of which shards they are.
  std::vector<std::uint32_t> take_records() {
    std::vector<std::uint32_t> taken;
    for (Outbox& records = held_.front()->outputs.records; !records.empty(); records.pop())
      taken.push_back(records.front().output);
    return taken;
  }
  std::vector<std::uint32_t> take_replies() {
    std::vector<std::uint32_t> taken;
    held_.front()->outputs.outgoing.take_all(
        [&](const Envelope& reply, const AskStart*) { taken.push_back(reply.reply_to().slot); });
    return taken;
  }

  tests::TestDirectory directory_;
  modules::Registry registry_{modules::Registry::Options{
      directory_ / "copies", [](shoal_log_level, std::string_view, std::string_view) {}, "0.1.0"}};
  std::vector<std::unique_ptr<ShardJournal>> shards_;
  HeldOutputs held_;
  std::vector<std::uint32_t> told_;
};

using Shards = std::vector<std::uint32_t>;

TEST_F(LostShardsTest, WhatTheOthersHaveSentStays) {
  lose(1);
  EXPECT_EQ(take_records(), (Shards{0, 2}));
  EXPECT_EQ(take_replies(), (Shards{0, 2}));
  EXPECT_EQ(told_, (Shards{1}));
}

// The batch waits for the producer meanwhile.
TEST_F(LostShardsTest, AnotherOneMayBeLostLater) {
  lose(0);
  lose(1);
  EXPECT_EQ(take_records(), (Shards{2}));
  EXPECT_EQ(take_replies(), (Shards{2}));
  EXPECT_EQ(told_, (Shards{0, 1}));
}

TEST_F(LostShardsTest, WhatHasLeftMeanwhileIsNoMistake) {
  held_.front()->outputs.records.pop();
  lose(0);
  lose(2);
  EXPECT_EQ(take_records(), (Shards{1}));
  EXPECT_EQ(take_replies(), (Shards{1}));
  EXPECT_EQ(told_, (Shards{0, 2}));
}

}  // namespace
}  // namespace shoal::lanes
