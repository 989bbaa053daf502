// Goal: what members must have alike names each type of the loaded modules, a sourced one by its topics.
// Method: configurations and lists of modules made by hand.
#include "host/node/cluster_settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::node {
namespace {

TEST(ClusterSettings, NameEachTypeWithItsShards) {
  config::Config config;
  config::EntityType counter;
  counter.name = "counter";
  counter.shards = 8;
  counter.partitioner = "crc32";
  config.types.push_back(counter);
  config::EntityType agent;
  agent.name = "agent";
  agent.local = true;
  config.types.push_back(agent);
  config::Source flights;
  flights.type = "aircraft";
  flights.topics = {"late", "early"};
  config.sources.push_back(flights);
  modules::ModuleInfo module;
  module.types = {"counter", "aircraft", "other", "agent"};
  const cluster::Settings settings = cluster_settings(config, {module});
  const auto value_of = [&](const std::string& name) {
    for (const auto& [each, value] : settings) {
      if (each == name) return value;
    }
    return std::string("nothing");
  };
  EXPECT_EQ(settings.size(), 28U);
  EXPECT_EQ(value_of("types.counter.partitioner"), "crc32");
  EXPECT_EQ(value_of("types.other.partitioner"), "auto");
  EXPECT_EQ(value_of("types.counter.shards"), "8");
  EXPECT_EQ(value_of("types.other.shards"), "64");
  EXPECT_EQ(value_of("types.aircraft.shards"), "nothing") << "a member may have other topics";
  EXPECT_EQ(value_of("types.agent.local"), "true");
  EXPECT_EQ(value_of("types.agent.shards"), "nothing") << "each host chooses its own";
  EXPECT_EQ(value_of("types.counter.durability"), "none");
  EXPECT_NE(value_of("the module ABI of type counter"), "nothing");
}

TEST(ClusterSettings, IncludeWhatATypePublishesAndWhoAssignsItsPartitions) {
  using testing::Contains;
  using testing::Pair;
  config::Config config;
  config.types.emplace_back().name = "cart";
  config.sources.emplace_back().type = "cart";
  modules::ModuleInfo module;
  module.types = {"cart"};
  const cluster::Settings plain = cluster_settings(config, {module});
  EXPECT_THAT(plain, Contains(Pair("types.cart.publish", "not set")));
  EXPECT_THAT(plain, Contains(Pair("the source assignment of type cart", "shards")));
  config.types[0].publish = "changes";
  config.sources[0].assignment = "group";
  config.sources[0].group = "carts";
  const cluster::Settings changed = cluster_settings(config, {module});
  EXPECT_THAT(changed, Contains(Pair("types.cart.publish", "changes")));
  EXPECT_THAT(changed, Contains(Pair("the source assignment of type cart", "group carts")));
}

}  // namespace
}  // namespace shoal::node
