// Goal: one host a data directory. Method: two locks on one directory, one after the other and at the same
// time.

#include "host/process/data_directory.hpp"

#include <gtest/gtest.h>
#include <stdlib.h>

#include "shoal/base/files.hpp"

namespace shoal::process {
namespace {

class DataDirectoryTest : public testing::Test {
 protected:
  DataDirectoryTest() {
    std::string name = (std::filesystem::temp_directory_path() / "shoal-test-XXXXXX").string();
    EXPECT_NE(::mkdtemp(name.data()), nullptr);
    path_ = name;
  }
  ~DataDirectoryTest() override { std::filesystem::remove_all(path_); }

  std::filesystem::path path_;
};

TEST_F(DataDirectoryTest, IsMadeWhereItIsMissing) {
  const auto locked = DataDirectory::lock(path_ / "a" / "b");
  ASSERT_TRUE(locked.has_value()) << locked.error().message;
  EXPECT_TRUE(std::filesystem::is_directory(path_ / "a" / "b"));
}

TEST_F(DataDirectoryTest, IsLockedByOneAtATime) {
  {
    const auto first = DataDirectory::lock(path_);
    ASSERT_TRUE(first.has_value());
    const auto second = DataDirectory::lock(path_);
    ASSERT_FALSE(second.has_value());
    EXPECT_EQ(second.error().code, ErrorCode::already_exists);
    EXPECT_NE(second.error().message.find(path_.string()), std::string::npos);
  }
  EXPECT_TRUE(DataDirectory::lock(path_).has_value());
}

TEST_F(DataDirectoryTest, APathThatIsAFileIsAnErrorThatNamesIt) {
  const auto file = path_ / "file";
  { [[maybe_unused]] const auto made = DataDirectory::lock(path_); }
  std::filesystem::copy_file(path_ / "lock", file);
  const auto locked = DataDirectory::lock(file);
  ASSERT_FALSE(locked.has_value());
  EXPECT_NE(locked.error().message.find(file.string()), std::string::npos);
}

TEST_F(DataDirectoryTest, TheTemporaryFilesOfAKilledHostAreDeleted) {
  const auto kept = path_ / "seek-unfinished";
  const auto left = path_ / fmt::format("members{}aB3xYz", unfinished_file_mark);
  ASSERT_TRUE(replace_file(kept, "") && replace_file(left, ""));
  ASSERT_TRUE(DataDirectory::lock(path_));
  EXPECT_TRUE(std::filesystem::exists(kept));
  EXPECT_FALSE(std::filesystem::exists(left));
}

TEST_F(DataDirectoryTest, AnEmptyIdIsReplacedByOneThatLasts) {
  config::Config config;
  config.node.data_dir = path_;
  ASSERT_TRUE(replace_file(path_ / "id", ""));
  const std::string id = data_directory_id(config).value();
  EXPECT_NE(id, "");
  EXPECT_EQ(data_directory_id(config).value(), id);
}

TEST_F(DataDirectoryTest, DeletingTheStateStoreMustLoseNothingElse) {
  config::Config config;
  config.journal.mode = "on";
  config.node.data_dir = path_ / "data";
  config.journal.directory = path_ / "disk" / "journal";
  const auto problem_with = [&](const char* store) {
    config.journal.state_store_directory = path_ / store;
    const auto checked = check_directories(config);
    return checked ? "" : checked.error().message;
  };
  for (const char* store : {"disk", "disk/", "disk/journal", "other/../disk"})
    EXPECT_NE(problem_with(store).find("contains the journal"), std::string::npos) << store;
  EXPECT_NE(problem_with("data").find("contains node.data_dir"), std::string::npos);
  for (const char* store : {"disk/store", "disk/jour", "data/store"}) EXPECT_EQ(problem_with(store), "");
}

}  // namespace
}  // namespace shoal::process
