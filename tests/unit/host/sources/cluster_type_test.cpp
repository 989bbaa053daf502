// Goal: a host takes the cluster's shard count and partitioner where its own file leaves them open, and
// says why a type has no homes. Method: tables of homes by hand.
#include "host/sources/cluster_type.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

class ClusterTypeTest : public testing::Test {
 protected:
  // The cluster has the type "a" with 6 shards; `home` is that of the first.
  void publish(std::string partitioner, sharding::Home home = {}) {
    sharding::Update update;
    update.version = {1, 1};
    update.types.push_back({{}, {"a", 6, sharding::Durability::none, std::move(partitioner)}});
    update.homes.push_back({{}, std::move(home)});
    const auto table = std::make_shared<sharding::HomeTable>();
    EXPECT_EQ(table->apply(update), sharding::HomeTable::Applied::changed);
    view_->table = table;
  }
  std::pair<std::optional<std::uint32_t>, std::string> agreed(const std::string& type) const {
    const AgreedSpec spec = agreed_spec(
        config_, [this] { return view_; }, type);
    return {spec.shard_count, spec.partitioner};
  }

  config::Config config_;
  std::shared_ptr<host_sharding::ShardingView> view_ = std::make_shared<host_sharding::ShardingView>();
};

TEST_F(ClusterTypeTest, TheFileComesBeforeTheCluster) {
  using Spec = decltype(agreed(""));
  publish("crc32");
  EXPECT_EQ(agreed("a"), Spec(6, "crc32"));
  EXPECT_EQ(agreed("b"), Spec(std::nullopt, ""));
  publish("of a later version");
  EXPECT_EQ(agreed("a"), Spec(6, ""));

  config::EntityType& type = config_.types.emplace_back();
  type.name = "a";
  type.shards = 12;
  type.partitioner = "fnv1a";
  publish("crc32");
  EXPECT_EQ(agreed("a"), Spec(12, "fnv1a"));
}

TEST_F(ClusterTypeTest, ATypeWithoutHomesSaysWhy) {
  EXPECT_EQ(why_no_homes(*view_, "a"), std::nullopt);
  publish("crc32");
  EXPECT_EQ(why_no_homes(*view_, "a"), "type a has no homes yet");
  sharding::Home home;
  home.text = "no member can run it";
  publish("crc32", home);
  EXPECT_EQ(why_no_homes(*view_, "a"), home.text);
  home.owner = {cluster::Uid{7}, {1, 1}};
  publish("crc32", home);
  EXPECT_EQ(why_no_homes(*view_, "a"), "");
}

}  // namespace
}  // namespace shoal::sources
