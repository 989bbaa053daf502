// Goal: a host finds the revisions that it has saved, or refuses to start. Method: a temporary directory.
#include "host/application/disk_revisions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "host/modules/temporary_directory.hpp"
#include "tests/unit/host/application/sample_revisions.hpp"

namespace shoal::application {
namespace {

class DiskRevisionsTest : public testing::Test {
 protected:
  const modules::TemporaryDirectory root_ = modules::TemporaryDirectory::make().value();
  const std::filesystem::path directory_ = root_.path() / "revisions";
  const History history_{revision_by_path(1), revision_by_path(2)};
  DiskRevisions revisions_ = DiskRevisions::open(directory_).value();
};

TEST_F(DiskRevisionsTest, AFailedSaveLeavesTheLastOne) {
  EXPECT_TRUE(revisions_.history().empty());
  ASSERT_TRUE(revisions_.save(history_));
  std::filesystem::rename(directory_, root_.path() / "away");
  std::ofstream(directory_) << "no directory";
  EXPECT_FALSE(revisions_.save({revision_by_path(3)}));
  std::filesystem::remove(directory_);
  std::filesystem::rename(root_.path() / "away", directory_);
  EXPECT_EQ(revisions_.history(), history_);
  EXPECT_EQ(DiskRevisions::open(directory_).value().history(), history_);
}

TEST_F(DiskRevisionsTest, ADamagedFileIsRefusedUntilItIsRemoved) {
  ASSERT_TRUE(revisions_.save(history_));
  const std::filesystem::path file = directory_ / "history";
  std::fstream(file, std::ios::in | std::ios::out).seekp(16).put('x');
  const auto damaged = DiskRevisions::open(directory_);
  ASSERT_FALSE(damaged);
  EXPECT_EQ(damaged.error().code, ErrorCode::bad_config);
  EXPECT_THAT(damaged.error().message, testing::HasSubstr(file.string()));
  std::filesystem::resize_file(file, 0);
  EXPECT_FALSE(DiskRevisions::open(directory_));
  std::filesystem::remove(file);
  EXPECT_TRUE(DiskRevisions::open(directory_));
}

}  // namespace
}  // namespace shoal::application
