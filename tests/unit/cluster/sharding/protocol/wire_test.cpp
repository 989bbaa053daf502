// Goal: messages of sharding read back as they were written, and bad bytes are refused by name. Method: a
// sample of each kind, cut off, extended and spoiled.

#include "cluster/sharding/protocol/wire.hpp"

#include <gmock/gmock.h>

#include <algorithm>

#include "tests/unit/cluster/sharding/sample_messages.hpp"

namespace shoal::sharding {
namespace {

std::string refusal_of(const std::string& bytes) {
  const auto decoded = decode(bytes);
  return decoded ? "" : decoded.error().message;
}

TEST(ShardingWireTest, AWholeTableHasItsPausedSources) {
  HomeTable table;
  Update update = next_of(table);
  update.sources = {{"clicks", true}, {"moves", true}, {"moves", false}};
  ASSERT_EQ(table.apply(update), HomeTable::Applied::changed);
  HomeTable copy;
  for (const Update& piece : table.whole()) copy.apply(std::get<Update>(decode(encode(piece)).value()));
  EXPECT_THAT(copy.paused_sources(), testing::ElementsAre("clicks"));
}

TEST(ShardingWireTest, ATableWithTheLargestDeploymentsGoesInPieces) {
  HomeTable table;
  Update update = next_of(table);
  const std::string name(name_bytes_max, 'x');
  for (std::size_t index = 0; index < deployments_max; ++index) {
    update.deployments.push_back(
        {{std::to_string(index), 1}, std::string(deployment_bytes_max, 'x'), std::vector(types_max, name)});
  }
  ASSERT_EQ(table.apply(update), HomeTable::Applied::changed);
  HomeTable copy;
  for (const Update& piece : table.whole()) copy.apply(std::get<Update>(decode(encode(piece)).value()));
  EXPECT_TRUE(copy.deployments() == table.deployments());
  update = next_of(table);
  update.deployments = {sample_deployment()};
  EXPECT_EQ(table.apply(update), HomeTable::Applied::invalid);
}

TEST(ShardingWireTest, EachKindReadsBackAndIsRefusedWhenCutOff) {
  for (const Message& message : sample_messages()) {
    const std::string bytes = encode(message);
    ASSERT_EQ(refusal_of(bytes), "");
    EXPECT_TRUE(decode(bytes).value() == message);
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_THAT(refusal_of(bytes.substr(0, size)), testing::HasSubstr("truncated"));
    }
  }
}

TEST(ShardingWireTest, WhatALaterVersionAddsIsPassedOver) {
  Update update = sample_update();
  update.homes.front().home.cause = Cause{200};
  update.policies.clear();
  update.pins.clear();
  update.deployments.clear();
  Update without_homes = update;
  without_homes.homes.clear();
  constexpr std::size_t empty_lists = 8;
  std::string bytes = encode(update);
  bytes[encode(without_homes).size() - empty_lists] += 5;  // the size of the one home
  bytes.insert(bytes.size() - empty_lists, "field");
  bytes += "and a part";
  ASSERT_EQ(refusal_of(bytes), "");
  EXPECT_TRUE(decode(bytes).value() == Message{update});
}

// A host of the previous release sends such offers until it has learned the cluster version.
TEST(ShardingWireTest, AnOfferMayEndBeforeItsSuspension) {
  Report report = sample_report();
  std::string bytes = encode(report);
  const auto first_difference = [&bytes](const std::string& other) {
    return static_cast<std::size_t>(std::ranges::mismatch(bytes, other).in1 - bytes.begin());
  };
  report.offers.front().is_suspended = true;
  EXPECT_TRUE(decode(encode(report)).value() == Message{report});
  const std::size_t flag_at = first_difference(encode(report));
  report.offers.clear();
  const std::size_t count_at = first_difference(encode(report));
  --bytes[count_at + sizeof(std::uint16_t)];  // the size of the one offer
  bytes.erase(flag_at, 1);
  ASSERT_EQ(refusal_of(bytes), "");
  EXPECT_TRUE(decode(bytes).value() == Message{sample_report()});
}

TEST(ShardingWireTest, NamesWhatIsWrong) {
  std::string bytes = encode(TableWanted{});
  EXPECT_THAT(refusal_of(bytes + std::string(message_bytes_max, 0)), testing::HasSubstr("too long"));
  bytes[2] = std::variant_size_v<Message>;
  EXPECT_THAT(refusal_of(bytes), testing::HasSubstr("kind is invalid"));
  bytes[0] = 2;
  EXPECT_THAT(refusal_of(bytes), testing::HasSubstr("version is unknown"));
  EXPECT_THAT(refusal_of(encode(Heartbeat{{1, ~std::uint64_t{0}}, 0})), testing::HasSubstr("too high"));
  EXPECT_THAT(refusal_of(encode(ClockReply{0, ~std::uint64_t{0}})), testing::HasSubstr("too high"));
  Update update = sample_update();
  update.pieces = 2;
  EXPECT_THAT(refusal_of(encode(update)), testing::HasSubstr("piece is invalid"));
  Deployment deployment = sample_deployment();
  deployment.contents.resize(deployment_bytes_max + 1);
  EXPECT_THAT(refusal_of(encode(deployment)), testing::HasSubstr("out of bounds"));
  update = sample_update();
  update.homes.front().home.standbys.resize(standbys_max + 2);
  EXPECT_THAT(refusal_of(encode(update)), testing::HasSubstr("standbys are too many"));
  Report report = sample_report();
  report.readers.push_back(report.readers.front());
  EXPECT_THAT(refusal_of(encode(report)), testing::HasSubstr("readers are out of order"));
  report.shards.push_back(report.shards.front());
  EXPECT_THAT(refusal_of(encode(report)), testing::HasSubstr("shards are out of order"));
  report.offers.push_back(report.offers.front());
  EXPECT_THAT(refusal_of(encode(report)), testing::HasSubstr("a type twice"));
  report.lanes = 0;
  EXPECT_THAT(refusal_of(encode(report)), testing::HasSubstr("lanes"));
}

}  // namespace
}  // namespace shoal::sharding
