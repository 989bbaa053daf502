// Goal: a host uses its journal only if the oldest member with a journal has the same. Method: views made
// by hand of the roles that hosts are given.
#include "host/node/shared_journal.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/node/cluster_options.hpp"

namespace shoal::node {
namespace {

struct JournalOfHost {
  std::string log;
  std::string where;
  journal::JournalId id{1};
};

config::Config config_with(const JournalOfHost& journal) {
  config::Config config;
  config.journal.log = journal.log;
  if (journal.log == "kafka") config.journal.kafka_topic_prefix = journal.where;
  return config;
}

management::ClusterMember member_with(const std::string& name, const JournalOfHost& journal) {
  ClusterNodeOptions options;
  options.roles = {journal_role};
  name_journal(config_with(journal), journal.id, journal.log == "file" ? journal.where : "", options);
  management::ClusterMember member;
  member.name = member.address = name;
  member.roles = options.roles;
  return member;
}

std::string verdict_on(const JournalOfHost& own, const JournalOfHost& oldest) {
  management::ClusterView view;
  view.self = member_with("new", own);
  view.members = {view.self, member_with("old", oldest)};
  EXPECT_FALSE(has_journal_of_cluster(config_with(own), view).value()) << "nobody is up";
  view.oldest_per_role[journal_role] = "old";
  const Result<bool> verdict = has_journal_of_cluster(config_with(own), view);
  if (!verdict) return verdict.error().message;
  return verdict.value() ? "same" : "unknown";
}

TEST(SharedJournal, IsThatOfTheOldestMemberWithOne) {
  const auto is_refused = testing::HasSubstr("a different journal than member old");
  EXPECT_EQ(verdict_on({"file", "here"}, {"file", "here"}), "same");
  EXPECT_EQ(verdict_on({"kafka", "a."}, {"kafka", "a."}), "same");
  EXPECT_THAT(verdict_on({"file", "here"}, {"file", "there"}), is_refused);
  EXPECT_THAT(verdict_on({"kafka", "a."}, {"kafka", "b."}), is_refused);
  EXPECT_THAT(verdict_on({"kafka", "a."}, {"file", "here"}), is_refused);
}

TEST(SharedJournal, AnotherIdAtTheSamePlaceIsRefusedWithBothIdentitiesAndTheKey) {
  using testing::HasSubstr;
  EXPECT_THAT(
      verdict_on({"kafka", "a.", {0xab}}, {"kafka", "a.", {0xcd}}),
      testing::AllOf(HasSubstr("is ab00"), HasSubstr("and cd00"), HasSubstr("kafka.bootstrap_servers")));
  EXPECT_THAT(verdict_on({"file", "here", {0xab}}, {"file", "here", {0xcd}}), HasSubstr("journal.directory"));
}

TEST(SharedJournal, AHostWithoutOneWaitsForNobody) { EXPECT_TRUE(has_journal_of_cluster({}, {}).value()); }

}  // namespace
}  // namespace shoal::node
