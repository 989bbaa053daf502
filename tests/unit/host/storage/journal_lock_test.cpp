// Goal: hosts of one kind share a journal's directory, and keep other kinds out while they run. Method:
// locks of one process on a temporary directory.
#include "host/storage/journal_lock.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/modules/temporary_directory.hpp"

namespace shoal::control {
namespace {

class JournalLockTest : public testing::Test {
 protected:
  static config::Config cluster_named(const std::string& name) {
    config::Config config;
    config.cluster.name = name;
    config.cluster.seeds = {"127.0.0.1:1"};
    return config;
  }
  // Empty where the lock is given. `check` says the same.
  std::string refusal(const config::Config& host) const {
    const Result<void> checked = JournalLock::check(journal_, host);
    const Result<JournalLock> taken = JournalLock::take(journal_, host);
    EXPECT_EQ(checked ? "" : checked.error().message, taken ? "" : taken.error().message);
    if (taken) return "";
    EXPECT_EQ(taken.error().code, ErrorCode::bad_config);
    return taken.error().message;
  }

  modules::TemporaryDirectory directory_ = modules::TemporaryDirectory::make().value();
  std::filesystem::path journal_ = directory_.path() / "journal";
};

TEST_F(JournalLockTest, MembersKeepOutHostsWithoutAClusterAndOtherClustersWhileTheyRun) {
  for (const auto& [own, other] : {std::pair{"red", "blue"}, std::pair{"blue", "red"}}) {
    const auto member = JournalLock::take(journal_, cluster_named(own)).value();
    EXPECT_EQ(refusal(cluster_named(own)), "");
    EXPECT_THAT(refusal({}), testing::HasSubstr("members of a cluster: set cluster.bind"));
    EXPECT_THAT(refusal(cluster_named(other)), testing::HasSubstr("members of another cluster"));
  }
  EXPECT_EQ(refusal({}), "");
}

TEST_F(JournalLockTest, AHostWithoutAClusterKeepsOutAllButItsOwnRestart) {
  EXPECT_EQ(refusal(cluster_named("red")), "");
  const auto alone = JournalLock::take(journal_, {}).value();
  EXPECT_EQ(refusal({}), "");
  EXPECT_THAT(refusal(cluster_named("red")), testing::HasSubstr("used by a standalone host"));
  config::Config other;
  other.node.name = "staging";
  EXPECT_THAT(refusal(other), testing::HasSubstr("used by a standalone host"));
}

TEST_F(JournalLockTest, ADirectoryIsOnePlaceByAnyPathAndItsCopyAnother) {
  const auto lock = JournalLock::take(journal_, {}).value();
  std::filesystem::create_directory_symlink(journal_, directory_.path() / "link");
  std::filesystem::copy(journal_, directory_.path() / "copy");
  EXPECT_EQ(JournalLock::take(directory_.path() / "link", {}).value().place(), lock.place());
  EXPECT_NE(JournalLock::take(directory_.path() / "copy", {}).value().place(), lock.place());
  EXPECT_THAT(lock.place(), testing::ContainsRegex("boot id [0-9a-f]{8}-"));
}

}  // namespace
}  // namespace shoal::control
