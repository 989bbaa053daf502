// Goal: each shard's parts are queued with exactly its own outputs, which are counted until they have left.
// Method: batches of messages of known size; shards without a log.

#include "host/engine/shard_log/held_outputs.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "host/engine/shard_log/shard_journal.hpp"
#include "host/modules/registry.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::engine {
namespace {

class HeldOutputsTest : public testing::Test {
 protected:
  HeldOutputsTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {}).has_value());
    for (std::uint32_t shard = 0; shard < 3; ++shard) {
      ShardJournal::Options options;
      options.type = registry_.find_type("account");
      options.shard = ShardId{shard};
      options.held = &held_;
      shards_.push_back(std::make_unique<ShardJournal>(std::move(options)));
    }
  }

  void begin_part(std::uint32_t shard) {
    held_.add_part(*shards_[shard], shards_[shard]->ownership(), held_.open().outputs.mark());
  }
  // Returns the size of the envelope, which is addressed to the slot `asker` if it is a reply.
  std::size_t send(EnvelopeKind kind, std::uint32_t asker = 0) {
    EnvelopeParts parts;
    parts.kind = kind;
    parts.reply_to.slot = asker;
    return held_.open().outputs.outgoing.add_unbounded(parts).size();
  }
  std::vector<CommitWait> seal() {
    std::vector<CommitWait> waits;
    held_.seal(unheld_, [&waits](const HeldOutputs::Part& part) { waits.push_back(part.wait()); });
    return waits;
  }
  HeldOutputs::Queue& queue(std::uint32_t shard) { return shards_[shard]->held(); }

  tests::TestDirectory directory_;
  modules::Registry registry_{modules::Registry::Options{
      directory_ / "copies", [](shoal_log_level, std::string_view, std::string_view) {}, "0.1.0"}};
  HeldOutputs held_;
  std::vector<std::unique_ptr<ShardJournal>> shards_;
  Outputs unheld_;
};

TEST_F(HeldOutputsTest, ABatchIsCountedUntilItsLastPartHasLeft) {
  std::size_t first = 0;
  for (const std::uint32_t shard : {0U, 1U}) {
    begin_part(shard);
    first += send(EnvelopeKind::tell);
  }
  seal();
  begin_part(0);
  const std::size_t second = send(EnvelopeKind::tell);
  seal();
  EXPECT_EQ(held_.bytes(), first + second);
  held_.pop(queue(0), 2);
  EXPECT_EQ(held_.bytes(), first);
  EXPECT_EQ(held_.left_number(), 0U) << "a later batch has overtaken the first";
  held_.pop(queue(1), 1);
  EXPECT_EQ(held_.bytes(), 0U);
  EXPECT_EQ(held_.left_number(), 2U);
  EXPECT_TRUE(held_.empty());
}

TEST_F(HeldOutputsTest, APartWithoutOutputsKeepsNoBatch) {
  for (const std::uint64_t ticket : {7U, 8U, 10U}) shards_[0]->hold_record(1, Ticket{ticket});
  EXPECT_EQ(seal(), std::vector{CommitWait::state});
  EXPECT_EQ(held_.batches(), 0U);
  EXPECT_TRUE(held_.has_part_of(*shards_[0]));
  ASSERT_EQ(queue(0).records.size(), 2U);
  EXPECT_EQ(queue(0).records[0].count, 2U);
  held_.pop(queue(0), 1);
  EXPECT_TRUE(queue(0).records.empty());
}

TEST_F(HeldOutputsTest, APartWaitsLikeItsMostUrgentOutput) {
  using enum CommitWait;
  begin_part(0);
  send(EnvelopeKind::acknowledgement);
  begin_part(1);
  send(EnvelopeKind::acknowledgement);
  send(EnvelopeKind::tell);
  begin_part(2);
  send(EnvelopeKind::tell);
  send(EnvelopeKind::reply);
  begin_part(0);
  held_.open().outputs.records.add({0, 0, null_bytes, null_bytes, {}, -1});
  EXPECT_EQ(seal(), (std::vector{acknowledgement, outputs, caller, outputs}));
}

TEST_F(HeldOutputsTest, OutputsBeforeTheFirstPartAreNotHeld) {
  const std::size_t bytes = send(EnvelopeKind::reply);
  begin_part(0);
  seal();
  EXPECT_EQ(unheld_.bytes(), bytes);
  EXPECT_EQ(held_.bytes(), 0U);
}

TEST_F(HeldOutputsTest, OnlyTheAskersOfALostShardAreTold) {
  for (std::uint32_t shard = 0; shard < 3; ++shard) {
    begin_part(shard);
    send(EnvelopeKind::reply, shard);
    send(EnvelopeKind::tell);
  }
  seal();
  shards_[1]->revoke();
  EXPECT_FALSE(queue(0).parts[0].is_lost());
  ASSERT_TRUE(queue(1).parts[0].is_lost());
  std::vector<std::uint32_t> told;
  EXPECT_EQ(queue(1).parts[0].drop([&told](const ReplyAddress& asker) { told.push_back(asker.slot); }), 1U);
  EXPECT_EQ(told, std::vector{1U});
}

}  // namespace
}  // namespace shoal::engine
