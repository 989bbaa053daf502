// Goal: addresses of [cluster] are read in every form they have, and keys that do not go together are named
// with the next step. Method: tables of texts, and configurations with one contradiction each.
#include "host/config/cluster_consistency.hpp"

#include <gtest/gtest.h>

#include "host/config/cluster_values.hpp"
#include "host/config/consistency.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

std::vector<std::string> problems_of(const Cluster& cluster) {
  std::vector<Problem> problems;
  Config config;
  config.cluster = cluster;
  check_cluster(config, problems);
  std::vector<std::string> texts;
  for (const Problem& problem : problems) texts.push_back(problem.text);
  return texts;
}

void expect_problem(const Cluster& cluster, const std::string& words) {
  const auto problems = problems_of(cluster);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_NE(problems[0].find(words), std::string::npos) << problems[0];
}

TEST(ClusterConsistency, ALatencyMustLeaveTimeForAHandover) {
  Config config;
  config.cluster.bind = "127.0.0.1:25520";
  config.sharding.handover_timeout_ms = 100;
  std::vector<Problem> problems;
  check_consistency(config, {}, problems);
  EXPECT_TRUE(problems.empty()) << "the default is always allowed";
  config.types.emplace_back().name = "car";
  config.types[0].latency_ms = 60;
  check_consistency(config, {}, problems);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_TRUE(problems[0].text.ends_with("lower types.car.latency, or raise sharding.handover_timeout"));
}

TEST(ClusterValues, AddressesHaveAHostAndAPort) {
  EXPECT_EQ(read_host_port("[fe80::1%eth0]:7")->host, "fe80::1%eth0");
  EXPECT_EQ(read_host_port("a.b-c_d:65535")->port, 65'535);
  for (const char* text : {"", "a", ":1", "a:", "a:65536", "a:-1", "a b:1", "::1:7", "[]:1", "a:1 "}) {
    EXPECT_FALSE(read_host_port(text)) << text;
  }
  EXPECT_EQ(bind_problem("0.0.0.0:0"), "");
  EXPECT_EQ(bind_problem(""), "");
  EXPECT_NE(address_problem("a:0"), "");
  EXPECT_NE(address_problem("[::]:1"), "");
  EXPECT_NE(address_problem(""), "");
  EXPECT_EQ(address_or_empty_problem(""), "");
  EXPECT_TRUE(is_loopback("127.1.2.3"));
  EXPECT_FALSE(is_loopback("10.127.0.1"));
}

TEST(ClusterValues, RolesHaveANumberOfMembers) {
  EXPECT_EQ(read_role_members("back=end=3"), std::nullopt);
  EXPECT_EQ(read_role_members("=3"), std::nullopt);
  EXPECT_EQ(read_role_members("a=10001"), std::nullopt);
  EXPECT_EQ(read_role_members("backend=3")->members, 3U);
}

// Each member would claim the logs of all shards.
TEST(ClusterConsistency, AMemberNeedsAJournalOnlyWithTheRoleOfADurableType) {
  Config config;
  config.types.resize(1);
  config.types[0].name = "account";
  config.types[0].durability = config::Durability::state;
  config.types[0].role = "backend";
  EXPECT_EQ(journal_mode(config), "on");
  config.cluster.seeds = {"127.0.0.1:1"};
  EXPECT_EQ(journal_mode(config), "gateway");
  config.cluster.roles = {"web", "backend"};
  EXPECT_EQ(journal_mode(config), "on");
  std::vector<Problem> problems;
  check_consistency(config, {}, problems);
  EXPECT_TRUE(problems.empty());
}

TEST(ClusterConsistency, AHostAloneAndOnesOnOneMachineNeedNothing) {
  EXPECT_TRUE(problems_of({}).empty());
  EXPECT_TRUE(problems_of({.seeds = {"127.0.0.1:25520", "localhost:1"}}).empty());
  EXPECT_TRUE(problems_of({.bind = "[::1]:0"}).empty());
}

TEST(ClusterConsistency, WhatDoesNotGoTogetherIsNamed) {
  expect_problem({.key_file = "k"}, "cluster.key_file needs cluster.allow_list");
  expect_problem({.allow_list = "a"}, "cluster.allow_list needs cluster.key_file");
  expect_problem({.bind = "10.0.0.1:1"}, "shoal key generate");
  expect_problem({.bind = "0.0.0.0:1", .key_file = "k", .allow_list = "a"}, "set cluster.advertise");
  expect_problem({.seeds = {"10.0.0.1:1"}}, "the seed 10.0.0.1:1 is on another machine: set cluster.bind");
  expect_problem({.seeds = {"127.0.0.1:1", "127.0.0.1:1"}}, "twice");
  expect_problem({.downing = "static-quorum"}, "set cluster.downing_quorum");
  expect_problem({.downing_quorum = 2}, "requires cluster.downing = \"static-quorum\"");
  EXPECT_TRUE(problems_of({.bind = "0.0.0.0:1",
                           .advertise = "10.0.0.1:1",
                           .seeds = {"10.0.0.2:1"},
                           .key_file = "k",
                           .allow_list = "a"})
                  .empty());
  EXPECT_TRUE(problems_of({.downing = "static-quorum", .downing_quorum = 2}).empty());
}

}  // namespace
}  // namespace shoal::config
