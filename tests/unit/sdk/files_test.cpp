// Goal: a missing file is told from an unreadable one, and a failed write changes nothing. Method: a
// temporary directory, with failures that also stop root.
#include "shoal/base/files.hpp"

#include <gmock/gmock.h>
#include <sys/resource.h>

#include <csignal>
#include <iterator>

namespace shoal {
namespace {

namespace fs = std::filesystem;

using testing::HasSubstr;

class FilesTest : public testing::Test {
 protected:
  FilesTest() {
    std::string name = fs::temp_directory_path() / "shoal-files-XXXXXX";
    directory_ = ::mkdtemp(name.data());
    file_ = directory_ / "file";
  }
  ~FilesTest() override { fs::remove_all(directory_); }

  std::ptrdiff_t entry_count() const { return std::distance(fs::directory_iterator(directory_), {}); }

  template <class T>
  void expect_failure(const Result<T>& result, ErrorCode code, const std::string& reason) const {
    ASSERT_FALSE(result) << reason;
    EXPECT_EQ(result.error().code, code) << reason;
    EXPECT_THAT(result.error().message, testing::AllOf(HasSubstr(file_.string()), HasSubstr(reason)));
  }

  fs::path directory_;
  fs::path file_;
};

TEST_F(FilesTest, AFileIsReadUpToItsBound) {
  for (const std::string& bytes : {std::string(), std::string("a\0\n", 3), std::string(100'000, 'x')}) {
    ASSERT_TRUE(replace_file(file_, bytes));
    EXPECT_EQ(read_file(file_, bytes.size()).value(), bytes);
  }
  expect_failure(read_file(file_, 99'999), ErrorCode::failed, "is larger than 99999 bytes");
  EXPECT_EQ(entry_count(), 1);
}

TEST_F(FilesTest, OnlyALeadingByteOrderMarkIsNotText) {
  const std::string mark = "\xEF\xBB\xBF";
  for (const std::string& text : {std::string(), std::string("a\r\n"), "a" + mark}) {
    for (const std::string& bytes : {text, mark + text}) {
      ASSERT_TRUE(replace_file(file_, bytes));
      EXPECT_EQ(read_text_file(file_, 100).value(), text);
    }
  }
}

TEST_F(FilesTest, OnlyAMissingFileIsNotFound) {
  expect_failure(read_file(file_, 1), ErrorCode::not_found, "No such file");
  for (const char* target : {"file", "nothing"}) {
    fs::create_symlink(target, file_);
    expect_failure(read_file(file_, 1), ErrorCode::failed, "cannot be read");
    fs::remove(file_);
  }
  fs::create_directory(file_);
  expect_failure(read_file(file_, 1, FileKind::any), ErrorCode::failed, "Is a directory");
}

TEST_F(FilesTest, APipeOrADeviceIsReadOnlyOnRequest) {
  ASSERT_EQ(::mkfifo(file_.c_str(), 0600), 0);
  expect_failure(read_file(file_, 1), ErrorCode::failed, "is not a regular file");
  EXPECT_EQ(read_file("/dev/null", 1, FileKind::any).value(), "");
  file_ = "/dev/zero";
  expect_failure(read_file(file_, 1024 * 1024, FileKind::any), ErrorCode::failed, "is larger than 1 MiB");
}

TEST_F(FilesTest, AFileIsPrivateUnlessItsModeIsGiven) {
  ASSERT_TRUE(replace_file(file_, "", public_file_mode));
  EXPECT_EQ(fs::status(file_).permissions(), fs::perms{0644});
  ASSERT_TRUE(replace_file(file_, ""));
  EXPECT_EQ(fs::status(file_).permissions(), fs::perms{0600});
}

TEST_F(FilesTest, ANameWithoutADirectoryIsInTheWorkingDirectory) {
  const fs::path before = fs::current_path();
  fs::current_path(directory_);
  EXPECT_TRUE(replace_file("file", "a"));
  fs::current_path(before);
  EXPECT_EQ(read_file(file_, 1).value(), "a");
}

TEST_F(FilesTest, AWriteThatFailsHalfwayLeavesTheFormerContent) {
  ASSERT_TRUE(replace_file(file_, "former"));
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_FSIZE, &before), 0);
  const rlimit four_bytes{4, before.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  ::setrlimit(RLIMIT_FSIZE, &four_bytes);
  const Result<void> replaced = replace_file(file_, "more than four bytes");
  ::setrlimit(RLIMIT_FSIZE, &before);
  static_cast<void>(std::signal(SIGXFSZ, handler));
  expect_failure(replaced, ErrorCode::failed, "File too large");
  EXPECT_EQ(read_file(file_, 6).value(), "former");
  EXPECT_EQ(entry_count(), 1);
}

TEST_F(FilesTest, AFileThatCannotBePlacedLeavesNothingBehind) {
  fs::create_directory(file_);
  expect_failure(replace_file(file_, "a"), ErrorCode::failed, "Is a directory");
  EXPECT_EQ(entry_count(), 1);
  file_ = directory_ / "none" / "file";
  expect_failure(replace_file(file_, "a"), ErrorCode::not_found, "cannot be written");
  expect_failure(sync_path(file_), ErrorCode::not_found, "cannot be synced");
}

TEST_F(FilesTest, CreatingNeverReplaces) {
  ASSERT_TRUE(create_file(file_, "first"));
  expect_failure(create_file(file_, "second"), ErrorCode::already_exists, "left unchanged");
  EXPECT_EQ(read_file(file_, 6).value(), "first");
  EXPECT_EQ(entry_count(), 1);
}

}  // namespace
}  // namespace shoal
